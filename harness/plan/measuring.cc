#include "harness/plan/measuring.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/plan/plan.h"
#include "results/measure/requirement.h"

namespace assay {

Result<void> plan_measuring(Plan& plan) {
  const TestSpec& spec = plan.spec;
  bool wants_probes = spec.measure;
  for (const std::string& text : spec.require) {
    const auto requirement = parse_requirement(text);
    if (!requirement) return requirement.error();
    const FigureId& figure = requirement->figure;
    const auto is_named = [&](const auto& custom) { return custom->kind() == figure.scope; };
    if (names_fault_kind(figure) && find_nemesis(figure.scope) == nullptr &&
        std::ranges::none_of(plan.own_faults, is_named))
      return input_error(fmt::format(
          "--require: expected a fault from `assay list nemeses` after @, found {:?}", text));
    wants_probes |= figure.metric == Metric::kWriteGap || figure.metric == Metric::kLostWrites;
  }
  // Other workloads pause on purpose, and their checkers give a meaning to every key.
  if (!plan.workload->has_plain_registers()) return {};

  const bool rate_varies =
      plan.pacing && !(plan.pacing->sequences.empty() && plan.pacing->episodes.empty());
  plan.measuring.open_loop =
      (spec.measure || !spec.require.empty()) && spec.rate > 0 && !rate_varies;
  if (wants_probes && !plan.faults.empty()) {
    // Each probe needs a connection, or even a process.
    const int nodes = plan.client_node_count();
    plan.measuring.write_probes =
        nodes * std::min(plan.target->has_client_programs() ? 8 : 40, 256 / nodes);
  }
  return {};
}

}  // namespace assay
