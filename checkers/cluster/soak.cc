#include "checkers/cluster/soak.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/json_fields.h"
#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/fact_table.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/facts.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

constexpr size_t kUsageColumns = 3 + kResourceCount;

// Sums and differences of such numbers cannot overflow, also as times.
constexpr RangeForm kSoakNumber{-1, int64_t{1} << 41};
constexpr RangeForm kSoakTime{kSoakNumber.min, kSoakNumber.max, milliseconds(1)};

// A row of numbers, because a header has thousands.
struct UsageRowForm {
  static Value write(const UsageSample& sample) {
    Value::Array row{sample.node, to_ms(sample.age), sample.pid};
    row.insert(row.end(), sample.amounts.begin(), sample.amounts.end());
    return Value::array(std::move(row));
  }
  static bool read(const Value& row, UsageSample& sample) {
    if (!row.is_array() || row.as_array().size() < kUsageColumns) return false;
    const Value::Array& columns = row.as_array();
    kSoakTime.read(columns[1], sample.age);
    kSoakNumber.read(columns[2], sample.pid);
    for (size_t i = 0; i < kResourceCount; ++i) kSoakNumber.read(columns[3 + i], sample.amounts[i]);
    return PlainForm().read(columns[0], sample.node);
  }
  static Value schema(const UsageSample& /*sample*/) {
    return parsed_schema(R"({"type": "array"})");
  }
};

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
  // Any of them may have caused what this segment shows.
  for (const auto& [kind, count] : soak.faults)
    verdict.faults.push_back({.kind = kind, .took_effect = count, .first = kInEarlierSegment});
}

void account_for_goals(const History& history, SoakRecord soak, bool stopped, Verdict& verdict) {
  for (const FaultInterval& fault : fault_intervals(history)) soak.faults[fault.kind] += fault.bit;
  std::vector<std::string> missed;
  for (const auto& [kind, count] : soak.faults) {
    verdict.counts.emplace_back(kind, count);
    if (count == 0) missed.push_back(kind);
  }
  if (stopped) {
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

static void fields(JsonFields& f, EarlierFinding& x) {
  using enum FieldPresence;
  f(kAlways, "check", x.check);
  f(kAlways, "variant", x.variant);
  f(kAlways, "text", x.text);
  f(kAlways, "blocked", x.is_blocked);
}

static void fields(JsonFields& f, SoakRecord& x) {
  using enum FieldPresence;
  f(kAlways, "segment", x.segment, "", kSoakNumber);
  f(kAlways, "last", x.is_last);
  f(kAlways, "age_ms", x.age, "", kSoakTime);
  f(kAlways, "steady_since_ms", x.steady_since, "", kSoakTime);
  f(kAlways, "valid", x.valid, "", kSoakNumber);
  f(kAlways, "operations", x.operations, "", kSoakNumber);
  f(kAlways, "faults", x.faults, "", MapForm{kSoakNumber});
  f(kAlways, "unchecked", x.unchecked);
  f(kAlways, "usage", x.usage, "", ListForm{UsageRowForm()});
  f(kAlways, "findings", x.findings);
  f(kAlways, "requirements", x.requirements);
  f(kAlways, "born_ms", x.born, "", kSoakTime);
}

Value to_value(const SoakRecord& record) { return PlainForm().write(record); }

std::optional<SoakRecord> soak_record(const HistoryHeader& header) {
  const Value& value = header.raw[kSoakMember];
  if (!value.is_object() || !names_workload(header)) return std::nullopt;
  return read_json_as<SoakRecord>(value);
}

const Checker& soak_checker() {
  static const SoakChecker checker;
  return checker;
}

}  // namespace assay
