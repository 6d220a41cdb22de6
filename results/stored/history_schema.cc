// The schemas of a history's header and lines. Readers keep unknown fields, so these allow them.
#include "checkers/cluster/stuck_client.h"
#include "checkers/history/line_fields.h"
#include "checkers/history/unchecked.h"
#include "results/stored/stored_forms.h"

namespace assay {
namespace history_form {
namespace {

constexpr std::string_view kHeader = R"json({
  "type": "object",
  "required": ["format", "version", "time_unit"],
  "properties": {
    "format": {"const": "assay-history"},
    "version": {"const": 1},
    "time_unit": {"const": "ns"},
    "target": {"type": "string"},
    "workload": {"type": "string"},
    "rules": {"title": "the version of the rules under which it was recorded", "type": "integer"},
    "checkers": {"$ref": "#/$defs/texts"},
    "extra_checkers": {"$ref": "#/$defs/texts"},
    "sequences": {"$ref": "#/$defs/texts"},
    "model": {"title": "one of `assay list models`", "type": "string"},
    "origin": {"title": "the tool whose conventions a converted history keeps", "const": "jepsen"},
    "initial": {},
    "failed_cas": {"enum": ["observe", "ignore"]},
    "null_read": {"enum": ["value", "unknown"]},
    "token": {"enum": ["orderable", "opaque", "none"]},
    "token_kind": {"title": "the target's word for its tokens, such as revision", "type": "string"},
    "nodes": {"$ref": "#/$defs/texts"},
    "faults": {"$ref": "#/$defs/texts"},
    "protocol": {"title": "how the clients reach the store, for people", "type": "string"},
    "backend": {"title": "sim if the run was simulated", "type": "string"},
    "invariants": {"title": "the simulator checked the store's invariants", "type": "boolean"},
    "open_loop": {"title": "late operations were sent late, and not skipped", "type": "boolean"},
    "configured_items": {"title": "the items of a test plan that the run tests by its settings alone",
                         "$ref": "#/$defs/texts"},
    "own_faults": {"title": "kinds that are the store's own: its commands verify them, and what they do to operations is its matter",
                   "$ref": "#/$defs/texts"},
    "fault_traits": {
      "title": "by kind, for every fault that the run can inject",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "required": ["effect"],
        "properties": {
          "effect": {"title": "what it does to the store, such as partition or crash", "type": "string"},
          "needs_durable": {"type": "string"},
          "may_stop": {"type": "string"},
          "degrades": {"type": "boolean"},
          "silent": {"type": "boolean"},
          "flaps": {"type": "boolean"},
          "action": {"title": "of an action: once, online and rebuilds", "type": "object"}
        }
      }
    },
    "seed": {"type": "integer"},
    "claims": {"title": "what the target promises", "type": "object"},
    "thresholds": {"title": "the bounds that the run file sets, by name", "type": "object",
                   "additionalProperties": {"type": "number"}},
    "timing": {"title": "in ns, such as election_timeout_min, op_timeout, lead_in and load",
               "type": "object", "additionalProperties": {"type": "integer"}},
    "spec": {"type": "object"}
  },
  "$defs": {"texts": {"type": "array", "items": {"type": "string"}}}
})json";

// Workloads may use the names of the later fields in their own way, so those have no type.
constexpr std::string_view kLine = R"json({
  "type": "object",
  "required": ["process", "type", "f"],
  "properties": {
    "index": {"type": "integer", "minimum": 0},
    "time": {"title": "ns since the run's start", "type": "integer", "minimum": 0},
    "process": {"anyOf": [{"type": "integer", "minimum": 0}, {"enum": ["nemesis", "observer"]}]},
    "type": {"enum": ["invoke", "ok", "fail", "info"]},
    "f": {"type": "string"},
    "key": {"title": "of list: a prefix", "type": ["string", "integer"]},
    "value": {"anyOf": [
      {"title": "the argument or the result"},
      {"title": "the result of list: [key, value, revision] for each live key, read at one instant"},
      {"title": "of txn: [\"w\", key, value] for each write, all or none; null deletes"},
      {"title": "of list-txn: [\"append\", key, element] or [\"r\", key, null] for each step; in the result, each read has its list"},
      {"title": "of register-txn: the same with [\"w\", key, value], and each read's value or null"}
    ]},
    "node": {"type": "string"},
    "revision": {"title": "of the key, or of a txn's change", "$ref": "#/$defs/token"},
    "at": {"title": "the store's revision", "$ref": "#/$defs/token"},
    "expected": {"$ref": "#/$defs/token"},
    "scheduled": {"type": "integer"},
    "phase": {"title": "recovery or final, on invocations after the last heal", "type": "string"},
    "error": {
      "type": "object",
      "properties": {
        "class": {"type": "string"},
        "text": {"type": "string"},
        "current": {"$ref": "#/$defs/token"}
      }
    },
    "served_by": {"title": "the node that answered"},
    "mix": {"title": "of a transaction: a seed from which the client may choose its statements"},
    "statements": {"title": "of a transaction: what the client sent to the store"},
    "guards": {"title": "of txn: [key, token] pairs that must all hold; the token 0 means absent"},
    "revisions": {"title": "of txn, where each key has a token of its own: [key, token] pairs"},
    "intent": {"title": "a name that only the operations of one read-decide-write loop share"},
    "gives_up": {"title": "the intent is abandoned if this operation is refused"},
    "sets": {"title": "of a write of an object: the field that its author means to change"},
    "fence": {"title": "of a write to a protected object: the fence number of the lock that is held"},
    "stale": {"title": "of a read: it need not return the latest state"},
    "session": {"title": "who reads, where that is not the process"}
  },
  "$defs": {
    "token": {"type": ["integer", "string"]},
    "nodes": {"type": "array", "items": {"type": "string"}},
    "links": {"type": "array", "items": {"title": "[from, to]", "$ref": "#/$defs/nodes"}}
  }
})json";

// Other tools' nemeses record texts and lists, so the value need not be an object.
constexpr std::string_view kFaultValue = R"json({
  "title": "A fault K has the operations start-K and stop-K. Each has an invocation and a completion of type info, also where there was nothing to do.",
  "properties": {
    "shape": {"title": "what was asked, such as halves", "type": ["string", "null"]},
    "node": {"title": "of a stop's invocation: heals this node alone"},
    "victims": {"title": "of a stop's invocation: heals these alone; without them or node, all faults of the kind",
                "$ref": "#/$defs/nodes"},
    "replaces": {"title": "of a start's invocation: it moves a fault, with no healthy moment between", "type": "boolean"},
    "links": {"title": "of a start's invocation: those to strike, instead of the shape's", "$ref": "#/$defs/links"},
    "set": {"title": "of a start's invocation: settings for this fault alone"},
    "via": {"title": "of a membership change's invocation: the node that is asked to propose it"},
    "nodes": {"title": "with via: those that are to leave", "$ref": "#/$defs/nodes"},
    "by": {"title": "of a delay's invocation: its length, in ns"},
    "delays": {"title": "the same for each link", "type": "array"},
    "during": {"title": "in a scenario: the fault that is in force"},
    "after": {"title": "in a scenario: the fault that has just ended"},
    "recovering": {"title": "in a scenario: the fault that is being healed"},
    "log": {"title": "the log trigger, with # for numbers"},
    "logged_by": {"title": "the node that logged it"},
    "held": {"title": "that node was held at the line until the fault began"},
    "cut": {"title": "packets are lost", "$ref": "#/$defs/links"},
    "acks_pass": {"title": "the cut loses only messages, so the links back keep working", "type": "boolean"},
    "delayed": {"title": "packets come late", "$ref": "#/$defs/links"},
    "faulty": {"title": "some packets are lost, or connections break", "$ref": "#/$defs/links"},
    "members": {"title": "of a membership change: all nodes that are not out", "$ref": "#/$defs/nodes"},
    "installed": {"type": "boolean"},
    "bit": {"title": "it is known to have taken effect", "type": "boolean"},
    "healed": {"title": "of a stop", "type": "boolean"},
    "joined": {"title": "of a membership change's stop: all nodes are members again", "type": "boolean"},
    "unjoined": {"title": "of such a stop: the node whose join timed out", "type": "string"},
    "crashes": {"title": "[node, crash point] for each crash", "type": "array"},
    "points": {"title": "crash points that were new", "type": "array"},
    "failed": {"title": "[node, call] for each injected I/O error", "type": "array"},
    "calls": {"title": "calls that were new", "type": "array"},
    "backoff": {"title": "[from, to, ns] for each link on which TCP still waits to resend", "type": "array"},
    "disks": {"title": "what each node's disk lost", "type": "array"},
    "evidence": {"title": "for people", "type": "string"},
    "error": {"title": "why it was not installed or healed"}
  }
})json";

// By f.
constexpr std::string_view kObserverValues = R"json({
  "status": {"title": "a sample of a node's state", "properties": {
    "node": {"type": "string"},
    "role": {"title": "down if it did not answer; a learner or spare does not vote", "type": "string"},
    "why": {"title": "it is down", "type": "string"},
    "term": {"type": ["integer", "null"]},
    "leader": {"type": ["string", "null"]},
    "commit": {"type": ["integer", "null"]},
    "applied": {"type": ["integer", "null"]},
    "chain": {"title": "a hash of what it has applied"},
    "at": {"title": "its revision"},
    "snapshot": {"title": "the last index in its newest snapshot"},
    "first": {"title": "the first index that is still in its log"},
    "voters": {"title": "of its group", "$ref": "#/$defs/nodes"}
  }},
  "chain": {"title": "a node's hashes after each index", "properties": {
    "node": {"type": "string"},
    "from": {"title": "the first index", "type": "integer"},
    "hashes": {"type": "array"}
  }},
  "start": {"title": "a node's process was started", "properties": {"node": {"type": "string"}}},
  "exit": {"title": "a node's process ended", "properties": {
    "node": {"type": "string"},
    "code": {"title": "-1 if a signal ended it", "type": "integer"},
    "signal": {"type": "integer"},
    "expected": {"title": "the nemesis or the run's end did it", "type": "boolean"},
    "allowed_by": {"title": "the custom fault that allows this exit", "type": "string"},
    "last_line": {"title": "of its log, just before it ended itself unexpectedly", "type": "string"},
    "planned": {"title": "it exited on purpose, for its supervisor to restart it", "type": "boolean"}
  }},
  "log": {"title": "a notable line of a node's log", "properties": {
    "node": {"type": "string"},
    "line": {"type": "string"},
    "finding": {"title": "a word such as panic or corruption", "type": "string"},
    "pattern": {"title": "that it matched", "type": "string"}
  }},
  "clock": {"title": "a node's clock was set off", "properties": {
    "node": {"type": "string"},
    "offset": {"title": "in ns", "type": "integer"}
  }},
  "host": {"title": "the control node since the last such line", "properties": {
    "stall": {"title": "the longest gap in Assay's own scheduling, in ns; it ended at this line", "type": "integer"},
    "silent": {"title": "the node whose connection stalled instead", "type": "string"},
    "steal": {"title": "ns of stolen CPU", "type": "integer"},
    "fsync": {"title": "ns for one fsync in the run folder", "type": "integer"},
    "idle_percent": {"type": "integer"},
    "load_percent": {"title": "runnable threads per core", "type": "integer"},
    "nodes_load_percent": {"title": "the nodes' part of that", "type": "integer"},
    "throttled_percent": {"title": "of the periods of a CPU quota", "type": "integer"},
    "nodes_cpu_percent": {"type": "integer"}
  }},
  "usage": {"title": "resources of a node's process group, or of Assay", "properties": {
    "node": {"type": "string"},
    "pid": {"type": "integer"},
    "cpu": {"title": "in ns", "type": "integer"},
    "memory": {"title": "resident bytes", "type": "integer"},
    "descriptors": {"type": "integer"},
    "disk": {"title": "bytes", "type": "integer"},
    "simulated_disk": {"title": "ns in which it has run or waited for a core", "type": "integer"},
    "driver": {"title": "ns of CPU of Assay's loop", "type": "integer"},
    "clients": {"title": "ns of CPU of client programs", "type": "integer"},
    "cores": {"title": "of the control node, if the nodes run there too", "type": "integer"}
  }},
  "phase": {"title": "the run's phase from here on", "properties": {
    "phase": {"title": "such as load, heal, recovery, final or end", "type": "string"},
    "why": {"title": "the end came early", "type": "string"}
  }},
  "proof": {"title": "with --fail-fast: a prefix is proven invalid, and the run ends after its final reads", "properties": {
    "checker": {"type": "string"},
    "key": {"type": "string"},
    "index": {"title": "of the prefix's last line", "type": "integer"},
    "at": {"title": "that line's time", "type": "integer"}
  }},
  "episode-begin": {"title": "a generated or scripted scenario begins", "properties": {
    "name": {"type": "string"},
    "script": {"title": "its steps"}
  }},
  "episode": {"title": "a scenario has ended", "properties": {
    "name": {"type": "string"},
    "reached": {"title": "every fault took effect, and every awaited condition came true", "type": "boolean"},
    "too_late": {"title": "a fault was aimed into an action, which ended first", "type": "boolean"},
    "goals": {"title": "those that it attempted", "type": "array"},
    "missed": {"title": "why it was not reached", "type": "string"},
    "failover": {"title": "ns from a fault that stopped the leader to the next write", "type": "integer"},
    "recovery": {"title": "ns from the last heal until all nodes served", "type": "integer"},
    "moments": {"title": "log triggers that were new", "type": "array"}
  }},
  "rate-limit": {"title": "--fit-rate has lowered the load; in operations a second", "properties": {
    "asked": {"type": "integer"},
    "served": {"type": "integer"},
    "limit": {"type": "integer"}
  }},
  "assertions": {"title": "of an SDK, which the nodes reported", "properties": {"count": {"type": "integer"}}},
  "program": {"title": "a node ran it", "properties": {"file": {"title": "its name and hash", "type": "string"}}},
  "warm": {"title": "the warm-up of a measured run has ended"},
  "soak-stopped": {"title": "the soak was told to stop"},
  "invariant": {"title": "simulated: the first of the store's invariants that was violated", "properties": {
    "name": {"type": "string"},
    "node": {"type": "string"},
    "text": {"type": "string"}
  }},
  "role": {"title": "with sim.trace: a node's role or term changed", "properties": {
    "node": {"type": "string"},
    "role": {"type": "string"},
    "term": {"type": "integer"}
  }},
  "message": {"title": "with sim.trace: a message arrived or was lost now", "properties": {
    "from": {"type": "string"},
    "to": {"type": "string"},
    "type": {"type": "string"},
    "detail": {"type": "string"},
    "sent": {"title": "its time", "type": "integer"},
    "delivered": {"type": "boolean"},
    "fault": {"title": "empty, cut, dropped, delayed, duplicated or reordered", "type": "string"}
  }}
})json";

template <class Record>
Value::Object::value_type listed(std::string_view name, const char* title) {
  return {Symbol(name), with_first_field(PlainForm().schema(Record()), "title", title)};
}

Value::Object observer_values() {
  Value::Object values = parsed_schema(kObserverValues).as_object();
  values.insert(
      values.end(),
      {listed<ActionCall>(kActionLine, "one call of an action on one node has ended"),
       listed<CopyCheck>(kCopyLine, "the preloaded keys were read from nodes, a view or a backup"),
       listed<FillSize>(kFillLine, "how many keys are preloaded"),
       listed<FillError>(kFillErrorLine, "a request for preloaded keys failed"),
       listed<RecordedStall>(kStallLine, "a thread stall begins"),
       listed<StuckClient>(kStuckClientLine, "a client failed requests that a new one got served"),
       listed<Unchecked>(kUncheckedLine, "facts of the run that no check can cover")});
  return values;
}

// The rule for the value of the lines whose fields are as given.
Value rule_for(const Value::Object& given, const Value& value) {
  Value::Object constants;
  for (const auto& [name, constant] : given)
    constants.emplace_back(name, Value::object({{Symbol("const"), constant}}));
  const auto having = [](Value::Object properties) {
    return Value::object({{Symbol("properties"), Value::object(std::move(properties))}});
  };
  return Value::object(
      {{Symbol("if"), having(constants)}, {Symbol("then"), having({{Symbol("value"), value}})}});
}

}  // namespace
}  // namespace history_form

Value history_header_schema() { return parsed_schema(history_form::kHeader); }

Value history_line_schema() {
  using history_form::rule_for;
  const Symbol process("process");
  Value::Array rules{rule_for({{process, "nemesis"}}, parsed_schema(history_form::kFaultValue))};
  for (const auto& [name, value] : history_form::observer_values())
    rules.push_back(rule_for({{process, "observer"}, {Symbol("f"), name}}, value));
  Value::Object members = parsed_schema(history_form::kLine).as_object();
  members.emplace_back(Symbol("allOf"), Value::array(std::move(rules)));
  return Value::object(std::move(members));
}

}  // namespace assay
