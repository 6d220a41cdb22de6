// SIGKILL of whole process groups, and restart. What the kernel holds for them survives: power
// loss is another fault.
#include "nemesis/faults/node_fault.h"
#include "nemesis/faults/process_fault.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

class Kill : public Nemesis {
 public:
  std::string_view kind() const override { return "kill"; }
  FaultTraits traits() const override {
    return {.effect = FaultEffect::kCrash, .durability = DurabilityNeeded::kProcess};
  }
  std::string_view summary() const override {
    return "kills the store's processes (SIGKILL), then restarts them";
  }
  std::vector<std::string_view> shapes() const override { return process_victims(); }
  std::vector<std::string_view> deck() const override {
    return {"one", "minority", "majority", "leader", "all"};
  }
  bool takes_nodes() const override { return true; }
  std::vector<SettingInfo> options() const override {
    return {{"tree", "false", "also kill descendants that run in their own sessions"},
            {"restart_after", "", "downtime before the restart (default: the duration of other "
                                  "faults)"}};
  }
  Result<void> accepts(const std::map<std::string, std::string>& settings) const override {
    SettingsReader reader = read_settings(settings);
    reader.flag("tree");
    const auto span = parse_duration(reader.text("restart_after"));
    if (settings.contains("restart_after") && (!span || *span <= Nanos{}))
      reader.expected("restart_after", "a duration such as 10s");
    return reader.mistake() ? *reader.mistake() : Result<void>();
  }
  bool available(const Powers& powers) const override { return powers.kill; }
  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    SettingsReader settings = read_settings(options.settings);
    NemesisOptions used = options;
    if (const auto down = parse_duration(settings.text("restart_after"))) used.duration = *down;
    const bool tree = settings.flag("tree");
    return run_process_fault(
        cluster, used, deck(),
        {.kind = std::string(kind()),
         .strike =
             [&cluster, tree](int node, auto done) {
               if (!tree) return cluster.kill(node, std::move(done));
               // It is over when it has struck: what ends it is the restart.
               cluster.begin_fault({.kind = "kill-tree"}, node, std::move(done));
             },
         .restore =
             [&cluster](int node, auto done) {
               cluster.end_fault("kill-tree", node, [&cluster, node, done](const auto& ended) {
                 ended ? cluster.start(node, done) : done(ended);
               });
             },
         .strikes = tree ? Strikes::kRunningFirst : Strikes::kAny});
  }
};

}  // namespace

const Nemesis& kill_nemesis() {
  static const Kill nemesis;
  return nemesis;
}

}  // namespace assay
