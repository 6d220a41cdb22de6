#include "results/report/harmed_write.h"

#include <algorithm>
#include <map>
#include <optional>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "checkers/witness/serving_node.h"
#include "results/report/words.h"

namespace assay::report {
namespace harmed {
namespace {

struct Sightings {
  Nanos last_with = kNever, first_without = kNever;
};

// Nothing if a read of that kind says nothing about the change.
std::optional<bool> shows(const Operation& read, const Operation& change) {
  if (read.key() != change.key() || read.type() != OpType::kOk) return std::nullopt;
  const Value result = read.result();
  const Value value = change.argument();
  if (change.f() == f::add && result.is_array())
    return std::ranges::count(result.as_array(), value) > 0;
  if (read.f() != f::read) return std::nullopt;
  if (change.f() == f::write) return result == value;
  if (change.f() == f::delete_) return result.is_null();
  if (change.f() == f::cas && value.is_array() && value.as_array().size() == 2)
    return result == value.as_array()[1];
  return std::nullopt;
}

std::string sightings_text(std::string_view node, const Sightings& seen) {
  if (seen.first_without == kNever)
    return fmt::format("{} had it at {}", node, point_text(seen.last_with, 3));
  const std::string before =
      seen.last_with == kNever ? "" : "had it at " + point_text(seen.last_with, 3) + " and ";
  return fmt::format("{} {}lacked it at {}", node, before, point_text(seen.first_without, 3));
}

// Other writes of a register also hide this one, so only the wrong value counts as lacking it.
std::map<std::string_view, Sightings> sightings_of(const History& history, const Operation& change,
                                                   const Operation& wrong) {
  std::map<std::string_view, Sightings> nodes;
  const bool is_element = change.f() == f::add;
  for (size_t id = change.id() + 1; id < history.size(); ++id) {
    const Operation op = history[id];
    if (!is_element && id > wrong.id() && op.key() == wrong.key() && op.f() != f::read) break;
    const auto has_it = op.f() == wrong.f() ? shows(op, change) : std::nullopt;
    if (!has_it || (!*has_it && (op.invoke_time() < change.return_time() ||
                                 (!is_element && op.result() != wrong.result()))))
      continue;
    const Symbol server = serving_node(history.header(), op);
    Sightings& seen = nodes[(server.empty() ? op.node() : server).text()];
    if (seen.first_without == kNever)
      (*has_it ? seen.last_with : seen.first_without) = op.invoke_time();
  }
  nodes.erase("");
  return nodes;
}

}  // namespace
}  // namespace harmed

std::string fate_of_harmed_write(const History& history, std::span<const Operation> witness,
                                 const Operation& wrong) {
  const Operation* change = nullptr;
  for (const Operation& op : witness)
    if (op.type() == OpType::kOk && op.return_time() <= wrong.invoke_time() &&
        harmed::shows(wrong, op) == false && (change == nullptr || op.id() > change->id()))
      change = &op;
  if (change == nullptr) return "";
  std::vector<std::string> parts;
  for (const auto& [node, seen] : harmed::sightings_of(history, *change, wrong))
    parts.push_back(harmed::sightings_text(node, seen));
  if (parts.empty()) return "";
  return fmt::format("{} at {}; {}", operation_text(*change, 40),
                     point_text(change->return_time(), 3), fmt::join(parts, "; "));
}

}  // namespace assay::report
