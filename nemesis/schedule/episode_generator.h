// Writes episodes from the faults' traits, so that every fault and action meets all the others:
//
//   [a background fault]  begin A  await a moment  begin B on a node involved  hold
//   heal in some order  [C during the recovery]  [restart]
#pragma once

#include <map>
#include <string>
#include <vector>

#include "nemesis/schedule/episode.h"
#include "nemesis/schedule/episode_plan.h"
#include "workloads/gen/deck.h"

namespace assay {

// Of an action that runs once. The last comes after about five seconds.
inline constexpr int kInterruptionsMax = 9;

struct DrawnEpisode {
  std::string name;  // of its pair, or of the fault that it shows alone
  EpisodeScript script;
  std::optional<size_t> index;  // of its pair or script; none for a rehearsal
};

// Random choices that go through all their outcomes before one comes again, because a run has time
// for few episodes.
class FairChoices {
 public:
  explicit FairChoices(Rng rng) : rng_(rng) {}

  template <typename T>
  T among(const std::string& question, const std::vector<T>& outcomes) {
    return outcomes[below(question, outcomes.size())];
  }
  bool chance(const std::string& question, size_t times, size_t of) {
    return below(question, of) < times;
  }
  Rng& rng() { return rng_; }

 private:
  size_t below(const std::string& question, size_t count);

  Rng rng_;
  std::map<std::pair<std::string, size_t>, Deck<size_t>> decks_;
};

enum class PairState : uint8_t { kUntried, kMissedOnce, kTried };

class EpisodeGenerator {
 public:
  // `rate` is that of the load. The other arguments must outlive the generator.
  EpisodeGenerator(const EpisodePlan& plan, const EpisodeContext& shared, int64_t rate, Rng rng);

  DrawnEpisode draw(std::optional<size_t> wanted = {});
  void note_result(bool reached);  // of the episode that was drawn last

 private:
  size_t choose_pair();

  const EpisodePlan& plan_;
  const EpisodeContext& shared_;
  const int64_t rate_;
  FairChoices choices_;
  std::vector<PairState> states_;
  std::vector<int> costs_;  // by pair: rises with each attempt
  size_t pair_ = 0;
  bool rehearses_ = false;
  size_t scripts_run_ = 0;
};

}  // namespace assay
