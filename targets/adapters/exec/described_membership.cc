#include "targets/adapters/exec/described_membership.h"

#include <algorithm>
#include <sstream>

#include "checkers/history/formatting.h"

namespace assay::exec {

Result<std::set<int>> parse_member_list(std::string_view text, const Layout& layout) {
  std::set<int> members;
  std::istringstream words{std::string(text)};
  for (std::string word; words >> word;) {
    const auto node = std::ranges::find_if(layout.nodes, [&](const NodeInfo& candidate) {
      return word == candidate.name || word == endpoint(candidate.address, candidate.peer_port);
    });
    if (node == layout.nodes.end())
      return environment_error(
          fmt::format("membership.list: expected a node's name or ADDRESS:PEER_PORT, found {:?}",
                      word.substr(0, 80)));
    members.insert(node->index);
  }
  return members;
}

void DescribedMembership::run(const Command& command, const Contact& contact,
                              const NodeInfo* member, Callback<std::string> done) const {
  const CommandSpec spec =
      deployment_.command_about(member, command, contact.layout, contact.info, commands_.within);
  contact.node.run(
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

void DescribedMembership::list(const Contact& contact, Callback<std::set<int>> done) {
  run(commands_.list, contact, nullptr,
      [&layout = contact.layout, done = std::move(done)](const Result<std::string>& printed) {
        printed ? done(parse_member_list(*printed, layout)) : done(printed.error());
      });
}

void DescribedMembership::remove(const Contact& contact, const NodeInfo& member,
                                 Callback<void> done) {
  change(commands_.remove, contact, member, std::move(done));
}

void DescribedMembership::add(const Contact& contact, const NodeInfo& member, Callback<void> done) {
  change(commands_.add, contact, member, std::move(done));
}

Result<DaemonSpec> DescribedMembership::joining_daemon(const Layout& layout,
                                                       const NodeInfo& node) const {
  if (commands_.start.empty()) return deployment_.daemon(layout, node);
  return deployment_.daemon_started_by(commands_.start, layout, node);
}

}  // namespace assay::exec
