#include "results/measure/restart_times.h"

#include <algorithm>

#include "checkers/claims/routing.h"
#include "checkers/claims/topology.h"
#include "checkers/cluster/demand.h"

namespace assay {
namespace {

// The next fault may begin before a status has shown that the node is ready for it.
constexpr Nanos kSamplingDelay = milliseconds(250);

Nanos first_answer_of(const History& history, Symbol node, Nanos from, Nanos until) {
  const Routing routing(history.header());
  for (size_t id = 0; id < history.size() && history[id].invoke_time() < until; ++id)
    if (const Operation op = history[id];
        op.invoke_time() >= from && routing.contact(op) == node &&
        (demand::was_decided(op) || op.error_class().text() == "not-leader"))
      until = std::min(until, op.return_time());
  return until;
}

}  // namespace

void measure_restarts(const History& history, Performance& performance) {
  const std::vector<StatusSample> samples = status_samples(history);
  const Topology topology(history.header());
  for (const Observation& line : history.observations()) {
    const Op& start = line.op;
    if (start.f != f::start || start.time <= performance.begin || !start.value["node"].is_string())
      continue;
    const Symbol node = start.value["node"].as_symbol();
    Nanos until = history.end_time();  // or the next fault
    for (const FaultInterval& fault : performance.faults)
      if (fault.asked > start.time) until = std::min(until, fault.asked);
    const auto add = [&](std::vector<Measurement>& all, Nanos done) {
      all.push_back({to_seconds(done - start.time),
                     done < until ? ValueBound::kExact : ValueBound::kAtLeast});
    };
    if (topology[topology.group_of(node)].clients)
      add(performance.restarts, first_answer_of(history, node, start.time, until));

    until += kSamplingDelay;
    std::map<Symbol, int64_t> applied;  // by the others of its group, as it started
    auto sample = samples.begin();
    for (; sample != samples.end() && sample->time <= start.time; ++sample)
      if (sample->node != node && topology.group_of(sample->node) == topology.group_of(node))
        applied[sample->node] = sample->applied;
    int64_t goal = 0;
    for (const auto& other : applied) goal = std::max(goal, other.second);
    sample = std::find_if(sample, samples.end(), [&](const StatusSample& one) {
      return one.node == node && one.applied >= goal;
    });
    if (goal > 0)
      add(performance.catch_ups, sample == samples.end() ? until : std::min(until, sample->time));
  }
}

}  // namespace assay
