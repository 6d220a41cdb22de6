#include "checkers/foreign/unused_fields.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/foreign/rejected_changes.h"
#include "checkers/formats/field_audit.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/formats/record_mapping.h"
#include "checkers/formats/timestamp.h"

namespace assay {
namespace {

// What the values of one field suggest.
class Suspect {
 public:
  Suspect(const History& history, Symbol field, bool is_invalid)
      : history_(history), field_(field), is_invalid_(is_invalid) {}

  std::vector<Rereading> meanings() const {
    std::vector<Rereading> all;
    const auto add = [&](std::string_view role, std::string_view words = "") -> Rereading& {
      return all.emplace_back(Rereading{fmt::format("{}={}{}", role, field_.text(), words)});
    };
    if (could_be_key()) add("key");
    if (could_be_time()) add("time").order = EventOrder::kTime;
    if (could_mark_absence(true)) add("absent");
    if (could_mark_absence(false)) add("absent", ":false");
    if (is_invalid_ && could_mark_unknown()) add("info");
    if (is_invalid_ && could_be_result()) add("output");
    for (std::string& entries : marks_of_no_effect(history_, field_, is_invalid_))
      all.push_back({std::move(entries)});
    if (!is_invalid_)
      if (const auto write = write_that_could_compare()) add(fmt::format("old@{}", write->text()));
    for (const auto& [role, field] : history_.header().reading->passed_over)
      if (field == field_) add(role);
    return all;
  }

 private:
  Value of(const Operation& op) const {
    const Value returned = op.return_extra()[field_.text()];
    return returned.is_null() ? op.invoke_extra()[field_.text()] : returned;
  }
  static bool is_read(const Operation& op) {
    return op.type() == OpType::kOk && is_read_name(op.f());
  }

  // A key is in every call, and links reads with changes. Several keys pass as one state only while
  // few reads could tell. The name of a server looks alike, but a client mostly keeps to one.
  bool could_be_key() const {
    constexpr int kReadsThatProveOneState = 3;
    std::map<Symbol, std::set<Symbol>> operations;  // by value
    std::map<Process, Symbol> by_process;
    Symbol last_changed;
    int crossing_reads = 0;
    bool follows_client = true, links_operations = false;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation op = history_[id];
      const Value value = op.invoke_extra()[field_.text()];
      if (!op.key().empty() || value.is_null() || value.is_bool()) return false;
      const Symbol key = key_named(value);
      operations[key].insert(op.f());
      links_operations |= operations[key].size() > 1;
      follows_client &= by_process.try_emplace(op.process(), key).first->second == key;
      crossing_reads += is_read(op) && !last_changed.empty() && last_changed != key;
      if (!is_read_name(op.f())) last_changed = key;
    }
    if (operations.size() < 2) return false;
    if (is_named_like_key(field_)) return true;
    if (!links_operations || 2 * operations.size() > history_.size()) return false;
    if (!is_invalid_ && crossing_reads >= kReadsThatProveOneState) return false;
    if (!is_named_like_participant(field_)) return true;
    const bool each_is_changed = std::ranges::none_of(
        operations, [](const auto& one) { return std::ranges::all_of(one.second, is_read_name); });
    return (is_invalid_ || each_is_changed) &&
           (!follows_client || by_process.size() == history_.size());
  }

  // A time is on every line and never goes back within a process. Unlike a counter, it jumps
  // between a call and its return. It matters only if it contradicts the order of the lines.
  bool could_be_time() const {
    if (history_.size() == 0 || history_[0].invoke_time() >= Nanos{}) return false;
    std::map<Process, long double> last_of_process;
    long double last = 0;
    bool fits = true, jumps = false, contradicts = false;
    history_.for_each_line([&](const Op& line) {
      if (!line.process.is_client() || !fits) return;
      const Value& value = line.extra[field_.text()];
      const auto stamp = value.is_string() ? parse_timestamp(value.as_text()) : std::nullopt;
      const long double time = stamp               ? stamp->count
                               : value.is_int()    ? value.as_int()
                               : value.is_double() ? static_cast<long double>(value.as_double())
                                                   : -1.0L;
      const long double step = time - std::exchange(last_of_process[line.process], time);
      fits = step >= 0;
      jumps |= line.type != OpType::kInvoke && step != 0 && step != 1;
      contradicts |= time < std::exchange(last, time);
    });
    return fits && jumps && contradicts;
  }

  // Go writes a zero value beside the flag that says whether a read found its key.
  bool could_mark_absence(bool when_set) const {
    // A file whose keys begin with a zero value has no use for absence.
    if (!history_.header().initial.is_null()) return false;
    bool marks_zero = false, is_on_read = false, spares_some = false;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation op = history_[id];
      const Value value = of(op);
      const bool marks = is_set(value) == when_set;
      spares_some |= !marks;
      if (!is_read(op)) continue;
      if (!value.is_null() && !value.is_bool()) return false;
      if (marks && is_set(op.result())) return false;
      is_on_read |= !value.is_null();
      marks_zero |= marks && !op.result().is_null();
    }
    return marks_zero && is_on_read && spares_some;
  }

  // A flag on some of the changes, in a file that says no outcomes.
  bool could_mark_unknown() const {
    if (!history_.header().reading->assumes_outcomes) return false;
    bool marks_change = false, spares_some = false;
    for (size_t id = 0; id < history_.size(); ++id) {
      const bool marks = of(history_[id]) == Value(true);
      marks_change |= marks && !is_read_name(history_[id].f());
      spares_some |= !marks;
    }
    return marks_change && spares_some;
  }

  // A conditional write, as with HTTP's If-Match, mostly names the value that it replaces.
  std::optional<Symbol> write_that_could_compare() const {
    std::map<Symbol, Value> last_written;  // by key
    std::optional<Symbol> write;
    size_t marked = 0, fitting = 0;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation op = history_[id];
      const Value value = of(op);
      if (is_set(value) && is_read_name(op.f())) return std::nullopt;
      if (op.type() == OpType::kFail || !needs_argument(op.f())) continue;
      const Value before = std::exchange(last_written[op.key()], op.argument());
      if (op.type() != OpType::kOk || !is_set(value)) continue;
      write = op.f();
      ++marked;
      fitting += value == before && value != op.argument();
    }
    return 2 * fitting >= marked ? write : std::nullopt;
  }

  // It is only on reads that have no value.
  bool could_be_result() const {
    bool is_on_read = false;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation op = history_[id];
      if (!is_set(of(op))) continue;
      if (!is_read(op) || !op.result().is_null()) return false;
      is_on_read = true;
    }
    return is_on_read;
  }

  const History& history_;
  const Symbol field_;
  const bool is_invalid_;
};

}  // namespace

std::vector<Doubt> doubts_about_fields(const History& history, Safety safety,
                                       const CheckAgain& check_again) {
  std::vector<Doubt> doubts;
  for (const Symbol field : history.header().reading->unused)
    for (const Rereading& other : Suspect(history, field, safety == Safety::kInvalid).meanings())
      doubts.push_back(
          {fmt::format("--map {:.200?}{}", other.entry, other.order ? " --order time" : ""),
           fmt::format("--map {:.80?}", fmt::format("ignore={}", field.text())),
           std::bind_front(check_again, other), is_named_like_key(field)});
  return doubts;
}

}  // namespace assay
