#include "checkers/cluster/soak.h"

#include <algorithm>

#include "checkers/fact_table.h"
#include "checkers/facts.h"
#include "checkers/history/formatting.h"
#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"
#include "checkers/registry.h"
#include "checkers/words.h"

namespace assay {
namespace {

constexpr size_t kUsageColumns = 3 + kResourceCount;

Value usage_row(const UsageSample& sample) {
  Value::Array row{sample.node, to_ms(sample.age), sample.pid};
  row.insert(row.end(), sample.amounts.begin(), sample.amounts.end());
  return Value::array(std::move(row));
}

// Sums and differences of such numbers cannot overflow, also as times.
int64_t soak_number(const Value& value) {
  return value.is_int() ? std::clamp<int64_t>(value.as_int(), -1, int64_t{1} << 41) : 0;
}

void read_usage_row(const Value& row, std::vector<UsageSample>& samples) {
  if (!row.is_array() || row.as_array().size() < kUsageColumns || !row.as_array()[0].is_string())
    return;
  const Value::Array& columns = row.as_array();
  samples.push_back(
      {columns[0].as_symbol(), milliseconds(soak_number(columns[1])), soak_number(columns[2])});
  std::transform(columns.begin() + 3, columns.begin() + kUsageColumns,
                 samples.back().amounts.begin(), soak_number);
}

void add_earlier_findings(const SoakRecord& soak, Verdict& verdict) {
  for (const EarlierFinding& finding : soak.findings) {
    Verdict part{.name = finding.check,
                 .reason = finding.text,
                 .anomalies = {{.variant = finding.variant, .end = {}}}};
    if (finding.is_blocked) {
      part.progress = Progress::kBlocked;
    } else {
      part.safety = Safety::kInvalid;
      part.witness = Witness{.lines = {finding.text}};
    }
    verdict.add(std::move(part));
  }
  // Only so that a known failure which is limited to some faults still applies.
  for (const auto& [kind, count] : soak.faults)
    if (!soak.findings.empty()) verdict.faults.push_back({.kind = kind, .took_effect = count});
}

void account_for_goals(const History& history, SoakRecord soak, bool stopped, Verdict& verdict) {
  for (const FaultInterval& fault : fault_intervals(history)) soak.faults[fault.kind] += fault.bit;
  std::vector<std::string> missed;
  for (const auto& [kind, count] : soak.faults) {
    verdict.counts.emplace_back(kind, count);
    if (count == 0) missed.push_back(kind);
  }
  if (!has_segment_rules(history.header())) {
    for (const std::string& kind : missed)
      verdict.facts.emplace_back(fact::kNotTested, kind + ": it took effect in no segment");
  } else if (stopped) {
    leave_unchecked({FactKind::kSoak, fmt::format("the soak of {} stopped after {}",
                                                  history.header().raw["spec"].text_or("soak", ""),
                                                  format_duration(soak.age + history.end_time()))},
                    verdict);
  } else if (!missed.empty()) {
    leave_unchecked({FactKind::kSoak, listed(missed) + " took effect in no segment of the soak"},
                    verdict);
  }
}

class SoakChecker final : public Checker {
 public:
  std::string_view name() const override { return "soak"; }
  std::string_view summary() const override {
    return "a soak reached its end, and its earlier segments left nothing open";
  }
  bool applies(const History& history) const override {
    return soak_record(history.header()).has_value();
  }

  Verdict check(const History& history, const Budget&) const override {
    std::optional<SoakRecord> soak = soak_record(history.header());
    if (!soak) return {.name = "soak", .safety = Safety::kVacuous, .reason = "this is no soak"};
    Verdict verdict{.name = "soak"};
    int64_t faults = 0;
    for (const auto& [kind, count] : soak->faults) faults += count;
    verdict.reason =
        soak->segment == 1
            ? "this is the first segment of a soak"
            : fmt::format(
                  "{} with {} operations and {} showed no {}violation before this {}; valid "
                  "segments: {} of {}",
                  format_duration(soak->age), grouped(soak->operations),
                  counted(faults, "fault", "faults"), soak->findings.empty() ? "" : "new ",
                  soak->is_last ? "last segment" : fmt::format("segment {}", soak->segment),
                  soak->valid, soak->segment - 1);
    verdict.facts.emplace_back(kSoakMember, verdict.reason);
    verdict.reason = fmt::format("the cluster went through a soak of {} in {}",
                                 format_duration(soak->age + history.end_time()),
                                 counted(soak->segment, "segment", "segments"));
    const bool stopped = std::ranges::any_of(history.observations(), [](const Observation& line) {
      return line.op.f.text() == kSoakStopLine;
    });
    account_for_goals(history, *soak, stopped, verdict);
    for (const Unchecked& facts : soak->unchecked) leave_unchecked(facts, verdict);
    if (!soak->is_last && !stopped) {
      verdict.progress = Progress::kUnknown;
      verdict.reason = "the soak did not reach its end";
      verdict.facts.emplace_back(fact::kRemedy, "let it run to its end, or use a shorter `--soak`");
    }
    add_earlier_findings(*soak, verdict);
    return verdict;
  }
};

}  // namespace

Value to_value(const SoakRecord& record) {
  Value::Object faults;
  for (const auto& [kind, count] : record.faults) faults.emplace_back(Symbol(kind), count);
  Value::Array unchecked(record.unchecked.size()), usage(record.usage.size());
  std::ranges::transform(record.unchecked, unchecked.begin(), unchecked_to_value);
  std::ranges::transform(record.usage, usage.begin(), usage_row);
  Value::Array findings;
  for (const EarlierFinding& finding : record.findings)
    findings.push_back(Value::object({{Symbol("check"), finding.check},
                                      {Symbol("variant"), finding.variant},
                                      {Symbol("text"), finding.text},
                                      {Symbol("blocked"), finding.is_blocked}}));
  return Value::object({{Symbol("segment"), record.segment},
                        {Symbol("last"), record.is_last},
                        {Symbol("age_ms"), to_ms(record.age)},
                        {Symbol("steady_since_ms"), to_ms(record.steady_since)},
                        {Symbol("valid"), record.valid},
                        {Symbol("operations"), record.operations},
                        {Symbol("faults"), Value::object(std::move(faults))},
                        {Symbol("unchecked"), Value::array(std::move(unchecked))},
                        {Symbol("usage"), Value::array(std::move(usage))},
                        {Symbol("findings"), Value::array(std::move(findings))},
                        {Symbol("requirements"), record.requirements},
                        {Symbol("born_ms"), to_ms(record.born)}});
}

std::optional<SoakRecord> soak_record(const HistoryHeader& header) {
  const Value& value = header.raw[kSoakMember];
  if (!value.is_object() || !has_evidence_rules(header)) return std::nullopt;
  SoakRecord record{soak_number(value["segment"]),
                    value.bool_or("last", false),
                    milliseconds(soak_number(value["age_ms"])),
                    milliseconds(soak_number(value["steady_since_ms"])),
                    soak_number(value["valid"]),
                    soak_number(value["operations"])};
  if (value["faults"].is_object())
    for (const auto& [kind, count] : value["faults"].as_object())
      record.faults.emplace(kind.text(), soak_number(count));
  if (value["unchecked"].is_array())
    for (const Value& facts : value["unchecked"].as_array())
      record.unchecked.push_back(unchecked_from_value(facts));
  if (value["usage"].is_array())
    for (const Value& row : value["usage"].as_array()) read_usage_row(row, record.usage);
  if (value["findings"].is_array())
    for (const Value& one : value["findings"].as_array())
      record.findings.push_back(
          {std::string(one.text_or("check", "")), std::string(one.text_or("variant", "")),
           std::string(one.text_or("text", "")), one.bool_or("blocked", false)});
  record.requirements = value["requirements"];
  record.born = milliseconds(soak_number(value["born_ms"]));
  return record;
}

const Checker& soak_checker() {
  static const SoakChecker checker;
  return checker;
}

}  // namespace assay
