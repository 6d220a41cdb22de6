#include "results/report/list_divergence.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/history/txn_steps.h"
#include "results/report/html_elements.h"
#include "results/report/words.h"

namespace assay::report {
namespace {

constexpr size_t kDivergentReadsMax = 200;
constexpr size_t kCommonElementsShown = 2;
constexpr size_t kListElementMax = 20;

struct WitnessListRead {
  size_t reader;
  Value key, list;
};

std::vector<WitnessListRead> list_reads_of(const std::vector<Operation>& witness) {
  std::vector<WitnessListRead> reads;
  for (const Operation& op : witness) {
    const Value steps = op.result();
    if (op.type() != OpType::kOk || !is_list_of_steps(steps)) continue;
    for (const Value& step : steps.as_array()) {
      const Value::Array& parts = step.as_array();
      if (step_kind(step) == StepKind::kRead && parts[2].is_array() &&
          reads.size() < kDivergentReadsMax)
        reads.push_back({op.id(), parts[1], parts[2]});
    }
  }
  return reads;
}

std::optional<size_t> appender_of(const History& history, const Value& key, const Value& element) {
  const auto appends = [&](const Value& step) {
    return step_kind(step) == StepKind::kAppend && step.as_array()[1] == key &&
           step.as_array()[2] == element;
  };
  for (size_t id = 0; id < history.size(); ++id) {
    const Value steps = history[id].argument();
    if (is_list_of_steps(steps) && std::ranges::any_of(steps.as_array(), appends)) return id;
  }
  return std::nullopt;
}

std::string transaction_cell(const Operation& txn) {
  return cell(text_html(fmt::format("T{} (p{}{}{}{}, {})", txn.invoke_index(), txn.process().id,
                                    txn.node().empty() ? "" : " on ", txn.node().text(),
                                    via_text(txn), outcome_text(txn))));
}

}  // namespace

std::optional<ListDivergence> find_divergence(const History& history,
                                              const std::vector<Operation>& witness) {
  const std::vector<WitnessListRead> reads = list_reads_of(witness);
  for (auto a = reads.begin(); a != reads.end(); ++a) {
    for (auto b = a + 1; b != reads.end(); ++b) {
      if (!(a->key == b->key)) continue;
      const Value::Array &first = a->list.as_array(), &second = b->list.as_array();
      const auto [x, y] = std::mismatch(first.begin(), first.end(), second.begin(), second.end());
      if (x == first.end() || y == second.end()) continue;
      return ListDivergence{a->key,
                            static_cast<size_t>(x - first.begin()),
                            {{{a->reader, first, appender_of(history, a->key, *x)},
                              {b->reader, second, appender_of(history, b->key, *y)}}}};
    }
  }
  return std::nullopt;
}

std::string marked_list_text(const Value::Array& list, size_t index) {
  const size_t first = index - std::min(index, kCommonElementsShown);
  std::string text = first > 0 ? "[…," : "[";
  for (size_t i = first; i < index; ++i) text += value_text(list[i], kListElementMax) + ",";
  return fmt::format("{}»{}«{}]", text, value_text(list[index], kListElementMax),
                     index + 1 < list.size() ? ",…" : "");
}

std::string divergence_html(const History& history, const ListDivergence& divergence) {
  const size_t index = divergence.index;
  const size_t first = index - std::min(index, kCommonElementsShown);
  const size_t end = std::min(
      index + 3, std::max(divergence.reads[0].list.size(), divergence.reads[1].list.size()));
  std::string rows = element("th", "", "read by");
  for (size_t i = first; i < end; ++i) rows += element("th", "n", fmt::format("#{}", i + 1));
  rows = element("tr", "", rows + element("th", "", fmt::format("#{} appended by", index + 1)));
  for (const ListDivergence::Read& read : divergence.reads) {
    std::string cells = transaction_cell(history[read.reader]);
    for (size_t i = first; i < end; ++i) {
      const std::string value =
          i < read.list.size() ? text_html(value_text(read.list[i], kListElementMax)) : "";
      cells += number_cell(i == index ? element("mark", "", value) : value);
    }
    cells += read.writer ? transaction_cell(history[*read.writer]) : cell("no transaction");
    rows += element("tr", "", cells);
  }
  return figure(text_html(fmt::format("Two reads of key {} differ at element #{}",
                                      value_text(divergence.key, 60), index + 1)),
                element("table", "", rows), "divergence");
}

}  // namespace assay::report
