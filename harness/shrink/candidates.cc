#include "harness/shrink/candidates.h"

#include <algorithm>
#include <span>
#include <sstream>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/history/episode_lines.h"
#include "checkers/history/stalls.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/beside.h"
#include "harness/plan/episodes.h"
#include "harness/plan/spec_edits.h"
#include "nemesis/faults/thread_stall.h"
#include "nemesis/nemesis.h"
#include "nemesis/schedule/sequences.h"
#include "results/files/json_lists.h"
#include "results/measure/anomaly_time.h"

namespace assay {
namespace {

using SequenceNames = std::vector<std::string>;

// A short paced run of exactly `count` faults or sequences.
TestSpec with_episodes(TestSpec spec, const std::vector<FaultSpec>& faults, int count) {
  spec.fault_duration.reset();
  spec.nemesis_interval.reset();
  spec.overtime.reset();
  spec.episodes.clear();
  spec.alone.clear();
  spec.script = {};
  spec.min_faults = spec.max_faults = count;
  spec.time_limit = std::min(spec.time_limit, seconds(1 + count));
  keep_only_faults(spec, faults);
  return spec;
}

EpisodeScript script_in(const Observation& line) {
  if (line.op.f.text() != kEpisodeBegin) return {};
  const auto episodes = read_episodes(line.op.value["script"]);
  return episodes ? episodes->front() : EpisodeScript();
}

TestSpec with_script(TestSpec spec, const EpisodeScript& script) {
  spec.script = episodes_to_value({script});
  spec.nemesis.reset();
  spec.covered.clear();
  spec.sequences = SequenceNames{};
  keep_only_faults(spec, faults_of_scripted(spec));
  return spec;
}

// The steps up to each fault, with and without those that change the load. The rest is implied.
void guess_from_script(const TestSpec& spec, const SuspectEpisode& suspect, int count,
                       std::vector<TestSpec>& guesses) {
  const auto guess = [&](const EpisodeScript& script) {
    if (spec.script.is_null() || script.size() < spec.script.as_array().size())
      guesses.push_back(
          with_script(with_episodes(spec, spec.nemesis.value_or(suspect.faults), count), script));
  };
  EpisodeScript whole, bare;
  for (const EpisodeStep& step : suspect.script) {
    whole.push_back(step);
    if (step.verb < StepVerb::kBurst) bare.push_back(step);
    if (step.verb != StepVerb::kBegin) continue;
    guess(bare);
    guess(whole);
  }
  guess(whole);
}

// A fault's end goes with its begin.
void drop_single_steps(const TestSpec& spec, std::vector<TestSpec>& specs) {
  const auto episodes = read_episodes(spec.script);
  if (!episodes || episodes->size() > 1) return;
  const EpisodeScript& script = episodes->front();
  for (ptrdiff_t i = std::ssize(script); i-- > 0;) {
    EpisodeScript fewer = script;
    const auto end =
        std::ranges::find(fewer.begin() + i + 1, fewer.end(), script[i].fault, &EpisodeStep::fault);
    if (script[i].verb == StepVerb::kBegin && end != fewer.end()) fewer.erase(end);
    fewer.erase(fewer.begin() + i);
    specs.push_back(with_script(spec, fewer));
  }
}

void guess_from_episode(TestSpec spec, const SuspectEpisode& suspect, int count,
                        std::vector<TestSpec>& guesses) {
  if (!suspect.script.empty()) return guess_from_script(spec, suspect, count, guesses);
  std::vector<FaultSpec> kinds = suspect.faults;
  for (FaultSpec& kind : kinds) kind.shapes.clear();  // sequences choose their own victims
  if (!suspect.sequence.empty()) spec.sequences = SequenceNames{suspect.sequence};
  guesses.push_back(with_episodes(spec, kinds, count));
  spec.sequences = SequenceNames{};
  for (const FaultSpec& fault : suspect.faults) {
    guesses.push_back(with_episodes(spec, {fault}, count));
    guesses.push_back(with_episodes(spec, {FaultSpec{fault.kind, {"leader"}}}, count));
  }
}

// The simplest workload, and the one that reads each key most often.
TestSpec with_register_workload(TestSpec spec) {
  spec = spec_for_workload(spec, spec.workload);
  if (spec.workload.empty() || spec.workload == "register") return spec;
  std::erase_if(spec.set, [&](const auto& setting) {
    return setting.first.starts_with(spec.workload + ".");
  });
  spec.workload = "register";
  return spec;
}

void reduce_nodes(TestSpec& spec) {
  spec.nodes = spec.nodes.value_or(0) > 3 ? 3 : 1;
  if (!spec.nemesis) return;
  // Victims that are named, as in "n4", may no longer exist.
  for (FaultSpec& fault : *spec.nemesis)
    std::erase_if(fault.shapes, [](const std::string& shape) {
      return shape.find_first_of("0123456789") != std::string::npos;
    });
}
void reduce_clients(TestSpec& spec) {
  spec.concurrency = std::max(1, spec.concurrency.value_or(0) / 2);
}
void reduce_keys(TestSpec& spec) { spec.keys = spec.keys == 0 ? 4 : (spec.keys + 3) / 4; }
void reduce_duration(TestSpec& spec) {
  spec.time_limit =
      std::min(spec.time_limit, seconds(1) * std::max<int64_t>(1, spec.time_limit / seconds(2)));
}

TestSpec with_stalls_at(TestSpec spec, std::span<const std::string> functions) {
  spec.fail_fast = false;  // a race often has several symptoms, and the wanted one may come later
  spec.set[kStallAimSetting] = fmt::to_string(fmt::join(functions, "|"));
  return spec;
}

// Aimed stalls make a race likelier, so these come before any spec with fewer steps.
std::vector<TestSpec> guess_from_stalls(const TestSpec& spec,
                                        const std::vector<SuspectEpisode>& suspects) {
  std::vector<TestSpec> guesses;
  for (const auto& [first, count] :
       {std::pair<size_t, size_t>{0, 1}, {1, 2}, {3, 4}, {7, 8}, {15, 16}}) {
    for (const SuspectEpisode& suspect : suspects) {
      if (suspect.stalled.size() <= first) continue;
      TestSpec fewer = with_episodes(spec, spec.nemesis.value_or(suspect.faults), 3);
      if (!suspect.script.empty()) fewer = with_script(fewer, suspect.script);
      guesses.push_back(with_stalls_at(
          fewer, std::span(suspect.stalled)
                     .subspan(first, std::min(count, suspect.stalled.size() - first))));
    }
  }
  return guesses;
}

std::vector<TestSpec> halve_stalls(const TestSpec& spec) {
  std::vector<std::string> functions;
  std::istringstream aim(spec.set.at(kStallAimSetting));
  for (std::string one; std::getline(aim, one, '|');) functions.push_back(one);
  const size_t half = functions.size() / 2;
  if (half == 0) return {};
  return {with_stalls_at(spec, std::span(functions).first(half)),
          with_stalls_at(spec, std::span(functions).subspan(half))};
}

// Whether shrinking has aimed the spec already. A user's pattern may stand for many functions.
bool names_stalled_functions(const TestSpec& spec, const std::vector<SuspectEpisode>& suspects) {
  const auto aim = spec.set.find(kStallAimSetting);
  return aim != spec.set.end() && !suspects.empty() &&
         std::ranges::count(suspects.front().stalled,
                            aim->second.substr(0, aim->second.find('|'))) > 0;
}

}  // namespace

TestSpec with_recorded_episodes(TestSpec spec, const History& history) {
  std::vector<EpisodeScript> episodes;
  for (const Observation& line : history.observations())
    if (EpisodeScript script = script_in(line); !script.empty())
      episodes.push_back(std::move(script));
  if (episodes.empty()) return spec;
  spec.episodes.clear();
  spec.script = episodes_to_value(episodes);
  spec.sequences = texts_in(history.header().raw["sequences"]);
  // A named sequence must run, so those that the run had no time for are left out.
  std::erase_if(*spec.sequences, [&](const std::string& name) {
    return std::ranges::none_of(history.observations(), [&](const Observation& line) {
      return line.op.value.text_or("name", "") == name;
    });
  });
  return spec;
}

std::vector<SuspectEpisode> suspect_episodes(const History& history, const Verdict& verdict) {
  const Nanos anomaly = anomaly_time(history, verdict);
  std::map<Nanos, SuspectEpisode> by_end{{kNever, {}}};
  for (const Observation& line : history.observations()) {
    if (line.op.f.text() == kEpisodeBegin) by_end[kNever].script = script_in(line);
    if (line.op.f.text() != "episode") continue;
    by_end[line.op.time].script = std::exchange(by_end[kNever].script, {});
    const std::string name(line.op.value.text_or("name", ""));
    by_end[line.op.time].sequence = find_sequence(name) != nullptr ? name : "";
  }
  for (const FaultInterval& fault : fault_intervals(history)) {
    // An episode's first fault may have the time at which the previous one was recorded.
    auto& faults = by_end.upper_bound(std::min(fault.asked, kNever - Nanos{1}))->second.faults;
    if (fault.asked > anomaly && faults.empty()) continue;
    std::erase_if(faults, [&](const FaultSpec& other) { return other.kind == fault.kind; });
    faults.insert(faults.begin(), FaultSpec{fault.kind, {fault.shape}});
  }
  std::vector<SuspectEpisode> suspects;
  for (auto episode = by_end.rbegin(); episode != by_end.rend() && suspects.size() < 2; ++episode)
    if (!episode->second.faults.empty()) suspects.push_back(episode->second);
  for (const RecordedStall& stall : suspect_stalls(history, verdict))
    for (SuspectEpisode& suspect : suspects) suspect.stalled.push_back(stall.function);
  return suspects;
}

std::set<std::string> fault_kinds(const TestSpec& spec) {
  std::set<std::string> kinds;
  for (const FaultSpec& fault : spec.nemesis.value_or(std::vector<FaultSpec>{}))
    kinds.insert(fault.kind);
  return kinds;
}

std::vector<TestSpec> specs_with_fewer_kinds(const TestSpec& spec, Nanos length, int64_t faults_max,
                                             const std::vector<SuspectEpisode>& suspects) {
  std::vector<FaultSpec> faults = spec.nemesis.value_or(std::vector<FaultSpec>{});
  if (faults.empty() || (!spec.script.is_null() && !has_scripted_episodes(spec))) return {};
  std::vector<TestSpec> specs{without_faults(spec, length)};
  if (fault_kinds(spec).size() == 1) return specs;
  std::ranges::stable_sort(faults, {}, [&](const FaultSpec& fault) {
    return suspects.empty() ||
           std::ranges::count(suspects.front().faults, fault.kind, &FaultSpec::kind) == 0;
  });
  for (const FaultSpec& fault : faults) {
    TestSpec& alone = specs.emplace_back(
        with_episodes(spec, {fault}, static_cast<int>(std::clamp<int64_t>(faults_max, 1, 1000))));
    alone.time_limit = length;
    alone.min_faults = 0;
    alone.sequences = SequenceNames{};
  }
  for (auto dropped = faults.rbegin(); dropped != faults.rend() && faults.size() > 2; ++dropped) {
    std::vector<FaultSpec> others = faults;
    std::erase_if(others, [&](const FaultSpec& fault) { return fault.kind == dropped->kind; });
    keep_only_faults(specs.emplace_back(spec), others);
  }
  return specs;
}

std::vector<TestSpec> guess_specs(const TestSpec& spec, std::vector<SuspectEpisode> suspects) {
  const std::set<std::string> kinds = fault_kinds(spec);
  for (SuspectEpisode& suspect : suspects)
    if (std::erase_if(suspect.faults,
                      [&](const FaultSpec& fault) { return !kinds.contains(fault.kind); }) > 0)
      suspect = {.faults = suspect.faults, .stalled = suspect.stalled};
  if (!spec.script.is_null() && !has_scripted_episodes(spec))
    return {};  // it injects its own faults
  std::vector<TestSpec> guesses{with_episodes(spec, {}, 2)};
  if (!names_stalled_functions(spec, suspects))
    std::ranges::copy(guess_from_stalls(spec, suspects), std::back_inserter(guesses));
  else if (auto halves = halve_stalls(spec); !halves.empty())
    return halves;
  for (const SuspectEpisode& suspect : suspects)
    for (const int count : {1, 3})
      for (const TestSpec& load : {spec, with_register_workload(spec)})
        guess_from_episode(load, suspect, count, guesses);
  if (spec.nemesis && spec.script.is_null() && spec.episodes.empty())
    guesses.push_back(with_episodes(spec, *spec.nemesis, 3));
  return guesses;
}

std::vector<TestSpec> reduced_specs(const TestSpec& spec) {
  std::vector<TestSpec> specs;
  const auto copy = [&]() -> TestSpec& { return specs.emplace_back(spec); };
  if (spec.set.contains(kStallAimSetting)) specs = halve_stalls(spec);
  if (!spec.beside.empty()) specs.push_back(spec_for_workload(spec, spec.workload));
  if (has_scripted_episodes(spec)) drop_single_steps(spec, specs);
  if (spec.max_faults > 1) {
    TestSpec& fewer = copy();
    fewer.min_faults = fewer.max_faults = (spec.max_faults + 1) / 2;
  } else if (spec.max_faults == 0 && spec.min_faults > 0) {
    copy().min_faults /= 2;
  }
  const auto faults = spec.nemesis.value_or(std::vector<FaultSpec>{});
  for (ptrdiff_t i = 0; i < std::ssize(faults) && !has_scripted_episodes(spec); ++i) {
    auto others = faults;
    others.erase(others.begin() + i);
    keep_only_faults(copy(), others);
  }
  // Several steps at once, because every step costs a round of runs.
  TestSpec& combined = copy();
  if (spec.nodes > 3) reduce_nodes(combined);
  reduce_clients(combined);
  reduce_duration(combined);
  for (const auto reduce : {reduce_nodes, reduce_duration, reduce_clients, reduce_keys})
    reduce(copy());
  // Fewer operations leave fewer messages to read in the diagram. With too few, faults last longer.
  if (spec.backend == BackendKind::kSim && (spec.rate == 0 || spec.rate > 30))
    copy().rate = spec.rate == 0 ? 1000 : std::max<int64_t>(30, spec.rate / 3);
  if (!faults.empty()) copy().sequences = SequenceNames{};
  const SequenceNames sequences = spec.sequences.value_or(SequenceNames{});
  for (const std::string& name : sequences) copy().sequences = SequenceNames{name};
  return specs;
}

}  // namespace assay
