// The smaller specs that `assay shrink` tries. Some may not be possible for the target.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "harness/plan/spec.h"
#include "nemesis/schedule/episode_script.h"

namespace assay {

// A fault or fault sequence that came shortly before the first anomaly.
struct SuspectEpisode {
  std::string sequence;           // empty: a single fault, or the run ended before it was recorded
  std::vector<FaultSpec> faults;  // one per kind, with the shape that it last had
  EpisodeScript script;           // if it was generated or scripted
  std::vector<std::string> stalled;  // functions, the likeliest cause first
};

// Generated episodes depend on what the store logged and how long it took, so on real processes a
// seed does not repeat them. Returns the spec with the history's episodes as its script.
TestSpec with_recorded_episodes(TestSpec spec, const History& history);

// At most two, the latest first.
std::vector<SuspectEpisode> suspect_episodes(const History& history, const Verdict& verdict);

std::set<std::string> fault_kinds(const TestSpec& spec);
// Runs of this length without faults, with one kind alone, and without one kind.
std::vector<TestSpec> specs_with_fewer_kinds(const TestSpec& spec, Nanos length, int64_t faults_max,
                                             const std::vector<SuspectEpisode>& suspects);
// Short runs without faults, or with only the suspects. The most promising come first.
std::vector<TestSpec> guess_specs(const TestSpec& spec, std::vector<SuspectEpisode> suspects);

// Specs that are one step smaller.
std::vector<TestSpec> reduced_specs(const TestSpec& spec);

}  // namespace assay
