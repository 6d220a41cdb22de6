// What the nodes report: exits, log lines, elections and the trouble of their agents.
#include "checkers/base/unmatched_name.h"
#include "checkers/history/stalls.h"
#include "targets/backends/cluster/cluster_state.h"
#include "targets/backends/cluster/sdk_output.h"

namespace assay {

// SIGTRAP is left out, because the tracer can cause it.
static bool is_program_error(const ProcessEnd& end) {
  const int signal = end.signal != 0 ? end.signal : end.code - 128;  // as shells exit
  return signal == SIGSEGV || signal == SIGABRT || signal == SIGBUS || signal == SIGILL ||
         signal == SIGFPE || signal == SIGSYS;
}

void ClusterState::listen(int node) {
  NodeEvents events;
  const std::weak_ptr<ClusterState> weak = weak_from_this();
  events.on_exit = [weak, node](const std::string&, int, ProcessEnd end, bool asked) {
    const auto state = weak.lock();
    if (state) state->note_exit(node, end, asked);
  };
  events.on_fault_lost = [weak, node](const std::string& kind, const std::string& why) {
    const auto state = weak.lock();
    if (state && !state->closing)
      state->options.hooks.lost(
          environment_error(kind + " on " + state->name(node) + " did not stay in effect: " + why));
  };
  events.on_stall = [weak, node](const ThreadStall& stall) {
    const auto state = weak.lock();
    if (!state) return;
    state->options.hooks.stalled(node, stall);
    if (state->log_reader) state->log_reader(node, {.text = stall_line(stall), .is_stall = true});
  };
  // Some commands are repeated until they succeed.
  events.on_command_failed = [weak, node, last = std::make_shared<std::string>()](
                                 const std::vector<std::string>& argv, const CommandOutput& ran) {
    const auto state = weak.lock();
    if (!state || (ran.out.empty() && ran.err.empty())) return;
    const std::string text = complaint(argv.front(), {.end = ran.end, .timed_out = ran.timed_out}) +
                             ":\n" + ran.out + ran.err;
    if (std::exchange(*last, text) != text) state->options.hooks.command_failed(node, text);
  };
  events.on_lost = [weak, node](const Error& why) {
    const auto state = weak.lock();
    if (!state || state->closing) return;
    std::string text = "the agent of " + state->name(node) + " was lost: " + why.message;
    for (const std::string& kind : state->members[node].own_faults)
      text += "; " + kind + " may still be in effect there: its end command was not run";
    state->options.hooks.lost(environment_error(text));
  };
  events.on_no_space = [weak, node](const std::string& why) {
    const auto state = weak.lock();
    if (!state || state->closing) return;
    // A custom fault may fill a disk on purpose, and nodes may share that disk.
    for (const Member& member : state->members)
      if (!member.own_faults.empty()) return;
    state->options.hooks.lost(environment_error("disk full on " + state->name(node) + ": " + why));
  };
  events.on_undelayed = [weak, node](const std::string& why) {
    const auto state = weak.lock();
    if (state && !state->closing)
      state->options.hooks.lost(
          environment_error("a delay at " + state->name(node) + " did not stay in effect: " + why));
  };
  events.on_no_memory = [weak, node](const std::string& why) {
    const auto state = weak.lock();
    if (!state || state->closing) return;
    // A custom fault that may end the store may use up the memory on purpose.
    for (const Member& member : state->members)
      if (!member.allow_exit.empty()) return;
    state->options.hooks.lost(
        environment_error("out of memory on " + state->name(node) + ": " + why +
                          "; give the job, container or machine more memory"));
  };
  members[node].hand->set_events(std::move(events));
}

void ClusterState::note_exit(int node, ProcessEnd end, bool asked) {
  Member& member = members[node];
  member.running = member.paused = false;
  member.asked = asked;
  member.last_end = end;
  // A node that is out of its group may stop for that reason, but not panic at every start.
  constexpr int kPanicsMax = 3;
  const bool panics = (options.hooks.has_panicked(node) || is_program_error(end)) && !asked &&
                      is_out(node) && member.faults.empty() && member.own_faults.empty();
  member.panics_while_out = panics ? member.panics_while_out + 1 : 0;
  const bool struck = member.falls(end) || (is_out(node) && member.panics_while_out < kPanicsMax);
  const bool falls = struck || !member.allow_exit.empty();
  if (!asked && !falls && !closing && plan_restart(node, end))
    return options.hooks.exited_as_planned(node, end.code);
  member.start_is_doomed = member.starting;
  member.restarting_since = kNever;
  const bool after_own = member.past_own.explains(end, loop.now());
  const bool late = !falls && (after_own || member.falls_late(end, loop.now(), options.aftermath));
  std::string allowed_by;
  if (!struck && !asked && !closing && (falls || after_own))
    allowed_by = falls ? *member.allow_exit.begin() : member.past_own.kind;
  member.fell |= (falls || late) && !asked;
  const bool as_asked = (asked || closing) && !(member.shutting_down && is_program_error(end));
  member.crashed = !as_asked && !falls && !late;
  options.hooks.exited(node, end.code, end.signal, !member.crashed, allowed_by);
  // Nobody will end that fault any more. What becomes of the start shows as with any other.
  if (late && !asked) pick_up(node, {}, [](const auto&) {});
}

void ClusterState::tail(int node, const std::string& path) {
  if (path.empty()) return;
  const std::weak_ptr<ClusterState> weak = weak_from_this();
  members[node].hand->tail(path, [weak, node, path](const TailedLine& line) {
    const auto state = weak.lock();
    if (!state) return;
    const auto& unread = state->options.hooks.source_unread;
    if (line.end != TailEnd::kNone) {
      const std::string name = path.substr(path.rfind('/') + 1);
      if (line.end == TailEnd::kMissing && state->members[node].starts > 0)
        unread(node,
               std::ranges::count(line.neighbors, name) > 0
                   ? "logs: " + name + " is no readable file; for a folder, write " + name + "/*"
                   : unmatched_name("logs", name, "file", line.neighbors));
      if (line.end == TailEnd::kUnread)
        unread(node, "the log " + name + " was not read to its end");
      return;
    }
    if (line.text.find("LeakSanitizer has encountered a fatal error") != std::string::npos)
      unread(node,
             "LeakSanitizer gave up, so leaks went unreported; it cannot work in a traced process");
    state->members[node].last_logged.add(line.text + "\n");
    state->options.hooks.logged(node, line.text);
    if (state->log_reader) state->log_reader(node, line);
  });
}

// Some SDKs truncate the file as they start, and others append to it.
void ClusterState::watch_assertions(int node, DaemonSpec& spec) {
  const std::string path = layout.nodes[node].folder + "/" + kSdkOutputFile;
  if (members[node].hand->agent() == nullptr || !spec.env.emplace(kSdkOutputVariable, path).second)
    return;
  spec.fresh_log = path;
  if (members[node].starts > 0) return;
  members[node].hand->tail(path, [weak = weak_from_this(), node](const TailedLine& line) {
    const auto state = weak.lock();
    if (!state) return;
    const NodeClusterOptions::Hooks& hooks = state->options.hooks;
    if (line.end == TailEnd::kUnread)
      hooks.source_unread(node,
                          "the SDK did not flush its assertions: name the program that has it in "
                          "\"start\", and it writes to a terminal");
    if (const auto message = evaluated_assertion(line.text)) hooks.assertion_seen(*message);
    if (const auto failed = failed_assertion(line.text)) hooks.assertion_failed(node, *failed);
  });
}

void ClusterState::await_election(int group, Nanos patience, const Callback<int>& done) {
  struct Waiting : std::enable_shared_from_this<Waiting> {
    std::shared_ptr<ClusterState> state;
    int group;
    int leader;
    int64_t term;
    Nanos limit;
    Callback<int> done;
    void look() {
      const int now = state->options.hooks.leader(group);
      const bool elected = now >= 0 && (now != leader || state->options.hooks.term(group) > term);
      if (elected || state->loop.now() >= limit || state->closing) return done(elected ? now : -1);
      state->loop.at(state->loop.now() + kPoll, [self = shared_from_this()] { self->look(); });
    }
  };
  const auto waiting = std::make_shared<Waiting>();
  waiting->state = shared_from_this();
  waiting->group = group;
  waiting->leader = options.hooks.leader(group);
  waiting->term = options.hooks.term(group);
  waiting->limit = loop.now() + patience;
  waiting->done = done;
  loop.post([waiting] { waiting->look(); });
}

}  // namespace assay
