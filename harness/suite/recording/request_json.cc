// The stored form of a request: certify.json.
#include "harness/suite/recording/records.h"
#include "results/files/schema.h"
#include "results/stored/stored_forms.h"
#include "targets/digest/sha256.h"

namespace assay {
namespace {

void request_fields(JsonFields& f, CertifyRequest& x) {
  using enum FieldPresence;
  const auto positive = described_as(R"({"type": "integer", "minimum": 1})");
  const auto natural = described_as(R"({"type": "integer", "minimum": 0})");
  f.allow_no_others();
  add_format(f, "assay-certify");
  f(kRequired, "target", x.target);
  f(kAlways, "settings", x.settings);
  f(kRequired, "profile", x.profile.name);
  f(kRequired, "contract", x.contract, "", described_as(R"({"enum": ["strong", "weak"]})"));
  f(kRequired, "seed", x.seed, "", natural);
  f(kRequired, "shard", x.shard, "", positive);
  f(kRequired, "shards", x.shards, "", positive);
  f(kAlways, "time_limit", x.time_limit, "the suite's time in ns, if it has one", natural);
  if (f.wants(x.backend != BackendKind::kProcess))
    f.through(
        kAlways, "backend", [&] { return std::string(name_of(x.backend)); },
        [&](const std::string& name) {
          if (name == name_of(BackendKind::kSim)) x.backend = BackendKind::kSim;
        },
        "", described_as(R"({"enum": ["process", "sim"]})"));
  f(kIfSet, "label", x.label);
  f(kIfSet, "cases", x.cases);
  f.derived(
      kIfSet, "no_pack", [] { return false; }, "of earlier releases");
  f.derived(
      kIfSet, "unpacked", [] { return std::set<std::string>(); }, "of earlier releases");
  f(kIfSet, "no_trace", x.no_trace);
  f(kIfSet, "net", x.net);
  f(kIfSet, "hosts", x.hosts);
  f(kSparse, "nodes", x.nodes, "", positive);
  f.derived(
      kIfSet, "profile_hash", [&] { return hash_text(x.profile.text); },
      "hash of profile.json in the same folder");
  f(kIfSet, "require", x.requirements);
  f(kAlways, "rules", x.rules, "the version of the rules under which the suite began",
    RangeForm{1, kRules});
  f(kIfSet, "allow_untested", x.allow_untested);
  f(kAlways, "timing", x.timing, "",
    described_as(R"({"type": "object", "additionalProperties": false, "properties": {
        "fault-duration": {"type": "string"}, "nemesis-interval": {"type": "string"},
        "op-timeout": {"type": "string"}, "recovery-time": {"type": "string"},
        "rate": {"type": "string"}}})"));
  f(kAlways, "unavailable_faults", x.unavailable_faults);
}

}  // namespace

const Schema& request_schema() {
  static const std::string text = schema_document(
      "certify.json: the options of a certification; `assay certify --resume` and `assay merge` "
      "read it",
      RecordForm{request_fields}.schema(CertifyRequest()));
  static const Schema schema{"certify", "certify.json: the options of a certification", text};
  return schema;
}

Value request_to_value(const CertifyRequest& request) {
  return RecordForm{request_fields}.write(request);
}

CertifyRequest request_from_value(const Value& value) {
  CertifyRequest request{.rules = 1};  // which had no number
  RecordForm{request_fields}.read(value, request);
  return request;
}

}  // namespace assay
