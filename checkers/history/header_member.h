// Changes the header's line of a history that has been read.
#pragma once

#include <string_view>
#include <utility>

#include "checkers/history/history.h"

namespace assay {

inline void set_header_member(HistoryHeader& header, std::string_view name, Value value) {
  Value::Object members = header.raw.is_object() ? header.raw.as_object() : Value::Object();
  std::erase_if(members, [&](const auto& member) { return member.first.text() == name; });
  members.emplace_back(Symbol(name), std::move(value));
  header.raw = Value::object(std::move(members));
}

}  // namespace assay
