#include "targets/adapters/exec/node_hash.h"

#include <utility>

#include "targets/adapters/exec/protocol.h"

namespace assay::exec {
namespace {

struct HashRequest {
  Callback<Value> done;
  std::unique_ptr<Client> client;

  void finish(Result<Value> result) {
    client.reset();
    if (const auto first = std::exchange(done, nullptr)) first(std::move(result));
  }
};

Result<Value> chain_line_of(const Op& response) {
  if (response.type != OpType::kOk)
    return environment_error(response.error ? response.error->text : "no hash");
  return Value::object({{Symbol("from"), response.value["index"]},
                        {Symbol("hashes"), Value::array({response.value["hash"]})}});
}

}  // namespace

void fetch_node_hash(Loop& loop, Connector& connector, const NodeInfo& node, Nanos timeout,
                     Callback<Value> done) {
  const auto request = std::make_shared<HashRequest>(HashRequest{std::move(done), nullptr});
  loop.at(loop.now() + timeout, [request] { request->finish(environment_error("timeout")); });
  connector.open_client(loop, node, [request, &loop](Result<std::unique_ptr<Client>> client) {
    if (!request->done) return;
    if (!client) return request->finish(client.error());
    request->client = std::move(*client);
    // The sessions with the other nodes open meanwhile, which may itself advance the store's log.
    loop.at(loop.now() + milliseconds(100), [request] {
      if (!request->done) return;
      request->client->invoke({.f = kHashOp}, [weak = std::weak_ptr(request)](const Op& response) {
        if (const auto waiting = weak.lock()) waiting->finish(chain_line_of(response));
      });
    });
  });
}

}  // namespace assay::exec
