#include "targets/stores/kv/http/http_client.h"

#include <boost/beast/http/error.hpp>
#include <optional>

#include "checkers/base/error.h"
#include "targets/asio/request_socket.h"
#include "targets/stores/kv/http/http_parser.h"

namespace assay {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;

constexpr size_t kHeaderBytesMax = 64 * 1024;
constexpr size_t kBodyBytesMax = 256 << 20;

}  // namespace

struct HttpClient::Connection : RequestSocket<Connection, HttpReply> {
  using Done = std::function<void(HttpReply)>;
  using OnPiece = std::function<void(std::string_view)>;

  Connection(asio::io_context& io, std::string a, int p, TlsSessionFactory t, const std::string& host)
      : RequestSocket(io, std::move(a), p), make_tls(std::move(t)) {
    authority = host.empty() ? address : host;
    if (authority.find(':') != std::string::npos) authority = "[" + authority + "]";
    authority += ":" + std::to_string(port);
  }

  std::string authorization;

  void request(std::string_view method, std::string_view target, std::string_view body,
               OnPiece piece, Done fn) {
    ASSAY_CHECK(!done, "a request is under way");
    done = std::move(fn);
    on_piece = std::move(piece);
    output.clear();
    output.append(method).append(" ").append(target).append(" HTTP/1.1\r\nHost: ");
    output.append(authority);
    if (!authorization.empty()) output.append("\r\nAuthorization: ").append(authorization);
    if (!body.empty()) output.append("\r\nContent-Type: application/json");
    output.append("\r\nContent-Length: ").append(std::to_string(body.size()));
    output.append("\r\n\r\n").append(body);
    if (open) {
      send();
    } else {
      connect();
    }
  }

  void abandon() {
    on_piece = nullptr;
    RequestSocket::abandon();
  }

  void connected() {
    if (make_tls) tls = make_tls();
    read();
    if (tls) return handshake("");
    open = true;
    send();
  }

  void dropped() {
    tls.reset();
    parser.reset();
    input = {};
  }

 private:
  // The last handshake messages leave with the request. A TLS 1.3 server rejects a client
  // certificate only after them, and a second write could then fail and hide its alert.
  void handshake(std::string_view received) {
    if (const auto taken = tls->decrypt(received); !taken) return tls_failed(Fate::kNotSent, taken.error());
    open = tls->established();
    if (open) return send();
    const auto messages = tls->encrypt("");
    if (!messages) return tls_failed(Fate::kNotSent, messages.error());
    ErrorCode error;  // never blocks: they fit into the send buffer of a new socket
    asio::write(*socket, asio::buffer(*messages), error);
    if (error) lose(Fate::kNotSent, error);
  }

  // `count` encrypted bytes lie in the input's room; their plaintext takes their place.
  void decrypt(size_t count) {
    const std::string received(static_cast<const char*>(input.room().data()), count);
    if (!open) {
      read();
      return handshake(received);
    }
    const auto plaintext = tls->decrypt(received);
    if (!plaintext) return done ? tls_failed(Fate::kLost, plaintext.error()) : drop();
    for (asio::const_buffer rest = asio::buffer(*plaintext); rest.size() > 0;) {
      const size_t copied = asio::buffer_copy(input.room(), rest);
      input.filled(copied);
      rest += copied;
    }
    plaintext->empty() ? read() : parse();
  }

  void tls_failed(Fate fate, const Error& error) {
    answer_later({fate, 0, "", error.message, HttpReply::Cause::kTls});
  }

  void send() {
    if (tls) {
      auto encrypted = tls->encrypt(output);
      if (!encrypted) return tls_failed(Fate::kNotSent, encrypted.error());
      output = std::move(*encrypted);
    }
    parser.emplace(kHeaderBytesMax, kBodyBytesMax);
    write_output();
  }

  // One read is always waiting: an idle connection that the server closes is noticed before the
  // next request, which then finds out by connecting whether the server is there.
  void read() {
    socket->async_read_some(input.room(), unless_dropped([this](ErrorCode error, size_t count) {
      if (error) return read_failed(error);
      if (tls) return decrypt(count);
      input.filled(count);
      parse();
    }));
  }

  void read_failed(ErrorCode error) {
    ErrorCode incomplete;
    if (parser && parser->got_some()) {
      parser->put_eof(incomplete);  // an answer without a length ends with the connection
      if (!incomplete && parser->is_done()) return pass_on() ? answer() : void();
    }
    if (!done) return drop();
    lose(open ? Fate::kLost : Fate::kNotSent, error);
  }

  void parse() {
    if (!done || !parser) return drop();  // the server speaks unasked
    ErrorCode error;
    input.consume(parser->put(input.unread(), error));
    if (error && error != http::error::need_more) return lose(Fate::kLost, error);
    if (!pass_on()) return;
    if (!parser->is_done()) return read();
    if (parser->status == 100) {
      parser.emplace(kHeaderBytesMax, kBodyBytesMax);
      return input.size() > 0 ? parse() : read();
    }
    answer();
  }

  // What has come of a stream's body. False: that was the end of it.
  bool pass_on() {
    if (!on_piece || parser->status != 200 || parser->body.empty()) return true;
    const auto fn = on_piece;  // it may abandon all this
    fn(std::exchange(parser->body, {}));
    return parser.has_value();
  }

  void answer() {
    HttpReply reply{Fate::kAnswered, parser->status, std::move(parser->body), ""};
    const bool keep = parser->keep_alive() && input.size() == 0 && !writing;
    parser.reset();
    if (keep) {
      read();
    } else {
      drop();
    }
    std::exchange(done, nullptr)(std::move(reply));
  }

  const TlsSessionFactory make_tls;
  std::string authority;
  std::unique_ptr<TlsSession> tls;
  InputBuffer input;
  std::optional<HttpParser<false>> parser;
  OnPiece on_piece;
};

HttpClient::HttpClient(asio::io_context& context, std::string address, int port,
                       TlsSessionFactory tls, const std::string& host)
    : connection_(std::make_shared<Connection>(context, std::move(address), port, std::move(tls), host)) {}

HttpClient::~HttpClient() { connection_->abandon(); }

void HttpClient::request(std::string_view method, std::string_view target, std::string_view body,
                         std::function<void(HttpReply)> done) {
  connection_->request(method, target, body, nullptr, std::move(done));
}

void HttpClient::stream(std::string_view method, std::string_view target, std::string_view body,
                        std::function<void(std::string_view)> on_piece,
                        std::function<void(HttpReply)> done) {
  connection_->request(method, target, body, std::move(on_piece), std::move(done));
}

void HttpClient::set_authorization(std::string value) { connection_->authorization = std::move(value); }

void HttpClient::abandon() { connection_->abandon(); }

}  // namespace assay
