#include "targets/adapters/kv/grpc_transport.h"

#include "checkers/base/formatting.h"
#include "checkers/base/value.h"
#include "targets/adapters/kv/etcd_messages.h"
#include "targets/stores/kv/http/error_table.h"

namespace assay {
namespace {

constexpr int kGrpcUnavailable = 14;
constexpr const char* kUndecodable = "undecodable";  // not JSON, so clients report it as malformed

class EtcdGrpcTransport : public HttpTransport {
 public:
  EtcdGrpcTransport(boost::asio::io_context& io, GrpcServer server)
      : io_(io), server_(std::move(server)) {}

  void stream(std::string_view, std::string_view target, std::string_view body,
              std::function<void(std::string_view)> on_piece,
              std::function<void(HttpReply)> done) override {
    const std::string path(target);
    const size_t newline = body.find('\n');
    GrpcRequest request{.method = etcd_grpc_method(path),
                        .message = encode_etcd_request(path, body.substr(0, newline)),
                        .token = token_};
    if (newline != std::string_view::npos)
      request.second_message = encode_etcd_request(path, body.substr(newline + 1));
    streaming_ = false;
    if (on_piece) {
      request.on_message = [this, path, on_piece = std::move(on_piece)](std::string_view bytes) {
        streaming_ = true;
        on_piece(fmt::format("{{\"result\":{}}}\n",
                             decode_etcd_response(path, bytes).value_or(kUndecodable)));
      };
    }
    request.done = [this, path, done = std::move(done)](const GrpcResult& result) {
      done(streaming_ ? HttpReply{.fate = HttpReply::Fate::kLost, .error = result.message}
                      : gateway_reply_of(path, result));
    };
    call_ = start_grpc_call(io_, server_, std::move(request));
  }

  void abandon() override { call_.reset(); }
  void set_authorization(std::string value) override { token_ = std::move(value); }

 private:
  boost::asio::io_context& io_;
  const GrpcServer server_;
  std::string token_;
  std::unique_ptr<GrpcCall> call_;
  bool streaming_ = false;  // the call has delivered a message
};

}  // namespace

std::unique_ptr<HttpTransport> etcd_grpc_transport(boost::asio::io_context& io, GrpcServer server) {
  return std::make_unique<EtcdGrpcTransport>(io, std::move(server));
}

HttpReply gateway_reply_of(std::string_view path, const GrpcResult& result) {
  using Fate = HttpReply::Fate;
  if (!result.sent) return {.fate = Fate::kNotSent, .error = result.message};
  if (result.code == 0) {
    const auto json = result.response ? decode_etcd_response(path, *result.response) : std::nullopt;
    return {Fate::kAnswered, 200, json.value_or(kUndecodable)};
  }
  // The library reports a broken connection with a code that etcd uses too.
  if (result.code == kGrpcUnavailable && !result.message.starts_with("etcdserver: "))
    return {.fate = Fate::kLost, .error = result.message};
  return {
      Fate::kAnswered, kv::http_status_of(result.code),
      fmt::format(R"({{"code":{},"message":{}}})", result.code, Value(result.message).to_json())};
}

}  // namespace assay
