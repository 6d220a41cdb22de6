// What a power loss did to one node's disk. The start or stop of such a fault completes with
//
//   "disks": [{"node", "modelled", "posix_only", "outside"}, ...]
//
// Simulations and the histories of earlier releases lack this.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "checkers/base/time.h"

namespace assay {

struct DiskLoss {
  std::string node;
  bool modelled = false;  // false: on a real file system
  // Names and truncations that strict POSIX rules undid, and that a journal would have kept.
  int64_t posix_only = 0;
  std::vector<std::string> outside;  // files that the store wrote where no power is lost
  std::string changes;               // what it did to which files
};

// In `changes`, these follow "FILE lost N bytes".
inline constexpr const char* kZerosNote = " (its new size survived, with zeros in place of data)";
inline constexpr const char* kTornNote = " (torn write)";

// Each includes those before it.
enum class FileHarm : uint8_t {
  kZeros,  // the file has grown, but its new data is missing
  kTorn,   // only a part of what was not synced survived
  kLost,   // it lost unsynced data, or its name
};
inline constexpr const char* kFileHarmNames[] = {"zeros", "torn", "lost"};

struct HarmedFiles {
  std::string pattern;  // relative to the data folder; each * stands for any text
  FileHarm harm = FileHarm::kLost;
  Nanos first = kNever;  // when a run first requested a fault that did this
};

// The setting `spare` of a power loss, such as "zeros:wal/* lost:meta".
inline std::optional<std::vector<HarmedFiles>> parse_spared_files(const std::string& text) {
  std::vector<HarmedFiles> spared;
  if (std::ranges::any_of(text, [](char c) { return c < ' ' || c > '~'; })) return std::nullopt;
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    const size_t colon = word.find(':');
    const auto* name = std::ranges::find(kFileHarmNames, word.substr(0, colon));
    if (name == std::end(kFileHarmNames) || colon >= word.size() - 1) return std::nullopt;
    spared.push_back({word.substr(colon + 1), static_cast<FileHarm>(name - kFileHarmNames)});
  }
  return spared;
}

}  // namespace assay
