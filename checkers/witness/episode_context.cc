#include "checkers/witness/episode_context.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/history/episode_lines.h"
#include "checkers/history/vocabulary.h"
#include "checkers/witness/affected_nodes.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

struct ToldFault {
  Nanos asked;
  bool is_aimed;  // at another fault, or at a log line
  std::string clause;
};

struct RecordedEpisode {
  const Observation* begin;
  Nanos end = kNever;
  Position end_position = kOpen;
  std::vector<ToldFault> faults;
};

// What follows the victims' names; empty if the effect says too little.
std::string effect_predicate(FaultEffect effect, bool plural) {
  const std::string was = plural ? "were " : "was ";
  switch (effect) {
    case FaultEffect::kPartition:
      return was + "cut off";
    case FaultEffect::kPause:
      return was + "paused";
    case FaultEffect::kCrash:
      return was + "killed";
    case FaultEffect::kPowerLoss:
      return "lost power";
    case FaultEffect::kDelay:
      return "got slow links";
    case FaultEffect::kPacketLoss:
      return "began to lose packets";
    case FaultEffect::kConnectionReset:
      return "had connections reset";
    case FaultEffect::kMessages:
      return "had messages disturbed";
    case FaultEffect::kCpu:
      return was + "starved of CPU";
    case FaultEffect::kThreadStall:
      return "got thread stalls";
    case FaultEffect::kMemory:
      return "ran short of memory";
    case FaultEffect::kClock:
      return "got a wrong clock";
    case FaultEffect::kDiskError:
      return "got a failing disk";
    case FaultEffect::kDiskFull:
      return "ran out of disk space";
    case FaultEffect::kDiskDelay:
      return "got a slow disk";
    case FaultEffect::kCorruption:
      return was + "restarted with a damaged file";
    case FaultEffect::kRestart:
      return was + "shut down";
    case FaultEffect::kMembership:  // a removal or an addition
    case FaultEffect::kUpgrade:     // or a rollback
    case FaultEffect::kOther:
      break;
  }
  return "";
}

}  // namespace

std::string fault_clause(const HistoryHeader& header, const FaultInterval& fault) {
  const std::vector<Symbol> nodes = affected_nodes(fault);
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const Symbol node : nodes) names.emplace_back(node.text());
  const std::string on = names.empty() ? "" : " on " + listed(names);
  if (!fault.installed || (!fault.bit && !fault.of_links()))
    return fmt::format("`{}` was attempted{}", fault.kind, on);
  const auto is_among_them = [&](const auto& link) {
    return std::ranges::count(nodes, link.first) > 0 && std::ranges::count(nodes, link.second) > 0;
  };
  if (!fault.cut.empty() && std::ranges::all_of(fault.cut, is_among_them))
    return fmt::format("links between {} were cut", listed(names));
  const std::string predicate = effect_predicate(fault.effect, names.size() > 1);
  if (predicate.empty() || names.empty()) return fmt::format("`{}` ran{}", fault.kind, on);
  return fmt::format("{} {}{}", listed(names), predicate,
                     is_own_fault(header, fault.kind) ? " by `" + fault.kind + "`" : "");
}

namespace {

std::string variant_clause(const NemesisOp& start) {
  if (const Value& failed = start.completion.value["failed"];
      failed.is_array() && !failed.as_array().empty())
    if (const Value& last = failed.as_array().back();
        last.is_array() && last.as_array().size() == 2)
      return fmt::format(" (last {})", last.as_array()[1].to_json());
  const Value& set = start.invocation.value["set"];
  if (!set.is_object() || set.as_object().empty()) return "";
  std::vector<std::string> options;
  for (const auto& [name, value] : set.as_object())
    options.push_back(fmt::format("{}={}", name.text(), set.text_or(name.text(), value.to_json())));
  return fmt::format(" ({})", fmt::join(options, ", "));
}

using LatestInvocations = std::map<std::string_view, Nanos>;  // by f

std::string moment_clause(const Op& start, const LatestInvocations& latest) {
  const auto into = [&](Symbol f) {
    const auto found = latest.find(f.text());
    return found == latest.end() ? "during" : format_duration(start.time - found->second) + " into";
  };
  std::string text;
  if (const auto kind = start.value.text_or("during", ""); !kind.empty())
    text = fmt::format(" {} `{}`", into(start_of(kind)), kind);
  if (const auto kind = start.value.text_or("after", ""); !kind.empty())
    text = fmt::format(" after `{}`", kind);
  if (const auto kind = start.value.text_or("recovering", ""); !kind.empty())
    text = fmt::format(" {} the recovery from `{}`", into(stop_of(kind)), kind);
  if (const auto line = start.value.text_or("log", ""); !line.empty())
    text += fmt::format(R"(, as {} logged "{}")", start.value.text_or("logged_by", "a node"), line);
  return text;
}

// Those that injected something, in order.
std::vector<RecordedEpisode> recorded_episodes(const History& history) {
  std::vector<RecordedEpisode> episodes;
  for (const Observation& line : history.observations()) {
    const bool begins = line.op.f.text() == kEpisodeBegin;
    if (!begins && line.op.f.text() != "episode") continue;
    if (!episodes.empty() && episodes.back().end_position == kOpen) {
      episodes.back().end = line.op.time;
      episodes.back().end_position = line.position;
    }
    if (begins) episodes.push_back({&line});
  }
  if (episodes.empty()) return episodes;
  const std::vector<FaultInterval> faults = fault_intervals(history);  // one for each start
  size_t starts = 0;
  LatestInvocations latest;
  for (const NemesisOp& op : history.nemesis()) {
    const Op& asked = op.invocation;
    const std::string moment = moment_clause(asked, latest);
    latest[asked.f.text()] = asked.time;
    if (started_fault(asked.f).empty()) continue;
    const FaultInterval& fault = faults.at(starts++);
    const auto episode =
        std::ranges::upper_bound(episodes, op.invoke_position, {}, &RecordedEpisode::end_position);
    if (episode == episodes.end() || episode->begin->position > op.invoke_position) continue;
    episode->faults.push_back(
        {asked.time, !moment.empty(),
         fault_clause(history.header(), fault) + variant_clause(op) + moment});
  }
  std::erase_if(episodes, [](const RecordedEpisode& episode) { return episode.faults.empty(); });
  return episodes;
}

// Of a long episode: the aimed faults, and the latest others.
std::string faults_until(const RecordedEpisode& episode, Nanos time) {
  constexpr size_t kToldMax = 4;
  std::vector<ToldFault> told = episode.faults;
  std::erase_if(told, [&](const ToldFault& fault) { return fault.asked > time; });
  size_t left_out = 0;
  for (; told.size() > kToldMax; ++left_out) {
    const auto plain = std::ranges::find(told, false, &ToldFault::is_aimed);
    told.erase(plain == told.end() ? told.begin() : plain);
  }
  std::string text;
  for (const ToldFault& fault : told) text += (text.empty() ? "" : "; ") + fault.clause;
  return left_out == 0 ? text : text + "; and " + counted(left_out, "other fault", "other faults");
}

PrecedingEpisode context_among(const std::vector<RecordedEpisode>& episodes, const Verdict& node,
                               size_t index) {
  const Anomaly anomaly = index < node.anomalies.size() ? node.anomalies[index] : Anomaly{};
  const RecordedEpisode* found = nullptr;
  for (const RecordedEpisode& episode : episodes) {
    if (episode.faults.front().asked > anomaly.end) break;
    found = &episode;
    // An outage is proven long after it began, perhaps in a later episode.
    if (node.word() == Word::kBlocked && anomaly.begin < episode.end) break;
  }
  if (found == nullptr) return {};
  const Op& line = found->begin->op;
  return {fmt::format("in the {} scenario ({}, from {}), {}",
                      anomaly.end == kNever ? "run's last" : "preceding",
                      line.value.text_or("name", "unnamed"), format_point(line.time),
                      faults_until(*found, anomaly.end)),
          line.value["script"]};
}

bool shows_violation(const Verdict& node) { return node.word() >= Word::kBlocked; }

std::string episode_fact(size_t anomaly) {
  return anomaly == 0 ? "episode" : fmt::format("episode of anomaly {}", anomaly + 1);
}

Nanos first_violation(const Verdict& node) {
  Nanos first = kNever;
  if (!shows_violation(node)) return first;
  for (const Anomaly& anomaly : node.anomalies) first = std::min(first, anomaly.end);
  for (const Verdict& child : node.children) first = std::min(first, first_violation(child));
  return first;
}

// The final reads follow all episodes, so the last one says little if another violation came
// sooner.
std::string earlier_episode(const std::vector<RecordedEpisode>& episodes, const Anomaly& anomaly,
                            Nanos first) {
  if (episodes.empty() || anomaly.end <= episodes.back().end ||
      first >= episodes.back().faults.front().asked)
    return "";
  Verdict earlier;
  earlier.anomalies.emplace_back().end = first;
  const std::string sentence = context_among(episodes, earlier, 0).sentence;
  return sentence.empty() ? ""
                          : fmt::format("the run's first violation was at {}; {}",
                                        format_point(first), sentence);
}

void note_among(const std::vector<RecordedEpisode>& episodes, Nanos first, Verdict& node) {
  if (!shows_violation(node)) return;
  const auto note = [&](size_t index) {
    std::string sentence;
    if (node.word() == Word::kInvalid && index < node.anomalies.size())
      sentence = earlier_episode(episodes, node.anomalies[index], first);
    if (sentence.empty()) sentence = context_among(episodes, node, index).sentence;
    if (!sentence.empty()) node.facts.emplace_back(episode_fact(index), std::move(sentence));
  };
  if (node.anomalies.empty() && node.worst() == &node) note(0);
  std::set<std::string_view> variants;
  for (size_t i = 0; i < node.anomalies.size(); ++i)
    if (variants.insert(node.anomalies[i].variant).second) note(i);
  for (Verdict& child : node.children) note_among(episodes, first, child);
}

}  // namespace

PrecedingEpisode episode_context(const History& history, const Verdict& run) {
  if (!shows_violation(run)) return {};
  return context_among(recorded_episodes(history), *run.worst(), 0);
}

void note_episodes(const History& history, Verdict& run) {
  if (shows_violation(run)) note_among(recorded_episodes(history), first_violation(run), run);
}

std::string noted_episode(const Verdict& node, size_t anomaly) {
  const std::string wanted = episode_fact(anomaly);
  for (const auto& [name, text] : node.facts)
    if (name == wanted) return text;
  return "";
}

}  // namespace assay
