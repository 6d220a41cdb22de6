#include "targets/backends/process/agent_links.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <optional>
#include <utility>

#include "targets/backends/process/links.h"

namespace assay {
namespace {

std::vector<DirectedLink> directed(const std::vector<Cut>& cuts) {
  std::vector<DirectedLink> links;
  for (const Cut& cut : cuts) links.push_back({cut.from, cut.to});
  return links;
}

// What a fault that has been installed over `any` links at all looks like.
Node::Done<LinkCutReport> effect_of(bool any, Callback<Effect> done) {
  return [any, done = std::move(done)](Result<LinkCutReport> report) {
    if (!report) return done(report.error());
    done(Effect{report->installed, report->bit && any, report->evidence});
  };
}

// Asks every node to heal, adds up what each of them saw until then, and says it in words.
template <typename Seen, typename Sum>
struct Healing {
  using Answer = Result<Seen>;
  using Words = std::function<Effect(const Sum&)>;

  size_t left;
  Words words;
  Callback<Effect> done;
  Sum sum{};
  std::optional<Error> error;

  static void of(const std::vector<Node*>& nodes,
                 const std::function<void(Node&, std::function<void(const Answer&)>)>& heal,
                 std::function<void(Sum&, const Seen&)> add, Words words, Callback<Effect> done) {
    const auto healing = std::make_shared<Healing>(
        Healing{.left = nodes.size(), .words = std::move(words), .done = std::move(done)});
    for (Node* node : nodes) {
      heal(*node, [healing, node, add](const Answer& seen) {
        if (seen) add(healing->sum, *seen);
        if (!seen && !healing->error)
          healing->error = environment_error(node->name() + ": " + seen.error().message);
        if (--healing->left > 0) return;
        if (healing->error) return healing->done(*healing->error);
        healing->done(healing->words(healing->sum));
      });
    }
  }
};

using PacketsByPeer = std::map<std::string, uint64_t>;
using Packets = Healing<PacketsByPeer, uint64_t>;
using HeldByPeer = std::map<std::string, HeldPackets>;
using Held = Healing<HeldByPeer, HeldPackets>;

void add_packets(uint64_t& sum, const PacketsByPeer& seen) {
  for (const auto& [peer, packets] : seen) sum += packets;
}

Packets::Words in_words(const std::string& did) {
  return [did](const uint64_t& count) {
    return Effect{true, count > 0, std::to_string(count) + did};
  };
}

// Adds the links between nodes on which TCP is backing off, except those that are `cut`. It asks once
// every node has healed, because a retransmission before that is lost too and doubles the wait.
Callback<Effect> adding_backoffs(std::vector<Node*> nodes, std::vector<Cut> cut, Callback<Effect> done) {
  return [nodes = std::move(nodes), cut = std::move(cut), done = std::move(done)](const Result<Effect>& seen) {
    if (!seen || nodes.empty()) return done(seen);
    const auto effect = std::make_shared<Result<Effect>>(seen);
    const auto unanswered = std::make_shared<size_t>(nodes.size());
    for (int from = 0; from < std::ssize(nodes); ++from) {
      nodes[from]->tcp_backoffs([=](const Result<std::map<std::string, int64_t>>& left_ms) {
        if (!left_ms) *effect = environment_error(nodes[from]->name() + ": " + left_ms.error().message);
        for (int to = 0; *effect && to < std::ssize(nodes); ++to) {
          const auto left = left_ms->find(nodes[to]->address());
          const bool is_cut = std::ranges::any_of(cut, [&](const Cut& link) {
            return (link.from == from && link.to == to) || (link.from == to && link.to == from);
          });
          if (to != from && left != left_ms->end() && !is_cut)
            (*effect)->backoffs.push_back({nodes[from]->name(), nodes[to]->name(), milliseconds(left->second)});
        }
        if (--*unanswered == 0) done(*effect);
      });
    }
  };
}

}  // namespace

AgentLinks::AgentLinks(Loop& loop, const std::vector<std::unique_ptr<Node>>& nodes) : loop_(loop) {
  for (const auto& node : nodes) nodes_.push_back(node.get());
}

Powers AgentLinks::powers() const {
  Powers powers{.cut = true, .delay = true};
  powers.links = {std::begin(kPacketFaults), std::end(kPacketFaults)};
  return powers;
}

void AgentLinks::cut(const std::vector<Cut>& cuts, Callback<Effect> done) {
  // It heals the links that only the cut before it had.
  if (std::exchange(is_cut_, true)) done = adding_backoffs(nodes_, cuts, std::move(done));
  cut_links(loop_, nodes_, directed(cuts), kLinkPatience,
            effect_of(!cuts.empty(), std::move(done)), !cuts.empty() && cuts.front().acks_pass);
}

void AgentLinks::heal_cuts(Callback<Effect> done) {
  if (std::exchange(is_cut_, false)) done = adding_backoffs(nodes_, {}, std::move(done));
  Packets::of(
      nodes_, [](Node& node, auto healed) { node.heal(std::move(healed)); }, add_packets,
      in_words(" packets were dropped"), std::move(done));
}

void AgentLinks::delay(const std::vector<SlowLink>& slow, Callback<Effect> done) {
  std::map<DirectedLink, LinkDelay> links;
  for (const SlowLink& link : slow) links[{link.from, link.to}] = link.how;
  delay_links(loop_, nodes_, links, kLinkPatience, effect_of(!links.empty(), std::move(done)));
}

void AgentLinks::heal_delays(Callback<Effect> done) {
  Held::of(
      nodes_, [](Node& node, auto healed) { node.undelay(std::move(healed)); },
      [](HeldPackets& sum, const HeldByPeer& links) {
        for (const auto& [peer, seen] : links) {
          sum.packets += seen.packets;
          sum.duplicates += seen.duplicates;
          sum.overtaken += seen.overtaken;
        }
      },
      [](const HeldPackets& held) {
        return Effect{true, held.packets > 0,
                      std::to_string(held.packets) + " packets were delayed, " +
                          std::to_string(held.duplicates) + " duplicated, " +
                          std::to_string(held.overtaken) + " reordered"};
      },
      std::move(done));
}

void AgentLinks::break_links(const LinkFault& fault, const std::vector<Cut>& links,
                             Callback<Effect> done) {
  kinds_.insert(fault.kind);
  assay::break_links(loop_, nodes_, fault, directed(links), kLinkPatience,
                     effect_of(!links.empty(), std::move(done)));
}

void AgentLinks::mend_links(const std::string& kind, Callback<Effect> done) {
  const std::string did = kind == "reset"        ? " packets were rejected with a reset"
                          : kind == "disconnect" ? " sockets were destroyed"
                                                 : " packets were dropped";
  Packets::of(
      nodes_, [kind](Node& node, auto mended) { node.mend_links(kind, std::move(mended)); },
      add_packets, in_words(did), adding_backoffs(nodes_, {}, std::move(done)));
}

void AgentLinks::release(int node, std::function<void()> done) {
  Node& hand = *nodes_[node];
  hand.heal([](const auto&) {});
  for (const std::string& kind : kinds_) hand.mend_links(kind, [](const auto&) {});
  hand.undelay([done = std::move(done)](const auto&) { done(); });
}

}  // namespace assay
