#include "results/assessment/gaps.h"

#include "checkers/base/formatting.h"
#include "checkers/judging/fact_table.h"
#include "checkers/witness/words.h"
#include "results/assessment/incident_caveats.h"

namespace assay {
namespace {

constexpr const char *kSelfCheckGap = "self-check", *kErrorRateGap = "error-rate";

std::string gap_name(FactKind kind) { return fmt::format("unchecked-{}", to_string(kind)); }

GuaranteeSet guarantees_on_answers() {
  using enum Guarantee;
  return {kLinearizableReads, kWeakerReads, kIsolation, kLog, kQueue, kWorkload};
}

GuaranteeSet guarantees_that_need(FactKind kind) {
  switch (kind) {
    case FactKind::kAnswer:
      return {Guarantee::kLinearizableReads, Guarantee::kWeakerReads};
    case FactKind::kExit:
    case FactKind::kSource:
      return {Guarantee::kNoCrashes};
    case FactKind::kHash:
      return {Guarantee::kConvergence};
    case FactKind::kGap:
      return {Guarantee::kAvailability};
    case FactKind::kAction:
    case FactKind::kCopy:
    case FactKind::kSoak:
    case FactKind::kCount:
      break;
  }
  return {};
}

struct Miss {
  GuaranteeSet guarantees;
  const char* remedy;
};

Miss meaning_of_miss(PlantedKind kind) {
  using enum Guarantee;
  switch (kind) {
    case PlantedKind::kLostWrite:
      return {{kNoSplitBrain, kQuorumWrites, kCommitBeforeAck, kSurvivingWrites},
              "every node should answer the final reads"};
    case PlantedKind::kWrongCas:
      return {{kConflictDetection, kNoLostUpdates},
              R"(the client should return "revision" with each answer)"};
    case PlantedKind::kDroppedEvent:
      return {{kWatch},
              "the client should return each event's previous value, and each write's revision"};
    case PlantedKind::kDifferentHash:
      return {{kConvergence}, "all replicas should give their hash at one index"};
    default:
      return {
          guarantees_on_answers(),
          R"(the client should return "revision" and "at" with each answer, if the store has them)"};
  }
}

std::string miss_text(const RunEvidence& run, PlantedKind kind) {
  return fmt::format("a planted {} passed in the workload {}: {}", to_string(kind), run.workload,
                     meaning_of_miss(kind).remedy);
}

bool speaks_for_store(const RunEvidence& run) {
  return !run.control_for && !run.purpose.beyond_claims && !run.purpose.tracer_crashes &&
         !run.purpose.is_search();
}

// A later attempt makes up for what could not be observed, but does not explain a failure.
bool stands(const Unchecked& facts, const RunEvidence& run) {
  return run.counts() || facts.kind == FactKind::kAction || facts.kind == FactKind::kCopy;
}

}  // namespace

std::string blind_spot(const RunEvidence& run, Guarantee guarantee) {
  for (const Unchecked& facts : run.unchecked)
    if (guarantees_that_need(facts.kind).contains(guarantee)) return facts.text;
  for (const PlantedKind kind : run.undetected)
    if (meaning_of_miss(kind).guarantees.contains(guarantee)) return miss_text(run, kind);
  return "";
}

std::vector<std::string> gaps_of_runs(std::span<const RunEvidence> runs) {
  std::vector<std::string> lines;
  std::set<std::string> told;
  for (const RunEvidence& run : runs) {
    if (!speaks_for_store(run)) continue;
    for (const Unchecked& facts : run.unchecked) {
      if (!stands(facts, run)) continue;
      std::string cause = facts.text;  // whatever its node and time
      std::erase_if(cause, [](char c) { return (c >= '0' && c <= '9') || c == '.' || c == ','; });
      if (told.insert(cause).second)
        lines.push_back(fmt::format("not checked in {}: {}", run.name, facts.text));
    }
    for (const PlantedKind kind : run.undetected)
      if (told.insert(miss_text(run, kind)).second) lines.push_back(miss_text(run, kind));
  }
  return lines;
}

std::set<std::string> unchecked_gaps(std::span<const RunEvidence> runs) {
  std::set<std::string> names;
  for (const RunEvidence& run : runs) {
    if (!speaks_for_store(run)) continue;
    for (const Unchecked& facts : run.unchecked)
      if (stands(facts, run) && facts.kind != FactKind::kSoak) names.insert(gap_name(facts.kind));
    if (!run.undetected.empty()) names.insert(kSelfCheckGap);
  }
  if (!worst_error_rate(runs).empty()) names.insert(kErrorRateGap);
  return names;
}

std::set<std::string> all_unchecked_gaps() {
  std::set<std::string> names{kSelfCheckGap, kErrorRateGap};
  for (int kind = 0; kind < static_cast<int>(FactKind::kSoak); ++kind)
    names.insert(gap_name(static_cast<FactKind>(kind)));
  return names;
}

std::string tracer_gap(std::span<const RunEvidence> runs) {
  for (const RunEvidence& run : runs)
    if (const auto& crashes = run.purpose.tracer_crashes)
      return fmt::format(
          "{} showed only while Assay traced the store, so the suite began again without thread "
          "stalls and code coverage; --no-trace skips that attempt",
          crashes->empty() ? "a failure to start or to run"
                           : listed({crashes->begin(), crashes->end()}));
  return "";
}

std::string unchecked_caveat(std::span<const RunEvidence> runs) {
  std::vector<Unchecked> all;
  std::set<std::pair<std::string, PlantedKind>> misses;
  for (const RunEvidence& run : runs) {
    if (!speaks_for_store(run)) continue;
    for (const Unchecked& facts : run.unchecked)
      if (stands(facts, run)) all.push_back(facts);
    for (const PlantedKind kind : run.undetected) misses.emplace(run.workload, kind);
  }
  return (all.empty() ? "" : "; not checked: " + unchecked_summary(all)) +
         (misses.empty()
              ? ""
              : fmt::format("; {} not detected", counted(misses.size(), "deliberate error was",
                                                         "deliberate errors were")));
}

}  // namespace assay
