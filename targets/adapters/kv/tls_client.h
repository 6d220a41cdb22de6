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

struct TlsClient {
  TlsFiles files;
  // Sessions with a server whose certificate must name `host`, a DNS name or an IP address.
  std::function<TlsSessionFactory(const std::string& host)> sessions;
};

// An unusable file is an input error that begins with its field's name.
Result<TlsClient> tls_client(const TlsFiles& files);

}  // namespace assay
