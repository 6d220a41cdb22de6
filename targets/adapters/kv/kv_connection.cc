#include "targets/adapters/kv/kv_connection.h"

#include <algorithm>
#include <utility>

#include "checkers/base/formatting.h"
#include "targets/adapters/kv/grpc_transport.h"
#include "targets/asio/asio_loop.h"
#include "targets/stores/kv/http/json_node.h"

namespace assay {
namespace {

constexpr Nanos kLoginTimeout = seconds(5);

// A null node if the text is not JSON.
kv::JsonNode json_or_null(std::string_view text) {
  auto json = kv::parse_json(text);
  auto* node = std::get_if<kv::JsonNode>(&json);
  return node == nullptr ? kv::JsonNode{} : std::move(*node);
}

std::string member_text(const kv::JsonNode& object, std::string_view name) {
  const kv::JsonNode* node = object.find(name);
  return node == nullptr ? "" : node->text;
}

// The token has expired, or predates a change of users or roles.
bool rejects_token(std::string_view message) {
  return message.ends_with("invalid auth token") ||
         message.ends_with("revision of auth store is old") ||
         message.ends_with("auth: revision in header is old");
}

// Older versions cancel a watch with "permission denied" when its token has expired.
bool watch_rejects_token(std::string_view first_line) {
  const kv::JsonNode json = json_or_null(first_line);
  const kv::JsonNode* result = json.find("result");
  const std::string reason = result == nullptr ? "" : member_text(*result, "cancel_reason");
  return rejects_token(reason) || reason.ends_with("permission denied");
}

// The reply of a request that waited for a failed login. It quotes only etcd's own messages,
// because a proxy's might echo the password.
HttpReply login_failure(HttpReply reply, const std::string& user) {
  if (reply.fate == HttpReply::Fate::kAnswered) {
    const GatewayError error = parse_gateway_error(reply.body).value_or(GatewayError{});
    reply.error = fmt::format("cannot log in as {:?}: {}", user,
                              error.message.starts_with("etcdserver: ")
                                  ? error.message
                                  : fmt::format("HTTP status {} without a token", reply.status));
    if (reply.status < 500 && reply.status != 429) reply.cause = HttpReply::Cause::kLogin;
  }
  reply.fate = HttpReply::Fate::kNotSent;
  return reply;
}

// Starts a login or joins the one under way. The reply is kAnswered if there is a token now.
void log_in(Loop& loop, const NodeInfo& node, const std::shared_ptr<KvAccess>& access,
            OnHttpReply done) {
  if (const auto waiting = access->awaiting_login.lock())
    return waiting->push_back(std::move(done));
  const auto waiting = std::make_shared<std::vector<OnHttpReply>>();
  waiting->push_back(std::move(done));
  access->awaiting_login = waiting;
  std::string body = R"({"name":)";
  append_json_string(body, access->user);
  body += R"(,"password":)";
  append_json_string(body, access->password);
  body += '}';
  const auto answered = [access, waiting](HttpReply reply) {
    access->awaiting_login.reset();
    const std::string token = member_text(json_or_null(reply.body), "token");
    const bool fits_header = std::ranges::all_of(token, [](char c) { return c >= ' '; });
    if (reply.status == 200 && !token.empty() && fits_header) {
      access->token = token;
    } else {
      reply = login_failure(std::move(reply), access->user);
    }
    for (const OnHttpReply& waiter : *waiting) waiter(reply);
  };
  const auto anonymous =
      std::make_shared<KvAccess>(KvAccess{access->host, access->tls, access->protocol});
  request_kv_once(loop, node, anonymous, "POST", "/v3/auth/authenticate", body, kLoginTimeout,
                  answered);
}

std::unique_ptr<HttpTransport> transport_to(Loop& loop, const NodeInfo& node,
                                            const KvAccess* access) {
  if (auto* dialer = dynamic_cast<HttpDialer*>(&loop)) return dialer->dial(node.address);
  auto& io = *context_of(loop);
  if (access == nullptr) return std::make_unique<HttpClient>(io, node.address, node.client_port);
  const auto& tls = access->tls;
  if (access->protocol == KvProtocol::kGrpc)
    return etcd_grpc_transport(io, {node.address, node.client_port,
                                    tls ? std::optional(tls->files) : std::nullopt, access->host});
  return std::make_unique<HttpClient>(io, node.address, node.client_port,
                                      tls ? tls->sessions(access->host) : nullptr, access->host);
}

}  // namespace

struct KvConnection::Call {
  std::string method, target, body;
  OnPiece on_piece;
  OnHttpReply done;
  std::string token;  // that it was sent with
  std::string held;   // the start of a stream, until its first line is complete
  bool may_resend = true;
};

KvConnection::KvConnection(Loop& loop, const NodeInfo& node, std::shared_ptr<KvAccess> access)
    : loop_(loop),
      node_(node),
      access_(std::move(access)),
      http_(transport_to(loop, node, access_.get())) {}

bool has_network(Loop& loop) {
  return context_of(loop) != nullptr || dynamic_cast<HttpDialer*>(&loop) != nullptr;
}

Nanos kv_thread_cpu(Loop& loop) {
  auto* io = context_of(loop);
  return io == nullptr ? Nanos{} : grpc_thread_cpu(*io);
}

void KvConnection::request(std::string_view method, std::string_view target, std::string_view body,
                           OnPiece on_piece, OnHttpReply done) {
  if (!access_ || access_->user.empty())
    return http_->stream(method, target, body, std::move(on_piece), std::move(done));
  call_ = std::make_shared<Call>(Call{std::string(method), std::string(target), std::string(body),
                                      std::move(on_piece), std::move(done)});
  send();
}

void KvConnection::abandon() {
  call_.reset();
  http_->abandon();
}

void KvConnection::send() {
  if (access_->token.empty()) {
    return log_in(loop_, node_, access_, [this, call = std::weak_ptr(call_)](HttpReply reply) {
      if (call.expired()) return;  // abandoned, or this connection is gone
      reply.fate == HttpReply::Fate::kAnswered ? send() : finish(std::move(reply));
    });
  }
  call_->token = access_->token;
  http_->set_authorization(call_->token);
  OnPiece on_piece;
  if (call_->on_piece) on_piece = [this](std::string_view piece) { take_piece(piece); };
  http_->stream(
      call_->method, call_->target, call_->body, std::move(on_piece), [this](HttpReply reply) {
        const auto error = reply.status == 200 ? std::nullopt : parse_gateway_error(reply.body);
        if (error && call_->may_resend && rejects_token(error->message))
          return send_with_new_token();
        finish(std::move(reply));
      });
}

void KvConnection::send_with_new_token() {
  call_->may_resend = false;
  if (access_->token == call_->token) access_->token.clear();  // else it was renewed meanwhile
  send();
}

void KvConnection::take_piece(std::string_view piece) {
  const auto call = call_;  // on_piece may abandon it
  if (!call->may_resend) return call->on_piece(piece);
  call->held += piece;
  if (piece.find('\n') == std::string_view::npos) return;
  if (watch_rejects_token(call->held)) {
    http_->abandon();
    return send_with_new_token();
  }
  call->may_resend = false;
  call->on_piece(call->held);
}

void KvConnection::finish(HttpReply reply) {
  std::exchange(call_, nullptr)->done(std::move(reply));
}

void request_kv_once(Loop& loop, const NodeInfo& node, std::shared_ptr<KvAccess> access,
                     std::string_view method, std::string_view target, std::string_view body,
                     Nanos timeout, OnHttpReply done) {
  const auto answer = [pending = std::make_shared<OnHttpReply>(std::move(done))](HttpReply reply) {
    if (const auto first = std::exchange(*pending, nullptr)) first(std::move(reply));
  };
  if (method == "GET" && access && access->protocol == KvProtocol::kGrpc)
    access = std::make_shared<KvAccess>(KvAccess{access->host, access->tls});
  const auto connection = std::make_shared<KvConnection>(loop, node, std::move(access));
  connection->request(method, target, body, nullptr, answer);
  loop.at(loop.now() + timeout, [connection, answer] {  // the timer owns the connection
    connection->abandon();
    answer({.error = "timeout", .cause = HttpReply::Cause::kTimeout});
  });
}

// Up to etcd 3.5: {"error", "message", "code"}, and in streams {"error": {"grpc_code", "message"}}.
// From 3.6: {"code", "message"}, and in streams {"error": {"code", "message"}}.
std::optional<GatewayError> parse_gateway_error(std::string_view body) {
  using Kind = kv::JsonNode::Kind;
  const kv::JsonNode json = json_or_null(body);
  const kv::JsonNode* inner = json.find("error");
  const kv::JsonNode& error = inner != nullptr && inner->kind == Kind::kObject ? *inner : json;
  const kv::JsonNode* code = error.find(error.find("code") ? "code" : "grpc_code");
  const kv::JsonNode* message = error.find(error.find("error") ? "error" : "message");
  if (code == nullptr || message == nullptr || code->kind != Kind::kInteger ||
      !std::in_range<int>(code->integer))
    return std::nullopt;
  return GatewayError{static_cast<int>(code->integer), message->text};
}

}  // namespace assay
