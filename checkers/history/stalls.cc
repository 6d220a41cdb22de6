#include "checkers/history/stalls.h"

#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/history/line_fields.h"

namespace assay {

void fields(JsonFields& f, RecordedStall& x) {
  using enum FieldPresence;
  f(kAlways, "node", x.node);
  f(kAlways, "function", x.function);
  f(kAlways, "offset", x.offset, "in bytes from the function's entry");
  f(kAlways, "for", x.span, "in ns", RangeForm{0, seconds(3600).count});
  f(kAlways, "rare", x.is_rare);
}

Value stall_to_value(Symbol node, const ThreadStall& stall) {
  return PlainForm().write(RecordedStall{stall, node});
}

std::vector<RecordedStall> thread_stalls(const History& history) {
  const Symbol wanted(kStallLine);
  std::vector<RecordedStall> stalls;
  for (const auto& [line, position] : history.observations())
    if (line.f == wanted)
      stalls.emplace_back(read_json_as<RecordedStall>(line.value)).time = line.time;
  if (stalls.empty()) return stalls;
  for (const FaultInterval& fault : fault_intervals(history))
    for (RecordedStall& stall : stalls)
      if (fault.effect == FaultEffect::kThreadStall && stall.time <= fault.healed_at)
        stall.span = std::min(stall.span, fault.healed_at - stall.time);
  return stalls;
}

std::string stall_site(const ThreadStall& stall) {
  return stall.offset == 0 ? stall.function : fmt::format("{}+{:#x}", stall.function, stall.offset);
}

std::string stall_line(const ThreadStall& stall) {
  return fmt::format("assay: thread stalled in {} for {}ms{}{}", stall.function, to_ms(stall.span),
                     stall.is_rare ? ", " : "", stall.is_rare ? kRareStallWords : "");
}

std::vector<FaultInterval> with_actual_stalls(const History& history,
                                              const std::vector<FaultInterval>& faults) {
  constexpr Nanos kGapMin = milliseconds(500);  // no progress is due in less
  const std::vector<RecordedStall> stalls = thread_stalls(history);
  std::vector<FaultInterval> actual;
  for (const FaultInterval& fault : faults) {
    if (fault.effect != FaultEffect::kThreadStall) {
      actual.push_back(fault);
      continue;
    }
    std::map<Symbol, size_t> latest;  // in `actual`
    for (const RecordedStall& stall : stalls) {
      if (stall.time < fault.asked || stall.time > fault.healed_at) continue;
      const auto [slot, is_first] = latest.try_emplace(stall.node);
      if (is_first || stall.time - actual[slot->second].end >= kGapMin) {
        slot->second = actual.size();
        FaultInterval& added = actual.emplace_back(fault);
        added.victims = {stall.node};
        added.asked = added.begin = added.end = stall.time;
      }
      FaultInterval& one = actual[slot->second];
      one.end = one.healed_at = std::max(one.end, stall.time + stall.span);
    }
  }
  return actual;
}

}  // namespace assay
