// comparison.json and its schema.
#include "results/measure/comparison.h"

namespace assay {
namespace {

constexpr std::string_view kComparisonSchema = R"json({
  "$schema": "https://json-schema.org/draft/2020-12/schema",
  "title": "comparison.json: the result of `assay compare`",
  "type": "object",
  "required": ["format", "version", "spec_differences", "notes", "targets"],
  "properties": {
    "format": {"const": "assay-comparison"},
    "version": {"const": 1},
    "spec_differences": {"type": "array", "items": {"type": "string"}},
    "notes": {"type": "array", "items": {"type": "string"}},
    "targets": {"title": "the first is the baseline", "type": "array", "items": {
      "type": "object",
      "required": ["name", "verdict", "figures"],
      "properties": {
        "name": {"type": "string"},
        "verdict": {"type": "string"},
        "protocol": {"type": "string"},
        "claims": {"title": "what the store promises; `guarantees` says what was tested", "type": "string"},
        "store_version": {"type": "string"},
        "machine": {"type": "string"},
        "date": {"type": "string"},
        "skipped": {"type": "array", "items": {"type": "string"}},
        "guarantees": {"type": "object", "additionalProperties": {"type": "object", "required": ["verdict", "run_folder"]}},
        "requirements": {"type": "array", "items": {"type": "object", "required": ["require", "met", "value", "bound"], "properties": {
          "outcome": {"enum": ["met", "not-proven", "undecided", "missed"]},
          "interval": {"title": "of a ratio, at 99% confidence", "type": ["array", "null"]}}}},
        "load": {"type": "string"},
        "load_curve": {"type": "array", "items": {"type": "object", "required": ["offered", "answered", "p50", "p99"]}},
        "runs": {"type": "array", "items": {"type": "object", "required": ["scenario", "verdict", "witness", "run_folder"]}},
        "figures": {"type": "object", "additionalProperties": {
          "title": "in seconds, bytes, percent or operations per second; null: not measured",
          "type": ["object", "null"],
          "properties": {
            "median": {"type": "number"},
            "min": {"type": "number"},
            "max": {"type": "number"},
            "samples": {"type": "array", "items": {"type": "number"}},
            "bounds": {"type": "array", "items": {"enum": ["exact", "at-least", "at-most"]}},
            "ratio": {"title": "to the baseline", "type": ["number", "null"]},
            "interval": {"title": "of the ratio, at 99% confidence", "type": ["array", "null"]},
            "difference": {"enum": ["baseline", "lower", "higher", "within-noise", "undetermined"]}
          }
        }}
      }
    }}
  }
})json";

Value comparison_object(std::initializer_list<std::pair<const char*, Value>> members) {
  Value::Object object;
  for (const auto& [name, value] : members) object.emplace_back(Symbol(name), value);
  return Value::object(std::move(object));
}

Value comparison_lines(const std::vector<std::string>& lines) {
  return Value::array(Value::Array(lines.begin(), lines.end()));
}

const char* difference_name(Difference difference) {
  switch (difference) {
    case Difference::kLower:
      return "lower";
    case Difference::kHigher:
      return "higher";
    case Difference::kWithinNoise:
      return "within-noise";
    case Difference::kUndetermined:
      break;
  }
  return "undetermined";
}

Value interval_value(const std::optional<Ratio>& ratio) {
  return ratio && ratio->interval ? Value::pair(ratio->interval->first, ratio->interval->second)
                                  : Value();
}

Value compared_requirements_value(const RequirementResults& results) {
  Value::Array items = requirements_to_value(results).as_array();
  for (size_t i = 0; i < items.size(); ++i) {
    Value::Object members = items[i].as_object();
    members.emplace_back(Symbol("outcome"), to_string(results[i].fulfilment()));
    members.emplace_back(Symbol("interval"),
                         results[i].is_baseline ? Value() : interval_value(results[i].ratio));
    items[i] = Value::object(std::move(members));
  }
  return Value::array(std::move(items));
}

Value compared_figure_value(const ComparedFigure& figure, size_t target) {
  const ComparedFigure::Cell& cell = figure.cells[target];
  if (cell.samples.empty()) return {};
  Value::Array samples, bounds;
  for (const Measurement& sample : cell.samples) {
    samples.emplace_back(sample.value);
    bounds.emplace_back(bound_name(sample.bound));
  }
  const Spread spread = spread_of(cell.samples);
  return comparison_object(
      {{"median", spread.median.value},
       {"min", spread.min.value},
       {"max", spread.max.value},
       {"samples", Value::array(samples)},
       {"bounds", Value::array(bounds)},
       {"ratio", cell.ratio ? Value(cell.ratio->estimate) : Value()},
       {"interval", interval_value(cell.ratio)},
       {"difference", target == 0 ? "baseline" : difference_name(cell.difference)}});
}

Value compared_target_value(const TargetComparison& comparison, size_t index) {
  const ComparedTarget& target = comparison.targets[index];
  Value::Object figures, guarantees;
  for (const ComparedFigure& figure : comparison.figures)
    figures.emplace_back(Symbol(figure.id.name()), compared_figure_value(figure, index));
  for (const ComparedGuarantee& row : comparison.guarantees)
    guarantees.emplace_back(Symbol(row.clause),
                            comparison_object({{"verdict", row.cells[index].verdict},
                                               {"run_folder", row.cells[index].folder}}));
  Value::Array runs, curve;
  for (const LoadPoint& point : target.load_curve())
    curve.push_back(comparison_object({{"offered", point.offered},
                                       {"answered", point.answered},
                                       {"p50", to_seconds(point.p50)},
                                       {"p99", to_seconds(point.p99)}}));
  for (const ComparedRun& run : target.runs)
    runs.push_back(comparison_object({{"scenario", run.scenario},
                                      {"verdict", run.verdict},
                                      {"witness", run.witness},
                                      {"beyond_claims", run.role == RunRole::kUnclaimed},
                                      {"run_folder", run.folder}}));
  return comparison_object({{"name", target.name},
                            {"verdict", target.verdict},
                            {"protocol", target.protocol()},
                            {"claims", target.claims()},
                            {"store_version", target.version()},
                            {"machine", target.machine()},
                            {"date", target.date()},
                            {"skipped", comparison_lines(target.skipped)},
                            {"guarantees", Value::object(guarantees)},
                            {"figures", Value::object(figures)},
                            {"requirements", compared_requirements_value(target.requirements)},
                            {"load", target.load()},
                            {"load_curve", Value::array(curve)},
                            {"runs", Value::array(runs)}});
}

}  // namespace

std::string_view comparison_schema() { return kComparisonSchema; }

Value comparison_to_value(const TargetComparison& comparison) {
  Value::Array targets;
  for (size_t i = 0; i < comparison.targets.size(); ++i)
    targets.push_back(compared_target_value(comparison, i));
  return comparison_object({{"format", "assay-comparison"},
                            {"version", 1},
                            {"spec_differences", comparison_lines(comparison.spec_differences)},
                            {"notes", comparison_lines(comparison.notes)},
                            {"targets", Value::array(targets)}});
}

}  // namespace assay
