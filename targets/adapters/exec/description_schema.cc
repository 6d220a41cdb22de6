#include "checkers/history/own_calls.h"
#include "targets/adapters/exec/described_claims.h"
#include "targets/adapters/exec/description.h"
#include "targets/adapters/exec/description_schema.h"

namespace assay::exec {

// What a group may set for its own nodes.
constexpr const char* kNodeMembers = R"json(
    "image": {"description": "an OCI layout, a docker save archive, a registry reference or a root directory, in which the nodes' commands run", "type": "string"},
    "args": {"description": "arguments for the image's entry point", "type": "array", "items": {"type": "string"}},
    "data": {"description": "directories of the image that hold data", "type": "array", "maxItems": 16, "items": {"type": "string"}},
    "start": {"description": "runs one node in the foreground", "$ref": "#/$defs/command"},
    "daemons": {"description": "further servers of each node, which start and stop with it", "type": "object", "additionalProperties": {"$ref": "#/$defs/command"}},
    "user": {"description": "the account of the servers and the node's commands", "type": "string"},
    "files": {
      "description": "files to write into the node's folder: their lines, or a template file",
      "type": "object",
      "additionalProperties": {
        "type": ["array", "object"],
        "items": {"type": "string"},
        "required": ["template"],
        "properties": {"template": {"description": "a file beside the description", "type": "string"}},
        "additionalProperties": false
      }
    },
    "requires": {
      "description": "programs and files for {path:NAME}",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "required": ["path"],
        "properties": {
          "path": {"description": "a file, or a program in PATH; * in a directory's name stands for the highest version", "type": "string"},
          "imports": {"description": "path is a Python interpreter that needs this module; if it lacks it, python3 from PATH is tried", "type": "string"},
          "hint": {"description": "how to get it", "type": "string"},
          "where": {"description": "where it must exist: on each node (default), on the machine that runs Assay, or there to be copied to the hosts", "enum": ["node", "driver", "upload"]}
        },
        "additionalProperties": false
      }
    },
    "scratch": {"description": "glob patterns of files that hold no data; inside {folder}/data, only those that begin with data/ apply", "type": "array", "items": {"type": "string"}},
    "bootstrap": {"description": "runs on the first node once all are started, until it exits 0; {bootstrap} is what it prints", "$ref": "#/$defs/command"},
    "store_version": {"description": "prints the store's version, for certificates", "$ref": "#/$defs/command"},
    "version_min": {"description": "the oldest version that works, as store_version prints it", "type": "string"},
    "env": {"description": "the server's environment", "type": "object", "additionalProperties": {"type": "string"}},
    "install": {"description": "runs on each node before its first start, after files are written", "$ref": "#/$defs/command"},
    "wipe": {"description": "runs on each node before its first start, to remove old data", "$ref": "#/$defs/command"},
    "after_start": {"description": "runs on a node after each of its starts, until it exits 0", "$ref": "#/$defs/command"},
    "stop": {"description": "stops the server at the end of the run", "$ref": "#/$defs/command"},
    "shutdown": {
      "description": "how the server is asked to end in order, for a restart or an upgrade",
      "type": "object",
      "properties": {
        "signal": {"description": "goes to its process group; default TERM", "enum": ["TERM", "INT", "QUIT", "HUP", "USR1", "USR2"]},
        "command": {"description": "runs on the node instead", "$ref": "#/$defs/command"},
        "within": {"description": "then it is killed, and the restart does not count; default 10s", "$ref": "#/$defs/duration"}
      },
      "additionalProperties": false
    },
    "ready": {
      "description": "how to tell that a node has started",
      "type": "object",
      "properties": {
        "tcp": {"description": "its client port must be open", "type": "boolean"},
        "command": {"description": "must exit 0", "$ref": "#/$defs/command"},
        "within": {"description": "how long a start may take", "$ref": "#/$defs/duration"}
      },
      "additionalProperties": false
    },
    "membership": {
      "description": "commands for the membership fault",
      "type": "object",
      "required": ["list"],
      "properties": {
        "list": {"description": "prints the members, one per line", "$ref": "#/$defs/command"},
        "remove": {"description": "removes the node {member:...}", "$ref": "#/$defs/command"},
        "leave": {"description": "runs on a node, and removes that node", "$ref": "#/$defs/command"},
        "add": {"description": "adds the node {member:...}", "$ref": "#/$defs/command"},
        "start": {"description": "starts a node that has lost its data; default: the usual start", "$ref": "#/$defs/command"},
        "out_max": {"description": "how many nodes may be out at once", "type": "integer", "minimum": 1, "maximum": 64},
        "order": {"description": "whether a node is added before it starts (default) or after", "enum": ["add-first", "start-first"]},
        "within": {"description": "the time limit of each command; default 10s", "$ref": "#/$defs/duration"}
      },
      "additionalProperties": false
    },
    "supervisor": {
      "description": "restarts a node that exits on purpose",
      "type": "object",
      "required": ["restart_on"],
      "properties": {
        "restart_on": {"description": "exit codes", "type": "array", "items": {"type": "integer", "minimum": 0, "maximum": 255}},
        "delay": {"description": "the time before the restart; default 200ms, at most 5s", "$ref": "#/$defs/duration"}
      },
      "additionalProperties": false
    },
    "logs": {"description": "log files to collect and search for findings, absolute or relative to the node's folder; * stands for any part of a name", "type": "array", "items": {"type": "string"}},
    "binaries": {"description": "files to hash besides those that the description refers to", "type": "array", "items": {"type": "string"}},
    "status": {"description": "what reports a node's role: the client, or a command", "anyOf": [{"enum": ["client", "none"]}, {"$ref": "#/$defs/command"}]},
    "diagnose": {"description": "runs on each live node at the end; its output goes to diagnose.log", "$ref": "#/$defs/command"})json";

// What a layout may set.
static std::string cluster_members() {
  return std::string(kNodeMembers) + R"json(,
    "nodes_min": {"description": "the smallest cluster that keeps all its claims, which some test cases then use", "type": "integer", "minimum": 1, "maximum": 64},
    "nodes_max": {"description": "the largest cluster that it can form", "type": "integer", "minimum": 1},
    "ports": {"description": "names for {port:NAME}", "type": "array", "maxItems": 16, "items": {"type": "string"}},
    "shares_hosts": {"description": "a node listens only on the ports that Assay gives it, and no command touches anything else of its host, so that several clusters can share SSH hosts", "type": "boolean"},
    "groups": {
      "description": "kinds of node, such as shards and routers; a group may also replace the fields from image to diagnose",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "required": ["nodes"],
        "properties": {
          "nodes": {"description": "in the group, or in each shard", "type": "integer", "minimum": 1, "maximum": 64},
          "shards": {"description": "repeats the group so often; each holds other keys", "type": "integer", "minimum": 1, "maximum": 64},
          "type": {"description": "stateless: no disk faults; external: only network faults", "enum": ["data", "stateless", "external"]},
          "quorum": {"description": "the healthy nodes that it needs", "enum": ["majority", "any", "all", "leaders"]},
          "tolerates": {"description": "instead of a quorum, the failed nodes that the store can do without", "type": "integer", "minimum": 0, "maximum": 64},
          "clients": {"description": "clients connect to its nodes", "type": "boolean"},
          "after": {"description": "groups that must be up before it first starts", "type": "array", "maxItems": 64, "items": {"type": "string"}},)json" +
         kNodeMembers + R"json(
        },
        "additionalProperties": false
      }
    },
    "upgrade_order": {"description": "the groups that a rolling upgrade takes first; the others follow as they are listed", "type": "array", "maxItems": 64, "items": {"type": "string"}},
    "views": {
      "description": "other ways to the same keys, such as an index or the sink of a change feed; the client serves list-view for each",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "properties": {
          "by_value": {"description": "true: it is an index of values, and is asked for the keys that have one value; false (default): it is asked for a prefix of keys", "type": "boolean"},
          "synchronous": {"description": "true: it is as fresh as a read; false (default): it only has to catch up", "type": "boolean"},
          "within": {"description": "the longest that it may stand still while it is behind; default 10s", "type": "string"}
        },
        "additionalProperties": false
      }
    },
    "actions": {
      "description": "what an operator does to a running store: a command, or an object with it",
      "type": "object",
      "additionalProperties": {
        "type": ["array", "object"],
        "minItems": 1,
        "items": {"type": "string"},
        "required": ["command"],
        "properties": {
          "summary": {"description": "what it does, in a few words", "type": "string"},
          "command": {"description": "exits 0 once the action is done; its last line of output appears in the report", "$ref": "#/$defs/command"},
          "verify": {"description": "must also exit 0, if the command's exit code is not proof enough; it is repeated for up to the time of within, and a failure without a fault is a violation", "$ref": "#/$defs/command"},
          "restore": {
            "description": "how to restore the backup that the command writes into the directory {backup}: a command, or an object with it",
            "type": ["array", "object"],
            "minItems": 1,
            "items": {"type": "string"},
            "properties": {
              "command": {"description": "runs on each emptied node before it starts; it may take ten times the action's within", "$ref": "#/$defs/command"},
              "after_start": {"description": "runs once in the new cluster, on its leader or else its first node", "$ref": "#/$defs/command"},
              "point_in_time": {"description": "true: a backup holds the state of one instant; false: keys may be copied at different times", "type": "boolean"},
              "fresh": {"description": "true: a backup has every write that was acknowledged before it began; false: it may come from a lagging replica", "type": "boolean"}
            },
            "additionalProperties": false
          },
          "once": {"description": "true: it works once in a cluster's life, as a migration does; false: it must work again after every fault", "type": "boolean"},
          "online": {"description": "true: the store must keep serving while it runs; false: the store may stop meanwhile", "type": "boolean"},
          "rebuilds": {"description": "it discards its node's copy of the data, so no scenario destroys another copy meanwhile", "type": "boolean"},
          "group": {"description": "the only kind of group on whose nodes it runs; default: every data group", "type": "string"},
          "victims": {"description": "the nodes on which it runs; default one; leader needs at least two nodes", "$ref": "#/$defs/victims"},
          "within": {"description": "the time limit of each command; default 10s, at most 5m", "$ref": "#/$defs/duration"}
        },
        "additionalProperties": false
      }
    },
    "moments": {"description": "parts of log lines at which to inject faults, besides those that are learnt", "type": "array", "maxItems": 64, "items": {"type": "string"}},
    "faults": {
      "description": "custom faults, which last until they are ended",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "anyOf": [{"required": ["begin", "verify"]}, {"required": ["daemon", "signal"]}],
        "properties": {
          "summary": {"description": "what it does, in a few words", "type": "string"},
          "begin": {"description": "starts the fault", "$ref": "#/$defs/command"},
          "end": {"description": "ends it, and succeeds even if it is not active", "$ref": "#/$defs/command"},
          "verify": {"description": "exits 0 if it is active, and 1 if not", "$ref": "#/$defs/command"},
          "daemon": {"description": "instead of commands, the one server of a node to signal: start, or a field of daemons", "type": "string"},
          "signal": {"description": "what that server gets, but not its children; the heal starts or resumes it", "enum": ["KILL", "STOP"]},
          "group": {"description": "the only kind of group that it strikes; default: every data group", "type": "string"},
          "victims": {"description": "the selectors to draw from where --nemesis names none", "$ref": "#/$defs/victims"},
          "effect": {"description": "what it does to the store; it then counts as that kind of fault, and the traits below follow from it",
                     "enum": ["other", "partition", "pause", "crash", "power-loss", "delay", "packet-loss", "connection-reset", "messages", "cpu",
                              "memory", "clock", "disk-error", "disk-full", "disk-delay", "corruption", "membership", "upgrade", "restart"]},
          "needs_durable": {"description": "a suite skips it unless claims.durable is at least this", "enum": ["none", "process", "sync"]},
          "may_stop": {"description": "what a victim may log as it stops; corruption includes panic; never also makes a silent exit a crash", "enum": ["never", "panic", "corruption"]},
          "degrades": {"description": "it can leave a leader alive but unable to work", "type": "boolean"},
          "silent": {"description": "clients need not notice it", "type": "boolean"},
          "flaps": {"description": "its victims keep restarting while it lasts", "type": "boolean"},
          "within": {"description": "the time limit of each command; default 10s", "$ref": "#/$defs/duration"}
        },
        "additionalProperties": false
      }
    })json";
}

static std::string stock_call_names() {
  std::string names;
  for (const StockCall& call : kStockCalls) names += ", " + Value(call.name).to_json();
  return names;
}

std::string_view description_schema() {
  static const std::string schema = R"json({
  "$schema": "https://json-schema.org/draft/2020-12/schema",
  "title": "target description: how to run a store on nodes, and the guarantees it claims",
  "type": "object",
  "properties": {
    "$schema": {"description": "for editors; `assay schema target` prints the schema", "type": "string"},
    "format": {"description": "the kind of file", "const": "assay-target"},
    "version": {"description": "the version of this format", "const": 1},
    "name": {"description": "the store's name in reports and in --set", "type": "string"},
    "summary": {"description": "what the store is, in a few words", "type": "string"},)json" +
                                    cluster_members() + R"json(,
    "endpoints": {"description": "client addresses of a cluster that runs already, separated by commas", "type": "string"},
    "findings": {"description": "for a part of a log line, what it means: panic, assertion, corruption, data loss, sanitizer, fatal or note", "type": "object", "additionalProperties": {"type": "string"}},
    "harmless": {"description": "parts of log lines that are never findings", "type": "array", "items": {"type": "string"}},
    "client": {
      "description": "the command of a client program; or an object with that command, or with a protocol and its options",
      "type": ["array", "object"],
      "minItems": 1,
      "items": {"type": "string"},
      "properties": {
        "command": {"description": "starts the client program", "$ref": "#/$defs/command"},
        "concurrent": {"description": "one program serves all sessions of a node", "type": "boolean"},
        "protocol": {"description": "etcd-grpc, etcd-json, resp, postgres, mysql or zookeeper", "type": "string"}
      },
      "additionalProperties": {"type": ["string", "integer", "boolean"]}
    },
    "workloads": {
      "description": "workloads of the store's own operations: a stock one by its name, or a program",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "properties": {
          "command": {"description": "starts the workload program", "$ref": "#/$defs/command"},
          "ops": {"description": "for each of its operations, whether it changes or observes", "type": "object", "additionalProperties": {"enum": ["changes", "observes"]}}
        },
        "additionalProperties": false
      }
    },
    "ops": {
      "description": "the operations that the client supports",
      "type": "array",
      "items": {"enum": ["read", "write", "cas", "delete", "append", "list", "txn", "watch", "compact", "hash", "load",
                         "list-txn", "register-txn", "api-read", "api-write", "lease-grant", "lease-renew", "lease-revoke",
                         "log-append", "log-poll", "enqueue", "dequeue", "ack")json" + stock_call_names() + R"json(]}
    },
    "errors": {
      "description": "what the store's error codes mean",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "required": ["definite"],
        "properties": {"definite": {"description": "the operation did not take effect, and never will", "type": "boolean"}, "class": {"description": "the kind of error, such as unavailable or not-leader", "type": "string"}},
        "additionalProperties": false
      }
    },
    "claims": {
      "description": "what the store promises",
      "type": "object",
      "properties": )json" + claim_schemas(ClaimSource::kDescription) +
                                    R"json(,
      "additionalProperties": false
    },
    "options": {
      "description": "settings for --set, which {option:NAME} stands for",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "required": ["default"],
        "properties": {
          "default": {"description": "its value without --set", "type": "string"},
          "values": {"description": "the only values allowed", "type": "array", "minItems": 1, "items": {"type": "string"}},
          "range": {"description": "it takes only whole numbers within these bounds", "$ref": "#/$defs/bounds"},
          "draw": {"description": "without --set, each run draws a whole number within these bounds; `compare` takes the default", "$ref": "#/$defs/bounds"},
          "summary": {"description": "what it sets, in a few words", "type": "string"},
          "roles": {"description": "for each preset of `assay list presets` that the option serves, its values; the seed picks one", "type": "object",
                    "additionalProperties": {"type": "array", "minItems": 1, "items": {"type": "string"}}},
          "changeable": {"description": "values among which a node that has data may change at an orderly restart, while the others keep theirs", "type": "array", "minItems": 1, "maxItems": 64, "items": {"type": "string"}},
          "stress": {"description": "short for roles.stress: values that force rare paths", "type": "array", "minItems": 1, "items": {"type": "string"}},
          "claims": {
            "description": "for each value of the option, the claims that differ",
            "type": "object",
            "additionalProperties": {
              "type": "object",
              "properties": )json" + claim_schemas(ClaimSource::kOption) +
                                    R"json(,
              "additionalProperties": false
            }
          },
          "canary": {"description": "other values than the default add a bug, as for a negative control", "type": "boolean"}
        },
        "additionalProperties": false
      }
    },
    "layouts": {
      "description": "ways to deploy the store, which the option layout chooses among; each may replace the fields from image to faults",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "properties": {)json" + cluster_members() +
                                    R"json(,
          "claims": {"description": "those that differ", "type": "object", "additionalProperties": false,
                     "properties": )json" +
                                    claim_schemas(ClaimSource::kDescription) + R"json(}
        },
        "additionalProperties": false
      }
    }
  },
  "additionalProperties": false,
  "anyOf": [{"required": ["start"]}, {"required": ["endpoints"]}, {"required": ["image"]}, {"required": ["groups"]}, {"required": ["layouts"]}],
  "required": ["name", "client", "claims"],
  "$defs": {
    "command": {"type": "array", "minItems": 1, "items": {"type": "string"}},
    "duration": {"type": "string"},
    "bounds": {"type": "array", "minItems": 2, "maxItems": 2, "items": {"type": "integer", "minimum": 0, "maximum": 1000000000000000}},
    "victims": {"description": "the selectors to draw from where --nemesis names none", "type": "array", "minItems": 1,
                "items": {"enum": ["one", "minority", "majority", "all", "leader", "follower", "followers"]}},
    "isolation": {
      "description": "the consistency model of list-txn and register-txn",
      "enum": ["read-uncommitted", "strong-session-read-uncommitted", "strong-read-uncommitted",
               "read-committed", "strong-session-read-committed", "strong-read-committed",
               "monotonic-atomic-view", "strong-session-monotonic-atomic-view", "read-atomic", "strong-session-read-atomic",
               "causal", "strong-session-causal", "consistent-view",
               "snapshot-isolation", "strong-session-snapshot-isolation", "strong-snapshot-isolation",
               "repeatable-read", "serializable", "strong-session-serializable", "strong-serializable", "strict-serializable"]
    }
  }
})json";
  return schema;
}

}  // namespace assay::exec
