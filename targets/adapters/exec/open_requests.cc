#include "targets/adapters/exec/open_requests.h"

#include "checkers/base/formatting.h"

namespace assay::exec {

int64_t OpenRequests::open(const Op& op, Done done) {
  open_.emplace(++last_id_,
                Request{op, std::move(done), ClientWatchStream(op.value.int_or("from", 0))});
  return last_id_;
}

void OpenRequests::abandon(int64_t id) {
  if (open_.erase(id) > 0) abandoned_.insert(id);
}

Result<void> OpenRequests::take(std::string_view line) {
  const auto answer = parse_answer(line);
  if (!answer) return answer.error();
  const int64_t id = answer->id;
  if (abandoned_.contains(id)) {
    if (!answer->event) abandoned_.erase(id);
    return {};
  }
  const auto found = open_.find(id);
  if (found == open_.end()) {
    const bool was_sent = id > 0 && id <= last_id_;
    return environment_error(fmt::format("answered to request {}{}", id,
                                         was_sent ? " a second time" : ", which is not pending"));
  }
  Request& request = found->second;
  if (answer->event) {
    if (request.op.f == f::watch) return request.watch.add(*answer->event);
    return environment_error(fmt::format("sent an event to request {}, which is not a stream", id));
  }
  auto completed = completion(request, *answer);
  if (!completed) return completed.error();
  open_.extract(found).mapped().done(std::move(*completed));
  return {};
}

Result<Op> OpenRequests::completion(Request& request, const Answer& answer) const {
  auto done = completion_of(request.op, answer, *errors_);
  if (!done || done->f != f::watch || done->type != OpType::kOk) return done;
  auto seen = request.watch.finish(done->value);
  if (!seen) return seen.error();
  done->value = std::move(*seen);
  return done;
}

// One at a time, because a callback may abandon the others.
void OpenRequests::end_all(const OpError& error) {
  while (!open_.empty()) {
    const auto first = open_.extract(open_.begin());
    first.mapped().done(complete(first.mapped().op, OpType::kInfo, error));
  }
}

}  // namespace assay::exec
