#include "results/report/json.h"

#include "checkers/formats/reading_notes.h"
#include "results/report/file_words.h"
#include "checkers/witness/episode_context.h"
#include "checkers/witness/facts.h"
#include "checkers/base/json_text.h"
#include "results/report/markup.h"
#include "results/report/run_failures.h"

namespace assay {
namespace {

class Members {
 public:
  Members& put(const char* name, Value value) {
    members_.emplace_back(Symbol(name), std::move(value));
    return *this;
  }
  Value take() { return Value::object(std::move(members_)); }

 private:
  Value::Object members_;
};

Value milliseconds_value(const std::optional<Nanos>& time) {
  if (!time) return {};
  return static_cast<double>(time->count / 1000) / 1000;  // microseconds are exact enough
}

Value text_or_null(const std::string& text) { return text.empty() ? Value() : Value(text); }

Value operation_value(const Report& report, const Operation& operation) {
  Members out;
  out.put("index", operation.invoke_index()).put("process", operation.process().id);
  if (const auto line = report::line_of(report, operation.invoke_position())) out.put("line", static_cast<int64_t>(*line));
  if (const std::string name = report::own_process_name(report.history, operation.process()); !name.empty())
    out.put("process_name", name);
  out.put("f", operation.f()).put("type", to_string(operation.type()));
  if (!operation.key().empty()) out.put("key", operation.key());
  if (!operation.node().empty()) out.put("node", operation.node());
  out.put("argument", operation.argument()).put("result", operation.result());
  if (operation.invoke_time() >= Nanos{0}) {
    out.put("invoked_ns", operation.invoke_time().count);
    if (operation.return_position() != kOpen) {
      out.put("returned_ns", operation.return_time().count);
    }
  }
  return out.take();
}

Value order_value(const LastOrder& order, const History& history) {
  const auto index = [&](size_t id) { return history[id].invoke_index(); };
  Value::Array steps;
  for (const OrderStep& step : order.steps) {
    if (step.operation >= history.size()) continue;
    steps.push_back(Members().put("index", index(step.operation)).put("state", step.state).take());
  }
  Members out;
  if (!order.of.empty()) out.put("of", order.of);
  out.put("before", static_cast<int64_t>(order.before)).put("start", order.start);
  out.put("steps", Value::array(std::move(steps)));
  if (order.breaks && *order.breaks < history.size()) out.put("breaks", index(*order.breaks));
  return out.take();
}

Value witness_value(const Report& report) {
  if (report.witness.verdict == nullptr) return {};
  Value::Array operations;
  for (const Operation& operation : report.witness_operations) {
    operations.push_back(operation_value(report, operation));
  }
  const Witness& witness = *report.witness.verdict->witness;
  Members out;
  out.put("path", report.witness.path);
  out.put("text", Value::array({witness.lines.begin(), witness.lines.end()}));
  out.put("operations", Value::array(std::move(operations)));
  if (witness.order) out.put("last_order", order_value(*witness.order, report.history));
  return out.take();
}

Value isolation_value(const Verdict& verdict) {
  Members out;
  for (const auto& [member, name] : {std::pair("holds", fact::kStrongestModels), {"fails", fact::kWeakestViolated},
                                     {"undecided", fact::kUndecidedModels}}) {
    Value::Array models;
    for (const auto& [fact, text] : verdict.facts) {
      for (size_t at = 0; fact == name && text != "none" && at < text.size();) {
        const size_t end = std::min(text.find(',', at), text.size());
        models.emplace_back(text.substr(at, end - at));
        at = end + 2;
      }
    }
    out.put(member, Value::array(std::move(models)));
  }
  return out.take();
}

Value operations_value(const report::Digest& digest) {
  return Members()
      .put("ok", digest.all.ok)
      .put("fail", digest.all.fail)
      .put("info", digest.all.info)
      .put("keys", digest.keys)
      .take();
}

Value faults_value(const report::Digest& digest) {
  Value::Object kinds;
  for (const report::FaultCount& fault : digest.faults) {
    kinds.emplace_back(Symbol(fault.kind), Members()
                                               .put("started", fault.started)
                                               .put("installed", fault.installed)
                                               .put("bit", fault.bit)
                                               .put("healed", fault.healed)
                                               .put("unobserved", fault.is_observed ? 0 : fault.started)
                                               .take());
  }
  return Value::object(std::move(kinds));
}

}  // namespace

std::string json_report(const Report& report, const Value::Object& more) {
  const RunInfo& info = report.info;
  Members out;
  out.put("format", "assay-result").put("version", 1);
  out.put("verdict", to_string(report.headline.outcome));
  out.put("safety", to_string(report.verdict.safety));
  out.put("progress", to_string(report.verdict.progress));
  out.put("reason", info.failure.empty() ? report.verdict.reason : info.failure);
  if (!info.lost_host.empty()) out.put("lost_host", info.lost_host);
  if (!info.expected.empty()) {
    out.put("expected", info.expected).put("as_expected", info.as_expected);
  }
  if (!report.requirements.empty()) out.put("requirements", requirements_to_value(report.requirements));
  out.put("witness", witness_value(report));
  const std::vector<std::string> found = fingerprints(report.verdict);
  if (!found.empty()) out.put("fingerprints", Value::array({found.begin(), found.end()}));
  if (const auto episode = episode_context(report.history, report.verdict); !episode.sentence.empty())
    out.put("episode", Value::object({{Symbol("text"), episode.sentence}, {Symbol("script"), episode.script}}));
  const FailureSummary failures = run_failures(report.verdict, info);
  if (!failures.empty()) out.put("failures", failures_to_value(failures));
  if (const Verdict* isolation = report.verdict.find("isolation")) out.put("isolation", isolation_value(*isolation));
  const auto& weaker = report.evidence.weaker;
  if (!weaker.empty()) out.put("weaker", Value::array({weaker.begin(), weaker.end()}));
  if (!report.headline.valid_with.empty()) out.put("valid_with", report.headline.valid_with);
  if (const auto& warnings = report.history.warnings(); !warnings.empty())
    out.put("warnings", Value::array({warnings.begin(), warnings.end()}));
  if (const auto& open = report.evidence.unchecked; !open.empty()) out.put("unchecked", Value::array({open.begin(), open.end()}));
  out.put("operations", operations_value(report.digest));
  out.put("faults", faults_value(report.digest));
  if (const auto& notes = report.history.header().reading) {
    out.put("mapping", Value::array({notes->mapping.begin(), notes->mapping.end()}));
    out.put("unused_fields", Value::array({notes->unused.begin(), notes->unused.end()}));
  }
  out.put("read_ms", milliseconds_value(info.read_time));
  out.put("check_ms", milliseconds_value(info.check_time));
  out.put("decide_ms", milliseconds_value(info.decide_time));
  out.put("run_folder", text_or_null(info.folder));
  out.put("seed", info.seed ? Value(static_cast<int64_t>(*info.seed)) : Value());
  out.put("target", report.history.header().target);
  out.put("workload", report.history.header().workload);
  for (const auto& [name, value] : more) out.put(std::string(name.text()).c_str(), value);
  return report::json_for_logs(pretty_json(out.take()));
}

}  // namespace assay
