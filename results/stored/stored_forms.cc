#include "results/stored/stored_forms.h"

#include "results/stored/store.h"

namespace assay {

void add_format(JsonFields& f, const char* format) {
  const std::string schema = Value::object({{Symbol("const"), format}}).to_json();
  f.derived(
      FieldPresence::kRequired, "format", [&] { return std::string(format); }, "",
      described_as(schema.c_str()));
  f.derived(
      FieldPresence::kRequired, "version", [] { return 1; }, "", described_as(R"({"const": 1})"));
}

void fields(JsonFields& f, IndexLine& x) {
  using enum FieldPresence;
  static constexpr RangeForm kNatural{0, INT64_MAX};
  const auto operations = [](JsonFields& g, IndexLine& line) {
    g(kRequired, "ok", line.ok, "", kNatural);
    g(kRequired, "fail", line.fail, "", kNatural);
    g(kRequired, "info", line.info, "", kNatural);
  };
  add_format(f, "assay-index");
  f(kRequired, "folder", x.folder, "run folder, relative to the index file");
  f(kRequired, "started", x.started, "UTC");
  f(kRequired, "target", x.target);
  f(kRequired, "workload", x.workload);
  f(kRequired, "faults", x.faults);
  f(kRequired, "seed", x.seed);
  f(kRequired, "verdict", x.verdict, "",
    described_as(
        R"({"enum": ["valid", "invalid", "unknown", "vacuous", "blocked", "failed", "interrupted"]})"));
  f(kRequired, "reason", x.reason);
  f(kRequired, "operations", x, "", RecordForm{operations});
  f(kRequired, "duration_ms", x.duration_ms, "", kNatural);
  f(kIfSet, "failures", x.failures, "with --known-failures: the status of each fingerprint");
}

}  // namespace assay
