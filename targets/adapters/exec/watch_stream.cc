#include "targets/adapters/exec/watch_stream.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay::exec {
namespace {

Error malformed_watch(std::string_view form, const Value& found) {
  return environment_error(
      fmt::format("answered a watch: expected {}, found {:.80}", form, found.to_json()));
}

}  // namespace

Result<void> ClientWatchStream::add(const Value& event) {
  const auto is_revision = [](const Value& v) {
    return v.is_int() && v.as_int() >= 0 && v.as_int() < INT64_MAX - 1;
  };
  const Value &start = event["start"], &changes = event["changes"], &progress = event["progress"];
  // Skipping a misspelled event would blame the store for losing it.
  if (start.is_null() && changes.is_null() && progress.is_null())
    return malformed_watch("an event with changes, progress or start", event);
  for (const Value& revision : {start, progress})
    if (!revision.is_null() && !is_revision(revision))
      return malformed_watch("a revision", revision);
  if (start.is_int() && seen_.next == 0) seen_.start = seen_.next = start.as_int();
  if (!changes.is_null()) {
    const auto batch =
        watch_seen(Value::object({{Symbol("events"), changes}, {Symbol("end"), "done"}}));
    if (!batch)
      return malformed_watch(R"([[revision, key, "put" or "delete", value], ...])", changes);
    if (!batch->events.empty() && !seen_.events.empty() &&
        batch->events.front().revision == seen_.events.back().revision)
      seen_.split.push_back(seen_.events.back().revision);
    for (const WatchedEvent& change : batch->events) {
      if (!is_revision(change.revision)) return malformed_watch("a revision", change.revision);
      seen_.events.push_back(change);
      seen_.next = std::max(seen_.next, change.revision + 1);
    }
  }
  if (progress.is_int()) {
    seen_.progress.push_back({progress.as_int(), seen_.events.size()});
    seen_.next = std::max(seen_.next, progress.as_int() + 1);
  }
  return {};
}

Result<Value> ClientWatchStream::finish(const Value& response) {
  for (const WatchEnd end : {WatchEnd::kDone, WatchEnd::kCut, WatchEnd::kCompacted}) {
    if (response.text_or("end", "") != to_string(end) || !response["events"].is_null()) continue;
    seen_.end = end;
    // Without a number, the store has said only that the next revision is gone.
    seen_.compact_revision = response.int_or("compact_revision", seen_.next + 1);
    return to_value(seen_);
  }
  return malformed_watch(R"({"end": "done", "cut" or "compacted"})", response);
}

}  // namespace assay::exec
