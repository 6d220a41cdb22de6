// What a history holds of the fill (docs/maintenance.md). Its requests are too many to record, so
// one observer line sums up the answers that match. Each error and each mismatch is there.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/history.h"

namespace assay {

namespace f {
inline const Symbol load{"load"};            // value: [[key, value] ...], as independent writes
inline const Symbol list_view{"list-view"};  // as list; the invocation's value names the view
}  // namespace f

// For a view that is an index of values.
inline Op look_up_value(const std::string& view, const Value& value) {
  return {.f = f::list_view, .value = view, .extra = Value::object({{Symbol("equals"), value}})};
}

inline bool is_fill_call(Symbol op) { return op == f::load || op == f::list_view; }

inline constexpr std::string_view kFillLine = "fill", kCopyLine = "copy",
                                  kFillErrorLine = "fill-error";

struct FillSize {
  int64_t keys = 0;
  int64_t bytes = 0;       // of their values
  int64_t loaded = 0;      // writes that were part of an acknowledged `load`
  std::string stalled;     // the last error, if the store stopped taking keys
  std::string load_error;  // if `load` never worked; only under rules 6
  int64_t backups = 0;     // that succeeded, and could be restored
};

// A request that failed, and was not redirected.
struct FillError {
  Symbol f, node, key, error_class;
  std::string text;
  Nanos time = {};  // of the line
};

enum class CopyKind : uint8_t { kKeys, kView, kRestore };

enum class CopyFlaw : uint8_t {
  kNone,
  kUnwritten,   // a value that no write produced
  kStale,       // a replaced value, under load
  kLost,        // the same after the recovery, or in a backup
  kOutdated,    // a backup from before its action began
  kTorn,        // a backup of no single instant
  kFailed,      // a backup that cannot be restored
  kStuck,       // a copy that may lag stopped catching up
  kUnserved,    // reads kept failing, or a restored cluster's requests
  kUndecided,   // time ran out
  kUndeclared,  // only a declaration would make it a violation
  kEmpty,       // a backup without any key
  kRefused,     // changes kept failing
};

std::string_view to_string(CopyKind kind);
std::string_view to_string(CopyFlaw flaw);

// An answer for one key, and those that the ledger allowed.
struct KeyMismatch {
  std::string key, found;
  std::vector<std::string> expected;
  std::string text;
};

// What led to a wrong restore: a change of its first wrong key, the backup or the restore.
struct CopyStep {
  Nanos time;
  std::string text;
};

// The result of reading the fill from the nodes, a view or a restored backup.
struct CopyCheck {
  CopyKind kind = CopyKind::kKeys;
  std::string name;  // of the view or the action
  CopyFlaw flaw = CopyFlaw::kNone;
  std::string text;
  Nanos since = {};  // how long before this line the wait began, or the backup ended
  Nanos time = {};   // of the line
  std::vector<KeyMismatch> mismatches;  // on which its flaw rests
  // Of the first mismatch: a list gave it, and another answer for its key was right.
  bool in_list = false, is_returned = false;
  std::vector<CopyStep> steps;  // in order; the restore is the last
};

Value to_value(const FillSize& size);
Value to_value(const FillError& error);
Value to_value(const CopyCheck& check);
std::optional<FillSize> fill_size(const History& history);  // the latest
std::vector<FillError> fill_errors(const History& history);
std::vector<CopyCheck> copy_checks(const History& history);

}  // namespace assay
