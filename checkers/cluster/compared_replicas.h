// Which replicas' final hashes can be compared. The driver asks again until all can.
#pragma once

#include <algorithm>
#include <set>
#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay {

// Of one group: the nodes outside the largest set that hashes at equal positions connect.
inline std::vector<Symbol> uncompared_replicas(const std::vector<ChainLine>& lines) {
  const auto overlap = [](const ChainLine& a, const ChainLine& b) {
    return std::max(a.from, b.from) <
           std::min(__int128{a.from} + a.hashes.size(), __int128{b.from} + b.hashes.size());
  };
  std::set<Symbol> largest;
  for (const ChainLine& start : lines) {
    std::set<Symbol> connected{start.node};
    for (size_t size = 0; size < connected.size() && !largest.contains(start.node);) {
      size = connected.size();
      for (const ChainLine& a : lines)
        for (const ChainLine& b : lines)
          if (connected.contains(a.node) && overlap(a, b)) connected.insert(b.node);
    }
    if (connected.size() > largest.size()) largest = std::move(connected);
  }
  std::vector<Symbol> rest;
  for (const ChainLine& line : lines)
    if (largest.insert(line.node).second) rest.push_back(line.node);
  return rest;
}

}  // namespace assay
