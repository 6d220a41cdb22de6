#include "results/assessment/guarantee_status.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "results/assessment/gaps.h"

namespace assay {
namespace {

// The crash is a failure of its own, and what it kept a run from checking is for others to decide.
bool is_undecided_by_crash(const RunEvidence& run, const RunStatus& said) {
  const auto check = run.checks.find(said.check);
  return said.status == Status::kUnknown && check != run.checks.end() &&
         check->second == said.reason && std::ranges::any_of(run.findings, &RunFinding::is_crash);
}

class GuaranteeAssessor {
 public:
  GuaranteeAssessor(const Obligation& obligation, const Obligations& obligations,
                    const UntestableFaults& untestable)
      : obligation_(obligation), obligations_(obligations), untestable_(untestable) {
    result_ = {
        .guarantee = obligation.guarantee, .level = obligation.level, .status = Status::kValid};
    for (const FaultEffect fault : obligation.faults)
      result_.faults.push_back({fault, 0, untestable.reasons.contains(fault)});
  }

  GuaranteeResult over(std::span<const RunEvidence> runs) {
    if (!obligation_.is_claimed()) {
      worsen(Status::kNotClaimed, obligation_.not_claimed);
      return std::move(result_);
    }
    if (obligation_.guarantee == Guarantee::kTokenIndependence) {
      take_token_pairs(runs);
    } else {
      for (const RunEvidence& run : runs)
        if (!run.control_for) take_run(run, runs.size() > 1);
      if (!obligation_.untestable.empty()) {
        note_untestable(obligation_.untestable);
        return std::move(result_);
      }
      require_exercise(exercised_, planned_, "it");
      require_controls(runs, obligation_.guarantee);
    }
    require_faults();
    require_shards(runs);
    require_sight();
    return std::move(result_);
  }

 private:
  using Pair = std::vector<const RunEvidence*>;  // by token kind; nullptr: none

  void worsen(Status status, const std::string& reason) {
    if (status <= result_.status) return;
    result_.status = status;
    result_.reason = reason;
  }

  void take_status(const RunEvidence& run, const RunStatus& said) {
    if (std::ranges::count(result_.checks, said.check) == 0) result_.checks.push_back(said.check);
    if (said.status <= result_.status && !result_.check.empty()) return;
    worsen(said.status, said.reason);
    result_.check = said.check;
    result_.test_case = run.name;
    result_.run_folder = run.run_folder;
  }

  void count(const RunEvidence& run) {
    if (const std::string why = blind_spot(run, obligation_.guarantee); why.empty()) {
      ++result_.runs;
      for (RequiredFaultResult& required : result_.faults)
        required.runs += run.took_effect(required.fault) > 0;
      result_.operations += run.operations;
    } else if (blind_spot_.empty()) {
      blind_spot_ = why;
    }
    for (const FaultTally& fault : run.faults) {
      result_.faults_took_effect += fault.took_effect;
      result_.faults_healed += fault.healed;
      if (fault.took_effect == 0) continue;
      std::erase_if(
          spared_.try_emplace(fault.effect, fault.spared).first->second,
          [&](const std::string& node) { return std::ranges::count(fault.spared, node) == 0; });
    }
  }

  bool is_meant_for(const RunEvidence& run, Guarantee guarantee) const {
    const Obligation* obligation = obligations_.find(guarantee, obligation_.level);
    return obligation != nullptr &&
           std::ranges::find_first_of(run.purpose.checks, obligation->checks) !=
               run.purpose.checks.end();
  }

  size_t token_kind_of(const RunEvidence& run) const {
    const auto& kinds = obligations_.token_kinds;
    return std::ranges::find(kinds, run.token_kind) - kinds.begin();
  }

  void take_run(const RunEvidence& run, bool has_others) {
    // Another kind of token can violate a guarantee, but is no evidence for the usual kind.
    const bool is_evidence = run.counts() && (run.token_kind.empty() || token_kind_of(run) == 0);
    if (is_evidence && is_meant_for(run, obligation_.guarantee)) {
      planned_ = true;
      planned_faults_.insert(run.purpose.faults.begin(), run.purpose.faults.end());
    }
    const RunStatus said = status_in_run(run, obligations_, obligation_.guarantee);
    if (said.status == Status::kVacuous || (!is_evidence && !is_violation(said.status))) return;
    if (has_others && is_undecided_by_crash(run, said)) return;
    // Each run has one workload, and says nothing of the others.
    if (obligation_.guarantee == Guarantee::kWorkload && !obligation_.checks.contains(said.check))
      return;
    take_status(run, said);
    count(run);
    exercised_ = true;
    for (RequiredFaultResult& required : result_.faults)
      required.took_effect += run.took_effect(required.fault);
  }

  void take_token_pairs(std::span<const RunEvidence> runs) {
    std::map<std::string, Pair> pairs;
    for (const RunEvidence& run : runs) {
      const size_t kind = token_kind_of(run);
      if (run.control_for || !run.counts() || kind == obligations_.token_kinds.size()) continue;
      pairs.try_emplace(run.pair, obligations_.token_kinds.size()).first->second[kind] = &run;
    }
    GuaranteeSet compared, planned;
    for (const auto& [name, pair] : pairs)
      if (std::any_of(pair.begin() + 1, pair.end(), std::identity()))
        take_pair(pair, compared, planned);
    for (const Guarantee guarantee : kTokenGuarantees)
      require_exercise(compared.contains(guarantee), planned.contains(guarantee),
                       fmt::format("{} with every token type", info_of(guarantee).id));
    // Equal verdicts mean little unless a wrong kind of token is noticed.
    if (!require_controls(runs, Guarantee::kUniqueVersions))
      worsen(Status::kNotTested, "no negative control has incorrect tokens");
    result_.checks = {result_.check = "token types"};
  }

  void take_pair(const Pair& pair, GuaranteeSet& compared, GuaranteeSet& planned) {
    bool is_compared = false;
    for (const Guarantee guarantee : kTokenGuarantees) {
      size_t with_status = 0;
      for (const RunEvidence* run : pair) {
        if (run == nullptr) continue;
        if (is_meant_for(*run, guarantee)) {
          planned.insert(guarantee);
          planned_faults_.insert(run->purpose.faults.begin(), run->purpose.faults.end());
        }
        RunStatus said = status_in_run(*run, obligations_, guarantee);
        if (said.status == Status::kVacuous) continue;
        ++with_status;
        said.reason = fmt::format("{} is {} with tokens of type {}: {}", info_of(guarantee).id,
                                  to_string(said.status), run->token_kind, said.reason);
        take_status(*run, said);
      }
      if (with_status < pair.size()) continue;
      compared.insert(guarantee);
      is_compared = true;
    }
    const auto is_missing = [](const RunEvidence* run) {
      return run == nullptr || run->outcome() == Status::kNotRun ||
             run->outcome() == Status::kFailed;
    };
    if (std::ranges::any_of(pair, is_missing))
      worsen(Status::kVacuous, "a test case did not run with every token type");
    if (!is_compared) return;
    for (const RunEvidence* run : pair) count(*run);
    for (RequiredFaultResult& required : result_.faults) {
      int64_t in_all = INT64_MAX;
      for (const RunEvidence* run : pair)
        in_all = std::min(in_all, run->took_effect(required.fault));
      required.took_effect += in_all;
    }
  }

  void require_exercise(bool exercised, bool planned, const std::string& what) {
    if (exercised) return;
    std::string reason = planned ? "no run exercised " + what : "no test case covers " + what;
    if (planned && obligation_.guarantee == Guarantee::kConvergence)
      reason += "; if only the leader serves reads, say so with claims.replica_reads";
    if (obligation_.guarantee == Guarantee::kSingleHistory &&
        obligations_.claims(Guarantee::kWeakerReads) && !planned)
      reason += "; that needs cas, ordered tokens, or at least claims.read: read-after-write";
    worsen(planned ? Status::kVacuous : Status::kNotTested, reason);
  }

  // That a guarantee holds says little if a store that breaks it was not noticed. False if there
  // is no such store in the suite.
  bool require_controls(std::span<const RunEvidence> runs, Guarantee guarantee) {
    bool any = false;
    for (const RunEvidence& run : runs) {
      if (run.control_for != guarantee || !run.counts()) continue;
      any = true;
      if (run.is_detected()) continue;
      const bool ran = run.outcome() != Status::kNotRun && run.outcome() != Status::kFailed;
      worsen(Status::kVacuous, fmt::format("the negative control {} {}", run.name,
                                           ran ? "was not detected" : "did not run"));
    }
    return any;
  }

  void require_faults() {
    std::vector<std::string> without_effect, off_target, left_out;
    bool accepted = result_.status == Status::kValid;
    for (RequiredFaultResult& required : result_.faults) {
      const std::string name(required_fault_name(required.fault));
      required.is_met = required.took_effect > 0 && spared_[required.fault].empty();
      if (required.is_met) continue;
      if (required.untestable) {
        const bool is_avoided = untestable_.reasons.at(required.fault) == kAvoidsFailure;
        left_out.push_back(
            fmt::format("{} ({})", name, is_avoided ? kAvoidsFailure : "not possible here"));
        accepted &= is_allowed(name);
      } else if (required.took_effect > 0) {
        off_target.push_back(name);
      } else if (planned_faults_.contains(required.fault)) {
        without_effect.push_back(name);
      } else {
        left_out.push_back(name);
        accepted = false;
      }
    }
    if (!without_effect.empty())
      worsen(Status::kVacuous, "required faults did not take effect in any run that covers it: " +
                                   listed(without_effect));
    if (!off_target.empty())
      worsen(Status::kVacuous,
             "required faults hit neither the leader nor every node, or the others were not seen "
             "to take over: " +
                 listed(off_target));
    if (!left_out.empty()) worsen(Status::kNotTested, "not tested under " + listed(left_out));
    result_.accepted = accepted && result_.status == Status::kNotTested;
  }

  bool is_allowed(const std::string& gap) {
    if (untestable_.allowed.contains(gap)) return true;
    result_.gaps.insert(gap);
    return false;
  }

  // For what the description or its client makes impossible.
  void note_untestable(const std::string& reason) {
    if (result_.status == Status::kNotTested) result_.reason += "; " + reason;
    result_.accepted |= result_.status == Status::kValid;
    result_.accepted &= is_allowed(row_id(obligation_.guarantee, obligation_.level));
    worsen(Status::kNotTested, reason);
  }

  // Runs with a blind spot make no guarantee valid.
  void require_sight() {
    const auto lacks_run = [](const RequiredFaultResult& required) {
      return required.took_effect > 0 && required.runs == 0;
    };
    if (!blind_spot_.empty() &&
        (result_.runs == 0 || std::ranges::any_of(result_.faults, lacks_run)))
      note_untestable(blind_spot_);
  }

  void require_shards(std::span<const RunEvidence> runs) {
    std::vector<std::string> unnamed = obligation_.shards;
    for (const RunEvidence& run : runs)
      std::erase_if(unnamed, [&](const std::string& shard) {
        return run.exercised.contains(item::named_shard(shard));
      });
    if (!unnamed.empty())
      note_untestable(fmt::format(
          R"(an outage of {} alone cannot show: no response names it in "shard" or "served_by")",
          fmt::join(unnamed, " or ")));
  }

  const Obligation& obligation_;
  const Obligations& obligations_;
  const UntestableFaults& untestable_;
  GuaranteeResult result_;
  std::string blind_spot_;
  bool exercised_ = false, planned_ = false;
  std::set<FaultEffect> planned_faults_;
  std::map<FaultEffect, std::vector<std::string>> spared_;  // in all runs, as in FaultTally
};

}  // namespace

GuaranteeResult assess_guarantee(const Obligation& obligation, const Obligations& obligations,
                                 std::span<const RunEvidence> runs,
                                 const UntestableFaults& untestable) {
  return GuaranteeAssessor(obligation, obligations, untestable).over(runs);
}

}  // namespace assay
