// The local output of the Antithesis SDKs: a JSON line for each assertion's first pass and failure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace assay {

inline constexpr const char* kSdkOutputVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT";
inline constexpr const char* kSdkOutputFile = "sdk-output.jsonl";  // in the node's folder

struct FailedAssertion {
  std::string headline;  // "assertion failed: MESSAGE (FILE:LINE)"
  std::string details;   // JSON; they differ from run to run
};

// The line may have been cut off. That a run did not reach an assertion, or never met a
// `Sometimes`, is no failure.
std::optional<FailedAssertion> failed_assertion(std::string_view line);
// The message of an assertion that was reached, whether it held or not.
std::optional<std::string> evaluated_assertion(std::string_view line);

}  // namespace assay
