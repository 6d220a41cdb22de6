// TLS 1.2 and later for HttpClient, from OpenSSL. The server's certificate is always verified.
#pragma once

#include <string>

#include "targets/stores/kv/http/tls_session.h"

namespace assay {

// Paths of PEM files.
struct TlsFiles {
  std::string cacert;  // empty: the system's authorities
  std::string cert;    // empty: no client certificate
  std::string key;
};

// Sessions with a server whose certificate must name `host`, a DNS name or an IP address. An
// unusable file is an input error that begins with its field's name.
Result<TlsSessionFactory> tls_client(const TlsFiles& files, const std::string& host);

}  // namespace assay
