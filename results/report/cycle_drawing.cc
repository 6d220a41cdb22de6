#include <algorithm>

#include "checkers/base/formatting.h"
#include "results/report/drawings.h"
#include "results/report/markup.h"
#include "results/report/svg.h"
#include "results/report/words.h"

namespace assay::report {
namespace {

constexpr size_t kCycleRowsMax = 12;
constexpr double kCycleLeft = 44;  // room for the edge that closes the cycle
constexpr double kCycleBox = 30, kCyclePitch = 62, kCycleNameWidth = 150;

void draw_transaction(Svg& svg, const Operation& txn, const Box& box) {
  const std::string steps = operation_text(txn, 40);
  const auto room = static_cast<size_t>((box.width - kCycleNameWidth - 8) / text_width("x", 12));
  svg.box(box, fmt::format("o-{}", to_string(txn.type())),
          steps + ", " + outcome_text(txn) + via_text(txn), 4);
  const std::string node = txn.node().empty() ? "" : " on " + shortened(txn.node().text(), 6);
  svg.text({box.x + 8, box.y + 19},
           shortened(fmt::format("T{}  p{}{}", txn.invoke_index(), txn.process().id, node), 21),
           "label strong");
  svg.text({box.x + kCycleNameWidth, box.y + 19}, shortened(steps, room), "operation");
}

}  // namespace

std::string cycle_drawing(const Report& report, double width) {
  if (report.witness.verdict == nullptr) return "";
  const std::vector<Dependency>& cycle = report.witness.verdict->witness->cycle;
  const auto is_missing = [&](const Dependency& edge) {
    return edge.from >= report.history.size();
  };
  if (cycle.empty() || std::ranges::any_of(cycle, is_missing)) return "";
  Svg svg;
  const size_t rows = std::min(cycle.size(), kCycleRowsMax);
  const double x = kCycleLeft + 24;
  double y = 4;
  for (size_t row = 0; row < rows; ++row, y += kCyclePitch) {
    draw_transaction(svg, report.history[cycle[row].from],
                     {kCycleLeft, y, width - kCycleLeft - 4, kCycleBox});
    std::string label = shortened(cycle[row].label, 80);
    Path arrow;
    arrow.move({x, y + kCycleBox});
    if (row + 1 < rows) {
      arrow.line({x, y + kCyclePitch - 2});
    } else {
      const double below = y + kCyclePitch - 10, first = 4 + kCycleBox / 2;
      arrow.line({x, below}).line({12, below}).line({12, first}).line({kCycleLeft - 2, first});
      if (rows < cycle.size()) label += fmt::format(", and {} more edges", cycle.size() - rows);
    }
    svg.path(arrow, "arrow");
    svg.text({x + 10, y + kCycleBox + 19}, label, "bad");
  }
  return svg.finish(width, y, "A cycle of transactions, each of which must precede the next");
}

}  // namespace assay::report
