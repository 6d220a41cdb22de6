// The simulated links between nodes. Like TCP, a healthy link delivers in order, and never to a
// later process than the one that the message was sent to.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "targets/backends/cluster/link_control.h"
#include "targets/backends/sim/world.h"

namespace assay::sim {

class Machine;
class Program;

class Network final : public LinkControl, MessageControl {
 public:
  // `machines` is filled in later, and must outlive the network's use.
  Network(World& world, const Program& program, const std::vector<Machine*>& machines);

  void send(int from, int to, std::string bytes);
  bool has_slow_link() const;

  Powers powers() const override;
  void cut(const std::vector<Cut>& cuts, Callback<Effect> done) override;
  void heal_cuts(Callback<Effect> done) override;
  void delay(const std::vector<SlowLink>& links, Callback<Effect> done) override;
  void heal_delays(Callback<Effect> done) override;
  void break_links(const LinkFault& fault, const std::vector<Cut>& links,
                   Callback<Effect> done) override;
  void mend_links(const std::string& kind, Callback<Effect> done) override;
  void release(int node, std::function<void()> done) override;
  MessageControl* messages() override { return this; }
  void add_rule(const MessageRule& rule, const std::vector<Cut>& links, bool verify,
                Callback<Effect> done) override;
  void clear_rules(Callback<Effect> done) override;

 private:
  struct Envelope {
    int from = 0;
    int to = 0;
    std::string bytes;
    Nanos sent;
    std::optional<uint64_t> process;  // of the receiver; none: whichever runs when it arrives
    std::string_view fault;           // what happened to it, for the trace
    uint32_t ticket = 0;              // of its delivery event; 0: the slot is free
    bool slowed = false;              // by a delay of the link
  };
  struct Link {
    bool cut = false;
    bool to_be_cut = false;
    std::optional<LinkDelay> delay;
    int loss_percent = 0;
    Nanos last_arrival;
    std::vector<Envelope> reordered;  // they wait for the next message
  };
  struct ActiveRule {
    MessageRule rule;
    std::vector<Cut> links;
    int64_t affected = 0;
    Callback<Effect> verified;  // until its first message
  };

  Link& link(int from, int to) { return links_[from * world_.nodes.size() + to]; }
  void change_cuts(const std::vector<Cut>& cuts, Effect effect, Callback<Effect> done);
  void report(Effect effect, Callback<Effect> done);
  ActiveRule* rule_for(const Envelope& envelope);
  void apply(ActiveRule& active, Envelope envelope);
  void transmit(Envelope envelope);
  void schedule(Envelope envelope, Nanos arrival);
  void deliver(uint32_t slot, uint32_t ticket);
  void release_delayed(int from, int to);
  void trace(const Envelope& envelope, bool delivered) const;

  World& world_;
  const Program& program_;
  const std::vector<Machine*>& machines_;
  Rng latency_rng_;
  Rng fault_rng_;
  std::vector<Link> links_;
  std::vector<ActiveRule> rules_;
  uint64_t rules_cleared_ = 0;
  std::vector<Envelope> in_flight_;
  std::vector<uint32_t> free_slots_;
  uint32_t tickets_ = 0;
  int64_t dropped_by_cuts_ = 0;
};

}  // namespace assay::sim
