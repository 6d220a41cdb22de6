// A bit of a node's log flips on disk, and the node restarts. A store may refuse to start; it must
// not go on without the damaged records. The heal restores the bit, as from a backup.
#include "checkers/history/vocabulary.h"
#include "nemesis/node_fault.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

void corrupt_and_restart(Cluster& cluster, int node, const Callback<Effect>& done) {
  const NodeFault fault{.kind = std::string(kCorruptionFault), .fails_daemon = true};
  cluster.begin_fault(fault, node, [&cluster, node, done](const Result<Effect>& damaged) {
    if (!damaged || !damaged->bit) return done(damaged);
    cluster.kill(node, [&cluster, node, done, effect = *damaged](const Result<Effect>& killed) {
      if (!killed) return done(killed);
      cluster.start(node, [done, effect](const Result<Effect>& started) {
        done(Effect{true, true,
                    effect.evidence + (started ? "; it restarted" : "; it refused to restart")});
      });
    });
  });
}

class CorruptionNemesis : public NodeFaultNemesis {
 public:
  CorruptionNemesis()
      : NodeFaultNemesis(
            {.kind = kCorruptionFault,
             .summary = "flips a bit in the store's log and restarts it, then restores the bit",
             .needs = "--backend sim",
             .deck = {"one", "minority", "leader"}}) {}

  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    return run_process_fault(
        cluster, options, deck(),
        {.kind = std::string(kCorruptionFault),
         .strike = [&cluster](int node,
                              const auto& done) { corrupt_and_restart(cluster, node, done); },
         .restore =
             [&cluster](int node, auto done) {
               cluster.end_fault(std::string(kCorruptionFault), node, std::move(done));
             },
         .strikes = Strikes::kRunningOnly});
  }
};

}  // namespace

const Nemesis& corruption_nemesis() {
  static const CorruptionNemesis nemesis;
  return nemesis;
}

}  // namespace assay
