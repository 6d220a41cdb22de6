#include "checkers/cluster/requests.h"

#include <algorithm>

#include "checkers/claims/routing.h"
#include "checkers/cluster/demand.h"

namespace assay {
namespace {

Symbol kind_named(Symbol what, bool writes) {
  static const Symbol writing("writing transaction");
  return is_multi_step(what) && writes ? writing : what;
}

// Of an Op or an Operation.
ClientRequest classified(const auto& op, OpType type, ClientRequest request, Symbol error) {
  static const Symbol already_compacted("out-of-range");
  const Symbol what = request.kind;
  if (demand::was_decided(op) || (what == f::compact && error == already_compacted)) {
    request.outcome = RequestOutcome::kServed;
    request.declined = type != OpType::kOk;
    if (what == f::watch) request.end = request.begin;  // it stays open for as long as it is asked
  } else if (demand::was_redirected(op)) {
    request.outcome = RequestOutcome::kRedirected;
  }
  request.writes = demand::is_write(op);
  request.kind = kind_named(what, request.writes);
  return request;
}

}  // namespace

bool is_client_failure(const Operation& op) { return is_client_failure(op.error_class()); }

bool is_client_failure(Symbol error_class) {
  static const Symbol lied("client-lied"), ended("client-ended");
  return error_class == lied || error_class == ended;
}

bool is_error_of_store(Symbol error_class) {
  const std::string_view name = error_class.text();
  return !is_client_failure(error_class) && name != "timeout" && name != "refused" &&
         name != "reset";
}

Symbol request_kind(const Op& op) { return kind_named(op.f, demand::is_write(op)); }

ClientRequest client_request(const Op& completion, Nanos begin, Nanos end) {
  return classified(completion, completion.type,
                    {.node = completion.node,
                     .kind = completion.f,
                     .begin = begin,
                     .end = end,
                     .key = completion.key},
                    completion.error ? completion.error->cls : Symbol());
}

ClientRequest client_request(const Operation& op) {
  return classified(op, op.type(),
                    {.node = op.node(),
                     .kind = op.f(),
                     .begin = op.invoke_time(),
                     .end = op.return_time(),
                     .key = op.key(),
                     .audit = audit_write_in(op.invoke_extra())},
                    op.error_class());
}

std::vector<ClientRequest> client_requests(const History& history) {
  std::vector<ClientRequest> requests;
  requests.reserve(history.size());
  const std::vector<int> shards = Routing(history.header()).shards(history);
  for (size_t id = 0; id < history.size(); ++id) {
    requests.push_back(client_request(history[id]));
    requests.back().end = std::min(requests.back().end, history.end_time());
    requests.back().shard = shards[id];
  }
  return requests;
}

}  // namespace assay
