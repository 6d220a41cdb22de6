// The first start of a cluster.
#include "checkers/claims/claims.h"
#include "targets/backends/cluster/cluster_state.h"
#include "targets/digest/program_hash.h"

namespace assay {
namespace {

constexpr Nanos kBootstrapPause = milliseconds(250);  // between two attempts

}  // namespace

void ClusterState::set_up(int stage, const Callback<void>& done) {
  struct Progress {
    size_t left;
    bool has_failed = false;
    std::optional<Error> silence;  // it waits for the other steps, whose failure would be its cause
  };
  if (closing)
    return answer<void>(done, environment_error("the run ended before all nodes had started"));
  const bool is_last = stage == std::ranges::max(topology.groups(), {}, &NodeGroup::stage).stage;
  std::vector<int> nodes;
  std::vector<std::pair<int, CommandSpec>> bootstraps;
  for (const NodeGroup& group : topology.groups()) {
    if (group.stage != stage) continue;
    std::ranges::copy(group.nodes(), std::back_inserter(nodes));
    if (origin != Origin::kNew && group.type == GroupType::kExternal) continue;
    if (auto command = target.node_commands().group_bootstrap(layout, layout.nodes[group.first]))
      bootstraps.emplace_back(group.first, std::move(*command));
  }
  if (auto command = target.node_commands().bootstrap(layout); command && is_last)
    bootstraps.emplace_back(0, std::move(*command));
  if (origin == Origin::kRestoredFiles) bootstraps.clear();
  if (origin == Origin::kEmptied && stage == 0) layout.bootstrap->text.clear();
  const auto progress = std::make_shared<Progress>(Progress{nodes.size() + bootstraps.size()});
  const auto finish = [self = shared_from_this(), progress, stage, is_last,
                       done](const Result<void>& step) {
    if (progress->has_failed) return;
    if (!step) {
      progress->has_failed = self->set_up_failed = true;
      return done(step);
    }
    if (--progress->left > 0) return;
    if (progress->silence) return done(*progress->silence);
    is_last ? done({}) : self->set_up(stage + 1, done);
  };
  for (const int node : nodes) {
    start(node, [progress, finish](const Result<Effect>& effect) {
      if (!effect) return finish(effect.error());
      if (!effect->bit && !progress->silence)
        progress->silence = environment_error(effect->evidence);
      finish({});
    });
  }
  // Alongside the wait for answers: some stores answer only after it.
  for (const auto& [node, command] : bootstraps)
    bootstrap(node, stage, command, loop.now() + options.ready_within, finish);
}

void ClusterState::bootstrap(int node, int stage, const CommandSpec& command, Nanos limit,
                             const Callback<void>& done) {
  const auto again = [self = shared_from_this(), node, stage, command, done](Nanos until) {
    self->loop.at(self->loop.now() + kBootstrapPause, [self, node, stage, command, until, done] {
      self->bootstrap(node, stage, command, until, done);
    });
  };
  if (closing) return done(environment_error("bootstrap: the run has ended"));
  for (int other = 0; other < std::ssize(members); ++other) {
    const Member& member = members[other];
    if (member.running || topology[topology.group_of(other)].stage > stage) continue;
    if (member.restart != Restart::kNone && loop.now() < limit) return again(limit);
    if (member.starting) return again(loop.now() + options.ready_within);
    return done(environment_error(early_exit_text(other)));
  }
  const auto ended = [self = shared_from_this(), limit, again, done](const Result<void>& ran) {
    if (ran) return done(ran);
    if (self->loop.now() < limit) return again(limit);
    done(environment_error("bootstrap: " + ran.error().message));
  };
  run(node, {command}, ended, "",
      std::bind_front(&ClusterState::keep_bootstrap_output, shared_from_this()));
}

void ClusterState::keep_bootstrap_output(const std::string& printed) {
  BootstrapOutput& kept = *layout.bootstrap;
  if (!kept.text.empty()) return;
  kept.text = printed.substr(0, printed.find_last_not_of(" \t\r\n") + 1);
  // Those that asked for a status were started without it.
  if (kept.is_used && target.client_programs() != nullptr) target.client_programs()->renew();
}

void ClusterState::prepare(int node, const Callback<Effect>& done) {
  members[node].prepared = true;
  prepare_faults(node, 0, [self = shared_from_this(), node, done](const Result<void>& prepared) {
    if (!prepared)
      return done(environment_error(self->name(node) + ": " + prepared.error().message));
    self->prepare_store(node, done);
  });
}

void ClusterState::prepare_faults(int node, size_t first, const Callback<void>& done) {
  if (first == options.prepared.size()) return prepare_coverage(node, done);
  NodeFault fault = options.prepared[first];
  fault.settings["folder"] = layout.nodes[node].folder + "/data";
  for (const std::string& pattern : target.installation().scratch_files(layout, layout.nodes[node]))
    fault.settings["scratch"] += pattern + "\n";
  members[node].hand->prepare_fault(
      fault, [self = shared_from_this(), node, first, done](const auto& env) {
        if (!env) return done(env.error());
        self->members[node].env.insert(env->begin(), env->end());
        self->prepare_faults(node, first + 1, done);
      });
}

// Coverage changes no verdict, so a run goes on without it.
void ClusterState::prepare_coverage(int node, const Callback<void>& done) {
  if (!options.code_coverage) return answer<void>(done, Result<void>());
  agent(node).record_coverage(target.claims().code_patterns(),
                              [self = shared_from_this(), node, done](const Result<void>& begun) {
                                self->members[node].records_coverage = begun.ok();
                                if (!begun) self->options.hooks.covered(node, begun.error());
                                done({});
                              });
}

void ClusterState::prepare_store(int node, const Callback<Effect>& done) {
  const NodeInfo& info = layout.nodes[node];
  auto commands = target.node_commands().preparations(layout, info);
  const auto start = [self = shared_from_this(), node, done](const Result<void>& ran) {
    if (!ran) return done(environment_error(self->name(node) + ": " + ran.error().message));
    const NodeInfo& info = self->layout.nodes[node];
    if (auto spec = self->target.daemons()->daemon(self->layout, info))
      self->tail(node, spec->log_path);
    for (const std::string& path : self->target.daemons()->logs(self->layout, info))
      self->tail(node, path);
    self->launch(node, done);
  };
  run(node, std::move(commands), start, ", or `ready.within` if that is longer");
}

// A process that ends meanwhile was no server, so its program is left out.
void ClusterState::hash_programs(int node, const Callback<void>& done) {
  if (!options.hooks.ran_program || members[node].hand->agent() == nullptr) return done({});
  const auto listed = [self = shared_from_this(), node,
                       done](const Result<std::map<std::string, std::string>>& files) {
    if (!files || self->closing) return done({});
    const auto hashed = after_all(files->size() + 1, [done](const Result<void>&) { done({}); });
    for (const auto& [path, readable] : *files) {
      const auto tell =
          std::bind_front(self->options.hooks.ran_program, path.substr(path.rfind('/') + 1));
      if (self->layout.nodes[node].bin_dir.empty()) {  // on this machine, which remembers hashes
        if (const auto hash = hash_program(readable)) tell(*hash);
        hashed({});
      } else {
        self->run(node, {{.argv = {"sha256sum", readable}}}, hashed, "",
                  [tell](const std::string& out) { tell("sha256:" + out.substr(0, 64)); });
      }
    }
    hashed({});
  };
  agent(node).list_programs(members[node].daemon, layout.nodes[node].folder, listed);
}

}  // namespace assay
