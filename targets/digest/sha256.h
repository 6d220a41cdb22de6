// SHA-256, as certificates and image digests write it: "sha256:" and 64 hex digits.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "checkers/base/error.h"

struct evp_md_ctx_st;

namespace assay {

class Sha256 {
 public:
  Sha256();
  void add(std::string_view bytes);
  // Either one ends the computation.
  std::string hex();
  std::string labelled() { return "sha256:" + hex(); }

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

std::string hash_text(std::string_view text);
Result<std::string> hash_file(const std::string& path);

}  // namespace assay
