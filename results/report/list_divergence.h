// Two reads of one list of which neither is a prefix of the other, and where they part.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/history.h"

namespace assay::report {

struct ListDivergence {
  struct Read {
    size_t reader = 0;  // id in the history
    Value::Array list;
    std::optional<size_t> writer;  // who appended the element at `index`
  };
  Value key;
  size_t index = 0;  // of the first element that differs
  std::array<Read, 2> reads;
};

// The first such pair among the operations of a witness.
std::optional<ListDivergence> find_divergence(const History& history,
                                              const std::vector<Operation>& witness);

// "[…,4,5,»7«,…]". Lists with the same `index` are cut at the same place.
std::string marked_list_text(const Value::Array& list, size_t index);

// Both lists, aligned, with the writers of the elements that differ.
std::string divergence_html(const History& history, const ListDivergence& divergence);

}  // namespace assay::report
