// A nemesis that is a fault of its nodes, as their agents carry it out (Node::begin_fault): it only
// says what the fault is called and what it is told.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "nemesis/nemesis.h"
#include "nemesis/faults/process_fault.h"

namespace assay {

struct NodeFaultKind {
  std::string_view kind;
  FaultTraits traits;
  std::string_view summary;
  std::string_view needs;
  std::vector<std::string_view> deck;  // the shapes that are drawn where none is asked for
  std::vector<SettingInfo> options = {};
  Strikes strikes = Strikes::kRunningFirst;
  bool ends_daemon = false;   // as in NodeFault
  bool stops_daemon = false;  // as in NodeFault
  bool fails_daemon = false;  // as in NodeFault
  // From the options to what the agent is told.
  std::function<FaultSettings(SettingsReader&)> read = [](SettingsReader&) { return FaultSettings(); };
};

// The setting "run_seed", with which an agent's random choices differ from run to run.
std::string run_seed(const NemesisOptions& options);

class NodeFaultNemesis : public Nemesis {
 public:
  explicit NodeFaultNemesis(NodeFaultKind kind) : kind_(std::move(kind)) {}

  std::string_view kind() const override { return kind_.kind; }
  FaultTraits traits() const override { return kind_.traits; }
  std::string_view summary() const override { return kind_.summary; }
  std::string_view needs() const override { return kind_.needs; }
  std::string_view node_fault() const override { return kind_.kind; }
  std::vector<std::string_view> shapes() const override { return process_victims(); }
  std::vector<std::string_view> deck() const override { return kind_.deck; }
  bool takes_nodes() const override { return true; }
  std::vector<SettingInfo> options() const override { return kind_.options; }
  Result<void> accepts(const std::map<std::string, std::string>& settings) const override;
  bool available(const Powers& powers) const override {
    return powers.fault(std::string(kind_.kind));
  }
  std::unique_ptr<NemesisRun> start(Cluster& cluster, const NemesisOptions& options) const override;

 protected:
  const NodeFaultKind kind_;
};

}  // namespace assay
