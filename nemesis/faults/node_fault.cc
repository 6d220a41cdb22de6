#include "nemesis/faults/node_fault.h"

namespace assay {

std::string run_seed(const NemesisOptions& options) {
  return std::to_string(options.rng.stream("agent").next());
}

Result<void> NodeFaultNemesis::accepts(const std::map<std::string, std::string>& settings) const {
  SettingsReader reader = read_settings(settings);
  kind_.read(reader);
  return reader.mistake() ? *reader.mistake() : Result<void>();
}

std::unique_ptr<NemesisRun> NodeFaultNemesis::start(Cluster& cluster,
                                                    const NemesisOptions& options) const {
  const std::string kind(kind_.kind);
  constexpr size_t kCoveredBytesMax = 256 << 10;  // a request to an agent is limited
  std::string covered;
  for (const std::string& item : options.covered)
    if (!space().empty() && covered.size() + item.size() < kCoveredBytesMax) covered += item + "\n";
  const auto strike_with = [this, &cluster, kind, covered, seed = run_seed(options)](const FaultSettings& settings) -> Power {
    SettingsReader reader = read_settings(settings);
    NodeFault fault{.kind = kind,
                    .settings = kind_.read(reader),
                    .ends_daemon = kind_.ends_daemon,
                    .stops_daemon = kind_.stops_daemon,
                    .fails_daemon = kind_.fails_daemon};
    if (fault.settings.contains("seed")) fault.settings["run_seed"] = seed;
    if (!covered.empty()) fault.settings["covered"] = covered;
    return [&cluster, fault](int node, auto done) { cluster.begin_fault(fault, node, std::move(done)); };
  };
  return run_process_fault(
      cluster, options, deck(),
      {.kind = kind,
       .strike = strike_with(options.settings),
       .restore = [&cluster, kind](int node,
                                   auto done) { cluster.end_fault(kind, node, std::move(done)); },
       .tells = true,
       .strikes = kind_.strikes,
       .vary = strike_with});
}

}  // namespace assay
