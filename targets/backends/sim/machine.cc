#include "targets/backends/sim/machine.h"

#include <algorithm>
#include <csignal>

#include "checkers/base/formatting.h"
#include "targets/backends/sim/network.h"

namespace assay::sim {
namespace {

constexpr int64_t kEpochMs = 1'700'000'000'000;
constexpr TimeRange kCommandTakes{microseconds(200), milliseconds(3)};
constexpr TimeRange kBootTakes{milliseconds(2), milliseconds(20)};
constexpr TimeRange kPumpWaits{microseconds(10), microseconds(500)};
constexpr TimeRange kTickJitter{microseconds(-100), microseconds(100)};
constexpr Nanos kAimsFor = milliseconds(250);

}  // namespace

Machine::Machine(World& world, int index, const Program& program, Network& network)
    : world_(world),
      index_(index),
      program_(program),
      network_(network),
      rng_(world.seed.stream("machine").stream(name())),
      disk_(world, rng_.stream("disk"),
            [this](Nanos delay, std::function<void()> fn) { later(delay, std::move(fn)); }) {}

raft::DaemonServices Machine::services() {
  return {.log = [this](std::string_view line) { log(line); },
          .defer =
              [this](std::chrono::milliseconds delay, std::function<void()> fn) {
                later(milliseconds(delay.count()), std::move(fn));
              },
          .wall_ms = [this] { return kEpochMs + to_ms(world_.loop.now() + skew_.jump + gained()); },
          .disk_bytes = [this] { return disk_.bytes(); }};
}

std::vector<int> Machine::peers_of(const raft::ServerOptions& options) const {
  std::vector<int> peers;
  peers.reserve(options.cluster.size());
  for (const raft::MemberAddress& member : options.cluster)
    peers.push_back(std::ranges::find(world_.nodes, member.name, &NodeInfo::name)->index);
  return peers;
}

void Machine::send(int to, std::string message) { network_.send(index_, to, std::move(message)); }

void Machine::receive(std::string message) {
  if (holds_.empty()) return step([&] { daemon().on_message(message); });
  backlog_.emplace_back([this, message = std::move(message)] { daemon().on_message(message); });
}

void Machine::in_process(uint64_t process, std::function<void()> fn) {
  if (process != process_number_) return;
  holds_.empty() ? step(fn) : backlog_.push_back(std::move(fn));
}

void Machine::later(Nanos delay, std::function<void()> fn) {
  world_.after(delay, [this, process = process_number_, fn = std::move(fn)]() mutable {
    in_process(process, std::move(fn));
  });
}

void Machine::step(const std::function<void()>& fn) {
  std::optional<ProcessExit> ended;
  try {
    fn();
    if (pump_ == Pump::kRequested) pump_or_schedule();
    if (process_) process_->after_step();
  } catch (const ProcessExit& thrown) {
    ended = thrown;
  } catch (const std::exception& error) {
    ended.emplace(ProcessEnd{.signal = SIGABRT}, fmt::format("terminate called: {}", error.what()));
  }
  if (world_.invariants) {
    if (const auto violation = world_.invariants->violation()) {
      world_.invariants.reset();
      world_.on_violation(*violation);
    }
  }
  if (!ended) return;
  if (!ended->last_words.empty()) log(ended->last_words);
  exit(ended->end, false);
}

void Machine::request_pump() {
  if (pump_ == Pump::kIdle) pump_ = Pump::kRequested;
}

// A busy server works on several inputs at once.
void Machine::pump_or_schedule() {
  const auto pump = [this] {
    pump_ = Pump::kIdle;
    daemon().pump();
  };
  if (!rng_.chance(1, 16)) pump();
  if (pump_ != Pump::kRequested) return;
  pump_ = Pump::kScheduled;
  later(draw(rng_, kPumpWaits), pump);
}

void Machine::tick_later() {
  const Nanos interval =
      milliseconds(daemon().tick_interval().count()) * 1000 / (1000 + skew_.gain_permille);
  // The commonest event: its closures stay small enough to need no allocation.
  world_.after(interval + draw(rng_, kTickJitter), [this, process = process_number_] {
    in_process(process, [this] {
      tick_later();
      daemon().on_tick();
    });
  });
}

void Machine::log(std::string_view line) {
  if (on_line_) on_line_({.at = world_.loop.now(), .seq = ++lines_, .text = std::string(line)});
}

bool Machine::exit(ProcessEnd end, bool asked) {
  if (!is_running()) return false;
  ++process_number_;
  backlog_.clear();
  holds_.clear();
  disk_.files().lose_process();
  process_.reset();
  pump_ = Pump::kIdle;
  events_.on_exit("", 0, end, asked);
  return true;
}

void Machine::soon(std::function<void()> fn) {
  world_.after(draw(rng_, kCommandTakes), std::move(fn));
}

void Machine::at_crash_point(std::function<void()> crash) {
  const auto once = [pending = std::make_shared<std::function<void()>>(std::move(crash))] {
    if (const auto fn = std::exchange(*pending, nullptr)) fn();
  };
  disk_.before_rare_operation(once);
  world_.after(kAimsFor, once);
}

void Machine::start(const DaemonSpec& spec, Done<int> done) {
  soon([this, arguments = std::vector(spec.argv.begin() + 1, spec.argv.end()),
        done = std::move(done)] {
    if (is_running()) return done(environment_error("it is already running"));
    ++process_number_;
    later(draw(rng_, kBootTakes), [this, arguments] {
      process_ = program_.boot(arguments, *this);
      tick_later();
    });
    done(0);
  });
}

void Machine::kill(const std::string& /*daemon*/, Done<KillReport> done) {
  const auto crash = [this, done = std::move(done)] {
    const ProcessEnd end{.signal = SIGKILL};
    done(KillReport{.was_running = exit(end, true), .end = end});
  };
  aims_crash() ? at_crash_point(crash) : soon(crash);
}

void Machine::stop(const std::string& /*daemon*/, Nanos /*grace*/, Done<KillReport> done) {
  soon([this, done = std::move(done)] {
    if (process_) process_->on_sigterm();
    done(KillReport{.was_running = exit({}, true)});
  });
}

void Machine::pause(const std::string& /*daemon*/, Done<PauseReport> done) {
  soon([this, done = std::move(done)] {
    if (is_running()) holds_.insert(Hold::kSignal);
    done(PauseReport{.was_running = is_running(), .processes = 1, .threads = 1});
  });
}

void Machine::resume(const std::string& /*daemon*/, Done<ResumeReport> done) {
  soon([this, done = std::move(done)] {
    const bool was_running = is_running();
    done(ResumeReport{
        .was_running = was_running, .held = release(Hold::kSignal), .why = "it was restarted"});
  });
}

bool Machine::release(Hold hold) {
  if (holds_.erase(hold) == 0) return false;
  if (!holds_.empty()) return true;
  const uint64_t process = process_number_;
  auto waiting = std::exchange(backlog_, {});
  // A real server reads all that has arrived before it pumps.
  if (rng_.chance(1, 2)) {
    step([&] {
      for (const auto& fn : waiting) fn();
    });
    return true;
  }
  for (auto& fn : waiting) in_process(process, std::move(fn));
  return true;
}

void Machine::tail(const std::string& /*path*/, std::function<void(const TailedLine&)> on_line) {
  on_line_ = std::move(on_line);
}

void Machine::close(Done<void> done) {
  soon([this, done = std::move(done)] {
    exit({.signal = SIGKILL}, true);
    done({});
  });
}

}  // namespace assay::sim
