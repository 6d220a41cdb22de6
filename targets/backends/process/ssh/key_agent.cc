#include "targets/backends/process/ssh/key_agent.h"

#include <algorithm>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <string_view>

namespace assay {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

// draft-miller-ssh-agent.
constexpr char kListKeys = 11, kKeys = 12, kSign = 13, kSigned = 14;
constexpr size_t kMaxAnswer = 1 << 20;

std::string number(size_t value) {
  std::string bytes;
  for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(value >> shift & 0xff);
  return bytes;
}
std::string text(const std::string& bytes) { return number(bytes.size()) + bytes; }

// Zero and "" beyond the end; what is left there is passed over.
size_t take_number(std::string_view& from) {
  if (from.size() < 4) {
    from = {};
    return 0;
  }
  size_t value = 0;
  for (int i = 0; i < 4; ++i) value = value << 8 | static_cast<unsigned char>(from[i]);
  from.remove_prefix(4);
  return value;
}
std::string take_text(std::string_view& from) {
  const size_t size = take_number(from);
  const std::string taken(from.substr(0, size));
  from.remove_prefix(taken.size());
  return taken;
}

}  // namespace

void KeyAgent::list(const std::string& path, std::function<void(std::vector<Key>)> done) {
  socket_.async_connect(path, [weak = weak_from_this(), done = std::move(done)](const error_code& error) {
    const auto self = weak.lock();
    if (!self) return;
    if (error) return done({});
    self->ask({kListKeys}, [done](const std::string& answer) {
      std::vector<Key> keys;
      if (!answer.starts_with(kKeys)) return done(keys);
      std::string_view rest = std::string_view(answer).substr(1);
      take_number(rest);
      while (!rest.empty()) {
        std::string blob = take_text(rest);
        keys.push_back({std::move(blob), take_text(rest)});
      }
      done(keys);
    });
  });
}

void KeyAgent::sign(const Key& key, const std::string& data, std::function<void(std::string)> done) {
  ask(kSign + text(key.blob) + text(data) + number(0), [done = std::move(done)](const std::string& answer) {
    if (!answer.starts_with(kSigned)) return done("");
    std::string_view rest = std::string_view(answer).substr(1);
    const std::string signature = take_text(rest);
    rest = signature;
    take_text(rest);  // the algorithm
    done(take_text(rest));
  });
}

void KeyAgent::ask(const std::string& request, Answer answer) {
  request_ = text(request);
  asio::async_write(socket_, asio::buffer(request_),
                    [weak = weak_from_this(), answer = std::move(answer)](const error_code& error, size_t) {
                      const auto self = weak.lock();
                      if (!self) return;
                      if (error) return answer("");
                      self->receive(4, [self = self.get(), answer](const std::string& size) {
                        std::string_view bytes = size;
                        self->receive(std::min(take_number(bytes), kMaxAnswer), answer);
                      });
                    });
}

void KeyAgent::receive(size_t bytes, Answer answer) {
  answer_.assign(bytes, '\0');
  asio::async_read(socket_, asio::buffer(answer_),
                   [weak = weak_from_this(), answer = std::move(answer)](const error_code& error, size_t) {
                     const auto self = weak.lock();
                     if (self) answer(error ? "" : std::string(self->answer_));
                   });
}

}  // namespace assay
