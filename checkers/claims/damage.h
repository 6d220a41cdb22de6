// Damage to a store's files, and what a store promises about it.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace assay {

enum class Damage : uint8_t {
  kFlip,      // one bit
  kZero,      // a block reads as zeros
  kStale,     // a block reads as it did before a write
  kTruncate,  // the end is gone
  kMissing,   // the file is gone
};

inline constexpr std::array<std::string_view, 5> kDamageNames = {"flip", "zero", "stale",
                                                                 "truncate", "missing"};

inline std::string_view to_string(Damage damage) {
  return kDamageNames.at(static_cast<size_t>(damage));
}

inline std::optional<Damage> parse_damage(std::string_view name) {
  const auto* const found = std::ranges::find(kDamageNames, name);
  if (found == kDamageNames.end()) return std::nullopt;
  return static_cast<Damage>(found - kDamageNames.begin());
}

// After such damage a node stops or repairs itself. It serves no wrong data and forgets no write.
struct DamageClaim {
  std::string files;  // glob pattern, relative to the data folder
  std::vector<Damage> kinds;
  // The last synced write of a log is spared: a store may take damage there for a torn write.
  bool log = true;
};

// Whether a glob pattern is short, printable and stays inside the data folder.
inline bool is_data_pattern(std::string_view pattern) {
  const std::string enclosed = "/" + std::string(pattern) + "/";
  return pattern.size() <= 255 && !pattern.starts_with('/') &&
         enclosed.find("/./") == std::string::npos && enclosed.find("/../") == std::string::npos &&
         std::ranges::none_of(pattern, [](unsigned char c) { return c < ' '; });
}

}  // namespace assay
