// A model store's client, which may route, retry, break or get stuck, as its design says.
#pragma once

#include <map>
#include <memory>

#include "harness/testing/oracle/model_cluster.h"
#include "targets/api/target.h"

namespace assay::oracle {

// What the clients of one run share.
struct ClientMemory {
  int exits = 0;
  int64_t requests = 0;
  Nanos first_request = kNever;
  std::map<int, Nanos> shunned_until;  // nodes that did not answer
};

struct Session {
  int node = 0;
  bool is_held = false;
  bool is_first_program = false;
};

// The references must outlive it.
std::unique_ptr<Client> make_model_client(const Design& design, Loop& loop, ModelCluster& store,
                                          ClientMemory& memory, Session session);

}  // namespace assay::oracle
