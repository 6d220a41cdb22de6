#include "harness/run/excerpt.h"

#include "checkers/history/vocabulary.h"

namespace assay {

bool Excerpt::take(const Op& line) {
  if (lines_.size() > lines_max_) return false;
  if (line.process.is_client()) {
    take_client(line);
    return false;
  }
  if (line.process == kNemesis) {
    invocations_.clear();
    succeeded_.clear();
    lines_.emplace(line.index, line);
    return true;
  }
  const auto sample = status_sample({.op = line});
  if (!sample || sample->term < 0) return false;
  const Symbol leader = sample->role == "leader" ? sample->node : sample->leader;
  if (leader.empty() || !leaders_.emplace(sample->term, leader).second) return false;
  lines_.emplace(line.index, line);
  return true;
}

void Excerpt::take_client(const Op& line) {
  if (line.type == OpType::kInvoke) {
    if (!succeeded_.contains({line.node, line.f})) invocations_[line.process] = line;
    return;
  }
  auto open = invocations_.extract(line.process);
  if (!open || line.type != OpType::kOk) return;
  const Op& invocation = open.mapped();
  if (!succeeded_.emplace(invocation.node, invocation.f).second) return;
  lines_.emplace(invocation.index, invocation);
  lines_.emplace(line.index, line);
}

const Checker* Excerpt::refuting(const HistoryHeader& header) const {
  HistoryBuilder builder;
  builder.set_header(header);
  for (const auto& [index, line] : lines_)
    if (!builder.add(line)) return nullptr;  // the final check reports it
  const History history = builder.build();
  for (const std::string& name : header.checkers) {
    const Checker* checker = find_checker(name);
    if (checker != nullptr && checker->refutes_excerpt(history)) return checker;
  }
  return nullptr;
}

}  // namespace assay
