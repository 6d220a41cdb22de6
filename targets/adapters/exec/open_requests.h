// The requests that a client program has yet to answer, and the matching of its responses to them.
// Pure: no process here.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>

#include "targets/adapters/exec/protocol.h"
#include "targets/adapters/exec/watch_stream.h"

namespace assay::exec {

// A `done` callback may call any method, but must not destroy the object.
class OpenRequests {
 public:
  using Done = std::function<void(Op)>;
  explicit OpenRequests(std::shared_ptr<const ErrorTable> errors) : errors_(std::move(errors)) {}

  // Returns the id to send with the request.
  int64_t open(const Op& op, Done done);
  // Its `done` never runs, and its events and one late response are dropped.
  void abandon(int64_t id);
  bool is_open(int64_t id) const { return open_.contains(id); }

  // Takes a line of the program's output. An error says how it broke the protocol; nothing that the
  // program says afterwards can be trusted.
  Result<void> take(std::string_view line);
  // Completes every open request as info.
  void end_all(const OpError& error);

 private:
  struct Request {
    Op op;
    Done done;
    ClientWatchStream watch;
  };
  Result<Op> completion(Request& request, const Answer& answer) const;

  std::shared_ptr<const ErrorTable> errors_;
  std::map<int64_t, Request> open_;
  std::set<int64_t> abandoned_;
  int64_t last_id_ = 0;
};

}  // namespace assay::exec
