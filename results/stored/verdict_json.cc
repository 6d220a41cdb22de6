#include "results/stored/verdict_json.h"

#include <set>

#include "checkers/base/json_text.h"
#include "results/assessment/released.h"
#include "results/files/schema.h"
#include "results/stored/stored_forms.h"

namespace assay {
namespace verdict_form {
namespace {

using enum FieldPresence;

// In the order of the enumerators.
constexpr std::string_view kSafeties[] = {"valid", "vacuous", "unknown", "invalid"};
constexpr std::string_view kProgresses[] = {"not-due", "ok", "unknown", "blocked"};

// [first, second], of two members.
template <class T, class First, class Second>
struct PairForm {
  First T::*first;
  Second T::*second;

  Value write(const T& pair) const { return Value::pair(PlainForm().write(pair.*first), PlainForm().write(pair.*second)); }
  bool read(const Value& stored, T& pair) const {
    return stored.is_array() && stored.as_array().size() == 2 && PlainForm().read(stored.as_array()[0], pair.*first) &&
           PlainForm().read(stored.as_array()[1], pair.*second);
  }
  Value schema(const T& pair) const {
    const Value any = parsed_schema(R"({"type": "array", "minItems": 2, "maxItems": 2})");
    return std::is_same_v<First, Second> ? with_first_field(any, "items", PlainForm().schema(pair.*first)) : any;
  }
};

template <class T, class First, class Second>
auto list_of_pairs(First T::*first, Second T::*second) {
  return ListForm{PairForm<T, First, Second>{first, second}};
}

const auto kCount = described_as(R"({"type": "integer", "minimum": 0})");

void order_fields(JsonFields& f, LastOrder& x) {
  f.allow_no_others();
  f(kRequired, "before", x.before, "number of earlier steps omitted", kCount);
  f(kRequired, "start", x.start, "state before the first listed step");
  f(kRequired, "steps", x.steps, "[operation, resulting state]", list_of_pairs(&OrderStep::operation, &OrderStep::state));
  f(kSparse, "breaks", x.breaks, "the first operation that cannot be linearized", kCount);
  f(kSparse, "of", x.of, "the operations covered, if not all operations on the key");
}

void dependency_fields(JsonFields& f, Dependency& x) {
  f.allow_no_others();
  f(kRequired, "from", x.from, "", kCount);
  f(kRequired, "to", x.to, "", kCount);
  f(kRequired, "label", x.label);
}

void witness_fields(JsonFields& f, Witness& x, const History* history) {
  using Indexes = std::pair<int64_t, int64_t>;
  const auto indexes = [&] {
    std::vector<Indexes> all;
    for (const size_t id : x.operations)
      if (id < history->size()) all.emplace_back((*history)[id].invoke_index(), (*history)[id].return_index());
    return all;
  };
  f.allow_no_others();
  f(kRequired, "operations", x.operations, "zero-based positions of client operations, in invocation order, as everywhere in a witness",
    ListForm{kCount});
  f(kRequired, "text", x.lines);
  if (f.wants(history != nullptr))
    f.derived(kAlways, "indexes", indexes, "per operation: index of its invocation and of its completion (-1: none) in history.jsonl",
              list_of_pairs(&Indexes::first, &Indexes::second));
  f(kSparse, "last_order", x.order, "the last steps of a linearization of the longest linearizable prefix", OptionalForm{RecordForm{order_fields}});
  f(kSparse, "cycle", x.cycle, "dependencies between transactions", ListForm{RecordForm{dependency_fields}});
}

Value counts_value(const Verdict& verdict) {
  Value::Object members;
  std::set<std::string> names;
  for (const auto& [name, count] : verdict.counts) {
    std::string unique = name;
    for (int n = 2; !names.insert(unique).second; ++n) {
      unique = name + " (" + std::to_string(n) + ")";
    }
    members.emplace_back(Symbol(unique), count);
  }
  return Value::object(std::move(members));
}

// Paths are as Verdict::find takes them: from the root's children on.
void node_fields(JsonFields& f, Verdict& x, const std::string& path, const History* history) {
  using Fact = std::pair<std::string, std::string>;
  const auto take_counts = [&](const Value& counts) {  // of the schema's form
    for (const auto& [name, count] : counts.as_object()) x.counts.emplace_back(name.text(), count.as_int());
  };
  const RecordForm witness{[&](JsonFields& of, Witness& one) { witness_fields(of, one, history); }};
  const RecordForm child{[&](JsonFields& of, Verdict& one) {
    node_fields(of, one, path.empty() ? one.name : path + "/" + one.name, history);
  }};
  f.derived(kRequired, "path", [&] { return path; }, "checker names below the root, joined by /");
  f(kRequired, "name", x.name);
  f.derived(kRequired, "word", [&] { return to_string(x.word()); }, "verdict",
            described_as(R"({"enum": ["valid", "invalid", "unknown", "vacuous", "blocked"]})"));
  f(kRequired, "safety", x.safety, "",
    described_as(named_form<Safety>(kSafeties), R"({"enum": ["valid", "vacuous", "unknown", "invalid"]})"));
  f(kRequired, "progress", x.progress, "",
    described_as(named_form<Progress>(kProgresses), R"({"enum": ["not-due", "ok", "unknown", "blocked"]})"));
  f(kRequired, "reason", x.reason);
  f.through(kRequired, "counts", [&] { return counts_value(x); }, take_counts, "",
            described_as(R"({"type": "object", "additionalProperties": {"type": "integer"}})"));
  f(kRequired, "facts", x.facts, "[name, text]", list_of_pairs(&Fact::first, &Fact::second));
  f(kSparse, "witness", x.witness, "", OptionalForm{witness});
  f(kSparse, "anomalies", x.anomalies, "where and when each violation showed");
  f(kSparse, "faults", x.faults, "what the faults of each kind did");
  f(kSparse, "exercised", x.exercised, "the items of a certificate's test plan that the run tested");
  f(kSparse, "excuses", x.excuses, "observations that a cause outside the store explains");
  f(kSparse, "unchecked", x.unchecked, "recorded facts that no check covered");
  f(kRequired, "children", x.children, "", ListForm{described_as(child, R"({"$ref": "#/$defs/node"})")});
}

auto tree(const History* history) {
  return RecordForm{[history](JsonFields& f, Verdict& x) { node_fields(f, x, "", history); }};
}

}  // namespace
}  // namespace verdict_form

Value verdict_schema() {
  const Value root = parsed_schema(R"({"type": "object", "required": ["format", "version"],
      "properties": {"format": {"const": "assay-verdict"}, "version": {"const": 1}}, "$ref": "#/$defs/node"})");
  Value::Object members = root.as_object();
  members.emplace_back(Symbol("$defs"), Value::object({{Symbol("node"), verdict_form::tree(nullptr).schema(Verdict())}}));
  return Value::object(std::move(members));
}

std::string verdict_to_json(const Verdict& verdict, const History* history) {
  const Value tree = with_first_field(verdict_form::tree(history).write(verdict), "version", 1);
  return pretty_json(with_first_field(tree, "format", "assay-verdict"));
}

Result<Verdict> verdict_from_json(std::string_view text, const std::string& name) {
  Result<Value> value = parse_json(text, name);
  if (!value) return value.error();
  if (Result<void> valid = validate_form(*value, "verdict", text, name); !valid)
    return valid.error();
  Verdict verdict;
  verdict_form::tree(nullptr).read(*value, verdict);
  upgrade_released_verdict(verdict);
  return verdict;
}

}  // namespace assay
