// Lets the steps of a trial, which write and read keys, run on a store that has only logs or
// queues. A write appends or enqueues, and a read returns the newest message.
#pragma once

#include <map>
#include <memory>

#include "targets/api/target.h"

namespace assay::trial {

class MessagesAsKeys {
 public:
  // Nothing if the target has keys of its own, or no messages.
  static std::unique_ptr<MessagesAsKeys> of(const Target& target);

  // Other operations pass unchanged. This object must outlive the client.
  std::unique_ptr<Client> around(std::unique_ptr<Client> client);

 private:
  class KeyClient;
  struct Newest {
    Value message;
    int64_t next_offset = 0;
  };

  bool uses_log_ = false;
  bool acknowledges_ = false;
  std::map<Symbol, Newest> newest_;  // a queue gives each message only once
};

}  // namespace assay::trial
