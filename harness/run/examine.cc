#include "harness/run/examine.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <memory>
#include <utility>

#include "checkers/base/descriptor.h"
#include "checkers/base/json_text.h"
#include "harness/run/real_loop.h"
#include "nemesis/networks.h"
#include "targets/agent/files.h"
#include "targets/backends/process/local/local_node.h"
#include "targets/backends/process/local/private_net.h"
#include "targets/backends/process/ssh/remote_node.h"
#include "targets/backends/process/ssh/remote_shell.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

constexpr Nanos kCommandPatience = seconds(8);
constexpr Nanos kPatience = seconds(60);  // for all together
constexpr int kClockTries = 5;
constexpr int kShellTries = 3;

int64_t wall_clock_ns() {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * int64_t{1'000'000'000} + now.tv_nsec;
}

Prerequisite obstacle(const char* what, const Error& error) {
  return {.what = what, .outcome = Prerequisite::Outcome::kFails, .text = error.message, .needed = true};
}

// The questions that go through a node's agent, one after the other.
class NodeExam : public std::enable_shared_from_this<NodeExam> {
 public:
  NodeExam(Node& node, std::string folder, Examined known, std::function<void(Examined)> done)
      : node_(node), folder_(std::move(folder)), examined_(std::move(known)), done_(std::move(done)) {}

  void begin(bool is_remote) {
    clock_tries_ = is_remote ? kClockTries : 0;
    examined_.powers = node_.powers();
    const CommandSpec facts{.argv = {"/bin/sh", "-c", facts_script(folder_)}, .deadline = kCommandPatience};
    node_.run(facts, [self = shared_from_this()](const Result<CommandOutput>& ran) {
      if (ran) self->examined_.facts = Facts(ran->out);
      self->fsync();
    });
  }

 private:
  void fsync() {
    node_.measure_fsync(folder_, [self = shared_from_this()](const Result<Nanos>& took) {
      if (took) self->examined_.fsync = *took;
      self->clock();
    });
  }

  // Of several looks, the one with the shortest round trip.
  void clock() {
    if (clock_tries_-- == 0) return done_(std::move(examined_));
    const int64_t asked = wall_clock_ns();
    const CommandSpec date{.argv = {"date", "+%s%N"}, .deadline = kCommandPatience};
    node_.run(date, [self = shared_from_this(), asked](const Result<CommandOutput>& ran) {
      const int64_t answered = wall_clock_ns();
      const int64_t there = ran ? std::strtoll(ran->out.c_str(), nullptr, 10) : 0;
      const HostClock seen{Nanos{there - (asked + answered) / 2}, Nanos{(answered - asked) / 2}};
      auto& best = self->examined_.clock;
      const bool means_something = ran && there > int64_t{1} << 59;  // not seconds alone
      if (means_something && (!best || seen.error < best->error)) best = seen;
      self->clock();
    });
  }

  Node& node_;
  const std::string folder_;
  Examined examined_;
  std::function<void(Examined)> done_;
  int clock_tries_ = 0;
};

// From the way in to the agent's last word.
class HostExam : public std::enable_shared_from_this<HostExam> {
 public:
  HostExam(RealLoop& loop, const ExamineOptions& options, const Host& host,
           std::function<void(Diagnosis)> done)
      : loop_(loop), options_(options), host_(host), done_(std::move(done)) {
    diagnosis_.machine = host.name + " (" + host.address + ")";
  }

  void begin() {
    open_shell(
        loop_.context(), loop_, host_,
        [self = shared_from_this()](Result<std::shared_ptr<RemoteShell>> shell) {
          if (!shell) return self->give_up("way in", shell.error());
          self->add({.what = "way in",
                     .text = self->host_.via.empty() ? "SSH as " + self->host_.user + ": key accepted"
                                                     : "via " + self->host_.via.front(),
                     .needed = true});
          self->shell_ = std::move(*shell);
          const std::string& fallback = self->shell_->fallback_reason;
          if (!fallback.empty()) self->add({.what = "transport", .text = "the ssh program, because " + fallback});
          // A command that leads there takes its own time, and nothing tells how much.
          if (!self->host_.via.empty() || !fallback.empty()) return self->start_agent();
          self->time_shell(kShellTries, kPatience, kPatience);
        });
  }

 private:
  void add(Prerequisite found) { diagnosis_.prerequisites.push_back(std::move(found)); }
  void give_up(const char* what, const Error& error) {
    add(obstacle(what, error));
    done_(std::move(diagnosis_));
  }

  void time_shell(int tries, Nanos best, Nanos trip) {
    const Nanos asked = loop_.now();
    shell_->run("true", nullptr, kCommandPatience,
                [self = shared_from_this(), asked, tries, best, trip](const Result<RemoteShell::Output>& ran) {
                  if (!ran) return self->give_up("shell", ran.error());
                  const Nanos fastest = std::min(best, self->loop_.now() - asked);
                  const Nanos shortest = std::min(trip, ran->round_trip);
                  if (tries > 1) return self->time_shell(tries - 1, fastest, shortest);
                  self->add(shell_start(fastest, shortest));
                  self->start_agent();
                });
  }

  // With the programs of a run against the bundled store, which are then there.
  void start_agent() {
    shell_.reset();
    const RemoteNodeOptions options{
        .host = host_,
        .run_id = options_.run_id,
        .programs = {options_.bin_dir + "/assay-agent", options_.bin_dir + "/assay-raft"},
        .agent_log = "/dev/null"};
    start_remote_node(loop_.context(), loop_, options,
                      [self = shared_from_this()](Result<RemoteNode> node) {
                        if (!node) return self->give_up("agent", node.error());
                        self->node_ = std::move(*node);
                        self->ask();
                      });
  }

  void ask() {
    add({.what = "agent",
         .text = std::string("runs") + (host_.sudo ? " via sudo" : "") + " from " + node_.bin_dir,
         .needed = true});
    const std::string cache = fs::path(node_.bin_dir).parent_path().parent_path();
    std::make_shared<NodeExam>(*node_.node, cache, Examined{}, [self = shared_from_this()](Examined seen) {
      for (Prerequisite& found : prerequisites_of(seen)) self->add(std::move(found));
      self->diagnosis_.unavailable_faults = faults_unavailable_to(seen.powers, seen.own_links);
      self->tidy();
    })->begin(true);
  }

  void tidy() {
    node_.node->remove_folder(node_.folder, [self = shared_from_this()](const Result<void>&) {
      self->node_.node->close([self](const Result<void>&) { self->done_(std::move(self->diagnosis_)); });
    });
  }

  RealLoop& loop_;
  const ExamineOptions options_;
  const Host host_;
  std::function<void(Diagnosis)> done_;
  Diagnosis diagnosis_;
  std::shared_ptr<RemoteShell> shell_;
  RemoteNode node_;
};

}  // namespace

Diagnosis examine_here(const ExamineOptions& options, bool in_private_world) {
  RealLoop loop;
  Diagnosis diagnosis{.machine = "this machine"};
  std::unique_ptr<Node> node;
  bool ended = false;
  const auto look = [&](Result<std::unique_ptr<Node>> started) {
    if (!started) {
      diagnosis.prerequisites.push_back(obstacle("agent", started.error()));
      ended = true;
      return;
    }
    node = std::move(*started);
    std::make_shared<NodeExam>(*node, fs::current_path(), Examined{.own_links = in_private_world},
                               [&](Examined seen) {
                                 diagnosis.prerequisites = prerequisites_of(seen);
                                 diagnosis.unavailable_faults = faults_unavailable_to(seen.powers, seen.own_links);
                                 node->close([&](const Result<void>&) { ended = true; });
                               })
        ->begin(false);
  };
  // An agent without a data folder reports clock faults as impossible.
  std::error_code ignored;
  std::string scratch = fs::temp_directory_path(ignored) / "assay-examine-XXXXXX";
  const bool has_scratch = ::mkdtemp(scratch.data()) != nullptr;
  const LocalNodeOptions local{.name = "n1",
                               .run_id = options.run_id,
                               .agent_path = options.bin_dir + "/assay-agent",
                               .data_folder = has_scratch ? scratch + "/data" : "",
                               .private_network = in_private_world};
  start_local_node(loop.context(), loop, local, look);
  loop.run_until([&] { return ended; }, loop.now() + kPatience);
  if (has_scratch) (void)agent::remove_tree(scratch);
  return diagnosis;
}

Result<Diagnosis> examine_in_private_world(const ExamineOptions& options) {
  int line[2];
  if (::pipe2(line, O_CLOEXEC) != 0) return environment_error(std::string("pipe: ") + std::strerror(errno));
  const pid_t child = ::fork();
  if (child < 0) return environment_error(std::string("fork: ") + std::strerror(errno));
  if (child == 0) {
    if (auto entered = enter_private_world(options.run_id); !entered)
      write_all(line[1], Value::object({{Symbol("error"), Value(entered.error().message)}}).to_json());
    else
      write_all(line[1], to_value(examine_here(options, true)).to_json());
    ::_exit(0);
  }
  ::close(line[1]);
  std::string said;
  read_all(line[0], said);
  ::close(line[0]);
  while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
  const auto value = parse_json(said, "doctor");
  if (value) {
    if (auto diagnosis = diagnosis_from(*value)) return *diagnosis;
    if (const auto why = value->text_or("error", ""); !why.empty())
      return environment_error(std::string(why));
  }
  return environment_error("no private network: the probe exited unexpectedly");
}

std::vector<Diagnosis> examine_hosts(const ExamineOptions& options, const std::vector<Host>& hosts) {
  RealLoop loop;
  std::vector<std::optional<Diagnosis>> made(hosts.size());
  for (size_t i = 0; i < hosts.size(); ++i) {
    std::make_shared<HostExam>(loop, options, hosts[i], [&made, i](Diagnosis diagnosis) {
      made[i] = std::move(diagnosis);
    })->begin();
  }
  loop.run_until(
      [&] { return std::all_of(made.begin(), made.end(), [](const auto& one) { return one.has_value(); }); },
      loop.now() + kPatience);
  std::vector<Diagnosis> diagnoses;
  for (size_t i = 0; i < hosts.size(); ++i) {
    if (!made[i])
      made[i] = Diagnosis{.machine = hosts[i].name,
                          .prerequisites = {obstacle("way in", environment_error("the host does not respond"))}};
    diagnoses.push_back(std::move(*made[i]));
  }
  return diagnoses;
}

}  // namespace assay
