// The orderly end of a daemon, for a restart or an upgrade.
#include "checkers/base/formatting.h"
#include "targets/backends/cluster/cluster_state.h"

namespace assay {
namespace {

// A shell reports its child's signal as a code.
bool was_killed(const KillReport& report) {
  return report.forced || report.end.signal == SIGKILL || report.end.code == 128 + SIGKILL;
}

std::string shutdown_text(const KillReport& report, Nanos within) {
  if (report.forced)
    return fmt::format(R"( was killed after {}; describe how it stops in "shutdown")",
                       format_duration(within));
  if (was_killed(report)) return " was killed before it had shut down";
  return report.end.signal != 0 ? fmt::format(" exited with signal {}", report.end.signal)
                                : fmt::format(" exited with code {}", report.end.code);
}

}  // namespace

void ClusterState::shut_down(int node, AfterKill after_kill, const Callback<Effect>& done) {
  const auto self = shared_from_this();
  Member& member = members[node];
  if (member.restart == Restart::kUnderWay && !closing)
    return loop.at(loop.now() + kPoll, [=] { self->shut_down(node, after_kill, done); });
  if (!member.running) return answer(done, keep_down(node));
  const Shutdown how = version_of(node).node_commands().shutdown(layout, layout.nodes[node]);
  const auto report = std::make_shared<Result<KillReport>>(KillReport{});
  // A process that does not serve yet has no shutdown to run, and may lack its signal handlers.
  const bool was_starting = member.starting;
  // The commands are awaited too, or one could stop the next process.
  const auto ended = after_all(2, [=](const Result<void>&) {
    if (!*report) return done(environment_error(self->name(node) + ": " + report->error().message));
    if (!(*report)->was_running) return done(self->keep_down(node));
    self->confirm_down(node, self->name(node) + shutdown_text(**report, how.within),
                       [=](Result<Effect> seen) {
                         if (seen && (was_starting || was_killed(**report)))
                           seen->bit &= after_kill == AfterKill::kCounts;
                         done(std::move(seen));
                       });
  });
  member.shutting_down = true;
  // First, so that the agent expects the exit that a command causes.
  member.hand->stop_with(how.signal, member.daemon, how.within,
                         [=](const Result<KillReport>& stopped) {
                           if (stopped)
                             self->members[node].running = self->members[node].paused = false;
                           *report = stopped;
                           ended({});
                         });
  run(node, how.commands, ended);
}

void ClusterState::shut_down_for(const TargetVariant& next, const char* verb, int node,
                                 AfterKill after_kill, const Callback<Effect>& done) {
  const auto ended = [change = name(node) + ": " + verb + " " + next.change,
                      done](Result<Effect> seen) {
    if (seen) seen->evidence = change + "; " + seen->evidence;
    done(std::move(seen));
  };
  shut_down(node, after_kill, ended);
  members[node].version = next.version;
  members[node].variant = next.target;
}

}  // namespace assay
