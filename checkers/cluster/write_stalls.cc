#include "checkers/cluster/write_stalls.h"

#include <algorithm>

#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

// A store that is out of memory or quota often still takes deletes.
bool stores_data(const Operation& op) { return demand::is_write(op) && op.f() != f::delete_; }

class WriteStallFinder {
 public:
  WriteStallFinder(const History& history, Nanos allowed)
      : allowed_(allowed), all_(history, stores_data), accepted_(history, [](const Operation& op) {
          return !demand::was_redirected(op) && stores_data(op);
        }) {
    for (size_t id = 0; id < history.size(); ++id)
      if (demand::was_decided(history[id]) && stores_data(history[id]))
        decided_.push_back(history[id].return_time());
    std::ranges::sort(decided_);
  }

  WriteStalls find(const std::vector<MajoritySpan>& spans) {
    auto next = decided_.begin();
    for (const MajoritySpan& span : spans) {
      for (; next != decided_.end() && *next < span.begin; ++next) running_ = {};
      const Offered offered{span, {all_, span}, {accepted_, span}};
      Nanos last = span.begin;
      for (; next != decided_.end() && *next <= span.end; last = *next++) {
        add(offered, last, *next, true);
        running_ = {};
      }
      add(offered, last, span.end, false);
    }
    return std::move(found_);
  }

 private:
  struct Offered {
    const MajoritySpan& span;
    demand::Demand all;
    demand::Demand accepted;
  };

  void add(const Offered& offered, Nanos from, Nanos to, bool decided) {
    std::optional<demand::Gap> gap = offered.all.within(from, to);
    const bool everywhere = gap && asked_every_member(*gap, offered.span);
    if (!everywhere) gap = offered.accepted.within(from, to);
    if (!gap) return;
    running_ += gap->length();
    found_.longest = std::max(found_.longest, running_);
    if (gap->length() > allowed_)
      found_.too_long.push_back(
          {*gap, decided && to - gap->end <= demand::kRetryPauseMax, everywhere});
  }

  bool asked_every_member(const demand::Gap& gap, const MajoritySpan& span) const {
    const auto late = all_.invoked_in(gap.end - (gap.end - gap.begin) / 2, gap.end);
    return std::ranges::all_of(span.members, [&](Symbol member) {
      return std::ranges::count(late, member, &demand::Load::Request::node) > 0;
    });
  }

  const Nanos allowed_;
  const demand::Load all_;
  const demand::Load accepted_;  // not redirected
  std::vector<Nanos> decided_;   // by any node
  Nanos running_;                // since the last decided write
  WriteStalls found_;
};

}  // namespace

WriteStalls find_write_stalls(const History& history, const std::vector<MajoritySpan>& spans,
                              Nanos allowed) {
  return WriteStallFinder(history, allowed).find(spans);
}

}  // namespace assay
