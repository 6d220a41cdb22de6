// A bit of a node's log flips on disk, and the node restarts. A store may refuse to start; it must
// not go on without the damaged records. The heal restores the bit, as from a backup.
#include <algorithm>
#include <filesystem>

#include "checkers/history/vocabulary.h"
#include "nemesis/node_fault.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

// The fault has taken effect only if the store read the bit.
void restart_on_damage(Cluster& cluster, int node, const std::string& damage,
                       const Callback<Effect>& done) {
  cluster.start(node, [&cluster, node, damage, done](const Result<Effect>& started) {
    const char* outcome = started ? ", and it restarted" : ", and it refused to restart";
    cluster.look_at_fault(
        std::string(kCorruptionFault), node, [damage, outcome, done](const Result<Effect>& read) {
          if (!read) return done(read);
          done(Effect{true, read->bit,
                      damage + (read->bit ? "; the store read it" : "; the store did not read it") +
                          outcome});
        });
  });
}

void corrupt_and_restart(Cluster& cluster, const NodeFault& fault, int node,
                         const Callback<Effect>& done) {
  cluster.begin_fault(fault, node, [&cluster, node, done](const Result<Effect>& damaged) {
    if (!damaged || !damaged->bit) return done(damaged);
    cluster.kill(node,
                 [&cluster, node, done, damage = damaged->evidence](const Result<Effect>& killed) {
                   killed ? restart_on_damage(cluster, node, damage, done) : done(killed);
                 });
  });
}

FaultSettings read_corruption_settings(SettingsReader& settings) {
  const std::string files = settings.text("files");
  const std::filesystem::path path(files);
  const auto is_dots = [](const std::filesystem::path& part) {
    return part == "." || part == "..";
  };
  if (path.is_absolute() || std::any_of(path.begin(), path.end(), is_dots) || files.size() > 255 ||
      std::ranges::any_of(files, [](unsigned char c) { return c < ' '; }))
    settings.expected(
        "files",
        "a glob pattern of up to 255 bytes, relative to the data directory, such as wal/*.log");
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
             .summary = "flips a bit in the store's log and restarts it, then restores the bit",
             .needs = "FUSE (root)",
             .deck = {"one", "minority", "leader"},
             .options = {{"files", "",
                          "glob pattern of the store's log files, relative to its data directory; "
                          "required except for the bundled Raft store"},
                         {"seed", "1", "random seed that selects the bit"}},
             .read = read_corruption_settings}) {}

  // A stand-in, so that a mistake in the real pattern is an error and does not skip the fault.
  FaultSettings trial_settings(const FaultSettings& given) const override {
    return given.contains("files") ? FaultSettings{{"files", "*"}} : FaultSettings{};
  }

  std::vector<NodeFault> prepared(const FaultSettings& settings,
                                  const Claims& target) const override {
    const std::string files = read_settings(settings).text("files");
    return {{.kind = std::string(kCorruptionFault),
             .settings = {{"files", files.empty() ? target.damage.front().files : files}}}};
  }

  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    const NodeFault fault{.kind = std::string(kCorruptionFault),
                          .settings = {{"seed", read_settings(options.settings).text("seed")}},
                          .fails_daemon = true};
    return run_process_fault(
        cluster, options, deck(),
        {.kind = fault.kind,
         .strike = [&cluster, fault](
                       int node,
                       const auto& done) { corrupt_and_restart(cluster, fault, node, done); },
         .restore = [&cluster, kind = fault.kind](
                        int node, auto done) { cluster.end_fault(kind, node, std::move(done)); },
         .tells = true,
         .strikes = Strikes::kRunningOnly});
  }
};

}  // namespace

const Nemesis& corruption_nemesis() {
  static const CorruptionNemesis nemesis;
  return nemesis;
}

}  // namespace assay
