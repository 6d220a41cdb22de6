// The kinds of anomaly: what each is called, which guarantees it violates, and what can cause it.
// The kind decides, whatever workload exposed it.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "results/assessment/guarantee.h"

namespace assay {

// The damage through which one violation causes others, as bits.
enum AnomalyDamage : uint8_t {
  kNoDamage = 0,
  kNodeDown = 1,
  kForkedLog = 2,
  kWrongState = 4,
  kWrongUpdate = 8,
  kWrongOrder = 16,
  kMissedEvents = 32,
  kExtraEvents = 64,
};

// What a client suffers. A failure is named after the first one that it shows.
enum class Harm : uint8_t {
  kLostWrite,
  kUnreadable,
  kWrongUpdate,
  kNoOrder,
  kDirtyRead,
  kStaleRead,
  kList,
  kIsolation,
  kWorkload,
  kMessages,
  kWatch,
  kNoQuorum,
  kTwoLeaders,
  kNodesDiffer,
  kView,
  kRestore,
  kCrash,
  kOutage,
  kAction,
  kOther,
};

// How the variant of an anomaly enters its fingerprint.
enum class VariantSuffix : uint8_t { kNone, kSlash, kCrashName };

struct AnomalyKind {
  Harm harm = Harm::kOther;
  std::string_view check;    // its path in a verdict
  std::string_view variant;  // empty: any other
  // Users keep fingerprints in files. An empty one is the check's path.
  std::string_view fingerprint;
  GuaranteeSet violates;
  // It may be a symptom of violating these too; only ordered revisions would tell.
  GuaranteeSet suspects;
  unsigned explained_by = kNoDamage;
  unsigned causes = kNoDamage;
  VariantSuffix suffix = VariantSuffix::kNone;
  bool is_of_content = true;  // false: any answer would have been wrong, whatever it held

  bool is_of(std::string_view path) const {
    return check == path || (check.ends_with('/') && path.starts_with(check));
  }
};

// The variant of a check that failed for lack of progress and names no variant itself.
inline constexpr std::string_view kBlockedVariant = "blocked";

const std::vector<AnomalyKind>& anomaly_kinds();

// Causes have lower addresses than their consequences. A check that is not listed gets a kind that
// violates no particular guarantee.
const AnomalyKind& kind_of(std::string_view check, std::string_view variant);

// Whether a checker's children are rules with kinds of their own, rather than keys or nodes.
bool has_rules(std::string_view checker);

}  // namespace assay
