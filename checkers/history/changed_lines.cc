#include "checkers/history/changed_lines.h"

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

}  // namespace assay
