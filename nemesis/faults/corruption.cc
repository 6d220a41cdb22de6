// A file of a node is damaged on disk, and the node restarts. A store may refuse to start; it must
// not go on without the damaged data. The heal restores the file, as from a backup.
#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/history/vocabulary.h"
#include "nemesis/faults/node_fault.h"
#include "nemesis/registry.h"
#include "workloads/gen/deck.h"

namespace assay {
namespace {

constexpr const char* kAnyClaimed = "claimed";
constexpr const char* kOlderFile = "older";

struct DamageCard {
  Damage kind;
  std::string files;
  bool log;
};

// Named files get the named damage, or else a flipped bit. Otherwise the claims decide.
std::vector<DamageCard> damage_cards(const SettingsReader& settings, const FaultSite& site) {
  const std::optional<Damage> wanted = parse_damage(settings.text("damage"));
  if (const std::string files = settings.text("files"); !files.empty()) {
    const auto claim = std::ranges::find(site.damage, files, &DamageClaim::files);
    const bool claimed_log = claim == site.damage.end() || claim->log;
    const std::string log = settings.text("log");
    return {
        {wanted.value_or(Damage::kFlip), files, log == kAnyClaimed ? claimed_log : log == "true"}};
  }
  std::vector<DamageCard> cards;
  for (const DamageClaim& claim : site.damage) {
    if (settings.text("log") == (claim.log ? "false" : "true")) continue;
    for (const Damage kind : claim.kinds)
      if (kind == wanted.value_or(kind) &&
          (!site.simulated || (claim.log && kind == Damage::kFlip)))
        cards.push_back({kind, claim.files, claim.log});
  }
  // A restart reads the older segments of a log, but hardly an older snapshot.
  if (settings.text("age") == kOlderFile && std::ranges::any_of(cards, &DamageCard::log))
    std::erase_if(cards, [](const DamageCard& card) { return !card.log; });
  return cards;
}

// The fault has taken effect only if the store read the damage.
void restart_on_damage(Cluster& cluster, int node, const std::string& begun,
                       const Callback<Effect>& done) {
  cluster.start(node, [&cluster, node, begun, done](const Result<Effect>& started) {
    const char* outcome = started ? "restarted" : "refused to restart";
    cluster.look_at_fault(
        std::string(kCorruptionFault), node,
        [name = cluster.nodes()[node].name, begun, outcome, done](const Result<Effect>& read) {
          if (!read) return done(read);
          // The simulator damages a file at once, and an agent as the node restarts.
          std::string damage = begun;
          if (damage.empty())
            damage =
                name + ": " + (read->evidence.empty() ? "nothing was damaged" : read->evidence);
          done(Effect{true, read->bit,
                      fmt::format("{}; the store {} it, and it {}", damage,
                                  read->bit ? "read" : "did not read", outcome)});
        });
  });
}

// A store may have no file of some class yet. Only the last of the `tries` waits for one.
void corrupt_and_restart(Cluster& cluster, const std::shared_ptr<Deck<DamageCard>>& cards,
                         const FaultSettings& place, size_t tries, int node,
                         const Callback<Effect>& done) {
  const DamageCard& card = cards->draw();
  NodeFault fault{.kind = std::string(kCorruptionFault),
                  .settings = {{"damage", std::string(to_string(card.kind))},
                               {"files", card.files},
                               {"shape", card.log ? "log" : "whole"},
                               {"wait", tries == 1 ? "true" : "false"}},
                  .fails_daemon = true};
  fault.settings.insert(place.begin(), place.end());
  cluster.begin_fault(fault, node, [=, &cluster](const Result<Effect>& damaged) {
    if (damaged && damaged->installed && !damaged->bit && tries > 1)
      return corrupt_and_restart(cluster, cards, place, tries - 1, node, done);
    if (!damaged || !damaged->bit) return done(damaged);
    cluster.kill(node,
                 [&cluster, node, done, damage = damaged->evidence](const Result<Effect>& killed) {
                   killed ? restart_on_damage(cluster, node, damage, done) : done(killed);
                 });
  });
}

Power damage_strike(Cluster& cluster, const NemesisOptions& options,
                    const SettingsReader& settings) {
  std::vector<DamageCard> possible = damage_cards(settings, options.site);
  if (possible.empty())
    return [](int, const Callback<Effect>& done) {
      done(Effect{false, false, "the target does not claim to survive such damage"});
    };
  const auto cards =
      std::make_shared<Deck<DamageCard>>(std::move(possible), options.rng.stream("damage"));
  const FaultSettings place{{"age", settings.text("age")},
                            {"seed", settings.text("seed")},
                            {"run_seed", run_seed(options)}};
  return [&cluster, cards, place](int node, const Callback<Effect>& done) {
    // So many draws include every card, wherever the round stands.
    corrupt_and_restart(cluster, cards, place, 2 * cards->size() - 1, node, done);
  };
}

FaultSettings read_corruption_settings(SettingsReader& settings) {
  if (!is_data_pattern(settings.text("files")))
    settings.expected(
        "files",
        "a glob pattern of up to 255 bytes, relative to the data directory, such as wal/*.log");
  std::vector<std::string> kinds(kDamageNames.begin(), kDamageNames.end());
  kinds.emplace_back(kAnyClaimed);
  settings.one_of("damage", kinds);
  settings.one_of("log", {"true", "false", kAnyClaimed});
  settings.one_of("age", {"newest", kOlderFile});
  settings.number("seed", 0, INT64_MAX, "a whole number");
  return settings.texts();
}

class CorruptionNemesis : public NodeFaultNemesis {
 public:
  CorruptionNemesis()
      : NodeFaultNemesis(
            {.kind = kCorruptionFault,
             .traits = {.effect = FaultEffect::kCorruption,
                        .durability = DurabilityNeeded::kProcess,
                        .may_stop = MayStop::kWithCorruption},
             .summary = "damages one of the store's files and restarts it, then restores the file",
             .needs = "/dev/fuse (root, or user namespaces)",
             .deck = {"one", "minority", "leader"},
             .options = {{"files", "",
                          "glob pattern of the files to damage, relative to the data directory; "
                          "without it, those that the target claims"},
                         {"damage", kAnyClaimed,
                          "flip, zero, stale, truncate, missing, or claimed: each kind that the "
                          "target claims to survive (with files: flip)"},
                         {"log", kAnyClaimed,
                          "true: logs, whose last synced write is spared; false: other files; "
                          "claimed: both (with files: as their claim says, or else true)"},
                         {"age", "newest",
                          "newest: the most recently written matching file; older: the one before "
                          "it, if there is one"},
                         {"seed", "1", "random seed that selects the place"}},
             .read = read_corruption_settings}) {}

  Result<void> fits(const FaultSite& site, const FaultSettings& given) const override {
    const SettingsReader settings = read_settings(given);
    const std::vector<DamageCard> cards = damage_cards(settings, site);
    if (site.simulated && settings.text("age") == kOlderFile)
      return input_error("corruption.age: expected newest with --backend sim, found older");
    const auto is_simulated = [](const DamageCard& one) {
      return one.log && one.kind == Damage::kFlip;
    };
    if (site.simulated && !site.damage.empty() && (cards.empty() || !is_simulated(cards.front())))
      return input_error(
          "corruption: expected --backend process, because the simulator only "
          "flips bits in logs, found --backend sim");
    if (!cards.empty() || site.damage.empty()) return {};
    return input_error(
        fmt::format("corruption.damage: expected a kind that the target claims to survive, or "
                    "corruption.files, "
                    "found {:?}",
                    settings.text("damage")));
  }

  std::vector<FaultSettings> variants(const FaultSite& site) const override {
    if (site.simulated || std::ranges::none_of(site.damage, &DamageClaim::log)) return {};
    return {{{"age", kOlderFile}}};
  }

  // A stand-in, so that a mistake in the real pattern is an error and does not skip the fault.
  FaultSettings trial_settings(const FaultSettings& given) const override {
    FaultSettings trial;
    if (given.contains("age") && accepts(given)) trial["age"] = given.at("age");
    if (given.contains("files")) {
      trial["files"] = "*";
    } else if (given.contains("log") && accepts(given)) {
      trial["log"] = given.at("log");
    }
    return trial;
  }

  std::vector<NodeFault> prepared(const FaultSettings& settings,
                                  const Claims& target) const override {
    // Only the simulator needs to know the files this early.
    const auto cards =
        damage_cards(read_settings(settings), {.damage = target.damage, .simulated = true});
    return {{.kind = std::string(kCorruptionFault),
             .settings = {{"files", cards.empty() ? "" : cards.front().files},
                          {"filesystem", "fuse"}}}};
  }

  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    const std::string kind(kCorruptionFault);
    // Each variant keeps its deck, or it would always draw the same card.
    const auto strikes = std::make_shared<std::map<FaultSettings, Power>>();
    const auto strike_with = [this, &cluster, options, strikes](const FaultSettings& given) {
      Power& strike = (*strikes)[given];
      if (!strike) strike = damage_strike(cluster, options, read_settings(given));
      return strike;
    };
    return run_process_fault(
        cluster, options, deck(),
        {.kind = kind,
         .strike = strike_with(options.settings),
         .restore = [&cluster, kind](int node,
                                     auto done) { cluster.end_fault(kind, node, std::move(done)); },
         .tells = true,
         .strikes = Strikes::kRunningOnly,
         .vary = strike_with});
  }
};

}  // namespace

const Nemesis& corruption_nemesis() {
  static const CorruptionNemesis nemesis;
  return nemesis;
}

}  // namespace assay
