#include "targets/adapters/suite_memo.h"

#include <cstdlib>

#include "targets/digest/sha256.h"

namespace assay {

Result<std::string> once_per_suite(const std::string& question,
                                   const std::function<Result<std::string>()>& answer) {
  Sha256 digest;
  digest.add(question);
  const std::string variable = "ASSAY_MEMO_" + digest.hex().substr(0, 24);
  if (const char* known = std::getenv(variable.c_str())) return std::string(known);
  auto found = answer();
  if (found) ::setenv(variable.c_str(), found->c_str(), 1);
  return found;
}

}  // namespace assay
