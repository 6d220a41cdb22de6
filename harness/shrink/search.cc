#include "harness/shrink/search.h"

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "harness/plan/plan.h"
#include "nemesis/faults/thread_stall.h"
#include "results/report/markup.h"

namespace assay {
namespace {

std::string stall_aim(const Reproduction& reproduction) {
  const auto aim = reproduction.spec.set.find(kStallAimSetting);
  return aim == reproduction.spec.set.end() ? "" : aim->second;
}

size_t kinds_in(const Reproduction& reproduction) { return fault_kinds(reproduction.spec).size(); }

Nanos load_time(const Reproduction& reproduction) {
  return std::max(reproduction.length, reproduction.spec.time_limit);
}

class Shrinker {
 public:
  Shrinker(const ShrinkOptions& options, Executor& executor, Console& console)
      : options_(options),
        executor_(executor),
        console_(console),
        seeds_(Rng(options.original.spec.seed.value_or(0)).stream("shrink")),
        deadline_(exact_ ? options.time_limit : options.time_limit / 5 * 3) {}

  Result<ShrinkResult> run() {
    accept(options_.original);
    if (options_.changes_backend) tries_.clear();
    while (!stopped() && executor_.now() < deadline_) {
      // A bug may need a long run and no fault, so whole kinds go before the run is shortened.
      std::vector<TestSpec> batch =
          next_batch(with_fewer_kinds(), executor_.now() < deadline_ / 2 ? 3 : 0);
      if (batch.empty()) batch = next_batch(candidates(), tries_max());
      if (batch.empty()) break;
      try_batch(batch);
    }
    deadline_ = exact_ ? kNever : options_.time_limit;
    exact_ ? trace_best() : confirm();
    if (error_) return *error_;
    return result_;
  }

 private:
  static constexpr int64_t kFewFaults = 3;
  static constexpr int kConfirmationRuns = 12;

  static std::string identity(TestSpec spec) {
    spec.seed.reset();
    return spec_to_value(spec).to_json();
  }

  int tries_max() const { return exact_ ? 40 : 2; }  // per candidate, each with another seed
  bool stopped() const { return error_ || executor_.interrupted(); }

  void accept(const Reproduction& candidate) {
    tries_[identity(candidate.spec)] = tries_max();
    if (runner_up_ && (stall_aim(*runner_up_) != stall_aim(candidate) ||
                       kinds_in(*runner_up_) > kinds_in(candidate)))
      runner_up_.reset();
    accepted_.push_back(candidate);
    console_.note("shrinking from " + reproduction_size(candidate));
  }

  std::vector<TestSpec> with_fewer_kinds() const {
    const Reproduction& best = accepted_.back();
    return possible_ones(
        specs_with_fewer_kinds(best.spec, load_time(best), best.faults, options_.suspects));
  }

  std::vector<TestSpec> candidates() const {
    const Reproduction& best = accepted_.back();
    std::vector<TestSpec> specs;
    if (best.spec.time_limit >= options_.original.spec.time_limit || best.faults > kFewFaults)
      specs = guess_specs(best.spec, options_.suspects);
    for (TestSpec& spec : reduced_specs(best.spec)) specs.push_back(std::move(spec));
    specs.push_back(best.spec);
    return possible_ones(std::move(specs));
  }

  static std::vector<TestSpec> possible_ones(std::vector<TestSpec> specs) {
    std::vector<TestSpec> possible;
    std::set<std::string> seen;
    for (TestSpec& spec : specs) {
      const auto plan = make_plan(spec);
      if (!plan) continue;
      spec.concurrency = plan->concurrency;  // rounded up to whole groups
      if (seen.insert(identity(spec)).second) possible.push_back(std::move(spec));
    }
    return possible;
  }

  // The seed is part of a candidate: it decides the victims and the variant of a sequence.
  std::vector<TestSpec> next_batch(const std::vector<TestSpec>& specs, int tries_each) {
    std::vector<TestSpec> batch;
    for (int tries = 0; tries < tries_each; ++tries) {
      for (TestSpec spec : specs) {
        if (std::ssize(batch) == ptrdiff_t{options_.jobs.most} * (exact_ ? 4 : 1)) return batch;
        int& tried = tries_[identity(spec)];
        if (tried != tries) continue;
        if (tried++ > 0) spec.seed = seeds_.below(1'000'000'000);
        batch.push_back(std::move(spec));
      }
    }
    return batch;
  }

  bool exceeds_original(const Reproduction& candidate) const {
    return !options_.changes_backend && candidate.faults > options_.original.faults;
  }

  // Races are rarely reliable, and to know the function is worth more than few faults.
  bool narrows_stalls(const Reproduction& candidate) const {
    return !stall_aim(candidate).empty() && stall_aim(candidate) != stall_aim(accepted_.back());
  }

  void try_batch(const std::vector<TestSpec>& batch) {
    const int64_t faults_max = accepted_.size() == 1 && options_.changes_backend
                                   ? INT64_MAX
                                   : std::max(accepted_.back().faults, exact_ ? 0 : kFewFaults);
    const int runs = std::clamp(options_.jobs.most, 4, 6);
    std::vector<Reproduction> screened = measure(batch, 1, "screen");
    std::ranges::stable_sort(screened, {}, [this](const Reproduction& one) {
      return std::tuple(one.faults > 0, !narrows_stalls(one), kinds_in(one), one.faults);
    });
    for (const Reproduction& candidate : screened) {
      const bool narrows = narrows_stalls(candidate);
      if (candidate.tally.same == 0 || exceeds_original(candidate) ||
          (candidate.faults > faults_max && !narrows))
        continue;
      // One run proves that a kind of fault is not needed, however rarely the rest suffices.
      if (exact_ || kinds_in(candidate) < kinds_in(accepted_.back())) return accept(candidate);
      const Reproduction repeated = measure({candidate.spec}, runs, "repeat").front();
      if (exceeds_original(repeated)) continue;
      if (narrows && repeated.tally.same >= 2) return accept(repeated);
      // Well above one half, because the luckiest of many candidates gets through.
      if (4 * repeated.tally.same >= int64_t{3} * runs && repeated.faults <= faults_max)
        return accept(repeated);
      // The deadline may have cut its repetitions short.
      if (2 * repeated.tally.same >= repeated.tally.runs && !runner_up_)
        runner_up_ = repeated.tally.runs > 0 ? repeated : candidate;
    }
  }

  // Tracing changes no event, so this run also shows that the result repeats.
  void trace_best() {
    TestSpec traced = accepted_.back().spec;
    traced.set["sim.trace"] = "true";
    result_.best = measure({traced}, 1, "trace").front();
    if (result_.best.tally.runs == 0) result_.best = accepted_.back();
  }

  void confirm() {
    if (runner_up_ && ((stall_aim(accepted_.back()).empty() && narrows_stalls(*runner_up_)) ||
                       (runner_up_->faults <= kFewFaults &&
                        (accepted_.size() == 1 || accepted_.back().faults > kFewFaults))))
      accepted_.push_back(*runner_up_);
    Reproduction& best = result_.best;
    best = accepted_.back();
    best.tally = {.example = best.tally.example};
    // There is rarely time to step back through every accepted spec.
    const size_t simplest =
        std::ranges::find(accepted_, kinds_in(best), kinds_in) - accepted_.begin();
    for (size_t index = accepted_.size() - 1;;) {
      console_.note("confirming " + reproduction_size(accepted_[index]));
      Reproduction fresh = measure({accepted_[index].spec}, kConfirmationRuns, "confirm").front();
      if (index == 0 && !options_.changes_backend)
        std::tie(fresh.faults, fresh.length) = std::tie(accepted_[0].faults, accepted_[0].length);
      if (fresh.tally.example.empty()) fresh.tally.example = accepted_[index].tally.example;
      if (!exceeds_original(fresh) && (fresh.is_confirmed() || fresh.tally.same > best.tally.same ||
                                       (best.tally.runs == 0 && fresh.tally.runs > 0)))
        best = fresh;
      if (best.is_confirmed() || index == 0 || fresh.tally.runs < kConfirmationRuns) return;
      // Fewer kinds of fault, and the function of a race, are worth a lower rate.
      index = index > simplest ? (simplest + index) / 2 : index / 2;
      if (best.tally.same > 0 &&
          (index < simplest || stall_aim(accepted_[index]) != stall_aim(best)))
        return;
    }
  }

  std::vector<Reproduction> measure(const std::vector<TestSpec>& specs, size_t runs,
                                    const char* stage) {
    std::vector<Reproduction> measured(specs.size());
    for (size_t i = 0; i < specs.size(); ++i) measured[i].spec = specs[i];
    if (stopped()) return measured;
    SuiteOptions suite{.size = specs.size() * runs, .jobs = options_.jobs, .deadline = deadline_};
    suite.test_case = [&, round = ++rounds_](size_t index) {
      return TestCase{.id = fmt::format("{}-{}-{}", stage, round, index + 1),
                      .spec = specs[index / runs]};
    };
    suite.on_attempt = [&](const RunAttempt& attempt) {
      count(attempt, measured[attempt.test_case / runs]);
      return SuiteControl::kContinue;
    };
    Console quiet({.verbosity = -1});
    if (const auto end = run_suite(suite, executor_, quiet); !end) error_ = end.error();
    for (const Reproduction& one : measured)
      if (one.tally.runs > 0 && !exact_)
        console_.note(
            fmt::format("  {} of {}: {}", one.tally.same, one.tally.runs, reproduction_size(one)));
    return measured;
  }

  void count(const RunAttempt& attempt, Reproduction& candidate) {
    if (attempt.outcome() == RunOutcome::kInterrupted) return;
    const RunEvidence run = attempt.evidence();
    result_.all.add(run, options_.fingerprint);
    candidate.tally.add(run, options_.fingerprint);
    if (attempt.outcome() == RunOutcome::kFailed) console_.error(report::printable(attempt.reason));
    int64_t faults = 0;
    if (const Value& kinds = attempt.printed["faults"]; kinds.is_object())
      for (const auto& [kind, counts] : kinds.as_object()) faults += counts.int_or("started", 0);
    candidate.faults = std::max(candidate.faults, faults);
  }

  const ShrinkOptions& options_;
  Executor& executor_;
  Console& console_;
  const bool exact_ = options_.original.is_exact();
  Rng seeds_;
  Nanos deadline_;
  std::vector<Reproduction> accepted_;     // the original, then ever smaller specs
  std::optional<Reproduction> runner_up_;  // the first that narrowly missed acceptance
  std::map<std::string, int> tries_;       // by identity
  int rounds_ = 0;
  ShrinkResult result_;
  std::optional<Error> error_;
};

}  // namespace

Result<ShrinkResult> shrink_failure(const ShrinkOptions& options, Executor& executor,
                                    Console& console) {
  return Shrinker(options, executor, console).run();
}

std::string reproduction_size(const Reproduction& reproduction) {
  const TestSpec& spec = reproduction.spec;
  std::string faults(spec_to_value(spec).text_or("nemesis", "none"));
  if (spec.sequences && spec.sequences->size() == 1) faults += " in " + spec.sequences->front();
  if (spec.script.is_array())
    faults += " in " + report::counted(std::ssize(spec.script.as_array()), "step", "steps");
  if (const std::string aim = stall_aim(reproduction); !aim.empty())
    faults += ", at " + report::printable(report::shortened(aim, 160));
  return fmt::format(
      "{}, {} ({}), {}, {}, {}{}{}", spec.workload,
      report::counted(reproduction.faults, "fault", "faults"), faults,
      report::counted(spec.nodes.value_or(0), "node", "nodes"),
      report::counted(spec.concurrency.value_or(0), "client", "clients"),
      spec.keys > 0 ? report::counted(spec.keys, "key, ", "keys, ") : "",
      reproduction.is_exact() && spec.rate > 0 ? fmt::format("{} ops/s, ", spec.rate) : "",
      format_duration(load_time(reproduction)));
}

}  // namespace assay
