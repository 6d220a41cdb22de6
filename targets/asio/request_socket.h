// The TCP side of a client that has one request under way at a time. It connects on demand, and
// tells a request of which nothing was sent from one that the server may have carried out.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace assay {

// Reply has a `fate` and an `error`. Protocol derives from this class and defines connected(), and
// dropped(), which forgets the state of a connection.
template <typename Protocol, typename Reply>
class RequestSocket : public std::enable_shared_from_this<Protocol> {
 public:
  RequestSocket(boost::asio::io_context& io, std::string to, int at)
      : context(io), address(std::move(to)), port(at) {}

  void abandon() {
    done = nullptr;
    drop();
  }

 protected:
  using ErrorCode = boost::system::error_code;
  using Fate = typename Reply::Fate;
  using Tcp = boost::asio::ip::tcp;

  void drop() {
    ++serial_;
    open = writing = false;
    socket.reset();
    static_cast<Protocol*>(this)->dropped();
  }

  void connect() {
    drop();
    socket.emplace(context);
    ErrorCode error;
    const Tcp::endpoint endpoint(boost::asio::ip::make_address(address, error),
                                 static_cast<uint16_t>(port));
    if (error)
      return answer_later({.fate = Fate::kNotSent, .error = "not a numeric address: " + address});
    socket->async_connect(endpoint, unless_dropped([this](ErrorCode failed) {
                            if (failed) return lose(Fate::kNotSent, failed);
                            ErrorCode ignored;
                            socket->non_blocking(true, ignored);
                            socket->set_option(Tcp::no_delay(true), ignored);
                            static_cast<Protocol*>(this)->connected();
                          }));
  }

  void write_output() {
    ErrorCode error;
    const size_t sent = socket->write_some(boost::asio::buffer(output), error);
    if (error && error != boost::asio::error::would_block)
      return answer_later({.fate = Fate::kNotSent, .error = describe(error)});
    if (sent == output.size()) return;
    writing = true;
    boost::asio::async_write(*socket, boost::asio::buffer(output) + sent,
                             unless_dropped([this](ErrorCode failed, size_t) {
                               writing = false;
                               if (failed) lose(Fate::kLost, failed);
                             }));
  }

  void lose(Fate fate, ErrorCode error) {
    drop();
    std::exchange(done, nullptr)({.fate = fate, .error = describe(error)});
  }

  void answer_later(Reply reply) {
    drop();
    boost::asio::post(context, unless_dropped([this, reply = std::move(reply)]() mutable {
                        std::exchange(done, nullptr)(std::move(reply));
                      }));
  }

  // Keeps this object alive, and ignores what an earlier connection still reports.
  auto unless_dropped(auto handler) {
    return [this, self = this->shared_from_this(), of = serial_,
            handler = std::move(handler)](auto... results) mutable {
      if (of == serial_) handler(results...);
    };
  }

  boost::asio::io_context& context;
  const std::string address;
  const int port;
  std::optional<boost::asio::basic_stream_socket<Tcp, boost::asio::io_context::executor_type>>
      socket;
  bool open = false;  // ready for a request
  bool writing = false;
  std::string output;
  std::function<void(Reply)> done;

 private:
  static std::string describe(ErrorCode error) {
    if (error == boost::asio::error::eof) return "connection closed";
    if (error == boost::asio::error::connection_refused) return "connection refused";
    if (error == boost::asio::error::connection_reset) return "connection reset";
    return error.message();
  }

  uint64_t serial_ = 0;
};

}  // namespace assay
