#include "targets/backends/process/proxy/proxied_connection.h"

#include <algorithm>
#include <boost/asio/write.hpp>
#include <utility>

namespace assay {
namespace {

using boost::system::error_code;

constexpr size_t kSizeMax = 1 << 20;  // of what is kept of one direction; then it is not read from

}  // namespace

ProxiedConnection::ProxiedConnection(Loop& loop, ProxiedLink& there, ProxiedLink& back,
                                     Socket opener,
                                     std::optional<boost::asio::ip::tcp::endpoint> server,
                                     std::function<void()> ended)
    : loop_(loop),
      opener_(std::move(opener)),
      server_(opener_.get_executor()),
      endpoint_(std::move(server)),
      ended_(std::move(ended)),
      halves_{Half{.link = &there, .source = &opener_, .sink = &server_},
              Half{.link = &back, .source = &server_, .sink = &opener_}} {}

void ProxiedConnection::begin() {
  error_code ignored;
  opener_.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
  read(halves_[0]);
  connect();
}

void ProxiedConnection::heed() {
  for (const Half& half : halves_)
    if (half.holed && !half.link->cut) return reset();
  connect();
  for (Half& half : halves_) {
    half.waits = false;
    pass_on(half);
  }
}

// A handshake needs both links.
void ProxiedConnection::connect() {
  if (connecting_ || closed_ || !endpoint_) return;
  if (resets()) return reset();
  if (halves_[0].link->blocks() || halves_[1].link->blocks()) return;
  connecting_ = true;
  server_.async_connect(*endpoint_, [self = shared_from_this()](const error_code& error) {
    if (self->closed_) return;
    if (error) return self->reset();
    error_code ignored;
    self->server_.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
    self->connected_ = true;
    self->read(self->halves_[1]);
    self->pass_on(self->halves_[0]);
  });
}

void ProxiedConnection::read(Half& half) {
  const bool open = half.source == &opener_ || connected_;
  if (half.reads || half.over || closed_ || !open || half.size >= kSizeMax) return;
  half.reads = true;
  half.source->async_read_some(
      boost::asio::buffer(half.buffer),
      [self = shared_from_this(), &half](const error_code& error, size_t count) {
        if (self->closed_) return;
        half.reads = false;
        half.over = bool(error);
        const bool orderly = error == boost::asio::error::eof;
        self->take(half, {.bytes = std::string(half.buffer.data(), count),
                          .end = !error    ? End::kNone
                                 : orderly ? End::kOrderly
                                           : End::kReset,
                          .read = self->loop_.now()});
        if (!self->closed_) self->read(half);
      });
}

void ProxiedConnection::take(Half& half, Piece piece) {
  // Nobody waits any more for what never came about, or leads nowhere.
  if (piece.end != End::kNone && !connecting_) return finish();
  if (half.link->stalls) struck(half).kept += piece.bytes.size();
  piece.due = piece.read;
  if (const auto& slow = half.link->slow) {
    piece.slow = true;
    piece.due += slow->delay + Nanos{half.link->jitter.between(0, slow->jitter.count)};
  }
  piece.due = half.last_due = std::max(piece.due, half.last_due);
  half.size += piece.bytes.size();
  half.pieces.push_back(std::move(piece));
  pass_on(half);
}

// Whatever is sent over one of its links, something comes back over the other: an acknowledgement.
bool ProxiedConnection::resets() {
  const auto first = std::find_if(halves_.begin(), halves_.end(),
                                  [](const Half& half) { return half.link->resets; });
  if (first == halves_.end()) return false;
  ++struck(*first).reset;
  return true;
}

// Each fault strikes what comes along; what happens then is what the first of them does.
void ProxiedConnection::pass_on(Half& half) {
  while (!closed_ && !half.writes && !half.waits && !half.pieces.empty()) {
    Piece& next = half.pieces.front();
    if (half.link->slow && next.due > loop_.now()) {
      await(half, next.due);
      break;
    }
    if (half.link->slow && std::exchange(next.slow, false)) {
      ++struck(half).late;
      struck(half).held = std::max(struck(half).held, loop_.now() - next.read);
    }
    const bool is_cut = half.link->cut;
    if (!is_cut && !half.link->resets && half.link->stalls) break;
    if (resets() && !is_cut) return reset();
    if (!is_cut && endpoint_ && !connected_) break;
    Piece piece = std::move(next);
    half.pieces.pop_front();
    half.size -= piece.bytes.size();
    if (!is_cut) {
      deliver(half, std::move(piece));
      continue;
    }
    struck(half).lost += piece.bytes.size();
    half.holed = true;
  }
  if (!closed_) read(half);
}

void ProxiedConnection::await(Half& half, Nanos due) {
  half.waits = true;
  loop_.at(due, [weak = weak_from_this(), &half] {
    const auto self = weak.lock();
    if (!self) return;
    half.waits = false;
    self->pass_on(half);
  });
}

void ProxiedConnection::deliver(Half& half, Piece piece) {
  if (piece.end == End::kReset) return reset();
  if (!endpoint_) return;
  if (piece.end == End::kOrderly) {
    error_code ignored;
    half.sink->shutdown(Socket::shutdown_send, ignored);
    const bool both = std::all_of(halves_.begin(), halves_.end(), [](const Half& each) {
      return each.over && each.pieces.empty() && !each.writes;
    });
    if (both) finish();
    return;
  }
  half.writes = true;
  const auto bytes = std::make_shared<std::string>(std::move(piece.bytes));
  boost::asio::async_write(
      *half.sink, boost::asio::buffer(*bytes),
      [self = shared_from_this(), &half, bytes](const error_code& error, size_t) {
        if (self->closed_) return;
        half.writes = false;
        error ? self->lose_sink(half) : self->pass_on(half);
      });
}

// Who is to get it is gone. It says so itself, over the other link, if it has not yet.
void ProxiedConnection::lose_sink(Half& half) {
  half.pieces.clear();
  half.size = 0;
  Half& other = &half == &halves_[0] ? halves_[1] : halves_[0];
  if (!other.over) return read(half);
  if (!other.link->cut) return reset();
  other.holed = true;
}

void ProxiedConnection::reset() {
  if (closed_) return;
  error_code ignored;
  for (Socket* socket : {&opener_, &server_})
    socket->set_option(boost::asio::socket_base::linger(true, 0), ignored);
  finish();
}

void ProxiedConnection::finish() {
  if (std::exchange(closed_, true)) return;
  error_code ignored;
  opener_.close(ignored);
  server_.close(ignored);
  if (ended_) loop_.post(std::exchange(ended_, nullptr));
}

}  // namespace assay
