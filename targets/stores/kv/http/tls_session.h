// The client side of one TLS connection, without I/O. An interface, so that the bundled servers
// link no TLS library.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "checkers/base/error.h"

namespace assay {

class TlsSession {
 public:
  virtual ~TlsSession() = default;
  // Takes bytes from the server, advances the handshake, and returns any plaintext. The first call
  // has no bytes. An error ends the session.
  virtual Result<std::string> decrypt(std::string_view received) = 0;
  // Returns the bytes to send: pending handshake messages, then `plaintext`, which must be empty
  // until the session is established.
  virtual Result<std::string> encrypt(std::string_view plaintext) = 0;
  virtual bool established() const = 0;
};

// Makes the session of each new connection. Null means plain HTTP.
using TlsSessionFactory = std::function<std::unique_ptr<TlsSession>()>;

}  // namespace assay
