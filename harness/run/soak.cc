#include "harness/run/soak.h"

#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/cluster/extent.h"
#include "checkers/cluster/harness_failure.h"
#include "checkers/foreign/checking.h"
#include "checkers/history/fill_records.h"
#include "checkers/judging/fact_table.h"
#include "harness/run/host_errands.h"
#include "harness/signal_flag.h"
#include "results/assessment/anomaly_kinds.h"
#include "results/assessment/findings.h"
#include "results/measure/requirement.h"
#include "results/report/markup.h"
#include "targets/agent/files.h"

namespace assay {
namespace {

constexpr int64_t kSoakSamples = 400;  // for each node
constexpr int kNotableKept = 3, kLastSegmentsMax = 3, kLostClustersMax = 3;
constexpr size_t kUncheckedTold = 20;
constexpr Nanos kHostPatience = seconds(180);  // an agent gives its host up after two minutes

// Later segments would show its consequences as failures of their own.
bool spreads(const RunFinding& finding) {
  return (kind_of(finding.check, finding.variant).causes &
          (kForkedLog | kWrongState | kNodeDown)) != 0;
}

}  // namespace

Soak::Soak(const Plan& plan, const RunFolder& folder, const Tolerance& tolerance, Console& console)
    : plan_(plan), folder_(folder), tolerance_(tolerance), console_(console) {
  for (const PlannedFault& fault : plan.faults)
    record_.faults[std::string(fault.nemesis->kind())] = 0;
}

bool Soak::is_last() const {
  return record_.is_last && (lost_at_ == kNever || last_segments_ >= kLastSegmentsMax);
}

void Soak::note_connection(const std::string& node, ConnectionChange change, Nanos now) {
  if (change.state == ConnectionState::kSilent) {
    silent_hosts_.insert(node);
    lost_at_ = std::min(lost_at_, now - change.silence + record_.born - record_.age);
    console_.note(fmt::format("the host of {} does not answer: waiting for it", node));
  } else if (change.state == ConnectionState::kBack) {
    silent_hosts_.erase(node);
    // The store's own connections may wait as long again before they retransmit.
    links_resume_ = std::max(links_resume_, now + change.silence);
    console_.note(
        fmt::format("the host of {} is back after {}", node, format_duration(change.silence)));
  }
}

// The cause of a failure may lie shortly before its segment.
Result<void> Soak::set_aside() {
  namespace fs = std::filesystem;
  const bool stays = is_notable_ && ++notable_ <= kNotableKept;
  const fs::path kept =
      folder_.file(stays ? fmt::format("segment-{}", record_.segment) : "previous");
  std::error_code error;
  if (auto removed = agent::remove_tree(folder_.file("previous")); !removed) return removed;
  fs::create_directory(kept, error);
  if (!error) fs::copy_file(folder_.history_path(), kept / "history.jsonl", error);
  if (error)
    return environment_error(fmt::format("cannot write {}: {}", kept.string(), error.message()));
  for (const NodeInfo& node : plan_.layout.nodes) {
    fs::rename(folder_.node_log_path(node.name), kept / (node.name + ".log"), error);
    if (planner_) continue;
    // For a new cluster.
    if (auto removed = agent::remove_tree(folder_.node_path(node.name)); !removed) return removed;
  }
  return {};
}

Result<Plan> Soak::begin_segment(HistoryWriter& writer, Nanos now) {
  Result<void> done;
  if (record_.segment > 0) done = set_aside();
  if (done && planner_) done = writer.close();
  if (!done) return done.error();
  const Nanos origin = planner_ ? milliseconds(to_ms(now)) : Nanos{};
  if (!planner_) planner_.emplace(plan_, plan_.spec.soak.value_or(Nanos{}) - record_.born);
  auto plan = planner_->plan_segment(++record_.segment, origin, tested_);
  if (!plan) return plan;
  record_.age = record_.born + origin;
  record_.is_last = plan->kind == SegmentKind::kLast;
  last_segments_ += record_.is_last;
  lost_at_ = kNever;
  has_single_fault_ = std::ranges::any_of(plan->faults, [](const PlannedFault& fault) {
    return fault.reach.in_turn || fault.nemesis->traits().runs_once();
  });

  Value::Object header = plan->header().as_object();
  header.emplace_back(Symbol(kSoakMember), to_value(record_));
  // A driver that is killed now must leave one history or the other.
  const std::string next = folder_.file("next-history.jsonl");
  done = writer.open(next, Value::object(std::move(header)));
  if (done) done = writer.flush();
  std::error_code error;
  if (done) std::filesystem::rename(next, folder_.history_path(), error);
  if (error) done = environment_error(fmt::format("cannot rename {}: {}", next, error.message()));
  return done ? std::move(plan) : done.error();
}

bool Soak::goes_on(const Checked& checked, bool is_cluster_sound) {
  const Verdict segment = segment_verdict(checked.verdict);
  const Word word = segment.word();
  const std::vector<std::string>& faults = checked.history.header().faults;
  console_.note(report::printable(
      fmt::format("segment {} ({}): {}; {}{}", record_.segment,
                  faults.empty() ? "none" : fmt::to_string(fmt::join(faults, "+")), to_string(word),
                  extent_in(segment).text(), word == Word::kValid ? "" : "; " + segment.reason)));
  if (!can_go_past(segment, checked)) return false;
  wants_new_cluster_ = word >= Word::kBlocked &&
                       (!is_cluster_sound || std::ranges::any_of(findings_of(segment), spreads));
  if (wants_new_cluster_) return false;
  lost_clusters_ = 0;
  sum_up(segment, checked.history, false);
  return true;
}

// The history is checked again, because it now has the teardown too.
bool Soak::outlives(const Recorded& recorded) {
  const bool lost_host = !recorded.lost_host.empty();
  if (recorded.interrupted || recorded.past_deadline ||
      (recorded.failure ? !lost_host || ++lost_clusters_ > kLostClustersMax : !wants_new_cluster_))
    return false;
  const SignalFlag signals;
  const auto checked = check_file(folder_.history_path(), {.program = plan_.workload_program()},
                                  {.interrupted = signals.flag()});
  if (!checked || (checked->history.size() == 0 && record_.segment == 1)) return false;
  if (lost_host) lost_at_ = std::min(lost_at_, harness_suspect_from(checked->history));
  const Verdict segment = segment_verdict(checked->verdict);
  if (!can_go_past(segment, *checked)) return false;
  console_.note(
      lost_host
          ? fmt::format("the host of {} was lost: logging in again, to go on with a new cluster",
                        recorded.lost_host)
          : "that failure is known: going on with a new cluster");
  if (lost_host && !wait_for_hosts(plan_.spec, kHostPatience, *signals.flag())) return false;
  if (*signals.flag()) return false;
  sum_up(segment, checked->history, true);
  record_.steady_since = record_.born += milliseconds(to_ms(recorded.duration));
  planner_.reset();
  silent_hosts_.clear();
  links_resume_ = {};
  keys_ = 0;
  wants_new_cluster_ = false;
  return true;
}

// Without what the header says of earlier ones, and without what a lost host may have caused.
Verdict Soak::segment_verdict(const Verdict& run) const {
  Verdict segment{.unchecked = run.unchecked};
  const bool lost_host = lost_at_ != kNever;
  if (lost_host)
    segment.add({.name = "hosts",
                 .progress = Progress::kUnknown,
                 .reason = "a host was out of reach for a while"});
  for (const Verdict& checker : run.children) {
    if (&checker == run.find(kSoakMember)) continue;
    if (!lost_host || checker.word() == Word::kValid || is_proven_before(checker, lost_at_))
      segment.add(checker);
    if (lost_host && checker.safety == Safety::kUnknown)
      segment.unchecked.push_back({FactKind::kSoak, checker.reason});
  }
  return segment;
}

bool Soak::can_go_past(const Verdict& segment, const Checked& checked) const {
  if (segment.word() >= Word::kBlocked) return tolerance_.covers(segment);
  // Growth is decided at the end, when it has had its time to level off.
  const auto is_missed = [](const RequirementResult& one) {
    return one.worst && !one.met() && one.requirement.figure.metric != Metric::kGrowth;
  };
  return segment.safety != Safety::kUnknown &&
         (lost_at_ != kNever || !record_.findings.empty() ||
          std::ranges::none_of(check_requirements(checked.history), is_missed));
}

void Soak::keep_findings(const Verdict& segment) {
  for (const RunFinding& finding : findings_of(segment)) {
    const auto is_it = [&](const EarlierFinding& earlier) {
      return earlier.fingerprint == finding.name() && earlier.check == finding.check;
    };
    if (std::ranges::any_of(record_.findings, is_it)) continue;
    is_notable_ = true;
    record_.findings.push_back({finding.check, finding.variant,
                                fmt::format("in segment {}, {}", record_.segment, finding.witness),
                                finding.status == Status::kBlocked, finding.name()});
  }
}

void Soak::sum_up(Verdict segment, const History& history, bool ends_cluster) {
  const Word word = segment.word();
  // A lost host costs the soak some time, as it costs a suite an attempt, and is no gap.
  if (word == Word::kUnknown)
    segment.unchecked.push_back(
        {lost_at_ != kNever ? FactKind::kSoak : FactKind::kGap, segment.reason});
  if (word == Word::kVacuous && has_single_fault_)
    segment.unchecked.push_back({FactKind::kAction, segment.reason});
  is_notable_ = !unchecked_in(segment).empty();
  for (Unchecked& facts : unchecked_in(segment)) {
    facts.text = fmt::format("in segment {}, {}", record_.segment, facts.text);
    const auto alike = std::ranges::find(record_.unchecked, facts.kind, &Unchecked::kind);
    if (record_.unchecked.size() < kUncheckedTold || alike == record_.unchecked.end()) {
      record_.unchecked.push_back(facts);
    } else {
      alike->count += facts.count;
    }
  }
  keep_findings(segment);
  for (const Verdict& checker : segment.children)
    for (const FaultTally& tally : checker.faults) {
      record_.faults[tally.kind] += tally.took_effect;
      if (tally.took_effect > 0 && word != Word::kVacuous && word != Word::kUnknown)
        tested_.insert(tally.kind);
    }
  record_.valid += word == Word::kValid;
  record_.operations += static_cast<int64_t>(history.size());
  record_.usage = thinned(usage_samples(history),
                          std::max(seconds(2), plan_.spec.soak.value_or(Nanos{}) / kSoakSamples));
  if (lost_at_ == kNever) {
    RequirementResults worst = check_requirements(history);
    // Only that of an earlier cluster is final.
    for (RequirementResult& one : worst)
      if (one.requirement.figure.metric == Metric::kGrowth && !ends_cluster)
        one = combine_requirements({one.requirement.text},
                                   requirements_from_value(record_.requirements))
                  .front();
    record_.requirements = requirements_to_value(worst);
  }
  if (const int64_t keys = fill_size(history).value_or(FillSize{}).keys;
      std::exchange(keys_, keys) < keys)
    record_.steady_since = record_.age + history.end_time();
}

}  // namespace assay
