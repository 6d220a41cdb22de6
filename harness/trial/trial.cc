#include "harness/trial/trial.h"

#include "checkers/base/formatting.h"
#include "harness/plan/workload_choice.h"
#include "harness/trial/steps.h"
#include "results/report/markup.h"

namespace assay {
namespace trial {
namespace {

const Symbol kLied{"client-lied"}, kUnknown{"unknown"};

}  // namespace

Steps::Steps(Plan& plan, const RunFolder& folder, Console& console)
    : Rig(plan, folder, console) {}

TrialResult Steps::take_result() {
  if (crash_) report_crash(*crash_);
  result_.failure = failure_;
  result_.interrupted = interrupted_;
  return std::move(result_);
}

void Steps::try_all() {
  std::vector<std::pair<const char*, void (Steps::*)()>> steps = {
      {"read of a missing key", &Steps::absent_key},
      {"a write, then a read", &Steps::write_then_read},
      {"unusual values", &Steps::odd_values},
      {"64-bit integers", &Steps::wide_integers},
      {"compare-and-set", &Steps::cas},
      {"conditional write", &Steps::guarded_write},
      {"a write that changes nothing", &Steps::no_op_write},
      {"delete", &Steps::deletion},
      {"list", &Steps::listing},
      {"load", &Steps::bulk_load},
      {"views", &Steps::views},
      {"transaction", &Steps::transaction},
      {"multi-step transactions", &Steps::multi_step_transactions},
      {"API calls", &Steps::api_calls},
      {"lease", &Steps::leasing},
      {"log", &Steps::log_calls},
      {"queue", &Steps::queue_calls},
      {"watch", &Steps::watching},
      {"workloads", &Steps::listed_workloads},
      {"status", &Steps::node_status},
      {"hash", &Steps::node_hash},
      {"concurrent sessions", &Steps::concurrent_sessions},
      {"cost per operation", &Steps::client_cost}};
  const decltype(steps) with_faults = {
      {"the client under faults", &Steps::client_under_faults},
      {"custom faults", &Steps::own_faults},
      {"membership commands", &Steps::membership},
      {"following the leader", &Steps::leadership}};
  const auto run = [this](const decltype(steps)& some) {
    for (const auto& [name, step] : some) {
      if (stopped() || hopeless_) return;
      step_ = name;
      (this->*step)();
    }
  };
  const bool has_only_own = lists_workload(*plan_.target, basic_workload_of(*plan_.target));
  if (has_only_own)
    steps = {{"workloads", &Steps::listed_workloads}, {"status", &Steps::node_status}, {"workloads", &Steps::choose_own_probe}};
  run(steps);
  has_only_own && !own_probe_ ? run({{"custom faults", &Steps::own_faults}}) : run(with_faults);
}

void Steps::client_under_faults() {
  constexpr std::pair<const char*, void (Steps::*)()> kSteps[] = {
      {"the connection breaks before the response", &Steps::answer_lost},
      {"the server is paused", &Steps::stands_still},
      {"the server is killed", &Steps::killed_in_the_middle},
      {"the server is down", &Steps::connection_refused},
      {"the server is restarted", &Steps::started_again}};
  const ClientPrograms* programs = plan_.target->client_programs();
  for (const bool holds : {false, true}) {
    if (holds && (programs == nullptr || !programs->can_hold())) break;
    holds_ = holds;
    if (holds) client_.reset();
    for (const auto& [name, step] : kSteps) {
      if (stopped() || hopeless_) break;
      step_ = name;
      (this->*step)();
    }
  }
  if (std::exchange(holds_, false)) client_.reset();
}

void Steps::report_crash(const Crash& crash) {
  const auto shown = [](std::string_view text) { return report::printable(report::shortened(text, 200)); };
  // The client may notice before the agent does, and is not to blame for what it said since.
  result_.steps.resize(suspect_.steps_before);
  result_.errors.resize(suspect_.errors_before);
  const std::string& name = plan_.layout.nodes[crash.node].name;
  TrialStep step{.name = "the server crashed",
                 .grade = Grade::kWrong,
                 .seen = fmt::format("{} {}{} in the step \"{}\"", name, crash.exit.signal != 0 ? "was " : "", agent::describe(crash.exit), suspect_.step),
                 .mend = "the server must not exit: see node.log in " + folder_.node_path(name)};
  if (const auto& op = suspect_.request)
    step.seen += fmt::format(", after the request {} of key {} with the value {}", op->f.text(),
                             Value(op->key).to_json(), shown(op->value.to_json()));
  for (const std::string& line : last_log_lines_[crash.node]) step.log.push_back(shown(line));
  result_.steps.push_back(std::move(step));
}

void Steps::add(const std::string& name, Grade grade, std::string seen, std::string mend) {
  if (stopped()) return;
  result_.steps.push_back({holds_ ? name + " (held client)" : name, grade, std::move(seen), std::move(mend)});
  console_.detail(name + ": " + result_.steps.back().seen);
}
void Steps::note_error(const std::string& situation, const Op& completion, bool ours) {
  if (completion.type == OpType::kOk || stopped()) return;
  const bool guess = ours || !completion.error || completion.error->cls.empty() ||
                     completion.error->cls == kUnknown;
  result_.errors.push_back({situation, completion, guess});
}
bool Steps::lied(const std::string& name, const Op& op) {
  const bool changed = !own_probe_ && op.f != f::read && op.value != asked_value_;
  if (op.error && op.error->cls == kLied) {
    add(name, Grade::kWrong, op.error->text,
        "make the client program follow the client protocol (see the manual)");
    return true;
  }
  if (!changed) return false;
  add(name, Grade::kWrong,
      "the " + std::string(op.f.text()) + " of " + asked_value_.to_json() +
          " completed with the argument " + op.value.to_json(),
      "return the argument unchanged: the checker needs it for every write that may have taken effect");
  return true;
}
const Op& Steps::asked(const Op& completion, const Value& argument) {
  asked_value_ = argument;
  return completion;
}

}  // namespace trial

TrialResult run_trial(Plan& plan, const RunFolder& folder, Console& console) {
  trial::Steps steps(plan, folder, console);
  if (steps.set_up()) steps.try_all();
  steps.tear_down();
  plan.target->end();
  return steps.take_result();
}

}  // namespace assay
