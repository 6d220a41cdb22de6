#include "checkers/history/changed_lines.h"

#include <algorithm>

namespace assay {

Result<History> with_changed_lines(const History& history, const std::function<void(Op&)>& change) {
  HistoryBuilder builder;
  builder.set_header(history.header());
  builder.set_source(history.source());
  builder.allow_decreasing_times();  // its warning is copied
  for (const std::string& warning : history.warnings()) builder.warn(warning);
  Position position = 0;
  Result<void> added;
  history.for_each_line([&](Op line) {
    change(line);
    if (added) added = builder.add(line, history.place_of(position++));
  });
  if (!added) return added.error();
  return builder.build();
}

Result<History> only_key(const History& history, Symbol key) {
  std::vector<std::pair<Position, Op>> lines;
  HistoryBuilder builder;
  builder.set_header(history.header());
  builder.set_source(history.source());
  builder.allow_decreasing_times();  // its warning is copied below
  for (size_t i = 0; i < history.size(); ++i) {
    const Operation operation = history[i];
    if (operation.key() != key) continue;
    lines.emplace_back(operation.invoke_position(), operation.invocation());
    if (operation.return_position() != kOpen)
      lines.emplace_back(operation.return_position(), operation.completion());
  }
  if (lines.empty())
    return input_error("the history has no operation on the key \"" + std::string(key.text()) +
                       "\"");
  for (const NemesisOp& op : history.nemesis()) {
    lines.emplace_back(op.invoke_position, op.invocation);
    if (op.return_position != kOpen) lines.emplace_back(op.return_position, op.completion);
  }
  for (const Observation& observation : history.observations())
    lines.emplace_back(observation.position, observation.op);
  std::sort(lines.begin(), lines.end(),
            [](const auto& a, const auto& b) { return a.first < b.first; });
  for (const auto& [position, line] : lines) {
    if (auto added = builder.add(line, history.place_of(position)); !added) return added.error();
  }
  for (const std::string& warning : history.warnings()) builder.warn(warning);
  return builder.build();
}

}  // namespace assay
