#include "targets/adapters/kv/tls_client.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <array>
#include <cstdlib>
#include <system_error>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

// Empties OpenSSL's error queue, whose first entry is the root cause.
std::string take_openssl_error() {
  const auto error = ERR_get_error();
  ERR_clear_error();
  if (ERR_GET_LIB(error) == ERR_LIB_SYS)
    return std::generic_category().message(ERR_GET_REASON(error));
  const char* reason = ERR_reason_error_string(error);
  return reason == nullptr ? "unknown error" : reason;
}

class OpenSslSession : public TlsSession {
 public:
  OpenSslSession(SSL_CTX* context, const std::string& host) : ssl_(SSL_new(context), SSL_free) {
    ASSAY_CHECK(ssl_ && in_ && out_, "out of memory");
    SSL_set_bio(ssl_.get(), in_, out_);
    SSL_set_connect_state(ssl_.get());
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl_.get()), host.c_str()) == 1) return;
    const bool named = !host.empty() && SSL_set1_host(ssl_.get(), host.c_str()) == 1;
    ASSAY_CHECK(named, "host %s", host.c_str());
    SSL_set_tlsext_host_name(ssl_.get(), host.c_str());
  }

  Result<std::string> decrypt(std::string_view received) override {
    ERR_clear_error();
    BIO_write(in_, received.data(), static_cast<int>(received.size()));
    std::string plaintext;
    std::array<char, 4096> block;
    size_t count = 0;
    while (SSL_read_ex(ssl_.get(), block.data(), block.size(), &count) == 1)
      plaintext.append(block.data(), count);
    // After an orderly shutdown the caller sees the socket close.
    const int state = SSL_get_error(ssl_.get(), 0);
    if (state != SSL_ERROR_WANT_READ && state != SSL_ERROR_ZERO_RETURN) return failure();
    return plaintext;
  }

  Result<std::string> encrypt(std::string_view plaintext) override {
    ERR_clear_error();
    size_t count = 0;
    if (!plaintext.empty() &&
        SSL_write_ex(ssl_.get(), plaintext.data(), plaintext.size(), &count) != 1)
      return failure();
    std::string bytes(BIO_ctrl_pending(out_), '\0');
    BIO_read_ex(out_, bytes.data(), bytes.size(), &count);
    return bytes;
  }

  bool established() const override { return SSL_is_init_finished(ssl_.get()) == 1; }

 private:
  Error failure() const {
    const int code = ERR_GET_REASON(ERR_peek_error());
    const std::string reason = take_openssl_error();
    if (const auto verified = SSL_get_verify_result(ssl_.get()); verified != X509_V_OK) {
      return environment_error(fmt::format("TLS: cannot verify the server's certificate ({})",
                                           X509_verify_cert_error_string(verified)));
    }
    switch (code - SSL_AD_REASON_OFFSET) {
      case SSL_AD_BAD_CERTIFICATE:
      case SSL_AD_CERTIFICATE_EXPIRED:
      case SSL_AD_CERTIFICATE_REQUIRED:
      case SSL_AD_UNKNOWN_CA:
        return environment_error(
            SSL_get_certificate(ssl_.get()) == nullptr
                ? "TLS: the server requires a client certificate"
                : fmt::format("TLS: the server rejected the client certificate ({})", reason));
      default:
        return environment_error("TLS: " + reason);
    }
  }

  std::unique_ptr<SSL, decltype(&SSL_free)> ssl_;
  BIO* in_ = BIO_new(BIO_s_mem());  // both owned by ssl_
  BIO* out_ = BIO_new(BIO_s_mem());
};

Error unusable_pem(std::string_view field, std::string_view content, const std::string& path) {
  return input_error(fmt::format("{}: expected a PEM file with {}, found {:?} ({})", field, content,
                                 path, take_openssl_error()));
}

// OpenSSL's own paths are those of the distribution on which Assay was built.
void trust_system(SSL_CTX* context) {
  SSL_CTX_set_default_verify_paths(context);
  if (std::getenv(X509_get_default_cert_file_env()) != nullptr) return;
  for (const char* bundle : {"/etc/ssl/certs/ca-certificates.crt",  // Debian, Alpine, Arch
                             "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, RHEL
                             "/etc/ssl/ca-bundle.pem"})                            // SUSE
    if (SSL_CTX_load_verify_locations(context, bundle, nullptr) == 1) break;
  ERR_clear_error();
}

}  // namespace

Result<TlsClient> tls_client(const TlsFiles& files) {
  ERR_clear_error();
  const std::shared_ptr<SSL_CTX> owner(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SSL_CTX* context = owner.get();
  if (context == nullptr) return environment_error("TLS: " + take_openssl_error());
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  // Like etcdctl, accept an intermediate authority as the trust anchor.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
  // OpenSSL would prompt for the passphrase of an encrypted key.
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  if (files.cacert.empty()) {
    trust_system(context);
  } else if (SSL_CTX_load_verify_locations(context, files.cacert.c_str(), nullptr) != 1) {
    return unusable_pem("cacert", "CA certificates", files.cacert);
  }
  if (!files.cert.empty() || !files.key.empty()) {
    if (SSL_CTX_use_certificate_chain_file(context, files.cert.c_str()) != 1)
      return unusable_pem("cert", "the client certificate", files.cert);
    if (SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM) != 1 ||
        SSL_CTX_check_private_key(context) != 1) {
      return unusable_pem("key", "the certificate's unencrypted key", files.key);
    }
  }
  const auto sessions = [owner](const std::string& host) -> TlsSessionFactory {
    return [owner, host] { return std::make_unique<OpenSslSession>(owner.get(), host); };
  };
  return TlsClient{files, sessions};
}

}  // namespace assay
