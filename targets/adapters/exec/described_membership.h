// Membership changes through the commands of a description.
#pragma once

#include <string_view>

#include "targets/adapters/exec/deployment.h"
#include "targets/api/membership.h"

namespace assay::exec {

class DescribedMembership final : public Membership {
 public:
  // The deployment must outlive it.
  DescribedMembership(const Deployment& deployment, MembershipCommands commands)
      : deployment_(deployment), commands_(std::move(commands)) {}

  void list(const Contact& contact, Callback<MemberList> done) override;
  void remove(const Contact& contact, const NodeInfo& member, Callback<void> done) override;
  void add(const Contact& contact, const NodeInfo& member, Callback<void> done) override;
  Result<DaemonSpec> joining_daemon(const Layout& layout, const NodeInfo& node) const override;
  int out_max() const override { return commands_.out_max; }
  bool is_observed() const override { return true; }
  Removal removal() const override {
    if (commands_.leave.empty()) return Removal::kByOthers;
    return commands_.remove.empty() ? Removal::kByItself : Removal::kByEither;
  }
  JoinOrder join_order() const override { return commands_.order; }

 private:
  void run(const Command& command, const Contact& contact, const NodeInfo* member,
           Callback<std::string> done) const;
  void change(const Command& command, const Contact& contact, const NodeInfo& member,
              Callback<void> done) const;

  const Deployment& deployment_;
  const MembershipCommands commands_;
};

// Reads what `list` prints: a node's name or its ADDRESS:PORT on each line, followed by
// "learner" or "spare" if it does not vote.
Result<MemberList> parse_member_list(std::string_view text, const Layout& layout);

}  // namespace assay::exec
