// Tries several sessions of a client at once, and measures what an operation costs.
#include <vector>

#include "checkers/base/formatting.h"
#include "harness/run/usage_monitor.h"
#include "harness/trial/steps.h"

namespace assay::trial {
namespace {

constexpr int kSessions = 8;
constexpr int kSessionRounds = 10;
constexpr Nanos kCostSpan = seconds(1);

std::string session_key(int session) { return fmt::format("try-session-{}", session); }

}  // namespace

void Steps::concurrent_sessions() {
  const std::string name = "concurrent sessions";
  if (plan_.target->client_kind() != ClientKind::kProgramPerNode || !serves(f::write)) return;
  static const Symbol timeout("timeout"), unavailable("unavailable");
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < kSessions; ++i) {
    if (!succeeded(name, ask_until_ok(client_, op_of(f::write, session_key(i), i)))) return;
    shows(client_, session_key(i), i, kEcho);
    if (!succeeded(name, ask_until_ok(clients.emplace_back(), op_of(f::read, session_key(i)))))
      return;
    if (!clients.back()) return;
  }
  for (int round = 0; round < kSessionRounds; ++round) {
    std::vector<Asked> reads(kSessions);
    for (int i = 0; i < kSessions; ++i)
      reads[i] = begin(*clients[i], op_of(f::read, session_key(i)));
    for (int i = 0; i < kSessions; ++i) {
      const Op done = finish(reads[i], clients[i], kPatience);
      if (lied(name, asked(done, {}))) return;
      if (done.error && (done.error->cls == timeout || done.error->cls == unavailable))
        return add(name, Grade::kNotTried,
                   "a read was " + words(done) + ": a slow store needs a longer --op-timeout");
      if (done.type != OpType::kOk || done.value != Value(i))
        return add(name, Grade::kWrong, fmt::format("expected ok {}, got {}", i, words(done)),
                   "give each session its own connection, and each response its request's id");
    }
  }
  add(name, Grade::kFine, fmt::format("{} at once each got their own responses", kSessions));
  stuck_session();
}

// The order of events is the proof: one session has sent something, another is served, and only
// then does the first go on, and still succeed. Only an operation's first bytes are held, because
// later it may own a lock in the store, for which the client is not to blame.
void Steps::stuck_session() {
  const std::string name = "one session is stuck";
  const Nanos timeout = plan_.spec.op_timeout;
  struct Round {
    const char* what;
    Symbol f;
    bool connects = false;
  };
  relay_ = std::make_unique<Relay>(loop_.context(), node().address, node().client_port);
  // Sessions to the node's own address come from a pool, and are connected already.
  const Relay open_relay(loop_.context(), node().address, node().client_port);
  NodeInfo unhindered = behind_relay();
  unhindered.client_port = open_relay.port();
  std::unique_ptr<Client> stuck = client_to(behind_relay()), other = client_to(unhindered);
  if (!stuck) return;
  const auto other_is_served = [&](const Op& op) {
    if (!other) other = client_to(unhindered);
    if (!other) return false;
    Asked request = begin(*other, op);
    return finish(request, other).type == OpType::kOk;
  };
  for (const Round& round : {Round{"connecting", f::read, true}, Round{"reading", f::read},
                             Round{"writing", f::write}}) {
    const auto op_for = [&](int session) {
      return op_of(round.f, session_key(session), round.f == f::write ? Value(session) : Value());
    };
    relay_->hold_requests();
    const Nanos began = loop_.now();
    Asked held = begin(*stuck, op_for(0));
    await([&] { return relay_->askers() > 0 || held.done->has_value(); }, timeout);
    if (relay_->askers() == 0 || held.done->has_value())
      return add(name, Grade::kNotTried,
                 "the client did not wait for a silent server on 127.0.0.1");
    const bool overtook = other_is_served(op_for(1)) && !held.done->has_value();
    // A session that waited for the stuck one to time out may still be answered just before it.
    const bool is_late = loop_.now() - began >= timeout * 8 / 10;
    relay_->release_requests();
    const Op resumed = finish(held, stuck);
    if (overtook && resumed.type == OpType::kOk && stuck) continue;
    if (overtook && !is_late)
      return add(name, Grade::kNotTried, "it did not resume: " + words(resumed));

    // The control: the same operation while no session is stuck.
    other.reset();
    if (!round.connects) other_is_served(op_for(1));
    const Nanos control_began = loop_.now();
    if (!other_is_served(op_for(1)) || loop_.now() - control_began > timeout / 3)
      return add(
          name, Grade::kNotTried,
          fmt::format("even alone, {} fails or takes over a third of --op-timeout", round.what));
    return add(name, Grade::kWrong,
               fmt::format("another session had to wait while one was stuck {}", round.what),
               "serve each session independently, or do not declare the client concurrent; the "
               "server must not wait for a silent connection either");
  }
  add(name, Grade::kFine, "another session was served meanwhile");
}

void Steps::client_cost() {
  if (!serves(f::write)) return;
  const auto cpu = [this] {
    return driver_thread_cpu() + clients_cpu(loop_, plan_, cluster_.get());
  };
  const Nanos cpu_before = cpu(), began = loop_.now();
  int64_t count = 0;
  for (; loop_.now() - began < kCostSpan && !stopped(); ++count) {
    const Op done = ask(
        client_, count % 2 == 0 ? op_of(f::write, "try-cost", count) : op_of(f::read, "try-cost"));
    if (done.error && done.error->cls == Symbol("client-ended"))
      return add("cost per operation", Grade::kWrong, words(done),
                 "the client must not exit while the store is healthy: see client.log");
    if (done.type != OpType::kOk)
      return add("cost per operation", Grade::kNotTried, "an operation was not ok: " + words(done));
  }
  if (count == 0) return;
  add("cost per operation", Grade::kFine,
      fmt::format("{} \u00b5s of CPU in the client and Assay, over {} writes and reads",
                  (cpu() - cpu_before) / count / microseconds(1), count));
}

}  // namespace assay::trial
