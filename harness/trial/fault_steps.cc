#include "checkers/claims/claims.h"
#include "checkers/witness/words.h"
#include "harness/plan/capabilities.h"
#include "harness/trial/steps.h"
#include "nemesis/victims.h"
#include "targets/api/session_end.h"

namespace assay::trial {
namespace {

const Symbol kRefused{"refused"}, kUnavailable{"unavailable"};
constexpr const char* kAwaitAcknowledgement = "return ok only after the server has acknowledged the operation";
constexpr Nanos kMemberTimeout = seconds(25);

}  // namespace

// For an ok that the node cannot have given.
void Steps::judge_ok(const std::string& step, const Op& done, const char* although, const char* fix) {
  const std::string_view server = done.extra.text_or("served_by", "");
  if (routes() && server.empty()) return add(step, Grade::kNotTried, R"(ok, and the response has no "served_by" to say which node gave it)");
  if (routes() && server != node().name) return add(step, Grade::kFine, fmt::format("ok, served by {}", server));
  add(step, Grade::kWrong, although, fix);
}

void Steps::stands_still() {
  const std::string name = "the server is paused until the request times out";
  if (!cluster_ || !can_change())
    return add(name, Grade::kNotTried, "requires writes and a server that Assay controls");
  prepare_key("try-still");
  if (!client_) client_ = client_to(node());
  if (!client_ || !use(&NodeCluster::pause)) return;
  Asked waiting = begin(*client_, change_of("try-still"));
  const Op done = finish(waiting, client_);
  if (!use(&NodeCluster::resume)) return;
  note_error(name, done, waiting.ours);
  if (lied(name, asked(done, 2))) return;
  if (done.type == OpType::kFail) {
    const bool lie = shows_change("try-still", kEcho);
    if (!lie && reads_before_writing_) return add(name, Grade::kFine, words(done) + ": no change was sent");
    return add(name, Grade::kWrong,
               words(done) + (lie ? "; but a later read finds the value, so the write took effect"
                                  : "; but the write may still take effect"),
               "a timeout is not a definite failure: return info");
  }
  if (done.type == OpType::kOk) return judge_ok(name, done, "ok, although the server was paused", kAwaitAcknowledgement);
  add(name, Grade::kFine, words(done) + (waiting.ours ? ": timed out by Assay" : ""));
}

void Steps::killed_in_the_middle() {
  const std::string name = "the server is killed in the middle of a write";
  if (!cluster_ || !can_change())
    return add(name, Grade::kNotTried, "requires writes and a server that Assay controls");
  prepare_key("try-killed");
  if (!client_) client_ = client_to(node());
  if (!client_ || !use(&NodeCluster::pause)) return;
  Asked waiting = begin(*client_, change_of("try-killed"));
  await([&] { return waiting.done->has_value(); }, plan_.spec.op_timeout / 4);
  if (!use(&NodeCluster::kill)) return;
  down_ = true;
  const Op done = finish(waiting, client_);
  note_error(name, done, waiting.ours);
  if (lied(name, asked(done, 2))) return;
  if (done.type == OpType::kFail && !reads_before_writing_)
    return add(name, Grade::kWrong, words(done),
               "the request was sent and may have taken effect before the crash: return info");
  if (done.type == OpType::kOk)
    return judge_ok(name, done, "ok, from a server that was killed before it could answer", kAwaitAcknowledgement);
  add(name, Grade::kFine, words(done));
}

void Steps::connection_refused() {
  const std::string name = "the server is down: connection refused";
  if (!cluster_) return add(name, Grade::kNotTried, "Assay does not control the server");
  if (!use(&NodeCluster::kill)) return;
  down_ = true;
  for (const Op& op : {change_of("try-refused"), look_at("try-refused")}) {
    if (!own_probe_ && !serves(op.f)) continue;
    const std::string step = name + ": " + std::string(op.f.text());
    client_ = client_to(node());
    if (!client_) return;
    // Its connection may be an old one, which breaks first: that ends its session.
    Asked waiting;
    Op done;
    for (int attempt = 0; attempt < 3 && (done.type != OpType::kFail || is_end_of_session(done)); ++attempt) {
      if (!client_) client_ = client_to(node());
      if (!client_) return;
      waiting = begin(*client_, op);
      done = finish(waiting, client_);
    }
    note_error(step, done, waiting.ours);
    if (lied(step, asked(done, op.value))) continue;
    if (done.type == OpType::kOk) {
      judge_ok(step, done, "ok, although the server is down", "send each request only to the node that it names, or claim routing");
    } else if (done.type == OpType::kInfo && retries() && !holds_) {
      add(step, Grade::kFine, words(done) + ": it retried until its time was up");
    } else if (done.type == OpType::kInfo) {
      add(step, Grade::kWeak, words(done) + ": nothing was sent",
          "return fail with the class refused, because nothing was sent. Each info result retires a process, "
          "and a run with kills has thousands of refused connections");
    } else if (!done.error || (done.error->cls != kRefused && done.error->cls != kUnavailable)) {
      add(step, Grade::kWeak, words(done), "use the error class refused");
    } else {
      add(step, Grade::kFine, words(done));
    }
  }
  client_.reset();
}

void Steps::started_again() {
  const std::string name = "the server is restarted";
  if (!cluster_) return add(name, Grade::kNotTried, "Assay does not control the server");
  down_ = false;
  if (!use(&NodeCluster::start)) return;
  const Nanos patience = std::max(kPatience, plan_.target->claims().recovery_time);
  const Op write = ask_until_ok(client_, change_of("try-again"), patience);
  if (write.type != OpType::kOk)
    return add(name, Grade::kWrong,
               "no write succeeded within " + format_duration(patience) + ": " + words(write),
               "see node.log in " + folder_.node_path(node().name));
  if (plan_.target->claims().durable == Durability::kNone)
    return add(name, Grade::kFine, "ok (durability is not claimed)");
  const std::string kept = own_probe_ ? own_probe_->changed_key : "try-kept";
  if (own_probe_ ? shows_change(kept, kPatience) : shows(client_, kept, 1, kPatience))
    return add(name, Grade::kFine, "ok, and the earlier write survived");
  add(name, Grade::kWrong,
      "a write acknowledged before the kill now reads as " +
          words(ask(client_, look_at(kept))),
      "keep the data directory across restarts, or claim durable: none");
}

// A node that the fault's first selector could choose.
const NodeInfo& Steps::victim_of(const OwnFault& fault) {
  const Topology topology = plan_.layout.topology();
  const NodeGroup& group = fault.reach.kind.empty()
                               ? topology[topology.main_group()]
                               : *std::ranges::find(topology.groups(), fault.reach.kind, &NodeGroup::kind);
  const std::string& selector = fault.victims.front();
  for (const int index : is_about_leader(selector) ? group.nodes() : std::vector<int>()) {
    const NodeInfo& candidate = plan_.layout.nodes[index];
    const auto status = query([&](const Callback<Value>& done) { plan_.target->status(loop_, candidate, done); });
    if (status && (status->text_or("role", "") == "leader") == (selector == "leader")) return candidate;
  }
  return group.contains(node().index) ? node() : plan_.layout.nodes[group.first];
}

// It is repeated, because the store may still be recovering from the step before.
void Steps::action(const OwnFault& action) {
  const std::string name = "action " + action.kind;
  step_ = name;
  const Nanos limit = loop_.now() + std::max(kPatience, plan_.target->claims().recovery_time);
  while (!stopped()) {
    const NodeInfo& victim = victim_of(action);
    const auto ran = effect_of([&](auto done) { cluster_->begin_own(action.kind, victim.index, std::move(done)); });
    if (!ran || !effect_of([&](auto done) { cluster_->end_own(action.kind, victim.index, std::move(done)); })) return;
    await([] { return false; }, milliseconds(500));  // so that a crash is blamed on this action
    if (ran->bit) return add(name, Grade::kFine, ran->evidence);
    if (plan_.layout.nodes.size() == 1 && is_about_leader(action.victims.front()))
      return add(name, Grade::kNotTried, "it may need more than one node: " + ran->evidence);
    if (loop_.now() >= limit)
      return add(name, Grade::kWrong, ran->evidence,
                 std::string(ran->installed ? R"("verify" must exit 0 after the command)" : R"(the command must exit 0 in the time of "within")") +
                     "; see the logs in " + folder_.node_path(victim.name));
  }
}

void Steps::own_faults() {
  for (const OwnFault& fault : plan_.target->custom_faults().faults()) {
    if (fault.is_action()) {
      action(fault);
      continue;
    }
    const NodeInfo& victim = victim_of(fault);
    const std::string name = "custom fault " + fault.kind;
    const std::string see_logs = "; see the logs in " + folder_.node_path(victim.name);
    const auto begun = effect_of(
        [&](auto done) { cluster_->begin_own(fault.kind, victim.index, std::move(done)); });
    if (!begun) return;
    const auto ended = effect_of(
        [&](auto done) { cluster_->end_own(fault.kind, victim.index, std::move(done)); });
    if (!ended) return;
    if (!begun->installed) {
      add(name, Grade::kWrong, begun->evidence, R"("begin" must exit 0 in the time of "within")" + see_logs);
    } else if (!begun->bit) {
      add(name, Grade::kWrong, begun->evidence,
          "\"verify\" must exit 0 while the fault is active" + see_logs);
    } else if (!ended->installed) {
      add(name, Grade::kWrong, ended->evidence,
          "\"end\" must exit 0, and \"verify\" must then fail" + see_logs);
    } else {
      add(name, Grade::kFine, begun->evidence);
    }
  }
}

void Steps::membership() {
  const std::string name = "membership commands";
  if (plan_.target->membership() == nullptr || !cluster_) return;
  const std::vector<NodeGroup> groups = groups_with_membership(plan_);
  if (groups.empty() || plan_.has_proxies())
    return add(name, Grade::kNotTried, "requires three nodes, and another network than loopback");
  const std::string fix = "check the \"membership\" commands; see the logs in " + folder_.node_path(node().name);
  const auto listed = query([this](const Callback<Value>& done) {
    cluster_->check_member_list([done](const Result<void>& all) { all ? done(Value()) : done(all.error()); });
  });
  if (!listed) return add(name, Grade::kWrong, listed.error().message, fix);
  std::vector<std::string> changed;
  for (const NodeGroup& group : groups) {
    if (group.shard > 1) continue;  // all shards have the same commands
    const int place = group.contains(node().index) ? (node().index - group.first + 1) % group.size : group.size - 1;
    const int member = group.first + place;
    for (const auto change : {&NodeCluster::remove_member, &NodeCluster::rejoin}) {
      const Nanos limit = std::max(kMemberTimeout, plan_.target->claims().rejoin_time);
      const auto seen = effect_of([&](auto done) { (cluster_.get()->*change)(member, limit, std::move(done)); }, limit);
      if (!seen) return;
      if (!seen->installed)
        return add(name, Grade::kWrong, fmt::format("gave up after {}: {}", format_duration(limit), seen->evidence),
                   "if a member may take longer, raise claims.rejoin_time; else " + fix);
    }
    changed.push_back(plan_.layout.nodes[member].name);
  }
  if (succeeded(name, ask_until_ok(client_, look_at("try-kept"))))
    add(name, Grade::kFine, assay::listed(changed) + (changed.size() == 1 ? " was" : " were") + " removed and added again");
}

void Steps::leadership() {
  if (!redirected_) return;
  add("following the leader", Grade::kFine,
      "not-leader led to " + node().name +
          (plan_.target->claims().leader_only ? "" : "; if followers refuse reads too, claim leader_only, so that the load follows the leader too"));
}

}  // namespace assay::trial
