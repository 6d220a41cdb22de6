#include "results/assessment/findings.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/cluster/soak.h"
#include "checkers/witness/anomalies.h"
#include "checkers/witness/episode_context.h"
#include "results/assessment/anomaly_kinds.h"
#include "results/assessment/crash_name.h"

namespace assay {
namespace {

struct Sighting {
  const AnomalyKind* kind;
  Anomaly anomaly;
  RunFinding finding;
};

std::string witness_sentence(const Verdict& node) {
  const Verdict* worst = node.worst();
  return worst->witness && !worst->witness->lines.empty() ? worst->witness->lines.front()
                                                          : worst->reason;
}

std::string with_episode(const Verdict& node, size_t anomaly) {
  const std::string episode = noted_episode(node, anomaly);
  return witness_sentence(node) + (episode.empty() ? "" : "; " + episode);
}

Sighting sighting_of(const std::string& check, Status status, const Anomaly& anomaly,
                     std::string witness) {
  const bool plain_block = status == Status::kBlocked && anomaly.variant.empty();
  const AnomalyKind& kind = kind_of(check, plain_block ? kBlockedVariant : anomaly.variant);
  std::string name(kind.fingerprint.empty() ? check : kind.fingerprint);
  if (!anomaly.variant.empty() && kind.suffix == VariantSuffix::kSlash)
    name += "/" + anomaly.variant;
  if (!anomaly.variant.empty() && kind.suffix == VariantSuffix::kCrashName)
    name += ": " + crash_name(anomaly.variant);
  return {&kind,
          anomaly,
          {.status = status,
           .fingerprint = name,
           .violates = kind.violates,
           .suspects = kind.suspects,
           .check = check,
           .witness = std::move(witness),
           .time = anomaly.end,
           .variant = anomaly.variant,
           .in_list = anomaly.in_list}};
}

void collect_sightings(const Verdict& node, const std::string& check, std::vector<Sighting>& all) {
  const Status status = status_of(node.word());
  if (!is_violation(status)) return;
  const size_t before = all.size();
  for (const Verdict& child : node.children) {
    const std::string part = has_rules(check) ? check + "/" + child.name : check;
    collect_sightings(child, check == kSoakMember ? child.name : part, all);  // see EarlierFinding
  }
  for (size_t i = 0; i < node.anomalies.size(); ++i)
    all.push_back(sighting_of(check, status, node.anomalies[i], with_episode(node, i)));
  // A check can be both invalid and blocked, and need not say where.
  const auto add_if_missing = [&](Status missing, const std::string& witness) {
    const auto has_it = [&](const Sighting& one) { return one.finding.status == missing; };
    if (std::none_of(all.begin() + static_cast<std::ptrdiff_t>(before), all.end(), has_it))
      all.push_back(sighting_of(check, missing, {}, witness));
  };
  add_if_missing(status, with_episode(node, 0));
  if (node.progress == Progress::kBlocked) add_if_missing(Status::kBlocked, "no progress");
}

// By values alone, a wrongly accepted compare-and-set can be reordered so that a later read gets
// the blame. Revisions are exact, so their account of a key wins.
void prefer_revisions(std::vector<Sighting>& all) {
  const auto seen = [&](std::string_view variant, const std::vector<std::string>& keys) {
    return std::ranges::any_of(all, [&](const Sighting& other) {
      return other.kind == &kind_of("version-order", variant) && other.anomaly.keys == keys;
    });
  };
  std::vector<Sighting> kept;
  for (const Sighting& one : all) {
    const bool blames_read = one.kind == &kind_of("linearizable", anomaly_variant::kRead);
    if (!blames_read || !seen(anomaly_variant::kCas, one.anomaly.keys) ||
        seen(anomaly_variant::kRead, one.anomaly.keys))
      kept.push_back(one);
  }
  all = std::move(kept);
}

bool could_have_caused(const Sighting& cause, const Sighting& effect) {
  if ((cause.kind->causes & effect.kind->explained_by) == 0 || cause.kind == effect.kind)
    return false;
  const Anomaly &first = cause.anomaly, &then = effect.anomaly;
  if (first.begin == kNever || then.end == kNever || first.begin > then.end) return false;
  const auto on_its_keys = [&](const std::string& key) {
    return std::ranges::count(first.keys, key) > 0;
  };
  if (!first.keys.empty() && !then.keys.empty()) return std::ranges::all_of(then.keys, on_its_keys);
  return then.nodes.empty() ||
         std::ranges::find_first_of(then.nodes, first.nodes) != then.nodes.end();
}

bool move_to_front(Verdict& node, const std::string& witness) {
  if (!is_violation(status_of(node.word()))) return false;
  for (auto child = node.children.begin(); child != node.children.end(); ++child) {
    if (!move_to_front(*child, witness)) continue;
    node.reason = child->reason;
    std::rotate(node.children.begin(), child, child + 1);
    return true;
  }
  for (size_t i = 0; i < std::max<size_t>(node.anomalies.size(), 1); ++i)
    if (with_episode(node, i) == witness) return true;
  return false;
}

}  // namespace

Verdict led_by(Verdict run, const RunFinding& finding) {
  if (finding.status == status_of(run.word())) move_to_front(run, finding.witness);
  return run;
}

std::vector<RunFinding> findings_of(const Verdict& run) {
  std::vector<Sighting> all;
  for (const Verdict& checker : run.children) collect_sightings(checker, checker.name, all);
  if (all.empty()) collect_sightings(run, std::string(to_string(run.word())), all);
  prefer_revisions(all);
  std::ranges::stable_sort(all, {}, &Sighting::kind);

  std::vector<RunFinding> findings;
  std::map<ptrdiff_t, std::set<std::string>> keys;  // by finding
  for (auto one = all.begin(); one != all.end(); ++one) {
    RunFinding& finding = one->finding;
    const auto cause = std::find_if(
        all.begin(), one, [&](const Sighting& other) { return could_have_caused(other, *one); });
    if (cause != one) {
      finding.consequence = true;
      finding.own_fingerprint = std::exchange(finding.fingerprint, cause->finding.fingerprint);
    }
    auto same = std::ranges::find_if(findings, [&](const RunFinding& other) {
      return other.fingerprint == finding.fingerprint && other.consequence == finding.consequence &&
             other.own_fingerprint == finding.own_fingerprint && other.check == finding.check &&
             other.violates == finding.violates && other.status == finding.status &&
             other.in_list == finding.in_list;
    });
    if (same == findings.end()) same = findings.insert(same, finding);
    same->time = std::min(same->time, finding.time);
    std::set<std::string>& its_keys = keys[same - findings.begin()];
    its_keys.insert(one->anomaly.keys.begin(), one->anomaly.keys.end());
    same->keys = std::ssize(its_keys);
  }
  return findings;
}

std::vector<std::string> fingerprints(const std::vector<RunFinding>& findings) {
  std::set<std::string> names;
  for (const RunFinding& finding : findings)
    if (!finding.consequence) names.insert(finding.fingerprint);
  return {names.begin(), names.end()};
}

std::vector<std::string> fingerprints(const Verdict& run) { return fingerprints(findings_of(run)); }

std::string fingerprint(const Verdict& run) {
  return fmt::format("{}", fmt::join(fingerprints(run), "; "));
}

}  // namespace assay
