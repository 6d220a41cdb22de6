// non-vacuity: did the run exercise what it claims (K17)? A verdict of valid means little for a
// run in which nothing happened.
//
// Of every history at least one operation must be ok, and some attempted change must have taken
// effect (no_change.h). The rest is asked only where the header names
// a workload or claims faults. The thresholds stand in the header (`thresholds`), else these hold:
//   ok_per_f           10  ok operations of each f that was invoked
//   conflicts_percent   2  of the guarded writes, where there are any
//   faults_bitten       1  faults of each claimed kind: installed, observed to bite, healed, and at
//                          least one operation or status sample went differently because of it (of
//                          a custom fault that declares no effect, its own command is enough)
//   ok_under_fault     20  ok operations on the nodes of a connected live majority during one fault
//                          of the kind, where such a majority stood during any of them; not asked
//                          of a fault of the store's own. Nor may all such faults on the leader,
//                          or on others, end in a long outage that was excused (fault_showing.h)
//   ok_after_heal      20  ok operations within 5 s after the heal of one fault of the kind, where
//                          such a majority stood throughout those 5 s after any of them
//   final_ok            1  ok operations of the final phase, where there is one; and ok changes
//                          after the last heal
#include <algorithm>
#include <map>
#include <set>

#include "checkers/cluster/exercised.h"
#include "checkers/cluster/fault_showing.h"
#include "checkers/claims/claimed.h"
#include "checkers/claims/goals.h"
#include "checkers/cluster/no_change.h"
#include "checkers/cluster/partner_faults.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/witness/facts.h"
#include "checkers/cluster/power_losses.h"
#include "checkers/history/api_call.h"
#include "checkers/history/clock_offsets.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/base/formatting.h"
#include "checkers/history/message_calls.h"
#include "checkers/timeline/owed.h"
#include "checkers/history/own_calls.h"
#include "checkers/claims/routing.h"
#include "checkers/history/rules.h"
#include "checkers/history/txn_steps.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

constexpr Nanos kAfterHeal = seconds(5);
constexpr Nanos kFelt = seconds(1);  // what a fault caused may show as late as this after its heal

constexpr Nanos kSlow = milliseconds(100);
constexpr const char* kNoChange = "no write succeeded";

const Symbol kConflict{"conflict"};
const Symbol kMismatch{"mismatch"};

bool is_refusal(const Operation& operation) {
  const Symbol cls = operation.error_class();
  return operation.type() != OpType::kOk && cls != kConflict && cls != kMismatch &&
         !api_error::is_answer(cls.text());
}

// What one fault did to the run.
struct Effect {
  bool felt = false;
  bool majority = false;        // stood during its certain interval
  int64_t ok_under_fault = 0;   // on that majority
  bool majority_after = false;  // stood throughout the time after the heal
  int64_t ok_after_heal = 0;
};

bool may_hit_leader(const FaultInterval& fault, const History& history, const ClusterView& view) {
  const Topology topology(history.header());
  return std::ranges::any_of(fault.victims, [&](Symbol victim) {
    const Symbol leader = view.leader_at(fault.asked, topology.group_of(victim));
    return leader.empty() || leader == victim;
  });
}

// The header's kinds and those of a script, by name.
std::vector<FaultTally> tally_faults(const History& history, const ClusterView& view) {
  std::map<std::string, FaultTally> by_kind;
  for (const std::string& kind : history.header().faults) by_kind[kind];
  for (const FaultInterval& fault : fault_intervals(history)) {
    FaultTally& tally = by_kind[fault.kind];
    tally.took_effect += fault.installed && fault.bit;
    tally.healed += fault.installed && fault.healed;
    tally.first = std::min(tally.first, fault.asked);
    tally.starts.push_back(fault.asked);
    if (may_hit_leader(fault, history, view)) tally.first_on_leader = std::min(tally.first_on_leader, fault.asked);
  }
  std::vector<FaultTally> tallies;
  for (auto& [kind, tally] : by_kind) {
    tally.kind = kind;
    tally.effect = traits_of(history.header(), kind).effect;
    tally.files = harmed_files(history, kind);
    tallies.push_back(std::move(tally));
  }
  return tallies;
}

class Audit {
 public:
  explicit Audit(const History& history)
      : history_(history),
        header_(history.header()),
        faults_(outages(history)),
        samples_(status_samples(history)),
        clocks_(clock_offsets(history)) {
    verdict_.name = "non-vacuity";
  }

  Verdict run() {
    audit_operations();
    audit_conflicts();
    std::set<std::string> kinds(header_.faults.begin(), header_.faults.end());
    verdict_.faults = tally_faults(history_, timeline_.view);
    if (!is_foreign(header_)) note_spared_nodes();
    for (const FaultTally& tally : verdict_.faults)
      if (kinds.contains(tally.kind)) audit_faults(tally);
    if (header_.raw[kGoals].is_null()) audit_partners();
    audit_script_faults(kinds);
    note_power_losses(history_, verdict_);
    audit_end();
    for (const ItemId& id : exercised_items(history_, timeline_.view)) verdict_.exercised.push_back(id.text());
    for (const auto& [name, number] : thresholds_) {
      verdict_.facts.emplace_back("threshold " + name, std::to_string(number));
    }
    if (missing_.empty()) {
      verdict_.reason = "every counter is at or above its threshold";
    } else {
      verdict_.safety = Safety::kVacuous;
      verdict_.reason = "the run did not test enough" +
                        std::string(failed_fast(history_)
                                        ? ", because it stopped at the first anomaly (--fail-fast): "
                                        : ": ") +
                        listed(missing_);
    }
    return std::move(verdict_);
  }

 private:
  int64_t threshold(const std::string& name, int64_t fallback) {
    const int64_t number = threshold_of(header_, name, fallback);
    thresholds_[name] = number;
    return number;
  }
  void count(const std::string& name, int64_t number) {
    verdict_.counts.emplace_back(name, number);
  }
  void miss(const std::string& what, const std::string& remedy) {
    missing_.push_back(what);
    verdict_.facts.emplace_back(fact::kMissing, what);
    const std::pair<std::string, std::string> fact(
        fact::kRemedy, failed_fast(history_) ? "a run without `--fail-fast`" : remedy);
    auto& facts = verdict_.facts;
    if (std::find(facts.begin(), facts.end(), fact) == facts.end()) facts.push_back(fact);
  }

  void note_spared_nodes() {
    for (FaultTally& tally : verdict_.faults) {
      LeaderCoverage coverage(header_, tally.effect);
      for (const FaultInterval& fault : faults_)
        if (fault.kind == tally.kind && fault.installed && fault.bit)
          coverage.add(fault, timeline_.view.leaders_at(fault.asked),
                       takeover_in(showings_.of(fault)));
      tally.spared = coverage.spared();
    }
  }

  bool hits_leader(const FaultInterval& fault) const {
    LeaderCoverage coverage(header_, fault.effect);
    const size_t candidates = coverage.spared().size();
    coverage.add(fault, timeline_.view.leaders_at(fault.asked));
    return coverage.spared().size() < candidates;
  }

  // A fault that ended in an excused outage, unless one like it has shown what the store does.
  const FaultInterval* inconclusive_fault(const std::string& kind) {
    const FaultInterval* excused[2] = {};  // by whether it hit the leader
    bool is_shown[2] = {};
    for (const FaultInterval& fault : faults_) {
      if (fault.kind != kind || !fault.installed || !fault.bit) continue;
      const Showing showing = showings_.of(fault);
      if (showing == Showing::kNothing) continue;
      if (showing == Showing::kExcusedOutage)
        excused[hits_leader(fault)] = &fault;
      else
        is_shown[hits_leader(fault)] = true;
    }
    for (const bool on_leader : {true, false})
      if (excused[on_leader] != nullptr && !is_shown[on_leader]) return excused[on_leader];
    return nullptr;
  }

  // Whether answers were owed in all of [from, to].
  bool is_owed(Nanos from, Nanos to) const {
    for (const OwedSpan& span : owed_)
      if (span.begin <= from) from = std::max(from, span.end);
    return from >= to;
  }

  void audit_operations() {
    std::map<std::string, int64_t> ok;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation operation = history_[id];
      ok[std::string(operation.f().text())] += operation.type() == OpType::kOk;
      if (is_multi_step(operation.f()) && changes_state(operation))
        ok[std::string(operation.f().text()) + " with writes"] += operation.type() == OpType::kOk;
    }
    const int64_t needed = threshold("ok_per_f", 10);
    if (ok.empty() && needed > 0) miss("no client operation", "a longer run: `--time-limit 60s`");
    for (const auto& [name, number] : ok) {
      count(name + " ok", number);
      if (number >= needed) continue;
      miss(name + ": " + std::to_string(number) + " ok of " + std::to_string(needed) + " needed",
           "a longer run or more load: `--time-limit 60s`, `--rate 2000`");
    }
    if (missing_.empty() && needed > 0 && no_change_took_effect(history_))
      miss(kNoChange, "see the errors of the failed writes");
  }

  void audit_conflicts() {
    int64_t guarded = 0, conflicts = 0;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation operation = history_[id];
      if (operation.expected().none()) continue;
      ++guarded;
      conflicts += operation.type() == OpType::kFail && operation.error_class() == kConflict;
    }
    if (guarded == 0) return;
    const int64_t percent = threshold("conflicts_percent", 2);
    count("guarded writes", guarded);
    count("conflicts", conflicts);
    if (conflicts * 100 >= guarded * percent) return;
    miss("conflicts: " + std::to_string(conflicts) + " of " + std::to_string(guarded) +
             " conditional writes, " + std::to_string(percent) + " % needed",
         "more writers on fewer keys: `--keys 2`, `--concurrency 40`");
  }

  // Those of a script, which the header does not list.
  void audit_script_faults(const std::set<std::string>& listed_kinds) {
    for (const FaultInterval& fault : faults_) {
      if (fault.bit || listed_kinds.contains(fault.kind)) continue;
      if (is_own_fault(header_, fault.kind))
        return miss("the script's " + fault.kind + " did not take effect: " + fault.evidence,
                    "check the fault's commands: `assay try` runs them one by one");
      // A script's kills, pauses, cuts and delays have no shape, and may find nothing to strike.
      if (!fault.shape.empty() && !fault.planned)
        return miss(
            "the script's " + fault.kind + " did not take effect: " + fault.evidence,
            "check the fault's settings, and give it operations to meet with `\"async\": true`");
      if (fault.effect != FaultEffect::kMessages) continue;
      return miss("a message rule of the script matched no message",
                  "check the rule's type, from and to against a run with `--set sim.trace=true`");
    }
  }

  // What the run had for a timing flag; 0 if the header does not say.
  Nanos given(std::string flag) const {
    std::ranges::replace(flag, '-', '_');
    const auto time = parse_duration(header_.raw["spec"].text_or(flag, ""));
    return time ? *time : Nanos{};
  }
  // The flag with its usual advice, or with twice what the run had if that is more.
  std::string raised(const std::string& flag, Nanos usual) const {
    const int64_t second = seconds(1).count;
    return "`--" + flag + " " + std::to_string(std::max(usual.count / second, given(flag).count / (second / 2))) + "s`";
  }
  std::string remedy_for_few_faults() const {
    const std::string longer = "a longer run: " + raised("time-limit", seconds(60));
    const Nanos interval = given("nemesis-interval");
    const bool is_frequent = interval > Nanos{} && interval <= seconds(5);
    return is_frequent ? longer : longer + ", or more frequent faults: `--nemesis-interval 5s`";
  }

  // In a history without goals, not every partner has to meet another fault, but one has to.
  void audit_partners() {
    const Value &pairs = header_.raw[kEpisodePairs], &partners = header_.raw[kPartnerFaults];
    if (!pairs.is_array() || pairs.as_array().empty() || !partners.is_array() || partners.as_array().empty()) return;
    const auto was_injected = [&](const FaultInterval& fault) { return fault.installed && is_partner_fault(header_, fault.kind); };
    if (std::ranges::none_of(faults_, was_injected)) miss("generated scenarios: no two faults overlapped", "more faults: `--min-faults 20`");
  }

  void audit_faults(const FaultTally& tally) {
    const std::string& kind = tally.kind;
    const int64_t bit = tally.took_effect, healed = tally.healed;
    // A fault that only meets others has to be healed; the coverage checker says whether it met them.
    const bool is_partner = is_partner_fault(header_, kind);
    const int64_t bitten_needed = is_partner ? 0 : threshold("faults_bitten", 1);
    const int64_t under_needed = threshold("ok_under_fault", 20);
    const int64_t after_needed = threshold("ok_after_heal", 20);
    int64_t started = 0, installed = 0, felt = 0;
    Effect best;
    std::set<Symbol> covered;
    for (const FaultInterval& fault : faults_) {
      if (fault.kind != kind) continue;
      ++started;
      installed += fault.installed;
      if (!fault.installed || !fault.bit || !fault.healed) continue;
      covered.insert(fault.victims.begin(), fault.victims.end());
      const Effect effect = effect_of(fault);
      felt += effect.felt;
      best.majority |= effect.majority;
      best.majority_after |= effect.majority_after;
      best.ok_under_fault = std::max(best.ok_under_fault, effect.ok_under_fault);
      best.ok_after_heal = std::max(best.ok_after_heal, effect.ok_after_heal);
    }
    count(kind + " installed", installed);
    count(kind + " bit", bit);
    count(kind + " healed", healed);
    const bool own = is_own_fault(header_, kind);
    const std::string by_hand = "check the fault's commands: `assay try` runs them one by one";
    // Timing flags would switch pacing off.
    const std::string more = "more faults: `--min-faults 20`";
    const std::string longer =
        own && started > 0 ? by_hand
        : tally.effect == FaultEffect::kMembership && started > 0
            ? "check the target's membership commands; under other faults, `--set membership.timeout=3m`"
        : paced_           ? more
                           : remedy_for_few_faults();
    const std::string deeper = own ? by_hand : paced_ ? more : "longer faults: " + raised("fault-duration", seconds(5));
    auto of = [&](int64_t number) {
      return std::to_string(number) + " of " + std::to_string(bitten_needed) + " needed";
    };
    if (installed < bitten_needed) {
      miss(kind + ": installed " + of(installed) +
               (started > installed ? ", " + std::to_string(started) + " tried" : "") +
               because(kind, true),
           longer);
      return;
    }
    if (bit < bitten_needed)
      return miss(kind + ": took effect " + of(bit) + because(kind, true),
                  own ? deeper : remedy_for_no_effect(tally).value_or(deeper));
    if (healed < bitten_needed) return miss(kind + ": healed " + of(healed) + because(kind, false), longer);
    if (healed < installed && ended_early(history_).empty()) {
      return miss(kind + ": " + std::to_string(installed - healed) + " of " +
                      std::to_string(installed) + " never healed" + because(kind, false),
                  "check custom faults with `assay try`; for other faults, see the agent logs");
    }
    if (is_partner) return;
    const int64_t to_upgrade = header_.raw.int_or("nodes_to_upgrade", std::ssize(header_.nodes));
    // With a list of versions, each node counts once for each of them.
    const int64_t upgraded = header_.raw["versions"].is_int() ? healed : std::ssize(covered);
    if (tally.effect == FaultEffect::kUpgrade && !own && upgraded < to_upgrade) {
      return miss(kind + ": " + std::to_string(upgraded) + " of " +
                      std::to_string(to_upgrade) + " nodes were upgraded",
                  paced_ ? "one fault for each node: no `--max-faults`, or a longer `--deadline`" : longer);
    }
    if (felt < bitten_needed && !(own && tally.effect == FaultEffect::kOther)) {
      return miss(kind + ": no operation or status sample was affected", deeper);
    }
    if (best.majority && best.ok_under_fault < under_needed && !own) {
      miss(kind + ": " + std::to_string(best.ok_under_fault) + " ok of " +
               std::to_string(under_needed) + " needed on the majority during a fault",
           deeper);
    }
    if (const FaultInterval* fault = under_needed > 0 && !own && !is_foreign(header_) ? inconclusive_fault(kind) : nullptr)
      miss(fmt::format("{}: the majority did not serve under the fault at {}, but did not have to, "
                       "as when a node is catching up", kind, format_point(fault->asked)),
           "a lower `--rate`, or state `--recovery-time`, which includes catching up");
    if (best.majority_after && best.ok_after_heal < after_needed) {
      miss(kind + ": " + std::to_string(best.ok_after_heal) + " ok of " +
               std::to_string(after_needed) + " needed within " + format_duration(after_heal_) + " after a heal",
           "more time between faults: " + raised("nemesis-interval", seconds(20)));
    }
  }

  // Where more faults would not help, because they miss the store's files.
  std::optional<std::string> remedy_for_no_effect(const FaultTally& tally) const {
    using enum FaultEffect;
    if (tally.effect == kCorruption)
      return fmt::format("name a file that the store reads as it starts: `--set {}.files=GLOB`", tally.kind);
    if (tally.effect == kThreadStall)
      return "stalls need a program with function names, and a function that runs during the fault (docs/reference/faults.md)";
    if (header_.raw.text_or("backend", "") == "sim") return std::nullopt;
    if (tally.effect == kPowerLoss)
      return "keep all of the store's data in `{folder}/data`, the only directory that loses power "
             "(for an image, list its directories in `data`)";
    if (tally.effect == kDiskError || tally.effect == kDiskFull || tally.effect == kDiskDelay)
      return "check that the store writes and syncs its data in `{folder}/data`, the only directory "
             "that disk faults reach";
    return std::nullopt;
  }
  // What was seen of the last one of a kind that did not bite, or was not healed: "; n1: …".
  std::string because(const std::string& kind, bool of_bite) const {
    std::string evidence;
    for (const FaultInterval& fault : faults_) {
      const bool failed = of_bite ? !fault.installed || !fault.bit : !fault.healed;
      if (fault.kind == kind && failed && !fault.evidence.empty()) evidence = fault.evidence;
    }
    return evidence.empty() ? "" : " (" + evidence + ")";
  }
  Effect effect_of(const FaultInterval& fault) const {
    Effect effect;
    // In a paced run an overlap with other faults is no excuse for a majority that never served.
    const std::vector<Symbol> members =
        paced_ ? connected_majority(header_, {fault}, fault.begin, fault.end)
               : connected_majority(header_, faults_, fault.begin, fault.end);
    effect.majority = !members.empty() && (paced_ ? is_owed_under(header_, {fault})
                                                  : is_owed(fault.begin, fault.end));
    // Without failover, most faults owe nothing, and this one may have met another that hit the primary.
    if (!claimed::failover(header_.raw) && names_workload(header_)) effect.majority &= is_owed(fault.begin, fault.end);
    const Nanos after_end = std::min(fault.healed_at + after_heal_, history_.end_time());
    effect.majority_after =
        !connected_majority(header_, faults_, fault.healed_at + Nanos{1}, after_end).empty() &&
        is_owed(fault.healed_at, after_end);
    effect.felt = traits_of(header_, fault.kind).silent || seen_by_samples(fault) || seen_by_clocks(fault);
    // Such a store need not wait for a peer, so it is enough that packets were stopped.
    effect.felt |= fault.of_links() && claimed::converges(header_.raw);
    for (size_t id = first_within_reach(fault.asked); id < history_.size(); ++id) {
      const Operation operation = history_[id];
      const Nanos invoked = operation.invoke_time();
      if (invoked > after_end) break;
      const bool open = operation.return_position() == kOpen;
      const bool meets =
          invoked <= fault.healed_at && (open || operation.return_time() >= fault.asked);
      effect.felt |= meets && is_refusal(operation);
      // A paced fault is alone, so a store that only slows down under it has noticed it too.
      effect.felt |= paced_ && meets && !open && operation.f() != f::watch &&
                     operation.return_time() - invoked >= kSlow;
      if (operation.type() != OpType::kOk) continue;
      const Nanos returned = operation.return_time();
      if (invoked >= fault.begin && returned <= fault.end && contains(members, routing_.contact(operation))) {
        ++effect.ok_under_fault;
      }
      if (returned > fault.healed_at && returned <= after_end) ++effect.ok_after_heal;
    }
    return effect;
  }
  // The first operation invoked at most kReach before a time: what is ok after it is among those.
  size_t first_within_reach(Nanos time) const {
    constexpr Nanos kReach = seconds(60);
    size_t low = 0, high = history_.size();
    while (low < high) {
      const size_t middle = low + (high - low) / 2;
      if (history_[middle].invoke_time() + kReach < time) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
  static bool contains(const std::vector<Symbol>& nodes, Symbol node) {
    return node.empty() || std::find(nodes.begin(), nodes.end(), node) != nodes.end();
  }
  // A sound store may not mind that a clock is off: that its daemon saw it is enough.
  bool seen_by_clocks(const FaultInterval& fault) const {
    constexpr Nanos kOff = milliseconds(250);
    return fault.effect == FaultEffect::kClock &&
           std::any_of(clocks_.begin(), clocks_.end(), [&](const ClockOffset& clock) {
             return contains(fault.victims, clock.node) && clock.time >= fault.begin &&
                    clock.time <= fault.end && (clock.offset > kOff || clock.offset < Nanos{} - kOff);
           });
  }
  // A node did not answer, or the members' leader or term changed.
  bool seen_by_samples(const FaultInterval& fault) const {
    std::map<Symbol, const StatusSample*> before;
    for (const StatusSample& sample : samples_) {
      if (sample.time > fault.healed_at + kFelt) break;
      const StatusSample*& last = before[sample.node];
      if (sample.time >= fault.asked && last != nullptr &&
          (sample.role != last->role || sample.term != last->term ||
           sample.leader != last->leader)) {
        return true;
      }
      last = &sample;
    }
    return false;
  }

  static bool changes_state(const Operation& operation) {
    const Symbol what = operation.f();
    if (const auto declared = declares_change(operation.invoke_extra())) return *declared;
    if (is_multi_step(what)) return has_write_step(operation.argument());
    if (is_message_call(what)) return stores_message(what);
    return what != f::read && what != f::watch && what != f::list && what != f::compact &&
           what != f::api_read && what != f::lease_renew;
  }

  void audit_end() {
    Nanos last_heal{-1};
    for (const FaultInterval& fault : faults_) {
      if (fault.healed_at != kNever && !fault.planned) last_heal = std::max(last_heal, fault.healed_at);
    }
    const auto phases = phase_changes(history_);
    const bool has_final = std::any_of(phases.begin(), phases.end(), [](const PhaseChange& change) {
      return change.phase == "final";
    });
    int64_t final_ok = 0, changes = 0;
    bool any_changes = false;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation operation = history_[id];
      any_changes |= changes_state(operation);
      if (operation.type() != OpType::kOk) continue;
      final_ok += phase_of(operation) == "final";
      changes += changes_state(operation) && operation.invoke_time() >= last_heal;
    }
    if (!has_final) return;
    const int64_t needed = threshold("final_ok", 1);
    count("final ok", final_ok);
    if (final_ok < needed) {
      miss("final operations: " + std::to_string(final_ok) + " ok of " + std::to_string(needed) +
               " needed",
           "see the availability verdict");
    }
    if (!any_changes || header_.faults.empty()) return;
    count("changes ok after the last heal", changes);
    if (changes < needed) {
      miss("writes after the last heal: " + std::to_string(changes) + " ok of " +
               std::to_string(needed) + " needed",
           "see the availability verdict");
    }
  }

  const History& history_;
  const HistoryHeader& header_;
  const std::vector<FaultInterval> faults_;
  const std::vector<StatusSample> samples_;
  const std::vector<ClockOffset> clocks_;
  const Routing routing_{header_};
  const ClusterTimeline timeline_ = cluster_timeline(history_);
  const std::vector<OwedSpan> owed_ = owed(header_, Topology(header_), timeline_, OwedService::kReads);
  FaultShowings showings_{history_, timeline_};
  // A cluster that has restarted must elect first.
  const Nanos elections_ = header_.raw[kGoals].is_null() ? Nanos{} : timing_of(header_).election_timeout_min * 4;
  const Nanos after_heal_ = std::max(kAfterHeal, elections_) + stated_recovery_time(header_);
  const bool paced_ = header_.raw["sequences"].is_array();
  Verdict verdict_;
  std::map<std::string, int64_t> thresholds_;
  std::vector<std::string> missing_;
};

class NonVacuity : public Checker {
 public:
  std::string_view name() const override { return "non-vacuity"; }
  std::string_view summary() const override {
    return "the run tested enough: operations of each type, faults that took effect, and progress "
           "during and after them";
  }
  bool applies(const History& history) const override {
    return makes_claims(history) || !any_ok(history) || no_change_took_effect(history);
  }
  Verdict check(const History& history, const Budget&) const override {
    if (makes_claims(history) || history.size() == 0) return Audit(history).run();
    Verdict verdict{.name = "non-vacuity"};
    verdict.reason = "skipped: the history header names no workload or fault";
    if (any_ok(history) && no_change_took_effect(history)) {
      verdict.safety = Safety::kVacuous;
      verdict.reason = std::string(kNoChange) + ", so no change of state was tested";
      verdict.facts.emplace_back(fact::kMissing, kNoChange);
    }
    if (any_ok(history)) return verdict;
    verdict.safety = Safety::kVacuous;
    verdict.reason = "no operation succeeded, so nothing was observed";
    verdict.facts.emplace_back(fact::kMissing, "no operation succeeded");
    return verdict;
  }

 private:
  static bool makes_claims(const History& history) {
    return !history.header().workload.empty() || !history.header().faults.empty();
  }
  static bool any_ok(const History& history) {
    for (size_t id = 0; id < history.size(); ++id) {
      if (history[id].type() == OpType::kOk) return true;
    }
    return false;
  }
};

}  // namespace

const Checker& non_vacuity_checker() {
  static const NonVacuity checker;
  return checker;
}

}  // namespace assay
