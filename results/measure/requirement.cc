#include "results/measure/requirement.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <functional>

#include "checkers/base/formatting.h"
#include "checkers/cluster/soak.h"
#include "results/report/markup.h"

namespace assay {
namespace {

std::optional<double> parse_limit(std::string_view text, MetricUnit unit) {
  if (text == "0") return 0;
  if (unit == MetricUnit::kSeconds) {
    const auto time = parse_duration(text);
    return time ? std::optional(to_seconds(*time)) : std::nullopt;
  }
  double number = 0;
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || !std::isfinite(number) || number < 0) return std::nullopt;
  const std::string_view suffix = text.substr(stop - text.data());
  if (unit == MetricUnit::kBytes) {
    if (suffix == "M" || suffix == "MiB") return number * (1 << 20);
    if (suffix == "G" || suffix == "GiB") return number * (1 << 30);
  } else if (suffix == (unit == MetricUnit::kPercent ? "%" : "") ||
             (unit == MetricUnit::kPerSecond && suffix == "/s")) {
    return number;
  }
  return std::nullopt;
}

const char* example_limit(MetricUnit unit) {
  switch (unit) {
    case MetricUnit::kPerSecond:
      return ">5000";
    case MetricUnit::kSeconds:
      return "<50ms";
    case MetricUnit::kPercent:
      return "<1%";
    case MetricUnit::kBytes:
      return "<200M";
    case MetricUnit::kCount:
      break;
  }
  return "<=0";
}

RequirementResults check_worst_samples(
    const std::vector<std::string>& texts,
    const std::function<Samples(const Requirement&)>& samples_of) {
  RequirementResults results;
  for (const std::string& text : texts) {
    const auto requirement = parse_requirement(text);
    if (!requirement) continue;
    results.push_back({*requirement});
    const Samples samples = samples_of(*requirement);
    if (samples.empty()) continue;
    const Spread spread = spread_of(samples);
    results.back().worst =
        requirement->figure.metric == Metric::kThroughput ? spread.min : spread.max;
  }
  return results;
}

}  // namespace

Result<Requirement> parse_requirement(const std::string& text) {
  const auto expected = [&](const std::string& what) {
    return input_error(fmt::format("expected {}, found {}", what, Value(text).to_json()));
  };
  std::string rest = text;
  std::erase(rest, ' ');
  Requirement requirement{text};
  // The scope may follow the limit, or the name as it does in a comparison's table.
  if (const size_t at = rest.find('@'); at != std::string::npos) {
    const size_t length = std::min(rest.find_first_of("<>", at), rest.size()) - at;
    if (length == 1) return expected("a fault after @");
    requirement.figure.scope = rest.substr(at + 1, length - 1);
    rest.erase(at, length);
  }
  const size_t sign = std::min(rest.find_first_of("<>="), rest.size());
  std::vector<std::string_view> names;
  for (const MetricInfo& info : all_metrics()) {
    names.push_back(info.name);
    if (info.name != rest.substr(0, sign)) continue;
    const char* example = example_limit(info.unit);
    const std::string form = fmt::format("a limit such as {0}{1}, or in a comparison {0}{2}",
                                         info.name, example, example[0] == '>' ? ">0.9x" : "<1.2x");
    if (rest[sign] != example[0]) return expected(form);
    requirement.inclusive = rest[sign + 1] == '=';
    requirement.relative = rest.ends_with('x');
    if (requirement.relative) rest.pop_back();
    const auto limit = parse_limit(rest.substr(sign + 1 + requirement.inclusive),
                                   requirement.relative ? MetricUnit::kCount : info.unit);
    if (!limit) return expected(form);
    if (!requirement.figure.scope.empty() && !info.of_requests() &&
        info.metric != Metric::kWriteGap && info.metric != Metric::kLostWrites)
      return expected(fmt::format("{} without @", info.name));
    requirement.figure.metric = info.metric;
    requirement.limit = *limit;
    return requirement;
  }
  return expected(fmt::format("a limit on one of {}", fmt::join(names, ", ")));
}

std::string_view to_string(Fulfilment fulfilment) {
  constexpr std::string_view kNames[] = {"met", "not-proven", "undecided", "missed"};
  return kNames[static_cast<size_t>(fulfilment)];
}

RequirementResult check_ratio(const Requirement& requirement, const Samples& baseline,
                              const Samples& other) {
  if (baseline.empty() || other.empty()) return {requirement};
  const Ratio ratio(baseline, other, metric_info(requirement.figure.metric).resolution);
  const bool may_be_higher = spread_of(other).median.bound == ValueBound::kAtLeast ||
                             spread_of(baseline).median.bound == ValueBound::kAtMost;
  return {requirement,
          Measurement{ratio.estimate, may_be_higher ? ValueBound::kAtLeast : ValueBound::kExact},
          ratio};
}

Fulfilment RequirementResult::fulfilment() const {
  const auto allows = [&](double value) {
    if (value == requirement.limit) return requirement.inclusive;
    return (value > requirement.limit) == (requirement.figure.metric == Metric::kThroughput);
  };
  if (is_baseline) return Fulfilment::kMet;
  if (!worst || worst->bound == ValueBound::kAtLeast) return Fulfilment::kMissed;
  const bool is_open = ratio && (!ratio->interval ||
                                 allows(ratio->interval->first) != allows(ratio->interval->second));
  if (allows(worst->value)) return is_open ? Fulfilment::kNotProven : Fulfilment::kMet;
  return is_open && ratio && ratio->interval ? Fulfilment::kUndecided : Fulfilment::kMissed;
}

bool RequirementResult::needs_more_samples() const {
  if (is_baseline || !ratio) return false;
  return !ratio->interval || fulfilment() == Fulfilment::kNotProven ||
         fulfilment() == Fulfilment::kUndecided;
}

std::string RequirementResult::value_text() const {
  if (is_baseline) return "the baseline";
  if (!worst) return "not measured";
  if (!ratio) return measurement_text(*worst, metric_info(requirement.figure.metric).unit);
  return (worst->bound == ValueBound::kAtLeast ? ">=" : "") + ratio->text();
}

std::string RequirementResult::line() const {
  return fmt::format("requirement {}: {} ({})", report::printable(requirement.text),
                     met() ? "met" : "MISSED", value_text());
}

RequirementResults check_requirements(const std::vector<std::string>& texts,
                                      const std::vector<Repetition>& repetitions) {
  return check_worst_samples(texts, [&](const Requirement& requirement) {
    return all_figure_samples(requirement.figure, repetitions);
  });
}

RequirementResults check_requirements(const History& history) {
  const auto texts = requirement_texts(history.header().raw["spec"]);
  if (texts.empty()) return {};
  const Performance performance = measure_performance(history);
  RequirementResults results = check_requirements(texts, {Repetition{&performance}});
  if (const auto soak = soak_record(history.header()))
    std::ranges::move(requirements_from_value(soak->requirements), std::back_inserter(results));
  return combine_requirements(texts, results);
}

RequirementResults combine_requirements(const std::vector<std::string>& texts,
                                        const RequirementResults& of_runs) {
  return check_worst_samples(texts, [&](const Requirement& requirement) {
    Samples samples;
    for (const RequirementResult& run : of_runs)
      if (run.requirement.text == requirement.text && run.worst) samples.push_back(*run.worst);
    return samples;
  });
}

bool all_met(const RequirementResults& results) {
  return std::ranges::all_of(results, &RequirementResult::met);
}

Fulfilment worst_of(const RequirementResults& results) {
  Fulfilment worst = Fulfilment::kMet;
  for (const RequirementResult& result : results) worst = std::max(worst, result.fulfilment());
  return worst;
}

std::vector<std::string> requirement_lines(const RequirementResults& results) {
  std::vector<std::string> lines(results.size());
  std::ranges::transform(results, lines.begin(), &RequirementResult::line);
  return lines;
}

std::vector<std::string> requirement_texts(const Value& spec) {
  std::vector<std::string> texts;
  if (spec["require"].is_array())
    for (const Value& text : spec["require"].as_array())
      if (text.is_string()) texts.emplace_back(text.as_text());
  return texts;
}

Value requirements_to_value(const RequirementResults& results) {
  Value::Array items;
  for (const RequirementResult& result : results)
    items.push_back(Value::object(
        {{Symbol("require"), Value(result.requirement.text)},
         {Symbol("met"), Value(result.met())},
         {Symbol("value"), result.worst ? Value(result.worst->value) : Value()},
         {Symbol("bound"), result.worst ? Value(bound_name(result.worst->bound)) : Value()}}));
  return Value::array(std::move(items));
}

RequirementResults requirements_from_value(const Value& value) {
  RequirementResults results;
  if (!value.is_array()) return results;
  for (const Value& item : value.as_array()) {
    const std::string text(item.text_or("require", ""));
    const auto requirement = parse_requirement(text);
    results.push_back({requirement ? *requirement : Requirement{text}});
    const Value& number = item["value"];
    if (!requirement || !(number.is_int() || number.is_double())) continue;
    for (const ValueBound bound : {ValueBound::kExact, ValueBound::kAtLeast, ValueBound::kAtMost})
      if (item.text_or("bound", "") == bound_name(bound))
        results.back().worst = Measurement{
            number.is_int() ? static_cast<double>(number.as_int()) : number.as_double(), bound};
  }
  return results;
}

}  // namespace assay
