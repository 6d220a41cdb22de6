// Requests to the cluster and maintenance APIs of one etcd member. Members are recognized by their
// peer URLs.
//
// On the Loop's thread. `done` runs exactly once, never inside the call, and within the timeout.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "targets/adapters/kv/kv_connection.h"

namespace assay {

struct EtcdListedMember {
  std::string id;
  bool is_learner = false;
};
using EtcdMemberList = std::map<int, EtcdListedMember>;  // by node index

struct EtcdAdmin {
  Loop& loop;
  const Layout& layout;
  const NodeInfo& node;
  std::shared_ptr<KvAccess> access;

  void list(Callback<EtcdMemberList> done) const;
  // An error has etcd's own message, if there is one.
  void post(std::string_view path, const std::string& body, Callback<void> done,
            Nanos timeout = seconds(1)) const;
};

std::string etcd_peer_url(const NodeInfo& node);

}  // namespace assay
