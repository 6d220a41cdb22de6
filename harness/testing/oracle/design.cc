#include "harness/testing/oracle/design.h"

#include <initializer_list>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"

namespace assay::oracle {
namespace {

template <typename T>
T one_of(Rng& rng, std::initializer_list<T> choices) {
  return choices.begin()[rng.below(choices.size())];
}

template <typename Enum>
const char* name_in(Enum value, std::initializer_list<const char*> names) {
  return names.begin()[static_cast<size_t>(value)];
}

Quirks draw_quirks(Rng& rng, const Design& design) {
  Quirks quirks;
  if (rng.chance(1, 4)) quirks.start_up = seconds(rng.between(1, 7));
  // Only a status, or a replica's own reads, can tell a slow replica from a stuck one.
  if (rng.chance(1, 2) && (design.status || design.stale_reads))
    quirks.catch_up_rate = static_cast<int>(rng.between(8, 30));
  if (rng.chance(1, 4)) quirks.service_time = milliseconds(rng.between(2, 8));
  if (rng.chance(1, 4) && design.status) quirks.election = seconds(1);
  if (rng.chance(1, 4)) quirks.refusal_percent = 3;
  quirks.revision_gaps = design.tokens && rng.chance(1, 4);
  quirks.host_hiccups = rng.chance(1, 4);
  quirks.plain_elections = rng.chance(1, 2);
  quirks.cached_reads = design.stale_reads && rng.chance(1, 3);
  return quirks;
}

bool fits(const Flaw& flaw, const Design& design) {
  using enum FlawEffect;
  if (flaw.trigger == FlawTrigger::kFailover && !design.elects()) return false;
  if (flaw.trigger == FlawTrigger::kRestart && design.durability == Durability::kNone) return false;
  if (flaw.scope == FlawScope::kSomeKeys && design.data == Data::kQueue) return false;
  const bool by_key = flaw.scope == FlawScope::kAll || flaw.scope == FlawScope::kSomeKeys;
  switch (flaw.effect) {
    case kLose:
      return by_key && design.data != Data::kTransactions;
    case kCorrupt:
      return flaw.scope != FlawScope::kOneKind && design.data == Data::kKeys;
    case kRepeat:
      return by_key && design.data == Data::kLog;
    case kStall:
      return flaw.scope == FlawScope::kAll || flaw.scope == FlawScope::kOneKind;
    case kSpin:
      return flaw.scope == FlawScope::kAll;
    case kStopReplicating:
      return design.replicas() > 1 && design.data == Data::kKeys &&
             (design.status || design.stale_reads) &&
             (flaw.scope == FlawScope::kAll || flaw.scope == FlawScope::kOneNode);
    case kExit:
      return flaw.scope == FlawScope::kOneNode;
    default:
      return true;
  }
}

Flaw draw_flaw(Rng& rng, const Design& design) {
  while (true) {
    const Flaw flaw{static_cast<FlawEffect>(rng.below(9)), static_cast<FlawScope>(rng.below(4)),
                    static_cast<FlawTrigger>(rng.below(3)),
                    static_cast<int>(rng.below(design.replicas())), rng.chance(1, 2)};
    if (fits(flaw, design)) return flaw;
  }
}

// Routers hide the replicas, so a flaw of one need not show. Shards share no tokens.
bool draw_groups(Rng rng, Design& design) {
  const auto& flaw = design.flaw;
  if (design.shape != Shape::kQuorum || design.stale_reads ||
      (flaw && flaw->scope == FlawScope::kOneNode) || rng.chance(1, 2))
    return false;
  design.routers = static_cast<int>(rng.between(1, 2));
  if (design.data == Data::kKeys && !design.tokens) design.shards = 2;
  return true;
}

// A node on neither side reaches both. A flaw need not show then.
std::string draw_sides(Rng& rng, const Design& design) {
  const bool is_partial = !design.flaw && rng.chance(1, 3);
  while (true) {
    std::vector<std::string> sides[3];
    for (int node = 1; node <= design.nodes(); ++node)
      sides[rng.below(is_partial ? 3 : 2)].push_back(fmt::format("n{}", node));
    if (!sides[0].empty() && !sides[1].empty())
      return fmt::format("{}/{}", fmt::join(sides[0], "+"), fmt::join(sides[1], "+"));
  }
}

std::string changes_of(const Design& design) {
  const NonVoters& others = design.non_voters;
  std::string text;
  if (others.count > 0)
    text = fmt::format("; {} {}{}{}, known by {}", others.count,
                       others.are_spares ? "spares" : "learners",
                       others.refuse ? " that refuse" : "", others.are_promoted ? ", promoted" : "",
                       name_in(others.source, {"status", "role", "list"}));
  if (design.changes_members) text += "; membership";
  if (design.rejoins) text += " that nodes undo";
  if (design.no_op_keeps_token) text += "; no-ops keep tokens";
  if (design.exits_on_purpose) text += "; planned exits";
  return design.sides.empty() ? text : text + "; " + design.sides;
}

}  // namespace

Design draw_design(uint64_t seed) {
  using enum Shape;
  using enum Data;
  using enum DurabilityNeeded;
  Rng rng = Rng(seed).stream("design");
  Design design{one_of(rng, {kOneNode, kPrimary, kPrimary, kQuorum, kQuorum, kLeaderOnly}),
                one_of(rng, {kKeys, kKeys, kKeys, kKeys, kTransactions, kLog, kQueue}),
                one_of(rng, {kNone, kProcess, kProcess, kSync})};
  design.stale_reads = design.data == kKeys && design.shape != kLeaderOnly && rng.chance(1, 3);
  design.tokens = design.data == kTransactions ||
                  (design.data == kKeys && !design.stale_reads && rng.chance(1, 3));
  design.status = rng.chance(1, 2);
  design.quirks = draw_quirks(rng, design);
  design.quirks.cpu_quota = Rng(seed).stream("quota").chance(1, 4);
  if (rng.chance(2, 3)) design.flaw = draw_flaw(rng, design);
  if (auto& flaw = design.flaw;
      flaw && flaw->scope == FlawScope::kOneKind && flaw->effect != FlawEffect::kStall)
    flaw->spares_mismatches = design.data == kKeys && Rng(seed).stream("mismatches").chance(1, 2);
  if (auto& flaw = design.flaw; flaw && flaw->effect == FlawEffect::kRefuse &&
                                flaw->scope != FlawScope::kSomeKeys && !flaw->spares_mismatches &&
                                flaw->trigger != FlawTrigger::kAlways)
    flaw->trickles = Rng(seed).stream("trickle").chance(1, 2);
  if (draw_groups(Rng(seed).stream("groups"), design)) return design;
  if (design.replicas() == 1 || !design.shows_leader()) return design;
  if (rng.chance(1, 3)) design.schedule = Schedule::kFlappingNode;
  if (design.elects() && rng.chance(1, 4)) design.schedule = Schedule::kLongPartitions;
  if (design.flaw && design.flaw->trigger == FlawTrigger::kRestart && rng.chance(1, 5))
    design.schedule = Schedule::kFollowerCrashes;
  return design;
}

Design draw_design_with_items(uint64_t seed) {
  Rng rng = Rng(seed).stream("items");
  const auto item_flaw = static_cast<ItemFlaw>(rng.below(5));
  const auto suits = [&](const Design& design) {
    if (item_flaw == ItemFlaw::kNone) return true;
    return design.data == Data::kKeys && !design.stale_reads &&
           design.durability != Durability::kNone &&
           (design.shards > 1 || item_flaw != ItemFlaw::kLastShardForgets);
  };
  Design design = draw_design(rng.next());
  while (design.flaw || !suits(design)) design = draw_design(rng.next());
  design.schedule = Schedule::kPaced;
  design.item_flaw = item_flaw;
  design.deletes =
      design.data == Data::kKeys && (item_flaw == ItemFlaw::kIgnoresDeletes || rng.chance(1, 2));
  if (item_flaw == ItemFlaw::kCutsLargeValues || rng.chance(1, 4))
    design.value_bytes_max = rng.between(1'000, 200'000);
  if (item_flaw != ItemFlaw::kNone && rng.chance(1, 4))
    design.flaw = Flaw{FlawEffect::kExit, FlawScope::kOneNode,
                       one_of(rng, {FlawTrigger::kAlways, FlawTrigger::kRestart}),
                       static_cast<int>(rng.below(design.replicas())), rng.chance(1, 2)};
  return design;
}

Design draw_changing_design(uint64_t seed) {
  Rng rng = Rng(seed).stream("changes");
  Design design = draw_design(rng.next());
  while (!design.elects()) design = draw_design(rng.next());
  design.schedule = Schedule::kPaced;
  if (NonVoters& others = design.non_voters; rng.chance(2, 3)) {
    others = {static_cast<int>(rng.between(1, 2)), rng.chance(1, 2), rng.chance(1, 3)};
    others.source =
        design.status ? static_cast<VoterSource>(rng.below(3)) : VoterSource::kMemberList;
    others.are_promoted = others.source != VoterSource::kRoles && rng.chance(1, 2);
  }
  design.changes_members = rng.chance(1, 3);
  design.rejoins = design.changes_members && Rng(seed).stream("rejoins").chance(1, 2);
  design.no_op_keeps_token = design.tokens && rng.chance(2, 3);
  design.exits_on_purpose = rng.chance(1, 4) && design.durability != Durability::kNone;
  if (rng.chance(1, 2)) return design;
  if (design.flaw && design.data == Data::kKeys)
    design.flaw =
        Flaw{design.routers == 0 && rng.chance(1, 2) ? FlawEffect::kWriteAlone : FlawEffect::kStall,
             FlawScope::kAll, FlawTrigger::kPartition, 0, true};
  design.sides = draw_sides(rng, design);
  return design;
}

Design draw_design_with_copies(uint64_t seed) {
  using enum CopyBug;
  Rng rng = Rng(seed).stream("copies");
  const CopyBug flaw = rng.chance(1, 2) ? kNone : static_cast<CopyBug>(rng.between(1, 6));
  Design design = draw_design(rng.next());
  while (design.flaw || design.data > Data::kTransactions ||
         (flaw == kViewLags && design.stale_reads))
    design = draw_design(rng.next());
  design.schedule = Schedule::kPaced;
  design.deletes = rng.chance(1, 2);
  design.value_bytes_max = rng.chance(1, 2) ? 1000 : 0;
  Copies& copies = design.copies = {.lists = rng.chance(1, 2),
                                    .loads = rng.chance(1, 2),
                                    .has_view = flaw >= kViewLags || rng.chance(1, 2),
                                    .flaw = flaw};
  if (flaw == kViewLags || rng.chance(1, 2)) copies.view_lag = seconds(rng.between(2, 9));
  if (flaw != kNone || rng.chance(3, 4)) copies.backup_time = milliseconds(rng.between(200, 700));
  if (flaw == kOutdatedBackup || (flaw != kTornBackup && design.replicas() > 1 && rng.chance(1, 2)))
    copies.backup_lag = seconds(2);
  // A shorter one may meet only concurrent writes, between which no tear shows.
  if (flaw == kTornBackup) copies.backup_time += seconds(1);
  copies.copies_key_by_key = flaw == kTornBackup || rng.chance(1, 3);
  return design;
}

Design draw_design_with_restores(uint64_t seed) {
  using enum CopyBug;
  using enum FlawEffect;
  Rng rng = Rng(seed).stream("restores");
  Design design = draw_design_with_copies(rng.next());
  while (design.copies.flaw != kNone || design.copies.backup_time == Nanos{} ||
         design.durability == Durability::kNone)
    design = draw_design_with_copies(rng.next());
  Copies& copies = design.copies;
  copies.view_repeats_rows = copies.view_lag > Nanos{} && rng.chance(1, 2);
  if (rng.chance(1, 3)) return design;
  if (rng.chance(1, 2)) {
    copies.flaw = static_cast<CopyBug>(
        rng.between(static_cast<int>(kBackupSkipsCas), static_cast<int>(kLastActionForgets)));
    copies.has_view |= copies.flaw == kViewSkipsWorkload || copies.flaw == kRestoredViewStops;
    copies.loads |= copies.flaw == kImportSticks;
    design.deletes |= copies.flaw == kDeletedKeysReturn;
    if (copies.flaw == kBackupSkipsWorkload)
      copies.backup_lag = {};  // or it may be older than they
    return design;
  }
  // Routers hide a replica, and a follower that only refuses shows no value.
  while (!design.flaw || !fits(*design.flaw, design) ||
         (design.flaw->scope == FlawScope::kOneNode &&
          (design.routers > 0 ||
           (design.flaw->effect == kCorrupt && design.shape == Shape::kLeaderOnly))))
    design.flaw = Flaw{one_of(rng, {kLose, kCorrupt, kRefuse, kHang, kExit}),
                       static_cast<FlawScope>(rng.below(4)), FlawTrigger::kRestore,
                       static_cast<int>(rng.below(design.replicas()))};
  return design;
}

Design draw_design_with_clients(uint64_t seed) {
  Rng rng = Rng(seed).stream("clients");
  Clients clients{.route = rng.chance(2, 3), .can_hold = rng.chance(1, 2)};
  if (clients.route) clients.retries = static_cast<Retries>(rng.below(3));
  if (rng.chance(1, 3)) clients.stuck = static_cast<Stuck>(rng.between(1, 3));
  const auto suits = [&](const Design& design) {
    // A second append shows for certain.
    if (clients.retries == Retries::kUnsafe && (design.flaw || design.data != Data::kLog))
      return false;
    // Such a client hides a node that does not serve, and the store takes a repetition for a retry.
    return !clients.route ||
           (design.elects() && (!design.flaw || (design.flaw->scope != FlawScope::kOneNode &&
                                                 design.flaw->effect != FlawEffect::kRepeat)));
  };
  Design design = draw_design(rng.next());
  while (!suits(design)) design = draw_design(rng.next());
  design.clients = clients;
  return design;
}

Design draw_converging_design(uint64_t seed) {
  using enum DurabilityNeeded;
  Rng rng = Rng(seed).stream("conflicts");
  const auto flaw = static_cast<ConflictBug>(rng.chance(1, 2) ? 0 : rng.between(1, 7));
  Design design{.shape = Shape::kEveryNode,
                .data = Data::kKeys,
                .durability = one_of(rng, {kNone, kProcess, kSync}),
                .stale_reads = true,
                .deletes = flaw == ConflictBug::kForgetsDeletions || rng.chance(3, 4)};
  if (flaw == ConflictBug::kForgetsOnRestart || flaw == ConflictBug::kStaysDown)
    design.durability = kSync;
  if (rng.chance(1, 4)) design.quirks.start_up = seconds(rng.between(1, 7));
  if (rng.chance(1, 4)) design.quirks.refusal_percent = 3;
  design.conflicts = {.always_available = flaw == ConflictBug::kNeedsPeer || rng.chance(2, 3),
                      .merges = flaw >= ConflictBug::kStaysDown || rng.chance(1, 3),
                      .relays = rng.chance(1, 2),
                      .deletes_win = rng.chance(1, 3),
                      .skew = one_of<int64_t>(rng, {0, 0, 500, 60'000}),
                      .gossip = milliseconds(one_of(rng, {50, 50, 400, 2000})),
                      .flaw = flaw};
  return design;
}

std::string to_string(const Design& design) {
  const Quirks& quirks = design.quirks;
  std::string text = fmt::format(
      "{}, {}, durable {}{}{}{}; start-up {}, catch-up {}/s, service {}, election {}, {}% "
      "refused{}{}{}{}; {}",
      name_in(design.shape, {"one node", "primary", "quorum", "leader only", "every node"}),
      name_in(design.data, {"keys", "transactions", "log", "queue"}),
      name_in(design.durability, {"none", "process", "sync"}),
      design.stale_reads ? ", stale reads" : "", design.tokens ? ", tokens" : "",
      design.status ? ", status" : "", format_duration(quirks.start_up), quirks.catch_up_rate,
      format_duration(quirks.service_time), format_duration(quirks.election),
      quirks.refusal_percent, quirks.revision_gaps ? ", revision gaps" : "",
      quirks.host_hiccups ? ", host hiccups" : "", quirks.cached_reads ? ", cached reads" : "",
      quirks.plain_elections ? ", plain elections" : "",
      name_in(design.schedule,
              {"paced", "a flapping node", "long partitions", "only followers crash"}));
  if (design.routers > 0)
    text += fmt::format("; {} shards behind {} routers", design.shards, design.routers);
  text += changes_of(design);
  if (const Conflicts& conflicts = design.conflicts; design.shape == Shape::kEveryNode)
    text += fmt::format(
        "; gossip {}, skew {} ms{}{}{}{}{}", format_duration(conflicts.gossip), conflicts.skew,
        conflicts.always_available ? ", always available" : "", conflicts.relays ? ", relays" : "",
        conflicts.deletes_win ? ", deletes win" : "", conflicts.merges ? ", merges" : "",
        name_in(conflicts.flaw,
                {"", "; arrival order", "; forgets deletions", "; the oldest wins",
                 "; forgets on restart", "; needs a peer", "; stays down", "; drops adds",
                 "; foreign tombstones", "; the second delete sticks"}));
  if (const auto& clients = design.clients)
    text +=
        fmt::format("; client programs{}{}{}{}", clients->route ? " that route" : "",
                    clients->route && clients->can_hold ? " or are held" : "",
                    name_in(clients->retries, {"", ", safe retries", ", unsafe retries"}),
                    name_in(clients->stuck, {"", ", the first hangs", ", the first fails changes",
                                             ", the first loses a node"}));
  text +=
      name_in(design.copies.flaw,
              {"", "; loses cold keys", "; torn backups", "; outdated backups", "; short backups",
               "; its view lags", "; its view stops", "; backups skip cas",
               "; backups skip the workload", "; empty backups", "; its view skips the workload",
               "; its restored view stops", "; its import sticks", "; deleted keys return",
               "; the last action forgets", "; its view trickles", "; its import trickles"});
  text += name_in(design.item_flaw, {"", "; ignores deletes", "; cuts large values",
                                     "; the last shard forgets", "; SIGTERM makes it forget"});
  std::vector<Flaw> flaws = design.rivals;
  if (design.flaw) flaws.push_back(*design.flaw);
  for (const Flaw& flaw : flaws)
    text += fmt::format(
        "; {} {} (n{}) {}{}",
        name_in(flaw.effect, {"loses", "corrupts", "repeats", "refuses", "hangs", "stalls", "spins",
                              "stops replicating", "exits", "writes alone", "reads old values"}),
        name_in(flaw.scope, {"everywhere", "on one node", "on some keys", "for one kind"}),
        flaw.node + 1,
        name_in(flaw.trigger, {"always", "after a restart", "after a failover", "in a partition",
                               "after a restore", "after a cut", "after a pause"}),
        flaw.first_run_only ? ", in one run" : "");
  if (design.flaw && design.flaw->trickles) text += ", nine times in ten";
  return text + (design.flaw && design.flaw->spares_mismatches ? ", if it would match" : "");
}

}  // namespace assay::oracle
