// The two ends of an HTTP exchange as interfaces, so that the same clients and handlers run over
// sockets and in the simulator.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "targets/stores/kv/http/http_message.h"

namespace assay {

struct HttpReply {
  enum class Fate {
    kAnswered,  // status and body are the server's
    kNotSent,   // not one byte of the request has left: the server never saw it
    kLost,      // sent, at least in part, and then something broke: the server may have done it
  };
  Fate fate = Fate::kLost;
  int status = 0;
  std::string body;
  std::string error;  // of kNotSent and kLost: "connection refused", "connection closed", …
  enum class Cause { kNetwork, kTimeout, kTls, kLogin };
  Cause cause = Cause::kNetwork;  // of the error
};

// A client's connection to one server. One request at a time; nothing is ever sent twice.
// Destroying it abandons the request under way.
class HttpTransport {
 public:
  virtual ~HttpTransport() = default;
  // Calls `done` once, never inside this call. With `on_piece`, the body of an answer with status
  // 200 comes in pieces and is not in the reply. `on_piece` may call abandon().
  virtual void stream(std::string_view method, std::string_view target, std::string_view body,
                      std::function<void(std::string_view piece)> on_piece,
                      std::function<void(HttpReply)> done) = 0;
  // Closes the connection; the request under way ends without a call of `done`.
  virtual void abandon() = 0;
  // The Authorization header of later requests; empty: none.
  virtual void set_authorization(std::string value) = 0;
};

// A network without sockets. A Loop may be one.
class HttpDialer {
 public:
  virtual ~HttpDialer() = default;
  virtual std::unique_ptr<HttpTransport> dial(const std::string& address) = 0;
};

// What happens to a response stream besides what is written into it; never inside its own calls.
struct StreamEvents {
  std::function<void()> on_drained;  // all that was written has left
  std::function<void()> on_closed;   // the client has gone, or the connection broke
};

// The server's end of one request. Handlers use it through Responder (http_server.h).
class HttpExchange {
 public:
  virtual ~HttpExchange() = default;
  virtual void respond(HttpResponse response) = 0;
  virtual void begin_stream(std::string_view content_type, StreamEvents events) = 0;
  virtual void write(std::string_view bytes) = 0;
  virtual void end_stream() = 0;
  virtual size_t unsent() const = 0;
  virtual void close() = 0;  // without an answer, or in the middle of one
};

}  // namespace assay
