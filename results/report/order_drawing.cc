#include "results/report/order_drawing.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/witness/serving_node.h"
#include "results/report/markup.h"
#include "results/report/words.h"

namespace assay::report {
namespace {

constexpr double kTitleRow = 20;
constexpr double kCellHeight = 52;
constexpr double kCellGap = 14;  // room for an arrow
constexpr double kRowSpace = 8;
constexpr int kCellsPerRow = 5;
constexpr size_t kStepsMax = 18;
constexpr size_t kTitleMax = 200;

std::string cut_to(std::string_view text, double width, double size) {
  const auto room = static_cast<size_t>(std::max(1.0, width / text_width("x", size)));
  return shortened(text, room);
}

void draw_cross(Svg& svg, Point at, double r) {
  Path path;
  path.move({at.x - r, at.y - r}).line({at.x + r, at.y + r});
  path.move({at.x + r, at.y - r}).line({at.x - r, at.y + r});
  svg.path(path, "cross");
}

struct Cell {
  std::string head, what, state;  // three lines
  std::string title;
  bool breaks = false;
};

std::string whose(const Operation& o) {
  std::string out = "p" + std::to_string(o.process().id);
  if (!o.node().empty()) out += " on " + asked_node_text(o);
  return out;
}

std::string says(const std::string& state) { return state.empty() ? "" : "state: " + state; }

Cell cell_of(const Operation& o, size_t number, const std::string& state) {
  const bool unknown = is_open(o);
  return {.head = std::to_string(number) + ". " + whose(o),
          .what = operation_text(o, 24) + (o.type() == OpType::kFail ? ", failed" : ""),
          .state = says(state),
          .title = whose(o) + ": " + operation_text(o, 80) + ", " + outcome_text(o) +
                   (unknown ? ": assumed to have taken effect" : "") + ", index " +
                   std::to_string(o.invoke_index()) +
                   (state.empty() ? "" : "; then " + shortened(state, kTitleMax))};
}

std::vector<Cell> cells_of(const LastOrder& order, const History& history) {
  std::vector<Cell> cells;
  const bool first = order.before == 0;
  cells.push_back({.head = first ? "initial state" : "after " + counted(static_cast<int64_t>(order.before), "step", "steps"),
                   .what = order.start.empty() ? "state" : order.start,
                   .state = "",
                   .title = shortened(order.start, kTitleMax)});
  for (size_t i = 0; i < std::min(order.steps.size(), kStepsMax); ++i) {
    const auto& [operation, state] = order.steps[i];
    if (operation < history.size()) {
      cells.push_back(cell_of(history[operation], order.before + i + 1, state));
    }
  }
  if (order.breaks && *order.breaks < history.size()) {
    Cell cell = cell_of(history[*order.breaks], 0, "");
    cell.head = whose(history[*order.breaks]);
    cell.state = "not linearizable";
    cell.breaks = true;
    cells.push_back(std::move(cell));
  }
  return cells;
}

void draw_cell(Svg& svg, const Cell& cell, const Box& box, bool start) {
  svg.box(box, cell.breaks ? "step breaks" : start ? "step start" : "step", cell.title, 4);
  const double room = box.width - 14;
  const double left = box.x + 7;
  svg.text({left, box.y + 14}, cut_to(cell.head, room - (cell.breaks ? 16 : 0), 10.5), "tick");
  svg.text({left, box.y + 30}, cut_to(cell.what, room, 12.5), "operation", cell.title);
  if (!cell.state.empty()) {
    svg.text({left, box.y + 45}, cut_to(cell.state, room, 11), cell.breaks ? "bad" : "label");
  }
  if (cell.breaks) draw_cross(svg, {box.x + box.width - 12, box.y + 11}, 4.5);
}

std::string title_of(const LastOrder& order) {
  std::string out = "Longest linearizable prefix";
  if (!order.of.empty()) out += " of " + shortened(order.of, 60);
  if (order.before > 0) {
    out += ", last " + std::to_string(order.steps.size()) + " of " +
           grouped(static_cast<int64_t>(order.before + order.steps.size())) + " steps";
  }
  return out + ", with the state after each step";
}

constexpr double kLabelledMin = 16;  // px
constexpr double kSharedMin = 48;    // px for "… → 0"
constexpr double kStateSize = 11.5;
constexpr std::string_view kThen = " → ";

struct StateBox {
  double left = 0, right = 0;
  std::vector<std::string_view> states;
};

// A state that is too brief for a label shares the next one's box. Leaving it out would show steps
// that the order does not have.
std::vector<StateBox> state_boxes(const std::vector<StateSpan>& spans, double end, const Axis& axis) {
  const auto is_narrow = [](const StateBox& box) {
    return box.right - box.left < (box.states.size() > 1 ? kSharedMin : kLabelledMin);
  };
  std::vector<StateBox> boxes;
  for (size_t i = 0; i < spans.size(); ++i) {
    if (boxes.empty() || !is_narrow(boxes.back())) boxes.push_back({.left = axis.x(spans[i].from)});
    boxes.back().right = i + 1 < spans.size() ? axis.x(spans[i + 1].from) : end;
    boxes.back().states.push_back(spans[i].state);
  }
  while (boxes.size() > 1 && is_narrow(boxes.back())) {
    const StateBox last = std::move(boxes.back());
    boxes.pop_back();
    boxes.back().right = last.right;
    boxes.back().states.insert(boxes.back().states.end(), last.states.begin(), last.states.end());
  }
  return boxes;
}

// As many of the last states as fit.
std::string states_label(const std::vector<std::string_view>& states, double width) {
  std::string label;
  for (auto first = states.begin(); first != states.end(); ++first) {
    label = fmt::format("{}{}", first == states.begin() ? "" : "… → ", fmt::join(first, states.end(), kThen));
    if (text_width(label, kStateSize) <= width) return label;
  }
  return cut_to(label, width, kStateSize);
}

}  // namespace

double draw_order(Svg& svg, const LastOrder& order, const History& history, const Box& area) {
  const std::vector<Cell> cells = cells_of(order, history);
  svg.text({area.x, area.y + 13}, cut_to(title_of(order), area.width, 11.5), "label strong");
  const double pitch = (area.width + kCellGap) / kCellsPerRow;
  for (size_t i = 0; i < cells.size(); ++i) {
    const auto row = static_cast<double>(i / kCellsPerRow);
    const auto column = static_cast<double>(i % kCellsPerRow);
    const Box box{area.x + column * pitch,
                  area.y + kTitleRow + row * (kCellHeight + kRowSpace), pitch - kCellGap,
                  kCellHeight};
    draw_cell(svg, cells[i], box, i == 0);
    if (i + 1 == cells.size() || column + 1 == kCellsPerRow) continue;
    Path arrow;
    const double y = box.y + kCellHeight / 2;
    arrow.move({box.x + box.width + 1, y}).line({box.x + pitch - 1, y});
    svg.path(arrow, "arrow next");
  }
  const auto rows = static_cast<double>((cells.size() + kCellsPerRow - 1) / kCellsPerRow);
  return kTitleRow + rows * (kCellHeight + kRowSpace);
}

void draw_states(Svg& svg, const std::vector<StateSpan>& spans, double until, const Axis& axis,
                 const Box& lane) {
  svg.box(lane, "lane");
  const double end = axis.x(until);
  for (const StateBox& box : state_boxes(spans, end, axis)) {
    const double width = box.right - box.left;
    if (width < 1) continue;
    const std::string title = shortened(fmt::format("{}", fmt::join(box.states, kThen)), kTitleMax);
    svg.box({box.left, lane.y + 2, width, lane.height - 4}, "state", title, 3);
    if (width < kLabelledMin) continue;
    svg.text({box.left + 5, lane.y + lane.height / 2 + 4}, states_label(box.states, width - 8),
             "label strong", title);
  }
  draw_cross(svg, {std::min(end + 6, lane.x + lane.width - 5), lane.y + lane.height / 2}, 4.5);
}

}  // namespace assay::report
