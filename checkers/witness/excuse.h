// An observation that is not held against the store, with the recorded cause. The cause lies
// outside the store, and must be able to explain the observation.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace assay {

enum class ExcuseCause : uint8_t {
  kHost,        // the driver's machine stalled, or others overloaded it
  kClient,      // the client programs broke
  kBackoff,     // TCP waited to retransmit after a heal
  kPosixNames,  // a power loss undid a name that common file systems keep
  kRetry,       // the attempt decided nothing, and a longer one replaced it
};

// The names in files: "host", "client", "tcp-backoff", "posix-names", "retry".
std::string_view to_string(ExcuseCause cause);
std::optional<ExcuseCause> parse_excuse_cause(std::string_view name);

struct Excuse {
  ExcuseCause cause = ExcuseCause::kHost;
  std::string observation;  // sentences, without final stop
  std::string evidence;
};

}  // namespace assay
