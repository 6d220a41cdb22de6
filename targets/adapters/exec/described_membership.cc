#include "targets/adapters/exec/described_membership.h"

#include <algorithm>
#include <sstream>

#include "checkers/base/formatting.h"

namespace assay::exec {

Result<MemberList> parse_member_list(std::string_view text, const Layout& layout) {
  MemberList members;
  int last = -1;
  std::istringstream words{std::string(text)};
  for (std::string word; words >> word;) {
    if ((word == "learner" || word == "spare") && members.voters.erase(last) > 0) {
      members.non_voters.insert(last);
      continue;
    }
    const auto node = std::ranges::find_if(layout.nodes, [&](const NodeInfo& candidate) {
      return word == candidate.name || word == endpoint(candidate.address, candidate.peer_port) ||
             word == endpoint(candidate.address, candidate.client_port);
    });
    if (node == layout.nodes.end())
      return environment_error(
          fmt::format("membership.list: expected a node's name or ADDRESS:PORT, and perhaps "
                      "learner or spare after it, found {:?}",
                      word.substr(0, 80)));
    last = node->index;
    members.voters.insert(last);
  }
  return members;
}

void DescribedMembership::run(const Command& command, const Contact& contact,
                              const NodeInfo* member, Callback<std::string> done) const {
  const CommandSpec spec =
      deployment_.command_about(member, command, contact.layout, contact.info, commands_.within);
  contact.node->run(
      spec, [program = spec.argv[0], done = std::move(done)](const Result<CommandOutput>& ran) {
        if (!ran) return done(ran.error());
        const std::string why = complaint(program, *ran);
        why.empty() ? done(ran->out) : done(environment_error(why));
      });
}

void DescribedMembership::change(const Command& command, const Contact& contact,
                                 const NodeInfo& member, Callback<void> done) const {
  run(command, contact, &member, [done = std::move(done)](const Result<std::string>& printed) {
    printed ? done({}) : done(printed.error());
  });
}

void DescribedMembership::list(const Contact& contact, Callback<MemberList> done) {
  run(commands_.list, contact, nullptr,
      [&layout = contact.layout, done = std::move(done)](const Result<std::string>& printed) {
        printed ? done(parse_member_list(*printed, layout)) : done(printed.error());
      });
}

void DescribedMembership::remove(const Contact& contact, const NodeInfo& member,
                                 Callback<void> done) {
  change(contact.info.index == member.index ? commands_.leave : commands_.remove, contact, member,
         std::move(done));
}

void DescribedMembership::add(const Contact& contact, const NodeInfo& member, Callback<void> done) {
  if (commands_.add.empty()) return contact.loop.post([done = std::move(done)] { done({}); });
  change(commands_.add, contact, member, std::move(done));
}

Result<DaemonSpec> DescribedMembership::joining_daemon(const Layout& layout,
                                                       const NodeInfo& node) const {
  if (commands_.start.empty()) return deployment_.daemon(layout, node);
  return deployment_.daemon_started_by(commands_.start, layout, node);
}

}  // namespace assay::exec
