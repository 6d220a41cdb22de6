// Calls through gRPC's core library, as bytes. Calls to one server share a connection. Retries are
// off, and a call starts only once that connection is up, so "never sent" is certain.
//
// On the io_context's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "checkers/base/time.h"
#include "targets/adapters/kv/tls_client.h"

namespace boost::asio {
class io_context;
}

namespace assay {

struct GrpcServer {
  std::string address;  // numeric
  int port = 0;
  std::optional<TlsFiles> tls;
  std::string host;  // that its certificate must name
};

struct GrpcResult {
  bool sent = false;
  int code = 0;                         // gRPC's, from the server or from the library
  std::string message;                  // of an error
  std::optional<std::string> response;  // unless it is a stream
};

struct GrpcRequest {
  std::string method;  // "/package.Service/Method"
  std::string message;
  std::string token;  // metadata; empty: none
  // Makes the call a stream, whose request side stays open.
  std::function<void(std::string_view)> on_message;
  std::optional<std::string> second_message;  // of a stream; follows its first response
  std::function<void(GrpcResult)> done;       // once, never inside start_grpc_call()
};

// Destroying it cancels the call, and no callback runs afterwards. A callback may destroy it. It
// must not outlive the io_context.
class GrpcCall {
 public:
  virtual ~GrpcCall() = default;
};

std::unique_ptr<GrpcCall> start_grpc_call(boost::asio::io_context& io, const GrpcServer& server,
                                          GrpcRequest request);

// The CPU time of the thread that reads gRPC's sockets; 0 before the first call.
Nanos grpc_thread_cpu(boost::asio::io_context& io);

}  // namespace assay
