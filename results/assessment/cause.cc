#include "results/assessment/cause.h"

#include <algorithm>
#include <boost/dynamic_bitset.hpp>
#include <cmath>
#include <map>

#include "results/assessment/exposure.h"

namespace assay {
namespace causes {
namespace {

constexpr size_t kSuspectsMax = 24, kTriggersMax = 3, kHypothesesKept = 24;
constexpr double kCertainty = 0.9, kPresumption = 0.5;

// Odds before any run. A few runs outweigh them.
constexpr double kNeedsNothing = 0.2, kNeedsFault = 0.1, kNeedsDetail = 0.02;
constexpr double kForLatestFault = 3;
constexpr double kNodeStopsOnFile[] = {0.8, 0.5, 0.1};  // by FileHarm

using Clusters = boost::dynamic_bitset<>;

struct Cluster {
  std::vector<Exposure> exposures;  // before its failure
  bool failed = false;
};

struct Suspect {
  Exposure exposure;
  double odds = 0;
  Clusters met;
};

struct Weighed {
  std::vector<const Suspect*> suspects;
  double odds = 1;
  Clusters met;
  double weight = 0;

  bool includes(const Weighed& other) const {
    return !other.suspects.empty() && std::ranges::all_of(other.suspects, [&](const Suspect* one) {
      return std::ranges::any_of(suspects, [&](const Suspect* own) {
        return one->exposure.is_within(own->exposure.trigger);
      });
    });
  }
};

std::string latest_fault(const Occurrence& seen) {
  std::pair<Nanos, std::string> latest;
  for (const FaultTally& fault : seen.run->faults)
    for (const Nanos start : fault.starts)
      if (start <= seen.finding->time) latest = std::max(latest, {start, fault.kind});
  return latest.second;
}

class Inquiry {
 public:
  Inquiry(std::span<const Occurrence> seen, std::span<const RunEvidence> runs) {
    take_clusters(seen, runs);
    for (const Occurrence& one : seen) add_suspects(one);
    const auto share_of_failed = [&](const Suspect& one) {
      const auto failed = static_cast<double>((one.met & failed_).count());
      return one.odds * failed * failed / static_cast<double>(one.met.count() + 1);
    };
    std::ranges::stable_sort(suspects_, std::greater(), share_of_failed);
    if (suspects_.size() > kSuspectsMax) suspects_.resize(kSuspectsMax);
    weigh({.odds = kNeedsNothing, .met = Clusters(clusters_.size()).set()});
    extend({.met = Clusters(clusters_.size())}, 0);
    std::ranges::stable_sort(weighed_, std::greater(), &Weighed::weight);
  }

  Cause conclude() const {
    Cause cause{.failed = static_cast<int64_t>(failed_.count())};
    for (const Weighed& one :
         std::span(weighed_).first(std::min(weighed_.size(), kHypothesesKept))) {
      const Hypothesis& hypothesis = cause.likely.emplace_back(hypothesis_of(one));
      const auto narrow = [&](std::optional<Hypothesis>& best, double certainty) {
        if ((!best || hypothesis.met < best->met) && certainty_of(one) >= certainty)
          best = hypothesis;
      };
      if (cause.failed < 2 || hypothesis.not_met == 0) continue;
      narrow(cause.proven, kCertainty);
      narrow(cause.presumed, kPresumption);
    }
    if (cause.proven) cause.presumed = cause.proven;
    return cause;
  }

 private:
  // A run passes only if the check that found the failure had something to check.
  void take_clusters(std::span<const Occurrence> seen, std::span<const RunEvidence> runs) {
    std::map<std::string, Nanos> failed_at;
    for (const Occurrence& one : seen) {
      if (one.run->completion == Status::kFailed) continue;  // its faults are not known
      Nanos& time = failed_at.try_emplace(one.run->cluster(), kNever).first->second;
      time = std::min(time, one.finding->time);
    }
    std::map<std::string, Cluster> by_name;
    for (const RunEvidence& run : runs) {
      const auto failure = failed_at.find(run.cluster());
      const bool failed = failure != failed_at.end();
      if (run.control_for || (!failed && !run.checks.contains(seen.front().finding->check)))
        continue;
      Cluster& cluster = by_name[run.cluster()];
      cluster.failed = failed;
      std::ranges::move(exposures_before(run, failed ? failure->second : kNever),
                        std::back_inserter(cluster.exposures));
    }
    for (auto& [name, cluster] : by_name) {
      failed_.push_back(cluster.failed);
      clusters_.push_back(std::move(cluster));
    }
  }

  void add_suspects(const Occurrence& seen) {
    const std::string latest = latest_fault(seen);
    const bool stops = seen.finding->is_crash() || seen.finding->status == Status::kBlocked;
    const std::vector<Exposure> exposures = exposures_before(*seen.run, seen.finding->time);
    // Files share their odds, or some pair of a store's many would fit any runs by chance.
    const auto files = static_cast<double>(std::ranges::count_if(
        exposures, [](const Exposure& one) { return !one.trigger.files.empty(); }));
    for (const auto& [met, effect] : exposures) {
      if (!met.is_fault()) {
        if (seen.run->purpose.optional.contains(met.item)) add_suspect({met}, kNeedsDetail);
      } else if (met.files.empty()) {
        add_faults(met, effect, met.item.name == latest ? kForLatestFault : 1);
      } else if (met.files != kAllFiles) {
        for (auto harm = static_cast<size_t>(met.outcome); harm < std::size(kFileHarmNames); ++harm)
          add_suspect(
              {{standard_fault(effect), false, met.files, static_cast<FileHarm>(harm)}, effect},
              stops ? kNodeStopsOnFile[harm] : kNeedsDetail / files);
      }
    }
  }

  // A run can keep only the faults of processes away from the leader.
  void add_faults(const Trigger& met, FaultEffect effect, double factor) {
    add_suspect({{met.item}, effect}, kNeedsFault * factor);
    for (const FaultEffect wider : effects_within(effect)) {
      add_suspect({{standard_fault(wider)}, wider}, kNeedsFault * factor);
      if (met.on_leader && wider != FaultEffect::kPartition)
        add_suspect({{standard_fault(wider), true}, wider}, kNeedsDetail * factor);
    }
  }

  void add_suspect(const Exposure& exposure, double odds) {
    const auto trigger_of = [](const Suspect& one) { return one.exposure.trigger; };
    if (std::ranges::count(suspects_, exposure.trigger, trigger_of) > 0) return;
    Suspect& suspect = suspects_.emplace_back(Suspect{exposure, odds});
    for (const Cluster& cluster : clusters_)
      suspect.met.push_back(meets_any(cluster.exposures, {exposure.trigger}));
  }

  // Each suspect must account for a failed run that those before it do not.
  void extend(const Weighed& so_far, size_t from) {
    for (size_t i = from; i < suspects_.size(); ++i) {
      if (!(failed_ - so_far.met).intersects(suspects_[i].met)) continue;
      Weighed wider{so_far.suspects, so_far.odds * suspects_[i].odds,
                    so_far.met | suspects_[i].met};
      wider.suspects.push_back(&suspects_[i]);
      if (failed_.is_subset_of(wider.met)) {
        weigh(std::move(wider));
      } else if (wider.suspects.size() < kTriggersMax) {
        extend(wider, i + 1);
      }
    }
  }

  // The weight is the logarithm of the odds, times the chance of these results at an unknown rate.
  void weigh(Weighed one) {
    const auto failed = static_cast<double>(failed_.count());
    const auto met = static_cast<double>(one.met.count());
    one.weight = std::log(one.odds) + std::lgamma(failed + 1) + std::lgamma(met - failed + 1) -
                 std::lgamma(met + 2);
    weighed_.push_back(std::move(one));
  }

  double certainty_of(const Weighed& wide) const {
    double within = 0, all = 0;
    for (const Weighed& one : weighed_) {
      const double odds = std::exp(one.weight - weighed_.front().weight);
      all += odds;
      if (wide.includes(one)) within += odds;
    }
    return within / all;
  }

  Hypothesis hypothesis_of(const Weighed& one) const {
    Hypothesis made{.met = static_cast<int64_t>(one.met.count()),
                    .not_met = static_cast<int64_t>((~one.met).count())};
    for (const Suspect* suspect : one.suspects) made.triggers.push_back(suspect->exposure.trigger);
    return made;
  }

  std::vector<Cluster> clusters_;
  Clusters failed_;
  std::vector<Suspect> suspects_;
  std::vector<Weighed> weighed_;
};

}  // namespace
}  // namespace causes

Cause cause_of(std::span<const Occurrence> seen, std::span<const RunEvidence> runs) {
  return causes::Inquiry(seen, runs).conclude();
}

}  // namespace assay
