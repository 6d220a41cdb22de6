// KvConnection: sends the requests of etcd's JSON gateway, over HTTP or translated to gRPC, and
// logs in when it must.
//
// A request whose token is rejected was not executed. It is sent once more with a new token, as
// etcd's own client does; nothing else is ever sent twice.
//
// On the thread of a Loop that has a network. Callbacks and lifetimes are those of HttpClient.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "targets/adapters/kv/tls_client.h"
#include "targets/api/target.h"
#include "targets/stores/kv/http/http_client.h"

namespace assay {

using OnHttpReply = std::function<void(HttpReply)>;

enum class KvProtocol : uint8_t { kJson, kGrpc };

// How to reach one member. Its connections share one token, because each login costs the server a
// bcrypt hash.
struct KvAccess {
  std::string host;  // as the user named it
  std::optional<TlsClient> tls;
  KvProtocol protocol = KvProtocol::kJson;
  std::string user;  // empty: no login
  std::string password;
  std::string token;
  std::weak_ptr<std::vector<OnHttpReply>> awaiting_login;
};

class KvConnection {
 public:
  using OnPiece = std::function<void(std::string_view)>;

  // A null `access` means plain HTTP without a login.
  KvConnection(Loop& loop, const NodeInfo& node, std::shared_ptr<KvAccess> access);

  // With `on_piece` the answer is a stream. If the login fails, the reply is kNotSent.
  void request(std::string_view method, std::string_view target, std::string_view body,
               OnPiece on_piece, OnHttpReply done);
  void abandon();

 private:
  struct Call;
  void send();
  void send_with_new_token();
  void take_piece(std::string_view piece);
  void finish(HttpReply reply);

  Loop& loop_;
  const NodeInfo node_;
  const std::shared_ptr<KvAccess> access_;
  const std::unique_ptr<HttpTransport> http_;
  std::shared_ptr<Call> call_;  // the authenticated request under way
};

// One request. A GET is no part of the gRPC API, and always goes over HTTP.
void request_kv_once(Loop& loop, const NodeInfo& node, std::shared_ptr<KvAccess> access,
                     std::string_view method, std::string_view target, std::string_view body,
                     Nanos timeout, OnHttpReply done);

// Sockets, or a simulated network.
bool has_network(Loop& loop);

// Target::client_thread_cpu.
Nanos kv_thread_cpu(Loop& loop);

struct GatewayError {
  int code = 0;  // gRPC's
  std::string message;
};
// Reads an error body of any etcd version, of a plain request or a stream.
std::optional<GatewayError> parse_gateway_error(std::string_view body);

}  // namespace assay
