#include "targets/backends/sim/network.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "targets/backends/sim/machine.h"
#include "targets/backends/sim/program.h"

namespace assay::sim {
namespace {

// Real firewall rules change one node at a time, too.
constexpr TimeRange kCutTakes{milliseconds(1), milliseconds(20)};

}  // namespace

Network::Network(World& world, const Program& program, const std::vector<Machine*>& machines)
    : world_(world),
      program_(program),
      machines_(machines),
      latency_rng_(world.seed.stream("latency")),
      fault_rng_(world.seed.stream("link-faults")),
      links_(world.nodes.size() * world.nodes.size()) {}

void Network::send(int from, int to, std::string bytes) {
  world_.peer_bytes += std::ssize(bytes);
  Envelope envelope{from, to, std::move(bytes), world_.loop.now(), machines_[to]->process()};
  const Link& path = link(from, to);
  if (path.cut || (path.loss_percent > 0 && fault_rng_.chance(path.loss_percent, 100))) {
    dropped_by_cuts_ += path.cut;
    envelope.fault = path.cut ? "cut" : "dropped";
    return trace(envelope, false);
  }
  ActiveRule* rule = rule_for(envelope);
  rule != nullptr ? apply(*rule, std::move(envelope)) : transmit(std::move(envelope));
}

Network::ActiveRule* Network::rule_for(const Envelope& envelope) {
  for (ActiveRule& active : rules_) {
    const MessageRule& rule = active.rule;
    if (rule.count > 0 && active.affected == rule.count) continue;
    if (std::ranges::count(active.links, Cut{envelope.from, envelope.to}) == 0) continue;
    if (!rule.types.empty() &&
        std::ranges::count(rule.types, program_.type_of(envelope.bytes)) == 0)
      continue;
    if (fault_rng_.chance(rule.percent, 100)) return &active;
  }
  return nullptr;
}

void Network::apply(ActiveRule& active, Envelope envelope) {
  ++active.affected;
  if (active.verified)
    report({true, true,
            fmt::format("affected a message of type {}", program_.type_of(envelope.bytes))},
           std::exchange(active.verified, nullptr));
  const MessageRule& rule = active.rule;
  MessageAction action = rule.action;
  if (action == MessageAction::kMixed)
    action =
        static_cast<MessageAction>(fault_rng_.below(static_cast<uint64_t>(MessageAction::kMixed)));
  if (action == MessageAction::kDuplicate) transmit(envelope);
  envelope.process.reset();
  if (action == MessageAction::kDrop) {
    envelope.fault = "dropped";
    return trace(envelope, false);
  }
  if (action == MessageAction::kReorder) {
    envelope.fault = "reordered";
    return link(envelope.from, envelope.to).reordered.push_back(std::move(envelope));
  }
  envelope.fault = action == MessageAction::kDelay ? "delayed" : "duplicated";
  const Nanos extra = draw(fault_rng_, {rule.delay, rule.delay + rule.jitter});
  schedule(std::move(envelope),
           world_.loop.now() + draw(latency_rng_, world_.settings.latency) + extra);
}

void Network::transmit(Envelope envelope) {
  Link& path = link(envelope.from, envelope.to);
  const Nanos undelayed = world_.loop.now() + draw(latency_rng_, world_.settings.latency);
  const auto next_arrival = [&] {
    Nanos arrival = undelayed;
    if (path.delay) {
      arrival += draw(fault_rng_, {path.delay->delay, path.delay->delay + path.delay->jitter});
      if (path.delay->reorder) return arrival;
    }
    return path.last_arrival = std::max(arrival, path.last_arrival);
  };
  if (path.delay) {
    envelope.slowed = true;
    if (fault_rng_.chance(path.delay->duplicate_percent, 100)) schedule(envelope, next_arrival());
  }
  const Nanos arrival = next_arrival();
  schedule(std::move(envelope), arrival);
  for (Envelope& overtaken : path.reordered) schedule(std::move(overtaken), arrival);
  path.reordered.clear();
}

void Network::schedule(Envelope envelope, Nanos arrival) {
  if (free_slots_.empty()) {
    free_slots_.push_back(static_cast<uint32_t>(in_flight_.size()));
    in_flight_.emplace_back();
  }
  const uint32_t slot = free_slots_.back();
  free_slots_.pop_back();
  if (++tickets_ == 0) ++tickets_;
  envelope.ticket = tickets_;
  in_flight_[slot] = std::move(envelope);
  world_.loop.at(arrival, [this, slot, ticket = tickets_] { deliver(slot, ticket); });
}

void Network::deliver(uint32_t slot, uint32_t ticket) {
  if (in_flight_[slot].ticket != ticket) return;  // it was released early
  Envelope envelope = std::exchange(in_flight_[slot], {});
  free_slots_.push_back(slot);
  Machine& receiver = *machines_[envelope.to];
  // As on real nodes, a cut spares the messages that a slow link already holds.
  const bool cut = !envelope.slowed && link(envelope.from, envelope.to).cut;
  if (cut) envelope.fault = "cut";
  dropped_by_cuts_ += cut;
  const bool delivered = !cut && receiver.listens() &&
                         envelope.process.value_or(receiver.process()) == receiver.process();
  trace(envelope, delivered);
  if (delivered) receiver.receive(std::move(envelope.bytes));
}

void Network::trace(const Envelope& envelope, bool delivered) const {
  if (!world_.settings.trace) return;
  world_.observe(f::message,
                 Value::object({{Symbol("from"), world_.nodes[envelope.from].name},
                                {Symbol("to"), world_.nodes[envelope.to].name},
                                {Symbol("type"), Value(program_.type_of(envelope.bytes))},
                                {Symbol("detail"), program_.describe(envelope.bytes)},
                                {Symbol("sent"), envelope.sent.count},
                                {Symbol("delivered"), delivered},
                                {Symbol("fault"), Value(envelope.fault)}}));
}

Powers Network::powers() const {
  return {.cut = true, .delay = true, .links = {"loss"}, .messages = true};
}

void Network::report(Effect effect, Callback<Effect> done) {
  world_.after(milliseconds(1),
               [effect = std::move(effect), done = std::move(done)] { done(effect); });
}

void Network::change_cuts(const std::vector<Cut>& cuts, Effect effect, Callback<Effect> done) {
  for (Link& path : links_) path.to_be_cut = false;
  for (const Cut& cut : cuts) link(cut.from, cut.to).to_be_cut = true;
  for (const NodeInfo& receiver : world_.nodes) {
    world_.after(draw(fault_rng_, kCutTakes), [this, to = receiver.index] {
      for (const NodeInfo& sender : world_.nodes)
        link(sender.index, to).cut = link(sender.index, to).to_be_cut;
    });
  }
  world_.after(kCutTakes.max,
               [effect = std::move(effect), done = std::move(done)] { done(effect); });
}

void Network::cut(const std::vector<Cut>& cuts, Callback<Effect> done) {
  change_cuts(cuts, {true, !cuts.empty(), fmt::format("{} simulated links are cut", cuts.size())},
              std::move(done));
}

void Network::heal_cuts(Callback<Effect> done) {
  const int64_t dropped = std::exchange(dropped_by_cuts_, 0);
  change_cuts({}, {true, dropped > 0, fmt::format("{} messages were dropped", dropped)},
              std::move(done));
}

bool Network::has_slow_link() const {
  return std::ranges::any_of(links_, [](const Link& one) { return one.delay.has_value(); });
}

void Network::delay(const std::vector<SlowLink>& links, Callback<Effect> done) {
  for (const NodeInfo& from : world_.nodes) {
    for (const NodeInfo& to : world_.nodes) {
      std::optional<LinkDelay> wanted;
      for (const SlowLink& slow : links)
        if (slow.from == from.index && slow.to == to.index) wanted = slow.how;
      const auto before = std::exchange(link(from.index, to.index).delay, wanted);
      if (before && before != wanted) release_delayed(from.index, to.index);
    }
  }
  report({true, !links.empty(), fmt::format("{} simulated links are slow", links.size())},
         std::move(done));
}

void Network::heal_delays(Callback<Effect> done) { delay({}, std::move(done)); }

void Network::release_delayed(int from, int to) {
  std::vector<Envelope> held;
  for (uint32_t slot = 0; slot < in_flight_.size(); ++slot) {
    Envelope& envelope = in_flight_[slot];
    if (!envelope.slowed || envelope.from != from || envelope.to != to) continue;
    held.push_back(std::exchange(envelope, {}));
    free_slots_.push_back(slot);
  }
  std::ranges::sort(held, {}, &Envelope::ticket);
  const Nanos arrival = link(from, to).last_arrival =
      world_.loop.now() + world_.settings.latency.max;
  for (Envelope& envelope : held) schedule(std::move(envelope), arrival);
}

void Network::break_links(const LinkFault& fault, const std::vector<Cut>& links,
                          Callback<Effect> done) {
  for (Link& path : links_) path.loss_percent = 0;
  for (const Cut& lossy : links)
    link(lossy.from, lossy.to).loss_percent = static_cast<int>(fault.settings.at("percent"));
  report({true, !links.empty(), fmt::format("{} simulated links lose messages", links.size())},
         std::move(done));
}

void Network::mend_links(const std::string& kind, Callback<Effect> done) {
  break_links({kind}, {}, std::move(done));
}

void Network::release(int /*node*/, std::function<void()> done) {
  world_.loop.post(std::move(done));
}

void Network::add_rule(const MessageRule& rule, const std::vector<Cut>& links, bool verify,
                       Callback<Effect> done) {
  rules_.push_back({rule, links});
  if (!verify) return report({true, false, ""}, std::move(done));
  rules_.back().verified = std::move(done);
  world_.after(kLinkPatience, [this, index = rules_.size() - 1, cleared = rules_cleared_] {
    if (cleared == rules_cleared_ && rules_[index].verified)
      std::exchange(rules_[index].verified,
                    nullptr)(Effect{true, false, "no message has matched yet"});
  });
}

void Network::clear_rules(Callback<Effect> done) {
  int64_t affected = 0;
  const bool all_matched = std::ranges::count(rules_, 0, &ActiveRule::affected) == 0;
  for (ActiveRule& active : std::exchange(rules_, {})) {
    affected += active.affected;
    if (active.verified)
      report({true, false, "no message has matched"}, std::move(active.verified));
  }
  ++rules_cleared_;
  for (Link& path : links_)
    for (Envelope& waiting : std::exchange(path.reordered, {}))
      schedule(std::move(waiting), world_.loop.now());
  report({true, all_matched && affected > 0, fmt::format("{} messages were affected", affected)},
         std::move(done));
}

}  // namespace assay::sim
