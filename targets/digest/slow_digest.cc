#include "targets/digest/slow_digest.h"

#include <openssl/evp.h>

#include <array>

#include "checkers/base/error.h"
#include "checkers/base/formatting.h"

namespace assay {

std::string slow_digest(std::string_view text) {
  // Stored results depend on these.
  constexpr int kIterations = 100'000;
  constexpr std::string_view kSalt = "assay private setting";
  std::array<unsigned char, 4> bytes{};
  const int done = PKCS5_PBKDF2_HMAC(text.data(), static_cast<int>(text.size()),
                                     reinterpret_cast<const unsigned char*>(kSalt.data()),
                                     static_cast<int>(kSalt.size()), kIterations, EVP_sha256(),
                                     static_cast<int>(bytes.size()), bytes.data());
  ASSAY_CHECK(done == 1, "PBKDF2 failed");
  return fmt::format("{:02x}", fmt::join(bytes, ""));
}

}  // namespace assay
