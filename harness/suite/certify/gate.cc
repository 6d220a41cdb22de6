#include "harness/suite/certify/gate.h"

#include <algorithm>
#include <filesystem>

#include "checkers/history/formatting.h"
#include "harness/suite/released/verification.h"
#include "targets/adapters/image/image.h"
#include "targets/digest/sha256.h"

namespace assay {

Result<std::vector<std::string>> unmet_demands(const ReleaseGate& gate,
                                               const Certificate& certificate,
                                               const std::string& folder) {
  std::vector<std::string> unmet;
  const auto demand = [&](const char* option, std::string_view expected, std::string_view found) {
    if (expected != found)
      unmet.push_back(fmt::format("{}: expected {}, found {}", option, expected, found));
  };
  if (gate.verdict) demand("--expect", to_string(*gate.verdict), to_string(certificate.verdict()));
  if (gate.profile) {
    const auto profile = load_profile(*gate.profile);
    if (!profile) return profile.error();
    demand("--profile", profile->name,
           certificate.profile + (certificate.shard.empty() ? "" : ", shard " + certificate.shard));
    // Verification reports a request that cannot be read.
    if (const auto request = released::request_of(certificate, folder);
        request && profile->name == certificate.profile && profile->text != request->profile.text)
      demand("--profile", *gate.profile, "a different profile of that name");
  }
  std::vector<std::pair<std::string, std::string>> files;  // as named, and the file to hash
  for (const std::string& program : gate.programs) {
    if (std::error_code ignored; !std::filesystem::is_regular_file(program, ignored))
      return input_error(fmt::format("--program: expected a file, found none at {:?}", program));
    files.emplace_back(program, program);
  }
  for (const std::string& reference : gate.images) {
    const auto image = open_image(reference);
    if (!image) return image.error();
    files.emplace_back(reference, image->identity);
  }
  for (const auto& [name, file] : files) {
    const auto hash = hash_file(file);
    if (!hash) return hash.error();
    if (std::ranges::none_of(certificate.binaries,
                             [&](const auto& one) { return one.second == *hash; }))
      unmet.push_back(
          fmt::format("{}: expected one of the certified hashes, found {}", name, *hash));
  }
  return unmet;
}

}  // namespace assay
