#include "harness/trial/rig.h"

#include <algorithm>

#include "checkers/cluster/demand.h"
#include "checkers/claims/claims.h"
#include "checkers/history/watch_value.h"
#include "harness/plan/workload_choice.h"
#include "harness/run/readiness.h"
#include "harness/run/set_up.h"

namespace assay::trial {
namespace {

constexpr Nanos kBringUp = seconds(60);
constexpr size_t kLogLinesShown = 8;

}  // namespace

Op op_of(Symbol f, const std::string& key, Value value) {
  Op op;
  op.f = f;
  op.key = Symbol(key);
  op.value = std::move(value);
  return op;
}

Rig::Rig(Plan& plan, const RunFolder& folder, Console& console)
    : plan_(plan), folder_(folder), console_(console), messages_as_keys_(MessagesAsKeys::of(*plan.target)) {
  loop_.on_signal([this](int) { interrupted_ = true; });
}
Rig::~Rig() = default;

bool Rig::await(const std::function<bool()>& is_so, Nanos span) {
  loop_.run_until([&] { return stopped() || is_so(); }, loop_.now() + span);
  return is_so();
}

void Rig::fail(Error error) {
  if (!failure_) failure_ = std::move(error);
}

void Rig::suspect(std::optional<Op> request) {
  if (crash_) return;
  const bool answered = !request;
  suspect_ = {step_, std::move(request), result_.steps.size(), result_.errors.size(), answered};
}

template <typename T>
bool Rig::has_come(const Late<T>& late, Nanos span, const std::string& what) {
  await([&] { return late->has_value(); }, span);
  if (stopped()) return false;
  if (!*late) {
    fail(environment_error(what + " took longer than " + format_duration(span)));
  } else if (!**late) {
    fail((*late)->error());
  }
  return !stopped();
}

bool Rig::set_up() {
  if (!plan_.starts_nodes) {
    const auto attached = late<void>();
    *attached = attach_to_cluster(plan_, folder_);
    return has_come(attached, kBringUp, "attaching to the cluster");
  }
  const auto cluster = late<std::unique_ptr<NodeCluster>>();
  set_up_cluster(
      loop_, plan_, folder_, hooks(),
      [cluster](Result<std::unique_ptr<NodeCluster>> made) { *cluster = std::move(made); });
  const bool there = has_come(cluster, kBringUp, "setting up the nodes");
  if (*cluster && **cluster) cluster_ = std::move(***cluster);
  if (!there) return false;
  logs_ = std::make_unique<NodeLogs>(folder_, plan_.layout.nodes);
  const auto ready = late<void>();
  cluster_->set_up([ready](Result<void> done) { *ready = std::move(done); });
  if (!has_come(ready, kBringUp + plan_.target->daemons()->ready_within(), "starting the store"))
    return false;
  const auto tried = late<void>();
  try_clients_aloud(loop_, *plan_.target, hooks().awaited, [tried](Result<void> done) { *tried = std::move(done); });
  return has_come(tried, kBringUp, "starting the clients");
}

void Rig::tear_down() {
  relay_.reset();
  if (!cluster_) return;
  bool done = false;
  cluster_->close(std::make_shared<bool>(interrupted_), [&] { done = true; });
  loop_.run_until([&] { return done; }, loop_.now() + seconds(30));
  cluster_.reset();
  if (logs_) logs_->flush();
}

NodeClusterOptions::Hooks Rig::hooks() {
  return {.started = [](int) {},
          .exited =
              [this](int node, int code, int signal, bool expected, std::string_view) {
                if (expected || stopped()) return;
                if (step_.empty())  // more likely a mistake in the description than a bug
                  return fail(environment_error(cluster_->early_exit_text(node)));
                crash_ = {node, {code, signal}};
              },
          .logged =
              [this](int node, std::string_view line) {
                if (logs_) logs_->write(node, loop_.now(), line);
                auto& lines = last_log_lines_[node];
                lines.emplace_back(line);
                if (lines.size() > kLogLinesShown) lines.pop_front();
              },
          .awaited = [this](const std::string& what) { console_.note(what); },
          .diagnosed =
              [this](int node, const std::string& text) {
                NodeLogs::keep_diagnosis(folder_, plan_.layout.nodes[node], text);
              },
          .command_failed =
              [this](int node, const std::string& output) {
                NodeLogs::keep_failed_command(folder_, plan_.layout.nodes[node], loop_.now(),
                                              output);
              },
          .leader = [](int) { return -1; },
          .lost = [this](Error error) { fail(std::move(error)); }};
}

std::optional<Effect> Rig::effect_of(const std::function<void(Callback<Effect>)>& power, Nanos more_time) {
  suspect(std::nullopt);
  const auto effect = late<Effect>();
  power([effect](Result<Effect> seen) { *effect = std::move(seen); });
  if (!has_come(effect, kBringUp + more_time + plan_.target->daemons()->ready_within(), "injecting or healing a fault"))
    return std::nullopt;
  return ***effect;
}

bool Rig::use(void (NodeCluster::*power)(int, Callback<Effect>)) {
  const auto effect =
      effect_of([&](auto done) { (cluster_.get()->*power)(node().index, std::move(done)); });
  if (effect && !effect->bit && !down_) fail(environment_error(effect->evidence));
  return !stopped();
}

Result<Value> Rig::query(const std::function<void(Callback<Value>)>& send) {
  const auto answer = late<Value>();
  send([answer](Result<Value> value) { *answer = std::move(value); });
  await([&] { return answer->has_value(); }, kBringUp);
  return answer->value_or(environment_error("timeout"));
}

const NodeInfo& Rig::node() const { return plan_.layout.nodes[plan_.client_nodes[asked_node_]]; }

void Rig::turn_to(Symbol server) {
  const auto found = std::ranges::find(plan_.client_nodes, plan_.layout.topology().index_of(server));
  if (found == plan_.client_nodes.end() || *found == node().index) return;
  asked_node_ = static_cast<int>(found - plan_.client_nodes.begin());
  client_.reset();
}

NodeInfo Rig::behind_relay() const {
  NodeInfo behind = node();
  behind.address = "127.0.0.1";
  behind.client_port = relay_->port();
  return behind;
}

std::unique_ptr<Client> Rig::client_to(const NodeInfo& where) {
  const auto client = late<std::unique_ptr<Client>>();
  const auto done = for_workload(plan_, [client](Result<std::unique_ptr<Client>> opened) { *client = std::move(opened); });
  holds_ ? plan_.target->client_programs()->open_held_client(loop_, where, done) : plan_.target->open_client(loop_, where, done);
  if (!has_come(client, kBringUp, "starting a client")) return nullptr;
  return messages_as_keys_ && plan_.workload == nullptr ? messages_as_keys_->around(std::move(***client)) : std::move(***client);
}

Rig::Asked Rig::begin(Client& client, const Op& op) {
  if (suspect_.answered) suspect(op);
  Asked asked{op};
  client.invoke(op, [done = asked.done](Op completion) { *done = std::move(completion); });
  return asked;
}

Op Rig::finish(Asked& asked, std::unique_ptr<Client>& client) {
  const auto wish = asked.op.f == f::watch ? watch_wish(asked.op.value) : std::nullopt;
  return finish(asked, client, plan_.spec.op_timeout + (wish ? wish->span : Nanos{}));
}
Op Rig::finish(Asked& asked, std::unique_ptr<Client>& client, Nanos span) {
  await([&] { return asked.done->has_value(); }, span);
  if (!*asked.done) {
    client.reset();
    asked.ours = true;
    return complete(asked.op, OpType::kInfo,
                    {Symbol("timeout"), "no response within " + format_duration(span), {}, {}});
  }
  if (!client->usable()) client.reset();
  const Op& done = **asked.done;
  suspect_.answered = done.type == OpType::kOk || (done.error && (done.error->cls == kMismatch || done.error->cls == kConflict));
  return done;
}

Op Rig::ask(std::unique_ptr<Client>& client, const Op& op) {
  const int nodes = plan_.client_node_count();
  for (int tried = 1;; ++tried) {
    if (!client) client = client_to(node());
    if (!client) return complete(op, OpType::kInfo);
    Asked asked = begin(*client, op);
    Op done = finish(asked, client);
    if (!demand::was_redirected(done) || tried == nodes) return done;
    redirected_ |= !holds_;
    asked_node_ = (asked_node_ + 1) % nodes;
    client.reset();
  }
}

Op Rig::ask_until_ok(std::unique_ptr<Client>& client, const Op& op, Nanos patience) {
  const Nanos limit = loop_.now() + patience;
  Op done = ask(client, op);
  // A program that has crashed would do so again, and only the first error says why.
  const auto has_crashed = [&] { return done.error && done.error->cls == Symbol("client-ended"); };
  while (done.type != OpType::kOk && !has_crashed() && loop_.now() < limit && !stopped()) {
    await([] { return false; }, milliseconds(50));
    done = ask(client, op);
  }
  return done;
}

Op Rig::read_until(std::unique_ptr<Client>& client, const std::string& key, const Value& value,
                   Nanos span) {
  const Nanos limit = loop_.now() + span;
  while (true) {
    Op read = ask(client, op_of(f::read, key));
    if (read.type == OpType::kOk && read.value == value) return read;
    await([] { return false; }, milliseconds(50));
    if (loop_.now() >= limit || stopped()) return read;
  }
}

bool Rig::shows(std::unique_ptr<Client>& client, const std::string& key, const Value& value,
                Nanos span) {
  const Op read = read_until(client, key, value, span);
  return read.type == OpType::kOk && read.value == value;
}

Nanos Rig::patience_of_reads() const {
  return plan_.target->claims().linearizable_reads() ? Nanos{} : kEcho;
}

bool Rig::serves(Symbol f) const {
  if (messages_as_keys_ && (f == f::read || f == f::write)) return true;
  const auto ops = plan_.target->ops();
  return std::find(ops.begin(), ops.end(), f) != ops.end();
}

}  // namespace assay::trial
