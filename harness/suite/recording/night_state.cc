#include "harness/suite/recording/night_state.h"

#include <algorithm>
#include <boost/crc.hpp>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/plan/sealed_settings.h"
#include "harness/suite/planning/purpose.h"
#include "results/files/files.h"
#include "results/files/schema.h"
#include "results/report/markup.h"
#include "results/stored/store.h"
#include "results/stored/stored_forms.h"

namespace assay {
namespace {

constexpr const char *kSituations = "situations", *kTestCases = "test cases";
constexpr size_t kFailuresKept = 8;  // each costs every night a run

// A file with more failures is refused.
template <class Item>
struct FailuresForm : ListForm<Item> {
  Value schema(const auto& list) const {
    return with_first_field(ListForm<Item>::schema(list), "maxItems", 100);
  }
};

// `read_spec` takes a stored spec, because its errors need a message.
auto state_form(const std::function<void(const Value&, TestSpec&)>& read_spec = {}) {
  using enum FieldPresence;
  const RecordForm failure{[read_spec](JsonFields& f, NightState::Failure& x) {
    f(kRequired, "fingerprint", x.fingerprint);
    f.through(
        kRequired, "spec", [&] { return spec_to_value(x.spec); },
        [&](const Value& stored) { read_spec(stored, x.spec); }, "",
        described_as(R"({"type": "object"})"));
  }};
  return RecordForm{[failure](JsonFields& f, NightState& x) {
    add_format(f, "assay-state");
    f(kRequired, "coverage", x.coverage, "by space, how often each item was covered", kSpacesForm);
    f(kRequired, "failures", x.failures, "the most recently seen first",
      FailuresForm<decltype(failure)>{{failure}});
  }};
}

Result<NightState> parse_night_state(const std::string& path) {
  const auto document = read_document(path, night_state_schema());
  if (!document) return document.error();
  NightState state;
  Result<void> parsed;
  const auto read_spec = [&](const Value& stored, TestSpec& spec) {
    if (parsed) parsed = parse_spec(stored.to_json(), path + ", in a run file", spec);
  };
  state_form(read_spec).read(*document, state);
  if (!parsed) return parsed.error();
  return state;
}

void place_like(const TestSpec& other, TestSpec& spec) {
  spec.target = other.target;
  spec.backend = other.backend;
  spec.net = other.net;
  spec.hosts = other.hosts;
  spec.bin_dir = other.bin_dir;
  spec.out = other.out;
  for (const auto& [name, value] : other.set) spec.set[name] = value;
}

CoveredSpaces covered_in(const Certificate& night) {
  CoveredSpaces spaces = total_spaces(night.cells);
  spaces[kSituations] = total_coverage(night.cells);
  for (const ItemId& id : night.assessment.actual.inventory.declared(ItemStatus::kTested))
    spaces["declared items"][id.text()] = 1;
  for (const PlannedCase& planned : night.planned.value_or(std::vector<PlannedCase>())) {
    const auto cell = std::ranges::find(night.cells, planned.id, &CertificateCell::id);
    if (!planned.control_for && cell != night.cells.end() && cell->status() != Status::kNotRun)
      spaces[kTestCases][planned.id] = 1;
  }
  return spaces;
}

}  // namespace

const Schema& night_state_schema() {
  static const std::string text =
      schema_document("What earlier nights covered and found", state_form().schema(NightState()));
  static const Schema schema{"state", "the file of --state", text};
  return schema;
}

std::map<std::string, int64_t> NightState::test_cases() const {
  return CoveredSpaces(coverage)[kTestCases];
}

void NightState::remember(const std::string& fingerprint, TestSpec spec,
                          const std::map<std::string, std::string>& given) {
  place_like({}, spec);
  spec.require.clear();
  spec.set.erase("sim.trace");
  std::erase_if(spec.set, [&](const auto& setting) { return given.contains(setting.first); });
  Failure failure{fingerprint, std::move(spec)};
  std::erase_if(failures, [&](const Failure& old) { return old.fingerprint == fingerprint; });
  failures.insert(failures.begin(), std::move(failure));
  if (failures.size() > kFailuresKept) failures.resize(kFailuresKept);
}

std::map<std::string, NightlyCoverage> NightState::add(const Certificate& night,
                                                       const std::string& folder) {
  std::map<std::string, NightlyCoverage> so_far;
  for (const auto& [space, items] : covered_in(night)) {
    for (const auto& [item, count] : items) {
      if (count > 0 && coverage[space][item] == 0) so_far[space].first_covered.push_back(item);
      coverage[space][item] += count;
    }
  }
  for (const auto& [space, items] : coverage)
    for (const auto& [item, count] : items) so_far[space].covered += count > 0;

  // In reverse, so that the new failures end up in front.
  const FailureSummary& groups = night.assessment.failures;
  for (auto group = groups.rbegin(); group != groups.rend(); ++group) {
    const std::string& name = group->entry.fingerprint;
    for (const FailedRun& run : group->runs) {
      const auto cell = std::ranges::find(night.cells, run.name, &CertificateCell::id);
      if (cell->target != night.target || cell->evidence.purpose.beyond_claims) continue;
      TestSpec spec;
      // The spec that it has may be a shrunk one.
      if (const auto old = std::ranges::find(failures, name, &Failure::fingerprint);
          old != failures.end()) {
        spec = old->spec;
      } else if (!read_spec(fmt::format("{}/{}/spec.json", folder, run.run_folder), spec)) {
        continue;
      }
      remember(name, std::move(spec), night.settings);
      break;
    }
  }
  return so_far;
}

std::vector<PlannedRun> NightState::repeats(const CertifyRequest& request,
                                            const KnownFailures& known, Console& console) const {
  std::vector<PlannedRun> cells;
  std::set<uint32_t> seen;
  for (const Failure& failure : failures) {
    // The spec decides the name and the shard, so shards and resumed suites agree on them.
    const std::string text = spec_to_value(failure.spec).to_json();
    boost::crc_32_type hash;
    hash.process_bytes(text.data(), text.size());
    if (!seen.insert(hash()).second || int64_t{hash()} % request.shards != request.shard - 1)
      continue;
    TestSpec spec = failure.spec;
    place_like(target_spec(request), spec);
    spec.code_coverage = false;  // the suite may be untraced, and a repeat owes no coverage
    auto plan = make_plan(spec);
    // A reference may stand for what only an earlier night's profile had.
    if (auto sealed = seal_settings(spec.target, spec.set); !sealed) plan = sealed.error();
    for (const FaultSpec& fault : spec.nemesis.value_or(std::vector<FaultSpec>()))
      if (request.unavailable_faults.contains(fault.kind))
        plan = input_error(request.unavailable_faults.at(fault.kind));
    if (!plan) {
      console.error(report::printable(fmt::format("warning: cannot repeat the failure {}: {}",
                                                  failure.fingerprint, plan.error().message)));
      continue;
    }
    const std::string id = fmt::format("earlier-failure.{:08x}", hash());
    cells.push_back(
        {.cell = {id, std::move(spec)},
         .name = id,
         .purpose = {.repeats_failure = true},
         .duration = expected_duration(*plan),
         .need = lists_fingerprint(known, failure.fingerprint) ? Need::kListed : Need::kRequired});
  }
  return cells;
}

NightState read_night_state(const std::string& path, Console& console) {
  if (path.empty()) return {};
  auto state = parse_night_state(path);
  if (state) return std::move(*state);
  // It may be that of a later release.
  std::error_code ignored;
  const bool kept =
      expect_replaceable(path + ".damaged", {R"("assay-state")"}) &&
      std::filesystem::copy_file(path, path + ".damaged",
                                 std::filesystem::copy_options::overwrite_existing, ignored);
  console.error(fmt::format("warning: {}; starting afresh{}", state.error().message,
                            kept ? ", with a copy in " + path + ".damaged" : ""));
  return {};
}

Result<void> update_night_state(const std::string& path,
                                const std::function<void(NightState&)>& change, Console& console) {
  if (auto made = make_folders(std::filesystem::absolute(path).parent_path()); !made) return made;
  const auto lock = FolderLock::wait_for_file(path + ".lock");
  if (!lock) return lock.error();
  std::error_code ignored;
  NightState state = read_night_state(std::filesystem::exists(path, ignored) ? path : "", console);
  change(state);
  return write_file(path, pretty_json(state_form().write(state)));
}

}  // namespace assay
