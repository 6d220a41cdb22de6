#include "harness/suite/planning/packing.h"

#include <algorithm>

#include "harness/plan/beside.h"
#include "harness/plan/items.h"
#include "harness/suite/planning/pack_spec.h"
#include "harness/suite/planning/purpose.h"
#include "results/assessment/triage.h"

namespace assay {
namespace {

constexpr size_t kWorkloadsMax = 5;
// Longer packs would leave cores idle at the end, and a failure would cost more.
constexpr Nanos kPackTime = seconds(60);
constexpr int kPackEpisodes = 15;  // if those take longer

struct Pack {
  size_t place = 0;  // of its first member
  std::string cluster;
  std::vector<PackMember> members;
  Nanos duration;
};

class Packer {
 public:
  explicit Packer(const CaseFitter& fitter) : fitter_(fitter) {}

  // To the pack that it makes longer by the least, if that is less than its own run.
  void add(size_t place, PackMember member, const std::string& cluster) {
    Pack* best = nullptr;
    Nanos least = member.cell->duration;
    for (Pack& pack : packs_) {
      if (pack.cluster != cluster) continue;
      std::vector<PackMember> more = pack.members;
      more.push_back(member);
      const auto duration = duration_of(more);
      if (!duration || *duration - pack.duration >= least) continue;
      if (*duration > std::max({longest_, pack.duration, member.cell->duration})) continue;
      least = *duration - pack.duration;
      best = &pack;
    }
    if (best == nullptr) best = &packs_.emplace_back(Pack{place, cluster});
    best->duration += least;
    best->members.push_back(std::move(member));
  }

  void take(std::map<size_t, std::vector<SuiteCell>>& by_place) const {
    for (const Pack& pack : packs_)
      by_place[pack.place] =
          pack.members.size() == 1 ? std::vector{*pack.members.front().cell} : cells_of(pack);
  }

 private:
  // Nothing if one run cannot have all their goals and items.
  std::optional<Nanos> duration_of(const std::vector<PackMember>& members) const {
    const auto spec = pack_spec(members);
    if (!spec || spec->beside.size() >= kWorkloadsMax) return std::nullopt;
    const auto plan = fitter_.plan(*spec);
    if (!plan) return std::nullopt;
    const std::set<std::string> goals = goals_of(*plan);
    for (const PackMember& member : members) {
      const Plan& own = plan_for(*plan, member.cell->cell.spec.workload);
      if (!std::ranges::includes(goals, member.goals) ||
          !std::ranges::includes(planned_items(own), member.cell->items, std::less()))
        return std::nullopt;
    }
    return expected_duration(*plan);
  }

  static const Plan& plan_for(const Plan& pack, const std::string& workload) {
    const auto found = std::ranges::find(pack.beside, workload,
                                         [](const Plan& other) { return other.spec.workload; });
    return found == pack.beside.end() ? pack : *found;
  }

  std::vector<SuiteCell> cells_of(const Pack& pack) const {
    const SuiteCell& first = *pack.members.front().cell;
    const TestSpec spec = pack_spec(pack.members).value();
    const Result<Plan> plan = fitter_.plan(spec);
    SuiteCell lead{.cell = {.id = kPackPrefix + first.cell.id, .spec = spec, .is_pack = true},
                   .token_kind = first.token_kind,
                   .name = kPackPrefix + first.name,
                   .duration = pack.duration,
                   .priority = first.priority};
    std::set<std::string> names;
    for (const PackMember& member : pack.members) {
      names.insert(member.cell->name);
      lead.variations.insert(member.cell->variations.begin(), member.cell->variations.end());
    }
    std::vector<SuiteCell> cells(1 + spec.beside.size(), lead);
    for (size_t i = 0; i < cells.size(); ++i) {
      SuiteCell& cell = cells[i];
      const Plan& own = i == 0 ? *plan : plan->beside[i - 1];
      const std::string& workload = own.spec.workload;
      if (i > 0) {
        cell.cell = {lead.cell.id + "." + workload, spec_led_by(spec, workload)};
        cell.name += "." + workload;
        cell.runs_beside = lead.cell.id;
      }
      cell.claimed_settings = cell.cell.spec.set;
      cell.purpose = purpose_of(own);
      cell.purpose.packed = names;
      cell.items = planned_items(own);
      for (const PackMember& member : pack.members) {
        if (member.cell->cell.spec.workload != workload) continue;
        cell.members.push_back(*member.cell);
        cell.purpose.stands_for.insert(member.cell->cell.id);
      }
    }
    return cells;
  }

  const CaseFitter& fitter_;
  const Nanos longest_ = std::max(kPackTime, expected_episode(fitter_.plan()) * kPackEpisodes) /
                         (fitter_.plan().is_simulated() ? kSimulatedSpeed : 1);
  std::vector<Pack> packs_;
};

}  // namespace

std::vector<SuiteCell> packed_cells(const std::vector<SuiteCell>& cells,
                                    const std::set<size_t>& required,
                                    const std::set<std::string>& unpacked,
                                    const CaseFitter& fitter) {
  std::vector<SuiteCell> ranked = cells;
  Packer packer(fitter);
  std::map<size_t, std::vector<SuiteCell>> by_place;
  for (size_t place = 0; place < ranked.size(); ++place) {
    SuiteCell& cell = ranked[place];
    // The runs with other kinds of token are compared with this one.
    const bool has_twin = std::ranges::count(cells, cell.name, &SuiteCell::name) > 1;
    // A known failure that is limited to this case must excuse nothing in others.
    const bool has_known_failure = std::ranges::any_of(
        unpacked, [&](const std::string& name) { return names_test_case(name, cell.cell.id); });
    const bool is_ordinary =
        !cell.control_for && !cell.purpose.beyond_claims && !has_twin && !has_known_failure;
    const auto plan = is_ordinary ? fitter.plan(cell.cell.spec) : input_error("");
    auto member = plan ? pack_member(cell, *plan) : std::nullopt;
    if (!member) {
      by_place[place] = {cell};
      continue;
    }
    if (required.contains(place)) cell.priority = CasePriority::kRequired;
    const std::string cluster = std::to_string(static_cast<int>(cell.priority)) + member->cluster;
    packer.add(place, std::move(*member), cluster);
  }
  packer.take(by_place);
  std::vector<SuiteCell> all;
  for (auto& [place, some] : by_place) {
    // A case on its own is required only for as long as the evidence needs it.
    if (!some.front().is_pack()) some.front().priority = cells[place].priority;
    std::ranges::move(some, std::back_inserter(all));
  }
  return all;
}

}  // namespace assay
