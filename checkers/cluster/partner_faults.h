// A run with episodes need not test the faults alone that are only there to meet others.
#pragma once

#include <algorithm>

#include "checkers/history/episode_lines.h"
#include "checkers/history/history.h"

namespace assay {

inline bool is_partner_fault(const HistoryHeader& header, std::string_view kind) {
  const Value& partners = header.raw[kPartnerFaults];
  return partners.is_array() && std::ranges::count(partners.as_array(), Value(kind)) > 0;
}

}  // namespace assay
