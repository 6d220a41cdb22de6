// Tries the optional operations of the client protocol on a healthy cluster.
#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/history_io.h"
#include "checkers/history/txn_steps.h"
#include "checkers/history/vocabulary.h"
#include "checkers/history/watch_value.h"
#include "harness/trial/steps.h"

namespace assay::trial {
namespace {

Op watch_from(int64_t revision, Nanos span) {
  return op_of(f::watch, "try-watch/", to_value(WatchWish{Symbol("try-watch/"), revision, span}));
}

}  // namespace

bool Steps::succeeded(const std::string& name, const Op& done) {
  if (done.type == OpType::kOk) return true;
  note_error(name, done);
  add(name, Grade::kWrong, fmt::format("{}: expected ok, got {}", done.f.text(), words(done)),
      done.error && done.error->cls == Symbol("timeout")
          ? R"(a store that is still starting needs "ready", and a slow one a longer --op-timeout)"
          : R"(implement it as docs/reference/protocol.md describes, or remove it from "ops")");
  return false;
}

void Steps::expect(const std::string& name, const Value& wanted, const Value& found,
                   const std::string& fix) {
  if (wanted == found) return add(name, Grade::kFine, "ok");
  add(name, Grade::kWrong,
      fmt::format("expected {}, got {:.200}", wanted.to_json(), found.to_json()), fix);
}

void Steps::no_op_write() {
  const std::string name = "a write that changes nothing", key = "try-no-op";
  const Claims claims = plan_.target->claims();
  if (!serves(f::write) || (!claims.guarded_write && !claims.orderable)) return;
  std::vector<Token> tokens;
  for (const int value : {1, 1, 2, 1}) {
    const Op write = ask_until_ok(client_, op_of(f::write, key, value));
    if (!succeeded(name, write)) return;
    // A stale read could not tell the second write from the first.
    tokens.push_back(claims.linearizable_reads()
                         ? ask_until_ok(client_, op_of(f::read, key)).revision
                         : write.revision);
    if (tokens.back().none()) return;
    if (tokens.size() == 2 && tokens[0] == tokens[1] && !write.revision.none() &&
        write.revision != tokens[1])
      return add(name, Grade::kWrong,
                 "it returned a new version token, but the key kept its old one",
                 "return the key's token as \"revision\", and claim no_op_keeps_token");
  }
  if (tokens[0] != tokens[1] && claims.no_op_keeps_token)
    return add(name, Grade::kWeak, "it got a new version token",
               "remove the claim no_op_keeps_token, which weakens the checks");
  if (tokens[0] != tokens[1]) return add(name, Grade::kFine, "it gets a new version token");
  // The claim would not help such a store, and a run reports it.
  if (tokens[2] == tokens[0] || tokens[3] == tokens[0])
    return add(name, Grade::kNotTried, "a write that changed the value got that token too");
  if (claims.no_op_keeps_token) return add(name, Grade::kFine, "it keeps its version token");
  add(name, Grade::kWrong, "it kept its version token, which a run would report as a violation",
      R"(add "no_op_keeps_token": true to "claims")");
}

void Steps::deletion() {
  const std::string name = "delete";
  if (!serves(f::delete_) || !serves(f::write)) return;
  if (!succeeded(name, ask_until_ok(client_, op_of(f::write, "try-delete", 1)))) return;
  for (const char* key : {"try-delete", "try-absent"})
    if (!succeeded(name, ask_until_ok(client_, op_of(f::delete_, key)))) return;
  const Op read = read_until(client_, "try-delete", {}, patience_of_reads());
  if (succeeded(name, read)) expect(name, {}, read.value, "a deleted key must read as null");
}

void Steps::listing() {
  const std::string name = "list";
  if (!serves(f::list) || !serves(f::write)) return;
  for (const Op& write : {op_of(f::write, "try-list/gone", 1),
                          op_of(serves(f::delete_) ? f::delete_ : f::write, "try-list/gone"),
                          op_of(f::write, "try-list0", 1)})
    if (!succeeded(name, ask_until_ok(client_, write))) return;
  Value::Array rows;
  for (const char* key : {"try-list/a", "try-list/b/c"}) {
    if (!succeeded(name, ask_until_ok(client_, op_of(f::write, key, 1)))) return;
    rows.push_back(Value::array({key, 1, read_until(client_, key, 1, kEcho).revision.to_value()}));
  }
  const Op list = ask_until_ok(client_, op_of(f::list, "try-list/"));
  if (!succeeded(name, list)) return;
  if (plan_.target->claims().watch && !list.at.is_number())
    return add(name, Grade::kWrong, "no revision to watch from",
               "return the store's revision as \"at\"");
  expect(name, Value::array(rows), list.value,
         "return every existing key with the prefix, with the token that a read returns");
}

void Steps::bulk_load() {
  if (!serves(f::load)) return;
  for (const int value : {1, 2})
    if (!succeeded("load",
                   ask_until_ok(client_, {.f = f::load,
                                          .value = Value::pair(Value::pair("try-load/a", value),
                                                               Value::pair("try-load/b", value))})))
      return;
  expect("load", 2, read_until(client_, "try-load/b", 2, kEcho).value,
         "write every pair, also if its key exists");
}

void Steps::views() {
  constexpr int kLatest = 7002;  // of no other key
  const Value wanted = Value::array({Value::pair("try-view/a", kLatest)});
  const auto without_tokens = [](const Value& rows) {
    Value::Array pairs;
    for (const Value& row : rows.as_array())
      pairs.push_back(Value::pair(row.as_array()[0], row.as_array()[1]));
    return Value::array(std::move(pairs));
  };
  for (const StoreView& view : plan_.target->views()) {
    const std::string name = "view " + view.name;
    for (const Op& write : {op_of(f::write, "try-view/a", 1), op_of(f::write, "try-view0", 1),
                            op_of(f::write, "try-view/a", kLatest)})
      if (!succeeded(name, ask_until_ok(client_, write))) return;
    const Op list = ask_until(
        view.by_value ? look_up_value(view.name, kLatest)
                      : op_of(f::list_view, "try-view/", view.name),
        [&](const Value& rows) { return without_tokens(rows) == wanted; }, view.within);
    if (succeeded(name, list))
      expect(name, wanted, without_tokens(list.value),
             view.by_value ? R"(return each key whose value is that of "equals" once)"
                           : "return each key with the prefix once, with its latest value");
  }
}

void Steps::transaction() {
  const std::string name = "transaction";
  if (!serves(f::txn)) return;
  const auto set_both = [&](int value, const char* absent_key) {
    Op txn = op_of(f::txn, "",
                   Value::array({Value::array({"w", "try-txn/a", value}),
                                 Value::array({"w", "try-txn/b", value})}));
    if (plan_.target->claims().guarded_write)
      txn.extra = Value::object({{Symbol("guards"), Value::array({Value::pair("try-absent", 0),
                                                                  Value::pair(absent_key, 0)})}});
    return ask(client_, txn);
  };
  if (!succeeded(name, set_both(1, "try-txn/a"))) return;
  if (plan_.target->claims().guarded_write && serves(f::write))
    mismatched("transaction with a stale guard", set_both(2, "try-kept"), Symbol("conflict"));
  Value::Array found;
  for (const char* key : {"try-txn/a", "try-txn/b"})
    found.push_back(read_until(client_, key, 1, kEcho).value);
  expect(name, Value::pair(1, 1), Value::array(found),
         "apply all writes if every guard holds, and none otherwise");
}

void Steps::multi_step_transactions() {
  for (const Symbol what : {f::list_txn, f::register_txn})
    if (serves(what)) multi_step_transaction(what);
}

void Steps::multi_step_transaction(Symbol what) {
  const std::string name(what.text()), a = "try-" + name + "/a", b = "try-" + name + "/b";
  const Value first = Value::array({write_step(what, a, 1)});
  if (!succeeded(name, ask_until_ok(client_, op_of(what, "", first)))) return;
  const Op done = ask_until_ok(
      client_,
      op_of(what, "",
            Value::array({read_step(a), write_step(what, a, 2), read_step(a), read_step(b)})));
  if (!succeeded(name, done)) return;
  Value::Array found;
  for (const Value& step : done.value.as_array())
    if (const Value& value = step.as_array()[2]; step.as_array()[0] == Value("r"))
      found.push_back(value == Value::array({}) ? Value() : value);
  expect(name, *parse_value(what == f::list_txn ? "[[1],[1,2],null]" : "[1,2,null]"),
         Value::array(found),
         "run the steps in order: each read sees the earlier writes, and null for a missing key");
}

void Steps::watching() {
  const std::string name = "watch";
  const Claims claims = plan_.target->claims();
  if (!claims.watch || !claims.orderable || !serves(f::watch) || !serves(f::write)) return;
  Value::Array wanted, found;
  std::vector<int64_t> revisions;
  for (const Value& value : {Value(1), Value(2), Value(), Value(3)}) {
    const Symbol what = value.is_null() && serves(f::delete_) ? f::delete_ : f::write;
    const Op write = ask(client_, op_of(what, "try-watch/a", value));
    if (!succeeded(name, write)) return;
    if (!write.at.is_number() && !plan_.target->is_described())
      return;  // a design without versions
    if (!write.at.is_number())
      return add(name, Grade::kWrong, "a change has no revision",
                 "return the store's revision as \"at\"");
    if (!revisions.empty()) wanted.push_back(Value::array({write.at.number(), write.key, value}));
    revisions.push_back(write.at.number());
  }
  // A slow store gets longer watches until the events are there.
  for (Nanos span = milliseconds(250); found.size() < wanted.size() && span < kEcho;
       span = span * 2) {
    const Op watch = ask_until_ok(client_, watch_from(revisions[1], span));
    if (!succeeded(name, watch)) return;
    const WatchSeen seen = watch_seen(watch.value).value_or(WatchSeen{});
    if (seen.end == WatchEnd::kCompacted && claims.compacts)
      return add(name, Grade::kNotTried, "the store had already discarded the changes");
    found.clear();
    for (const WatchedEvent& event : seen.events)
      found.push_back(Value::array({event.revision, event.key, event.value}));
  }
  expect(name, Value::array(wanted), Value::array(found),
         "report each change from the revision \"from\" on, including that one");
  compaction(revisions.back());
}

void Steps::compaction(int64_t revision) {
  const std::string name = "watch after a compaction";
  if (!serves(f::compact)) return;
  if (!plan_.starts_nodes && !plan_.in_process)
    return add(name, Grade::kNotTried, "Assay does not control the server");
  const Op compacted = ask(client_, op_of(f::compact, "", revision));
  // A store that compacts by itself may have got there first.
  const bool too_late = compacted.type == OpType::kFail && plan_.target->claims().compacts;
  if (!too_late && !succeeded(name, compacted)) return;
  const Op watch = ask_until_ok(client_, watch_from(revision - 1, kEcho));
  if (!succeeded(name, watch)) return;
  if (!watch_seen(watch.value).value_or(WatchSeen{}).events.empty())
    return add(name, Grade::kNotTried, "the store still has the changes");
  expect(name, "compacted", watch.value["end"],
         "end the watch with \"compacted\" if the store has discarded its changes");
}

void Steps::node_status() {
  if (!plan_.target->is_described()) return;
  const auto status =
      query([&](auto done) { plan_.target->status(loop_, node(), std::move(done)); });
  if (!status)
    return add("status", Grade::kWrong, status.error().message,
               "return the node's role and leader");
  if (!(*status)["role"].is_null()) add("status", Grade::kFine, status->to_json());
}

void Steps::node_hash() {
  if (!plan_.target->is_described()) return;
  std::map<int64_t, Value> hashes;
  const Topology topology = plan_.layout.topology();
  for (const int index : topology[topology.main_group()].nodes()) {
    const NodeInfo& member = plan_.layout.nodes[index];
    const auto line =
        query([&](auto done) { plan_.target->chain(loop_, member, 1, std::move(done)); });
    if (!line)
      return add("hash", Grade::kWrong, line.error().message, "return the node's index and hash");
    if (line->is_null()) return;
    const auto [first, added] = hashes.emplace(line->int_or("from", 0), (*line)["hashes"]);
    if (!added)
      return expect("hash", first->second, (*line)["hashes"],
                    "hash only what is the same on all nodes");
  }
  add("hash", Grade::kNotTried, "no two nodes were at the same index");
}

}  // namespace assay::trial
