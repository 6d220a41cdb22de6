// A spreadsheet writes numbers as its locale does: 1.000 and 1,000 are each either one or a
// thousand. Only the table's other numbers tell. Private to the readers of histories.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/base/formatting.h"
#include "checkers/formats/history_collector.h"

namespace assay {

class DecimalMark {
 public:
  explicit DecimalMark(char mark) : mark_(mark) {}

  // Whether the cell is a number with this mark.
  bool note(std::string_view cell, Place place) {
    const std::string_view number = cell.substr(cell.starts_with('-') ? 1 : 0);
    const size_t at = number.find(mark_);
    if (at == number.npos || !is_digits(number.substr(0, at)) || !is_digits(number.substr(at + 1)))
      return false;
    const bool may_group = at <= 3 && number[0] != '0' && number.size() == at + 4;
    is_decimal_ |= !may_group;
    if (may_group && !doubtful_) doubtful_ = {std::string(cell), place};
    return true;
  }

  Result<void> finish(const HistoryCollector& collector) const {
    if (!doubtful_ || is_decimal_) return {};
    return collector.error(
        doubtful_->second,
        fmt::format("expected an unambiguous number, found {}, whose \"{}\" may separate "
                    "thousands or decimals; save it without grouping, or with a fourth decimal",
                    doubtful_->first, mark_));
  }

 private:
  static bool is_digits(std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789") == text.npos;
  }

  const char mark_;
  bool is_decimal_ = false;
  std::optional<std::pair<std::string, Place>> doubtful_;  // the first
};

}  // namespace assay
