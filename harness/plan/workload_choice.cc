#include "harness/plan/workload_choice.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "harness/plan/piped_program.h"
#include "harness/plan/settings.h"
#include "nemesis/selection.h"
#include "targets/api/guarded_transactions.h"

namespace assay {
namespace {

constexpr const char* kOnTokens = "-on-tokens";

std::optional<OwnWorkloadDesign> find_stock_workload(const Target& target, std::string_view name) {
  for (OwnWorkloadDesign& design :
       stock_workloads(sees_acknowledged_writes(target.claims().read) ? Replicas::kCurrent
                                                                      : Replicas::kLagging))
    if (design.name == name) return std::move(design);
  return std::nullopt;
}

bool can_serve(const Target& target, const Workload& workload) {
  return way_to_serve(target, workload.ops()) == StockCalls::kServed &&
         (!workload.guarded() || target.claims().guarded_write);
}

Error unknown_workload(const Target& target, const std::string& name) {
  std::vector<std::string> names;
  for (const Workload* workload : all_workloads()) names.emplace_back(workload->name());
  for (const OwnWorkloadDesign& stock : stock_workloads())
    if (find_workload(stock.name) == nullptr) names.push_back(stock.name);
  for (const ListedWorkload& listed : target.workloads())
    if (!listed.command.empty()) names.push_back(listed.name);
  return unknown_name("workload", name, fmt::to_string(fmt::join(names, ", ")));
}

}  // namespace

Result<void> check_listed_workloads(const Target& target) {
  for (const ListedWorkload& listed : target.workloads()) {
    const auto wrong = [&](const std::string& why) {
      return input_error(
          fmt::format("{}: workloads.{}: expected {}", target.name(), listed.name, why));
    };
    const auto stock = find_stock_workload(target, listed.name);
    if (!listed.command.empty()) {
      // It replaces the stock workload of its name, as a custom fault replaces a built-in one.
      if (find_workload(listed.name) != nullptr || find_nemesis(listed.name) != nullptr ||
          listed.name == target.name())
        return wrong("a new name, found that of the store, a fault or a built-in workload");
    } else if (!stock) {
      return wrong(
          fmt::format(R"(a "command", or one of the names {}, found neither)",
                      names_of(stock_workloads(), [](const auto& one) { return one.name; })));
    } else if (!way_to_serve(target, stock->ops)) {
      return wrong(
          fmt::format(R"({} in "ops", found other operations)",
                      names_of(stock->ops, [](Symbol op) { return std::string(op.text()); })));
    }
  }
  return {};
}

bool lists_workload(const Target& target, std::string_view name) {
  return std::ranges::count(target.workloads(), name, &ListedWorkload::name) > 0;
}

std::string built_in_name(const Target& target, const std::string& name) {
  return lists_workload(target, name) && find_workload(name) != nullptr ? name + kOnTokens : name;
}

std::string basic_workload_of(const Target& target) {
  const std::vector<Symbol> ops = target.ops();
  if (!target.workloads().empty() && std::ranges::count(ops, first_look(ops, {}).f) == 0)
    return target.workloads().front().name;
  return std::string(basic_workload(ops).name());
}

Result<void> resolve_workload(Plan& plan, const std::string& name) {
  const Target& target = *plan.target;
  const auto use = [&plan](OwnWorkloadDesign design, std::optional<StockCalls> way) {
    plan.own_workload = std::make_unique<OwnWorkload>(std::move(design));
    plan.workload = plan.own_workload.get();
    plan.stock_calls = way;
    return Result<void>();
  };
  for (const ListedWorkload& listed : target.workloads())
    if (listed.name == name && !listed.command.empty())
      return use(program_workload(name, listed.calls, piped_program(listed.command)), std::nullopt);
  plan.workload = find_workload(name);
  for (const ListedWorkload& listed : target.workloads())
    if (name == listed.name + kOnTokens) plan.workload = find_workload(listed.name);
  if (const auto stock = find_stock_workload(target, name)) {
    const auto way = way_to_serve(target, stock->ops);
    // A store that can run the workload on version tokens keeps it, unless it lists the stock one.
    if (plan.workload == nullptr || lists_workload(target, name) ||
        (way && !can_serve(target, *plan.workload)))
      return use(*stock, way);
  }
  return plan.workload != nullptr ? Result<void>() : unknown_workload(target, name);
}

Callback<std::unique_ptr<Client>> for_workload(const Plan& plan,
                                               Callback<std::unique_ptr<Client>> done) {
  if (plan.stock_calls) done = with_stock_client(*plan.stock_calls, std::move(done));
  if (plan.workload != nullptr && needs_guarded_transactions(*plan.target) &&
      std::ranges::any_of(plan.workload->ops(), is_multi_step))
    done = with_guarded_transactions(std::move(done));
  return done;
}

}  // namespace assay
