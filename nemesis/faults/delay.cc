// Packets between nodes come late: after a delay and a jitter, in order unless reordering is asked
// for, some of them twice. Nothing is lost: what is only slow looks like what is gone.
#include "nemesis/faults/delay.h"

#include "checkers/base/formatting.h"
#include "nemesis/fault_site.h"
#include "nemesis/faults/link_run.h"
#include "nemesis/faults/partition.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

std::vector<SlowLink> slow_links(const Op& start, const std::vector<Cut>& links, LinkDelay how, Rng& seeds) {
  if (start.value["set"].is_object()) how = *read_delay_step(start.value["set"]);
  if (start.value["by"].is_int())  // a sequence scales it to the store's election timeout
    how.delay = how.jitter = Nanos{start.value["by"].as_int()};
  std::vector<SlowLink> slow;
  for (const Cut& link : links) {
    how.seed = seeds.next();
    slow.push_back({link.from, link.to, how});
    // Without a seed, so that a link whose delay stays the same keeps the packets that it holds.
    if (const Value& delays = start.value["delays"]; delays.is_array())
      slow.back().how = {.delay = Nanos{delays.as_array()[slow.size() - 1].as_int()}};
  }
  return slow;
}

// The options that need packets, with the value that turns each off.
constexpr std::pair<const char*, const char*> kPacketOptions[] = {{"reorder", "false"},
                                                                  {"duplicate", "0"}};

class Delay : public Nemesis {
 public:
  std::string_view kind() const override { return "delay"; }
  FaultTraits traits() const override { return {.effect = FaultEffect::kDelay}; }
  std::string_view summary() const override {
    return "delays packets between nodes";
  }
  std::vector<std::string_view> shapes() const override { return partition_nemesis().deck(); }
  std::vector<SettingInfo> options() const override { return delay_options(); }
  std::set<std::string> step_options(const FaultSite&) const override { return {"by", "jitter", "reorder", "duplicate"}; }
  Result<void> accepts(const std::map<std::string, std::string>& settings) const override {
    const auto how = read_delay(settings);
    return how ? Result<void>() : how.error();
  }
  Result<void> fits(const FaultSite& site, const FaultSettings& settings) const override {
    for (const auto& [name, off] : kPacketOptions) {
      const auto set = settings.find(name);
      if (!site.proxies || set == settings.end() || set->second == off) continue;
      return input_error(fmt::format(
          "delay.{}: expected {} with --net loopback, whose proxies forward ordered byte streams, "
          "found \"{}\"",
          name, off, set->second));
    }
    return {};
  }
  void adapt(const FaultSite& site, FaultSettings& settings) const override {
    if (!site.proxies) return;
    for (const auto& [name, off] : kPacketOptions) settings.erase(name);
  }
  bool available(const Powers& powers) const override { return powers.delay; }
  std::string_view needs() const override { 
    return "iptables, NFQUEUE (root, or user namespaces), or --net loopback";
  }
  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    auto strike = [&cluster, how = *read_delay(options.settings), seeds = std::make_shared<Rng>(options.rng.stream("packets"))](
                      const Op& start, const auto& links, auto done) {
      cluster.delay(slow_links(start, links, how, *seeds), std::move(done));
    };
    return run_link_fault(cluster, options, deck(),
                          {.kind = std::string(kind()),
                           .links_name = "delayed",
                           .strike = std::move(strike),
                           .restore = [&cluster](auto done) { cluster.heal_delays(std::move(done)); }});
  }
};

}  // namespace

std::vector<SettingInfo> delay_options() {
  return {{"by", "100ms", "delay added to every packet", false, {"5ms", "30ms", "300ms"}},
          {"jitter", "100ms", "maximum extra random delay per packet"},
          {"reorder", "false", "allow packet reordering", false, {"true"}},
          {"duplicate", "0", "percentage of packets duplicated"}};
}

Result<LinkDelay> read_delay(const std::map<std::string, std::string>& settings) {
  SettingsReader reader("delay", settings, delay_options());
  LinkDelay how;
  how.delay = reader.duration("by", kDelayMax);
  how.jitter = reader.duration("jitter", kDelayMax);
  how.reorder = reader.flag("reorder");
  how.duplicate_percent = static_cast<int>(reader.number("duplicate", 0, 100));
  return reader.unless_mistaken(how);
}

Result<LinkDelay> read_delay_step(const Value& step) {
  FaultSettings settings{{"jitter", "0ms"}};
  for (const SettingInfo& option : delay_options())
    if (const Value& given = step[option.name]; !given.is_null()) settings[option.name] = step.text_or(option.name, given.to_json());
  return read_delay(settings);
}

const Nemesis& delay_nemesis() {
  static const Delay nemesis;
  return nemesis;
}

}  // namespace assay
