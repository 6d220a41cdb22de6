// Links between nodes that lose packets, carry only so many, or break what is connected over them
// (targets/api/link_fault.h), in the shapes of a partition.

#include "nemesis/faults/link_run.h"
#include "nemesis/faults/partition.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

int64_t read_span_ms(SettingsReader& settings) {
  const auto span = parse_duration(settings.text("every"));
  if (!span || *span < Nanos{} || *span > seconds(60) || (*span > Nanos{} && to_ms(*span) == 0))
    settings.expected("every", "a duration from 1ms to 60s, or 0s for once");
  return span ? to_ms(*span) : 0;
}

// A kind of fault, and its one option.
struct Kind {
  const char* kind;
  FaultEffect effect;
  const char* summary;
  SettingInfo option;                              // none where its name is empty
  const char* setting;                               // of the LinkFault
  int64_t (*read)(SettingsReader&);
  const char* needs;
};

class LinkFaultNemesis : public Nemesis {
 public:
  explicit LinkFaultNemesis(Kind kind) : kind_(std::move(kind)) {}

  std::string_view kind() const override { return kind_.kind; }
  FaultTraits traits() const override { return {.effect = kind_.effect}; }
  std::string_view summary() const override { return kind_.summary; }
  std::string_view needs() const override { return kind_.needs; }
  std::vector<std::string_view> shapes() const override { return partition_nemesis().deck(); }
  std::vector<SettingInfo> options() const override {
    if (kind_.option.name.empty()) return {};
    return {kind_.option};
  }
  Result<void> accepts(const std::map<std::string, std::string>& settings) const override {
    const auto fault = read(settings);
    return fault ? Result<void>() : fault.error();
  }
  bool available(const Powers& powers) const override { return powers.links.contains(kind_.kind); }
  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    NemesisOptions used = options;
    const LinkFault fault = *read(options.settings);
    const auto every = fault.settings.find("every_ms");
    if (every != fault.settings.end() && every->second == 0) used.duration = Nanos{};
    return run_link_fault(
        cluster, used, deck(),
        {.kind = fault.kind,
         .links_name = "faulty",
         .strike = [&cluster, fault](const Op&, const auto& links, auto done) { cluster.break_links(fault, links, std::move(done)); },
         .restore = [&cluster, fault](auto done) { cluster.mend_links(fault.kind, std::move(done)); }});
  }

 private:
  Result<LinkFault> read(const std::map<std::string, std::string>& settings) const {
    LinkFault fault{kind_.kind, {}};
    if (kind_.option.name.empty()) return fault;
    SettingsReader reader = read_settings(settings);
    fault.settings[kind_.setting] = kind_.read(reader);
    return reader.unless_mistaken(fault);
  }

  const Kind kind_;
};

}  // namespace

const Nemesis& loss_nemesis() {
  static const LinkFaultNemesis nemesis(
      {"loss",
       FaultEffect::kPacketLoss,
       "drops random packets between nodes",
       {"percent", "30", "percentage of packets dropped", false, {"5", "60"}},
       "percent",
       [](SettingsReader& settings) { return settings.number("percent", 1, 100); },
       "nftables (root, or user namespaces)"});
  return nemesis;
}

const Nemesis& rate_nemesis() {
  static const LinkFaultNemesis nemesis(
      {"rate",
       FaultEffect::kPacketLoss,
       "limits bandwidth between nodes and drops the excess",
       {"kbytes", "8", "kilobytes per second on each link"},
       "kbytes",
       [](SettingsReader& settings) { return settings.number("kbytes", 1, 10'000); },
       "nftables (root, or user namespaces)"});
  return nemesis;
}

const Nemesis& reset_nemesis() {
  static const LinkFaultNemesis nemesis(
      {"reset",
       FaultEffect::kConnectionReset,
       "rejects TCP packets between nodes with a reset",
       {},
       "",
       {},
       "nftables (root, or user namespaces), or --net loopback"});
  return nemesis;
}

const Nemesis& stall_nemesis() {
  static const LinkFaultNemesis nemesis(
      {"stall",
       FaultEffect::kDelay,
       "keeps connections between nodes open but holds their data until the fault ends",
       {},
       "",
       {},
       "--net loopback"});
  return nemesis;
}

const Nemesis& disconnect_nemesis() {
  static const LinkFaultNemesis nemesis(
      {"disconnect",
       FaultEffect::kConnectionReset,
       "repeatedly destroys TCP connections between nodes",
       {"every", "1s", "interval between disconnects; 0s disconnects once"},
       "every_ms",
       read_span_ms,
       "ss -K (root, or user namespaces), or --net loopback"});
  return nemesis;
}

}  // namespace assay
