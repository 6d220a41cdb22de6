#include "targets/adapters/etcd/etcd_actions.h"

#include <algorithm>

#include "checkers/history/formatting.h"
#include "targets/adapters/operator_action.h"

namespace assay {
namespace {

constexpr Nanos kDefragmentTimeout = seconds(10);

Callback<void> with_evidence(std::string evidence, Callback<std::string> done) {
  return [evidence = std::move(evidence), done = std::move(done)](const Result<void>& sent) {
    sent ? done(evidence) : done(sent.error());
  };
}

}  // namespace

const EtcdActions::Action EtcdActions::kActions[] = {
    {"transfer", "the leader hands over to another voter", "leader", &EtcdActions::transfer},
    {"defragment", "a member rewrites its database file", "one", &EtcdActions::defragment}};

std::vector<OwnFault> EtcdActions::faults() const {
  std::vector<OwnFault> all;
  for (const Action& action : kActions)
    all.push_back(operator_action(action.kind, action.summary, action.victim));
  return all;
}

FaultCommands EtcdActions::fault_commands(const std::string& kind, const Layout& layout,
                                          const NodeInfo& node) const {
  const Action* action = std::ranges::find(kActions, kind, &Action::kind);
  ASSAY_CHECK(action != std::end(kActions), "no action %s", kind.c_str());
  return {.may_exit = false,
          .request = [this, action, &layout, &node](Loop& loop, Callback<std::string> done) {
            (this->*action->send)({loop, layout, node, access_}, std::move(done));
          }};
}

void EtcdActions::transfer(const EtcdAdmin& admin, Callback<std::string> done) const {
  admin.list([this, admin, done = std::move(done)](const Result<EtcdMemberList>& listed) {
    if (!listed) return done(listed.error());
    std::vector<int> voters;
    for (const auto& [node, member] : *listed)
      if (node != admin.node.index && !member.is_learner) voters.push_back(node);
    if (voters.empty()) return done(environment_error("there is no other voter"));
    const int successor = voters[rng_.below(voters.size())];
    // Raft abandons a transfer after one election timeout, but the request would wait for ever.
    admin.post("/v3/maintenance/transfer-leadership",
               fmt::format(R"({{"targetID":{}}})", Value(listed->at(successor).id).to_json()),
               with_evidence("handed over to " + admin.layout.nodes[successor].name, done),
               election_timeout_ + seconds(1));
  });
}

void EtcdActions::defragment(const EtcdAdmin& admin, Callback<std::string> done) const {
  admin.post("/v3/maintenance/defragment", "{}", with_evidence("defragmented", std::move(done)),
             kDefragmentTimeout);
}

}  // namespace assay
