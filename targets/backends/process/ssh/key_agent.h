// KeyAgent: the program that keeps a user's SSH keys (SSH_AUTH_SOCK; ssh-agent and its like), asked
// without waiting for it: some ask their user first, some hang.
//
// On the thread of the io_context. One question at a time; each is answered once, never inside the
// call, and not at all where the KeyAgent is gone before. Deadlines are the caller's.
#pragma once

#include <boost/asio/local/stream_protocol.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace assay {

class KeyAgent : public std::enable_shared_from_this<KeyAgent> {
 public:
  struct Key {
    std::string blob;  // the public one
    std::string comment;
  };
  explicit KeyAgent(boost::asio::io_context& io) : socket_(io) {}

  void list(const std::string& path, std::function<void(std::vector<Key>)> done);  // none: no agent
  void sign(const Key& key, const std::string& data,
            std::function<void(std::string)> done);  // the signature; empty: it refuses

 private:
  using Answer = std::function<void(const std::string&)>;  // empty: it broke
  void ask(const std::string& request, Answer answer);
  void receive(size_t bytes, Answer answer);

  boost::asio::local::stream_protocol::socket socket_;
  std::string request_, answer_;
};

}  // namespace assay
