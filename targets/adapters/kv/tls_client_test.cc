#include "targets/adapters/kv/tls_client.h"

#include <gtest/gtest.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include <array>

#include "targets/testing/test_support.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::tls_client_test {
namespace {

// A server named "store" that is its own authority.
class SelfSignedServer {
 public:
  SelfSignedServer() {
    X509* own = certificate_.get();
    const std::array<unsigned char, 6> name = {"store"};
    X509_NAME_add_entry_by_txt(X509_get_subject_name(own), "CN", MBSTRING_ASC, name.data(), -1, -1,
                               0);
    X509_set_issuer_name(own, X509_get_subject_name(own));
    X509_gmtime_adj(X509_getm_notBefore(own), -3600);
    X509_gmtime_adj(X509_getm_notAfter(own), 3600);
    X509_set_pubkey(own, key_.get());
    X509_sign(own, key_.get(), EVP_sha256());
    SSL_CTX_use_certificate(context_.get(), own);
    SSL_CTX_use_PrivateKey(context_.get(), key_.get());
  }

  void write_certificate(const std::filesystem::path& path) const {
    std::filesystem::create_directories(path.parent_path());
    const std::unique_ptr<BIO, decltype(&BIO_free)> file(BIO_new_file(path.c_str(), "w"), BIO_free);
    PEM_write_bio_X509(file.get(), certificate_.get());
  }

  bool is_trusted_by(const TlsClient& client) const {
    const std::unique_ptr<SSL, decltype(&SSL_free)> server(SSL_new(context_.get()), SSL_free);
    SSL_set_bio(server.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    const auto session = client.sessions("store")();
    if (!session->decrypt("")) return false;
    const std::string hello = *session->encrypt("");
    BIO_write(SSL_get_rbio(server.get()), hello.data(), static_cast<int>(hello.size()));
    SSL_accept(server.get());
    std::string answer(BIO_ctrl_pending(SSL_get_wbio(server.get())), 0);
    BIO_read(SSL_get_wbio(server.get()), answer.data(), static_cast<int>(answer.size()));
    return session->decrypt(answer) && session->established();
  }

 private:
  std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key_{EVP_EC_gen("P-256"), EVP_PKEY_free};
  std::unique_ptr<X509, decltype(&X509_free)> certificate_{X509_new(), X509_free};
  std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context_{SSL_CTX_new(TLS_server_method()),
                                                             SSL_CTX_free};
};

bool trusts_on_system(const std::string& root, const SelfSignedServer& server) {
  const pid_t child = ::fork();
  if (child == 0) {
    ::clearenv();
    ::_exit(::chroot(root.c_str()) == 0 && server.is_trusted_by(*tls_client({})) ? 0 : 1);
  }
  int status = 1;
  ::waitpid(child, &status, 0);
  return status == 0;
}

TEST(TlsClient, TrustsTheAuthoritiesOfOtherDistributions) {
  ASSAY_SKIP_IF(prerequisites::missing_root());
  const SelfSignedServer server;
  for (const char* bundle : {"etc/ssl/certs/ca-certificates.crt", "etc/ssl/ca-bundle.pem",
                             "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"}) {
    const agent::ScratchFolder root;
    EXPECT_FALSE(trusts_on_system(root.path(), server));
    server.write_certificate(root.path(bundle));
    EXPECT_TRUE(trusts_on_system(root.path(), server)) << bundle;
  }
}

}  // namespace
}  // namespace assay::tls_client_test
