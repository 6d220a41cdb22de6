// HttpClient: one persistent connection to one server, made when it is needed. One request at a
// time; nothing is ever sent twice.
//
// Threads: the io_context's one thread. It must be destroyed before the io_context. It has no
// deadline of its own: destroying it abandons what is under way, and done then never runs.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "targets/stores/kv/http/http_transport.h"
#include "targets/stores/kv/http/tls_session.h"

namespace boost::asio {
class io_context;
}

namespace assay {

class HttpClient : public HttpTransport {
 public:
  // A numeric address. `host` is for the Host header; empty: the address.
  HttpClient(boost::asio::io_context& context, std::string address, int port,
             TlsSessionFactory tls = nullptr, const std::string& host = "");
  ~HttpClient() override;
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  // Calls done once, on the context and never inside this call. May be called from done.
  void request(std::string_view method, std::string_view target, std::string_view body,
               std::function<void(HttpReply)> done);
  void stream(std::string_view method, std::string_view target, std::string_view body,
              std::function<void(std::string_view piece)> on_piece,
              std::function<void(HttpReply)> done) override;
  void abandon() override;
  void set_authorization(std::string value) override;

 private:
  struct Connection;
  std::shared_ptr<Connection> connection_;
};

}  // namespace assay
