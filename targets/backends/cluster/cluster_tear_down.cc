// The end of a node.
#include "targets/backends/cluster/cluster_state.h"

namespace assay {
namespace {

constexpr Nanos kGrace = seconds(2);         // of a daemon that is asked to end
constexpr Nanos kHurriedGrace = seconds(1);  // kGrace where somebody waits for the end

}  // namespace

void ClusterState::see_off(int node, const Hurry& hurry, const std::function<void()>& done) {
  DaemonHost& hand = *members[node].hand;
  const auto end = [self = shared_from_this(), &hand, node, done](const auto&) {
    const auto close = [self, &hand, node, done] {
      // The agent undoes once more what could not be undone until then: its word is the last.
      hand.close([self, node, done](const Result<void>& closed) {
        closed ? self->options.hooks.closed(node)
               : self->options.hooks.lost(self->left_behind(node, closed.error()));
        done();
      });
    };
    if (hand.agent() == nullptr) return close();
    self->collect_coverage(node, close);
  };
  const auto stop = [self = shared_from_this(), node, hurry, end] {
    Member& member = self->members[node];
    // A paused one cannot hear it.
    if (!member.running || member.paused) return end(0);
    member.shutting_down = true;
    const Nanos grace = *hurry ? kHurriedGrace : kGrace;
    const auto farewells =
        *hurry ? std::vector<CommandSpec>{}
               : self->target.node_commands().farewells(self->layout, self->layout.nodes[node]);
    self->run(node, farewells, [self, &member, grace, end](const Result<void>&) {
      member.running ? member.hand->stop(member.daemon, grace, end) : end(0);
    });
  };
  const auto diagnosed = [self = shared_from_this(), node, hurry, stop] {
    *hurry ? stop() : self->diagnose(node, stop);
  };
  if (members[node].own_faults.empty()) return diagnosed();
  agent(node).undo([self = shared_from_this(), node, diagnosed](const Result<void>& undone) {
    // Without its daemon it may be out of reach; then it ends with the node.
    if (!undone && self->members[node].running)
      self->options.hooks.lost(environment_error(self->name(node) + ": " + undone.error().message));
    diagnosed();
  });
}

void ClusterState::collect_coverage(int node, const std::function<void()>& done) {
  if (!members[node].records_coverage) return done();
  agent(node).fetch_coverage([self = shared_from_this(), node,
                              done](const Result<CodeCoverage>& coverage) {
    self->options.hooks.covered(node, coverage);
    if (self->target.claims().code.empty()) return done();
    self->agent(node).fetch_code_files([self, done](const Result<std::set<std::string>>& files) {
      self->options.hooks.ran_code(files);
      done();
    });
  });
}

Error ClusterState::left_behind(int node, const Error& why) const {
  return environment_error("faults injected on " + name(node) + " (" + layout.nodes[node].address +
                           ") may still be in effect: " + why.message);
}

void ClusterState::diagnose(int node, const std::function<void()>& done) {
  const auto command = target.node_commands().diagnosis(layout, layout.nodes[node]);
  if (!command) return done();
  agent(node).run(*command, [self = shared_from_this(), node, program = command->argv[0],
                             done](const Result<CommandOutput>& ran) {
    const std::string why = ran ? complaint(program, *ran) : ran.error().message;
    std::string text = ran ? ran->out + ran->err : "";
    if (!why.empty()) text += "(" + why + ")\n";
    self->options.hooks.diagnosed(node, text);
    done();
  });
}

}  // namespace assay
