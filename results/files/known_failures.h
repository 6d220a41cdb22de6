// The file of `--known-failures`: fingerprints that do not fail a command until they expire.
#pragma once

#include <ctime>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "results/files/trigger.h"

namespace assay {

struct KnownFailure {
  // Without `symptoms`, it is the only one. With them, it only names the entry.
  std::string fingerprint;
  std::string reason;
  std::string expires;  // the last day on which it applies, "2027-01-31" in UTC; empty: never
  bool expired = false;
  // Fingerprints. The secondary ones apply only in a run that shows one of the others.
  std::vector<std::string> symptoms, secondary;
  // Limits, unless empty: test cases, and kinds of fault of which one must come before the finding.
  std::vector<std::string> cases, faults;
  // A suite leaves them out, and a finding is known only after one of them.
  Triggers triggers;
  std::string seek;      // a test case that tries them anyway, before the first that has each
  int64_t max_keys = 0;  // a finding on more keys is not known; 0: no limit
};

inline constexpr const char* kNotTriaged = "not triaged";  // the reason in a proposed entry

// As in the file, on one line.
std::string entry_text(const KnownFailure& entry);

struct KnownFailures {
  std::vector<KnownFailure> entries;
  std::string file = {};  // NOLINT(readability-redundant-member-init): as the user named it

  const KnownFailure* find(const std::string& fingerprint) const;  // nullptr: not listed
  Triggers triggers() const;                                       // of the entries that apply
};

// Errors carry file:line:column.
Result<KnownFailures> parse_known_failures(const std::string& text, const std::string& file,
                                           std::time_t now);
// An empty path yields no entries.
Result<KnownFailures> read_known_failures(const std::string& path, std::time_t now);

}  // namespace assay
