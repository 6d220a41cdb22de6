#include "harness/run/soak.h"

#include <filesystem>

#include "checkers/cluster/extent.h"
#include "checkers/cluster/harness_failure.h"
#include "checkers/fact_table.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/formatting.h"
#include "harness/checking.h"
#include "results/report/markup.h"
#include "results/requirement.h"

namespace assay {
namespace {

constexpr int64_t kSoakSamples = 400;  // for each node
constexpr int kUndecidedKept = 3, kLastSegmentsMax = 3;
constexpr size_t kUncheckedTold = 20;

}  // namespace

Soak::Soak(Loop& loop, Plan& plan, const RunFolder& folder, Console& console)
    : loop_(loop), plan_(plan), folder_(folder), console_(console) {
  for (const PlannedFault& fault : plan.faults)
    record_.faults[std::string(fault.nemesis->kind())] = 0;
}

Soak::~Soak() {
  abandoned_ = true;
  if (checker_.joinable()) checker_.join();
}

bool Soak::is_last() const {
  return record_.is_last && (lost_at_ == kNever || last_segments_ >= kLastSegmentsMax);
}

void Soak::note_connection(const std::string& node, ConnectionChange change) {
  if (change.state == ConnectionState::kSilent) {
    silent_hosts_.insert(node);
    lost_at_ = std::min(lost_at_, loop_.now() - change.silence);
    console_.note(fmt::format("the host of {} does not answer: waiting for it", node));
  } else if (change.state == ConnectionState::kBack) {
    silent_hosts_.erase(node);
    // The store's own connections may wait as long again before they retransmit.
    links_resume_ = std::max(links_resume_, loop_.now() + change.silence);
    console_.note(
        fmt::format("the host of {} is back after {}", node, format_duration(change.silence)));
  }
}

// The cause of a failure may lie shortly before its segment.
Result<void> Soak::set_aside() {
  namespace fs = std::filesystem;
  const bool stays = was_undecided_ && ++undecided_ <= kUndecidedKept;
  const fs::path kept =
      folder_.file(stays ? fmt::format("segment-{}", record_.segment) : "previous");
  std::error_code error;
  fs::remove_all(folder_.file("previous"), error);
  if (!error) fs::create_directory(kept, error);
  if (!error) fs::copy_file(folder_.history_path(), kept / "history.jsonl", error);
  if (error)
    return environment_error(fmt::format("cannot write {}: {}", kept.string(), error.message()));
  for (const NodeInfo& node : plan_.layout.nodes)
    fs::rename(folder_.node_log_path(node.name), kept / (node.name + ".log"), error);
  return {};
}

Result<void> Soak::begin_segment(HistoryWriter& writer) {
  Result<void> done;
  if (plan_.segment > 0) {
    done = set_aside();
    if (done) done = writer.close();
    record_.age = milliseconds(to_ms(loop_.now()));
  }
  if (done) done = planner_.plan_segment(record_.age);
  if (!done) return done;
  record_.segment = plan_.segment;
  record_.is_last = planner_.is_last();
  last_segments_ += record_.is_last;
  Value::Object header = plan_.header().as_object();
  header.emplace_back(Symbol(kSoakMember), to_value(record_));
  // A driver that is killed now must leave one history or the other.
  const std::string next = folder_.file("next-history.jsonl");
  done = writer.open(next, Value::object(std::move(header)));
  if (done) done = writer.flush();
  std::error_code error;
  if (done) std::filesystem::rename(next, folder_.history_path(), error);
  return error ? environment_error(fmt::format("cannot rename {}: {}", next, error.message()))
               : done;
}

void Soak::check_segment(Callback<bool> done) {
  const auto check = [this, done = std::move(done), lost_at = std::exchange(lost_at_, kNever)] {
    CheckLimits limits{.jobs = 1};
    limits.interrupted = &abandoned_;
    loop_.post([this, done, lost_at,
                checked = std::make_shared<Result<Checked>>(check_file(
                    folder_.history_path(), {.program = plan_.workload_program()}, limits))] {
      *checked ? done(take(**checked, lost_at)) : done(environment_error(checked->error().message));
    });
  };
  if (plan_.is_simulated()) return check();
  if (checker_.joinable()) checker_.join();
  checker_ = std::thread(check);
}

bool Soak::take(const Checked& checked, Nanos lost_at) {
  Verdict segment{.unchecked = checked.verdict.unchecked};
  const bool lost_host = lost_at != kNever;
  if (lost_host)
    segment.add({.name = "hosts",
                 .progress = Progress::kUnknown,
                 .reason = "a host was out of reach for a while"});
  for (const Verdict& checker : checked.verdict.children)
    if (&checker != checked.verdict.find(kSoakMember) &&
        (!lost_host || checker.word() == Word::kValid ||
         is_proven_before(checker, lost_at - origin())))
      segment.add(checker);
  for (const Verdict& checker : checked.verdict.children)
    if (lost_host && checker.safety == Safety::kUnknown)
      segment.unchecked.push_back({FactKind::kGap, checker.reason});
  const Word word = segment.word();
  console_.note(report::printable(fmt::format(
      "segment {} ({}): {}; {}{}", record_.segment, plan_.faults_name(), to_string(word),
      extent_in(segment).text(), word == Word::kValid ? "" : "; " + segment.reason)));
  // Growth is decided at the end, when it has had its time to level off.
  const auto is_missed = [](const RequirementResult& one) {
    return one.worst && !one.met() && one.requirement.figure.metric != Metric::kGrowth;
  };
  if (word >= Word::kBlocked || segment.safety == Safety::kUnknown ||
      (!lost_host && std::ranges::any_of(check_requirements(checked.history), is_missed)))
    return false;

  if (word == Word::kUnknown) segment.unchecked.push_back({FactKind::kGap, segment.reason});
  const auto happens_once = [](const PlannedFault& fault) {
    return fault.reach.in_turn || fault.nemesis->traits().runs_once();
  };
  if (word == Word::kVacuous && std::ranges::any_of(plan_.faults, happens_once))
    segment.unchecked.push_back({FactKind::kAction, segment.reason});
  was_undecided_ = !unchecked_in(segment).empty();
  for (Unchecked& facts : unchecked_in(segment)) {
    facts.text = fmt::format("in segment {}, {}", record_.segment, facts.text);
    const auto alike = std::ranges::find(record_.unchecked, facts.kind, &Unchecked::kind);
    if (record_.unchecked.size() < kUncheckedTold || alike == record_.unchecked.end()) {
      record_.unchecked.push_back(facts);
    } else {
      alike->count += facts.count;
    }
  }
  for (const Verdict& checker : segment.children)
    for (const FaultTally& tally : checker.faults) record_.faults[tally.kind] += tally.took_effect;
  record_.valid += word == Word::kValid;
  record_.operations += static_cast<int64_t>(checked.history.size());
  record_.usage = thinned(usage_samples(checked.history),
                          std::max(seconds(2), plan_.spec.soak.value_or(Nanos{}) / kSoakSamples));
  if (const int64_t keys = fill_size(checked.history).value_or(FillSize{}).keys;
      std::exchange(keys_, keys) < keys && fill_goal() > 0)
    record_.steady_since = loop_.now();
  return true;
}

}  // namespace assay
