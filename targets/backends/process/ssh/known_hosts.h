// What the known_hosts files say about one host, by OpenSSH's rules (sshd(8), "SSH_KNOWN_HOSTS FILE
// FORMAT").
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "targets/backends/process/ssh/hosts.h"

namespace assay {

class KnownHosts {
 public:
  // Reads the files. libssh2's own reader knows neither patterns nor revoked keys.
  explicit KnownHosts(const Host& host);

  // `key` is in wire format. The error for a revoked, changed or unknown key says what to do.
  Result<void> verify(std::string_view key) const;
  // Whether to ask the server for a key of this type, such as "ssh-ed25519".
  bool expects(std::string_view type) const;
  // Whether a @cert-authority or @revoked line applies. Either may concern a host certificate.
  bool has_markers() const;

 private:
  enum class Marker : uint8_t { kNone, kRevoked, kAuthority };
  struct Entry {
    Marker marker;
    std::string key, file;
  };
  struct Name {
    std::string text;
    bool other_port = false;  // port 22's key is accepted, but a different one is no mismatch
    std::vector<Entry> entries;
  };
  static void read(const std::string& file, Name& name);

  Host host_;
  std::vector<Name> names_;  // in order of precedence
};

}  // namespace assay
