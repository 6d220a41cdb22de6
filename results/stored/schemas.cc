// The schemas themselves. A change here that makes an older file invalid needs a new version.
#include "results/files/schema.h"

#include "results/measure/comparison.h"
#include "results/spec/run_options.h"
#include "results/stored/store.h"
#include "results/stored/stored_forms.h"

namespace assay {
namespace {

constexpr std::string_view kSpecHead = R"json({
  "$schema": "https://json-schema.org/draft/2020-12/schema",
  "title": "spec.json: test specification; in a run folder, the effective settings and run metadata",
  "type": "object",
  "properties": {
    "$schema": {"type": "string"},
    "format": {"const": "assay-spec"},
    "version": {"const": 1},
)json";

// The run options come between.
constexpr std::string_view kSpecTail = R"json(
    "covered": {"title": "crash points, failed calls, fault pairs, log moments and stalled functions that other runs covered, which come last, and the actions and restores that they audited", "type": "array", "items": {"type": "string"}},
    "script": {"type": "array", "items": {"type": "object"}},
    "thresholds": {"type": "object", "additionalProperties": {"type": "number"}},
    "run": {"$ref": "#/$defs/run"}
  },
  "additionalProperties": false,
  "$defs": {
    "duration": {"type": ["string", "number"]},
    "names": {"anyOf": [{"type": "string"}, {"type": "array", "items": {"type": "string"}}]},
    "word": {"title": "verdict", "enum": ["valid", "invalid", "unknown", "vacuous", "blocked"]},
    "run": {
      "title": "run metadata, written by Assay",
      "type": "object",
      "required": ["assay", "command", "started"],
      "properties": {
        "assay": {"type": "string"},
        "command": {"type": "string"},
        "test_case": {"type": "string"},
        "started": {"type": "string"},
        "nodes": {"type": "array", "items": {"type": "string"}},
        "faults": {"type": "string"},
        "environment": {"type": "string"},
        "not_claimed": {"type": "array", "items": {"type": "string"}},
        "not_tested": {"type": "array", "items": {"type": "string"}},
        "replaced_defaults": {"title": "the settings that differ from their default, each with that default",
                              "type": "object", "additionalProperties": {"type": "string"}},
        "host": {"type": "object"},
        "binaries": {"type": "array", "items": {
          "type": "object",
          "required": ["name", "hash"],
          "properties": {"name": {"type": "string"}, "hash": {"type": "string"}},
          "additionalProperties": false
        }}
      },
      "additionalProperties": false
    }
  }
}
)json";

constexpr std::string_view kProof = R"json({
  "$schema": "https://json-schema.org/draft/2020-12/schema",
  "title": "a line of `assay check --proof` output: a header, then one line per key",
  "anyOf": [
    {
      "title": "the model and the conventions",
      "type": "object",
      "required": ["format", "version", "model", "failed_cas", "null_read", "reads"],
      "properties": {
        "format": {"const": "assay-proof"},
        "version": {"const": 1},
        "model": {"type": "string"},
        "failed_cas": {"enum": ["observe", "ignore"]},
        "null_read": {"enum": ["value", "unknown"]},
        "reads": {"title": "read consistency that the target claims", "enum": ["linearizable", "sequential", "stale", "read-after-write"]},
        "only_key": {"title": "set by check --key: the proof covers only this key", "type": "string"}
      },
      "additionalProperties": false
    },
    {
      "title": "one key, or a group of keys linked by multi-key operations",
      "type": "object",
      "required": ["keys", "initial"],
      "properties": {
        "keys": {"title": "empty if the history has no keys", "type": "array", "items": {"type": "string"}},
        "initial": {"title": "initial value of each key", "type": "array"},
        "order": {
          "title": "indexes of invocations in the history file",
          "type": "array", "items": {"type": "integer", "minimum": 0}
        },
        "verdict": {"title": "present if no linearization was found", "enum": ["invalid", "unknown"]}
      },
      "additionalProperties": false
    }
  ]
}
)json";

constexpr std::string_view kResult = R"json({
  "$schema": "https://json-schema.org/draft/2020-12/schema",
  "title": "what --json prints for one run or check",
  "type": "object",
  "required": ["format", "version", "verdict", "safety", "progress", "reason", "witness", "operations",
               "faults", "read_ms", "check_ms", "run_folder", "seed"],
  "properties": {
    "format": {"const": "assay-result"},
    "version": {"const": 1},
    "verdict": {"enum": ["valid", "invalid", "unknown", "vacuous", "blocked", "failed", "interrupted"]},
    "safety": {"enum": ["valid", "vacuous", "unknown", "invalid"]},
    "progress": {"enum": ["not-due", "ok", "unknown", "blocked"]},
    "reason": {"type": "string"},
    "expected": {"type": "string"},
    "fingerprints": {"type": "array", "items": {"type": "string"}},
    "failures": {"type": "array", "items": {"type": "object", "required": ["fingerprint", "status", "runs"]}},
    "requirements": {"type": "array", "items": {"type": "object", "required": ["require", "met", "value", "bound"]}},
    "as_expected": {"type": "boolean"},
    "lost_host": {"type": "string", "title": "the node whose connection was lost"},
    "episode": {"title": "the faults before the violation", "type": "object", "required": ["text", "script"]},
    "witness": {"anyOf": [{"type": "null"}, {
      "type": "object",
      "required": ["path", "text", "operations"],
      "properties": {
        "path": {"type": "string"},
        "text": {"type": "array", "items": {"type": "string"}},
        "operations": {"type": "array", "items": {
          "type": "object",
          "required": ["index", "process", "f", "type"],
          "properties": {
            "index": {"title": "index of the invocation in history.jsonl", "type": "integer"},
            "process": {"type": "integer"},
            "f": {"type": "string"},
            "key": {"type": "string"},
            "type": {"enum": ["ok", "fail", "info"]},
            "node": {"type": "string"},
            "argument": {},
            "result": {},
            "line": {"title": "of its invocation, in a file outside a run folder", "type": "integer"},
            "process_name": {"title": "in that file, if it is not the number", "type": "string"},
            "invoked_ns": {"type": "integer"},
            "returned_ns": {"type": "integer"}
          }
        }},
        "last_order": {
          "title": "the last steps of a linearization of the longest linearizable prefix",
          "type": "object",
          "required": ["before", "start", "steps"],
          "properties": {
            "of": {"title": "the operations covered, if not all operations on the key", "type": "string"},
            "before": {"title": "number of earlier steps omitted", "type": "integer", "minimum": 0},
            "start": {"title": "state before the first listed step", "type": "string"},
            "steps": {"type": "array", "items": {
              "type": "object",
              "required": ["index", "state"],
              "properties": {
                "index": {"title": "index of the invocation in history.jsonl", "type": "integer"},
                "state": {"title": "model state after this step", "type": "string"}
              }
            }},
            "breaks": {
              "title": "invocation index of the first operation that cannot be linearized",
              "type": "integer"
            }
          }
        }
      }
    }]},
    "isolation": {
      "title": "for transactions: the strongest consistency models that hold, and the weakest that fail or are undecided",
      "type": "object", "additionalProperties": {"type": "array", "items": {"type": "string"}}
    },
    "weaker": {
      "title": "for an invalid history: the weaker guarantees that it satisfies or violates",
      "type": "array", "items": {"type": "string"}
    },
    "operations": {
      "type": "object",
      "required": ["ok", "fail", "info"],
      "additionalProperties": {"type": "integer", "minimum": 0}
    },
    "faults": {
      "title": "counts per kind of fault; bit is the number known to have taken effect, unobserved the number whose effect the history does not record",
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "required": ["installed", "bit", "healed"],
        "additionalProperties": {"type": "integer", "minimum": 0}
      }
    },
    "mapping": {"title": "of a file without a header: the roles of fields with other names", "type": "array", "items": {"type": "string"}},
    "unused_fields": {"title": "of such a file", "type": "array", "items": {"type": "string"}},
    "read_ms": {"type": ["number", "null"]},
    "check_ms": {"type": ["number", "null"]},
    "decide_ms": {"type": ["number", "null"], "title": "the part of check_ms that found the model's verdict, without input validation, witnesses and other checkers"},
    "valid_with": {"type": "string", "title": "options of assay check with which an invalid history has no violation"},
    "jepsen": {
      "title": "for the folder of a Jepsen run: the history that was checked, what the folder settled, and the verdict in results.edn",
      "type": "object",
      "properties": {
        "history": {"type": "string"},
        "settings": {"type": "array", "items": {"type": "string"}},
        "verdict": {"enum": ["valid", "invalid", "unknown"]},
        "workload_verdict": {"enum": ["valid", "invalid", "unknown"]},
        "other_failed_checkers": {"type": "array", "items": {"type": "string"}},
        "unfinished": {"title": "why the test did not finish", "type": "string"},
        "agrees": {"type": "boolean"}
      }
    },
    "warnings": {"type": "array", "items": {"type": "string"}},
    "run_folder": {"type": ["string", "null"]},
    "seed": {"type": ["integer", "null"]},
    "target": {"type": "string"},
    "workload": {"type": "string"}
  }
}
)json";

constexpr std::string_view kKnownFailures = R"json({
  "$schema": "https://json-schema.org/draft/2020-12/schema",
  "title": "Known failures",
  "type": "array",
  "items": {
    "type": "object",
    "anyOf": [{"required": ["symptoms", "reason"]}, {"required": ["fingerprint", "reason"]}],
    "properties": {
      "symptoms": {"$ref": "#/$defs/texts"}, "secondary": {"$ref": "#/$defs/texts"},
      "cases": {"$ref": "#/$defs/texts"}, "faults": {"$ref": "#/$defs/texts"},
      "triggers": {"type": "array", "items": {"$ref": "#/$defs/trigger"}, "minItems": 1},
      "seek": {"type": "string"}, "max_keys": {"type": "integer", "minimum": 1},
      "fingerprint": {"type": "string"}, "reason": {"type": "string"}, "expires": {"type": "string"}
    },
    "additionalProperties": false
  },
  "$defs": {"texts": {"type": "array", "items": {"type": "string"}, "minItems": 1},
    "trigger": {
      "type": "object",
      "properties": {
        "fault": {"type": "string"}, "action": {"type": "string"},
        "operation": {"type": "string"}, "preset": {"type": "string"},
        "victim": {"enum": ["any", "leader"]},
        "files": {"type": "string"}, "outcome": {"enum": ["zeros", "torn", "lost"]}
      },
      "additionalProperties": false
    }}
}
)json";

constexpr std::string_view kFailureRate = R"json({
  "$schema": "https://json-schema.org/draft/2020-12/schema",
  "title": "How often a failure showed",
  "type": "object",
  "required": ["version", "fingerprint", "runs", "reproduced"],
  "properties": {
    "version": {"const": 1},
    "fingerprint": {"type": "string"},
    "runs": {"type": "integer", "minimum": 0, "maximum": 1000000000},
    "reproduced": {"type": "integer", "minimum": 0, "maximum": 1000000000}
  }
}
)json";

}  // namespace

const std::vector<Schema>& all_schemas() {
  static const std::string verdict = schema_document("verdict.json: the verdict tree", verdict_schema());
  static const std::string certificate =
      schema_document("certificate.json: the verdict of a test suite for each guarantee", certificate_schema());
  static const std::string cell = schema_document("a line of cells.jsonl: one finished attempt at a test case", cell_schema());
  static const std::string index =
      schema_document("a line of results/runs/index.jsonl: one finished run", PlainForm().schema(IndexLine()));
  static const std::string header = schema_document("the first line of history.jsonl", history_header_schema());
  static const std::string line = schema_document(
      "a line of history.jsonl after the header: an invocation, a completion, or an observation", history_line_schema());
  static const std::string spec = std::string(kSpecHead).append(run_option_schemas()).append(kSpecTail);
  static const std::vector<Schema> schemas = {
      {"spec", "spec.json: test specification and run metadata", spec},
      {"verdict", "verdict.json: the verdict tree", verdict},
      {"proof", "a line of `assay check --proof` output", kProof},
      {"index", "a line of index.jsonl: one finished run", index},
      {"history-header", "the first line of history.jsonl", header},
      {"history-line", "a line of history.jsonl after the header", line},
      {"certificate", "certificate.json: what `assay certify` found, for each guarantee", certificate},
      {"certificate-cell", "a line of cells.jsonl: one attempt at a test case", cell},
      {"comparison", "comparison.json: targets side by side", comparison_schema()},
      {"result", "what --json prints for one run or check", kResult},
      {"known-failures", "the file of --known-failures", kKnownFailures},
      {"failure-rate", "what `assay shrink` and `assay rerun --reproduce` measured", kFailureRate},
  };
  return schemas;
}

}  // namespace assay
