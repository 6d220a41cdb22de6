// A soak is a series of histories, its segments, on one cluster for as long as that lasts. The
// header of each says what the earlier ones have shown, so it can be checked without them.
#pragma once

#include <map>

#include "checkers/checker.h"
#include "checkers/cluster/resource_growth.h"

namespace assay {

inline constexpr const char* kSoakMember = "soak";
// An observer line: the driver ended the soak because of this segment.
inline constexpr std::string_view kSoakStopLine = "soak-stopped";
// The time of a fault that this history does not have.
inline constexpr Nanos kInEarlierSegment{-1};

// A known failure, past which the soak went on. The verdict has it as a part, named like its check.
struct EarlierFinding {
  std::string check, variant, text;
  bool is_blocked = false;
  std::string fingerprint;  // only while the soak runs
};

struct SoakRecord {
  int64_t segment = 1;
  bool is_last = false;
  Nanos age;           // of the soak, at this history's time 0
  Nanos steady_since;  // the age at which the fill stopped growing

  // Of the earlier segments.
  int64_t valid = 0;
  int64_t operations = 0;
  std::map<std::string, int64_t> faults;  // that took effect, for every kind of the soak
  std::vector<Unchecked> unchecked;
  std::vector<UsageSample> usage;
  std::vector<EarlierFinding> findings;
  Value requirements;  // the worst measurements, as in a certificate
  Nanos born;          // the age at which this cluster began
};

Value to_value(const SoakRecord& record);
std::optional<SoakRecord> soak_record(const HistoryHeader& header);

}  // namespace assay
