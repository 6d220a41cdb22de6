#include "results/report/file_words.h"

#include "checkers/base/formatting.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/history/history_io.h"

namespace assay::report {

std::optional<size_t> line_of(const Report& report, Position position) {
  if (!report.info.folder.empty() || position == kOpen) return std::nullopt;
  const std::optional<Place> place = report.history.place_of(position);
  return place ? std::optional(place->line) : std::nullopt;
}

std::string lines_text(const Report& report, const Operation& operation) {
  const std::optional<size_t> call = line_of(report, operation.invoke_position());
  if (!call) return "";
  const size_t answer = line_of(report, operation.return_position()).value_or(*call);
  return answer == *call ? fmt::format("line {}", *call)
                         : fmt::format("lines {}, {}", *call, answer);
}

std::string own_process_name(const History& history, Process process) {
  const auto& notes = history.header().reading;
  if (!notes || !notes->process_names.contains(process.id)) return "";
  const Result<Value> json = parse_value(notes->process_names.at(process.id).text());
  const std::string name(json ? key_named(*json).text() : "");
  return name == fmt::format("{}", process.id) || name == fmt::format("p{}", process.id) ? ""
                                                                                         : name;
}

std::string mapping_text(const History& history) {
  const auto& notes = history.header().reading;
  return notes ? fmt::to_string(fmt::join(notes->mapping, ", ")) : "";
}

std::string unused_fields_text(const History& history) {
  std::vector<std::string_view> names;
  if (const auto& notes = history.header().reading)
    for (const Symbol field : notes->unused) names.push_back(field.text());
  return fmt::to_string(fmt::join(names, ", "));
}

}  // namespace assay::report
