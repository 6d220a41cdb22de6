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
  SettingsReader reader = read_settings(options.settings);
  NodeFault fault{.kind = std::string(kind_.kind),
                  .settings = kind_.read(reader),
                  .ends_daemon = kind_.ends_daemon,
                  .stops_daemon = kind_.stops_daemon,
                  .fails_daemon = kind_.fails_daemon};
  if (fault.settings.contains("seed")) fault.settings["run_seed"] = run_seed(options);
  const std::string kind = fault.kind;
  return run_process_fault(
      cluster, options, deck(),
      {.kind = kind,
       .strike = [&cluster, fault = std::move(fault)](
                     int node, auto done) { cluster.begin_fault(fault, node, std::move(done)); },
       .restore = [&cluster, kind](int node,
                                   auto done) { cluster.end_fault(kind, node, std::move(done)); },
       .tells = true,
       .strikes = kind_.strikes});
}

}  // namespace assay
