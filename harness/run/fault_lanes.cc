#include "harness/run/fault_lanes.h"

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/capabilities.h"
#include "nemesis/selection.h"

namespace assay {

FaultLanes::FaultLanes(Loop& loop, const Plan& plan, Cluster* cluster, Observer& observer,
                       Console& console, std::function<bool()> load_is_over)
    : loop_(loop),
      observer_(observer),
      console_(console),
      load_is_over_(std::move(load_is_over)),
      script_lanes_(plan.load->lanes()) {
  if (cluster == nullptr) return;
  const Rng rng = plan.rng().stream("nemesis");
  const auto start = [&](const PlannedFault& planned) {
    NemesisOptions options{rng.stream(planned.nemesis->kind())};
    options.shapes = planned.shapes;
    options.settings = planned.settings;
    options.lead_in = plan.lead_in;
    options.interval = plan.interval;
    options.duration = plan.duration;
    options.end = plan.spec.time_limit;
    options.reach = planned.reach;
    options.covered = plan.spec.covered;
    options.site = fault_site(plan);
    return planned.nemesis->start(*cluster, options);
  };
  for (const PlannedFault& planned : plan.faults) faults_.push_back(start(planned));
  for (const PlannedFault& planned : plan.cluster_faults)
    if (plan.workload->follows_script() && !ScriptNemesis::executes(*planned.nemesis))
      scripted_.emplace(planned.nemesis->kind(), start(planned));
  script_ = std::make_unique<ScriptNemesis>(*cluster, rng.stream("script"));
}

std::vector<NemesisRun*> FaultLanes::faults() const {
  std::vector<NemesisRun*> runs;
  runs.reserve(faults_.size());
  for (const auto& fault : faults_) runs.push_back(fault.get());
  return runs;
}

void FaultLanes::invoke(int lane, const Op& op, std::function<void(Op)> done) {
  const auto ended = [this, done](Op completion) {
    if (stopped_fault(completion.f) == standard_nemesis(FaultEffect::kThreadStall).kind())
      observer_.end_stalls();
    done(std::move(completion));
  };
  if (lane >= script_lanes_) {
    console_.detail(
        fmt::format("{}: {} {}", format_point(loop_.now()), op.f.text(), op.value.to_json()));
    return faults_[lane - script_lanes_]->invoke(op, ended);
  }
  for (const auto& [kind, run] : scripted_)
    if (op.f == start_of(kind) || op.f == stop_of(kind))
      return run->invoke(ScriptNemesis::planned_op(op), ended);
  if (op.f == Symbol("wait")) return wait_for(op, std::move(done));
  if (script_) return script_->invoke(op, std::move(done));
  loop_.post([op, done = std::move(done)] {
    Op answer = complete(op, OpType::kInfo);
    answer.value = Value::object({{Symbol("error"), Value("the target has no nodes")}});
    done(std::move(answer));
  });
}

// A step such as {"wait": "leader", "for": "5s"}: until it is so, or the time is up.
void FaultLanes::wait_for(const Op& op, std::function<void(Op)> done) {
  const std::string what(op.value.text_or("wait", ""));
  const auto span = parse_duration(std::string(op.value.text_or("for", "5s")));
  const Nanos limit = loop_.now() + (span ? *span : seconds(5));
  observer_.watch([this, what, limit, op, done = std::move(done)] {
    const bool is_so =
        what == "converged" ? observer_.converged() : observer_.has_leaders() == (what == "leader");
    if (!is_so && loop_.now() < limit && !load_is_over_()) return false;
    Op answer = complete(op, OpType::kInfo);
    answer.value = Value::object({{Symbol("wait"), Value(what)}, {Symbol("seen"), Value(is_so)}});
    done(std::move(answer));
    return true;
  });
}

}  // namespace assay
