// A space-time diagram: a vertical line for each node, one row for each event, and arrows for
// messages.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "results/report/drawings.h"
#include "results/report/markup.h"
#include "results/report/space_time_events.h"
#include "results/report/svg.h"

namespace assay::report {
namespace {

// The fallback colours are for the file that stands alone.
constexpr std::string_view kSpaceTimeStyle = R"css(<style>
.st-paper { fill: var(--paper, #fff); }
.st-text, .st-note { font: 11px system-ui, "DejaVu Sans", sans-serif; fill: var(--ink, #1b2128); }
.st-note { fill: var(--soft, #56616c); } .st-end { text-anchor: end; } .st-mid { text-anchor: middle; }
.st-strong { font-weight: 650; } .st-text.st-bad { fill: var(--bad, #b84c00); font-weight: 650; }
.st-follower { stroke: var(--follower, #9db3c6); stroke-width: 3; }
.st-candidate { stroke: var(--candidate, #e69f00); stroke-width: 4; }
.st-leader { stroke: var(--leader, #0072b2); stroke-width: 7; }
.st-down { stroke: var(--down, #56616c); stroke-dasharray: 2 4; }
.st-message { fill: none; stroke: var(--soft, #56616c); } .st-disturbed { stroke: var(--loss, #aa4499); stroke-dasharray: 5 3; }
.st-cross { fill: none; stroke: var(--bad, #b84c00); stroke-width: 2; } .st-dot { fill: var(--ink, #1b2128); }
.st-band { fill: var(--partition, #cc79a7); opacity: 0.15; }
</style>
)css";

class SpaceTime {
 public:
  SpaceTime(const std::vector<std::string>& nodes, const Trace& trace)
      : nodes_(nodes), trace_(trace), lifelines_(nodes.size()) {}

  std::string draw() {
    const double bottom = y_of(trace_.events.size());
    svg_.box({0, 0, width(), bottom + 30}, "st-paper");
    for (size_t node = 0; node < nodes_.size(); ++node)
      svg_.text({x_of(static_cast<int>(node)), 16}, nodes_[node], "st-text st-mid st-strong");
    for (const TraceEvent& event : trace_.before) change_state(event, kTop - kRow);
    for (size_t row = 0; row < trace_.events.size(); ++row)
      draw_event(trace_.events[row], y_of(row));
    for (size_t node = 0; node < nodes_.size(); ++node)
      extend_lifeline(static_cast<int>(node), bottom);
    svg_.text({8, bottom + 18},
              fmt::format("Time runs down, not to scale. Thick line: leader; orange: candidate; "
                          "dotted: down. "
                          "{} of {} messages are drawn; most heartbeats and repeats are left out.",
                          std::ranges::count(trace_.events, TraceKind::kMessage, &TraceEvent::kind),
                          trace_.messages),
              "st-note");
    return svg_.document(width(), bottom + 30,
                         "Messages, terms and crashes before the first anomaly", kSpaceTimeStyle);
  }

 private:
  static constexpr double kTop = 50, kRow = 16, kLeft = 120, kColumn = 110, kTextWidth = 640;

  struct Lifeline {
    double since = kTop - kRow;
    std::string_view style = "st-down";
  };

  static double x_of(int node) { return kLeft + kColumn * node; }
  static double y_of(size_t row) { return kTop + kRow * static_cast<double>(row); }
  double text_x() const { return x_of(static_cast<int>(nodes_.size()) - 1) + 50; }
  double width() const { return std::max(1000.0, text_x() + kTextWidth); }

  void draw_event(const TraceEvent& event, double y) {
    std::string_view style = "st-text st-strong";
    switch (event.kind) {
      case TraceKind::kMessage:
        draw_message(event, y);
        style = "st-note";
        break;
      case TraceKind::kRole:
      case TraceKind::kCrash:
        change_state(event, y);
        if (event.kind == TraceKind::kCrash && !event.disturbed) style = "st-text st-bad";
        break;
      case TraceKind::kFault:
        svg_.box({0, y - kRow / 2, width(), kRow}, "st-band");
        break;
      case TraceKind::kOperation:
      case TraceKind::kViolation:
        if (event.node >= 0) svg_.dot({x_of(event.node), y}, 6, "st-dot");
        style = "st-text st-bad";
        break;
    }
    svg_.text({70, y + 4}, fmt::format("{:.4f} s", to_seconds(event.time)), "st-note st-end");
    svg_.text({text_x(), y + 4}, shortened(event.text, 100), style, event.text);
  }

  void draw_message(const TraceEvent& message, double y) {
    // It leaves just below the last event that came before it was sent.
    const auto later = std::ranges::upper_bound(trace_.events, message.sent, {}, &TraceEvent::time);
    const double departure =
        std::min(y_of(static_cast<size_t>(later - trace_.events.begin())), y) - kRow * 0.7;
    const Point from{x_of(message.sender), departure};
    const double toward = message.node > message.sender ? 1 : -1;
    const Point to{x_of(message.node) - toward * (message.delivered ? 4 : 24), y};
    Path arrow;
    arrow.move(from).line(to);
    if (message.delivered)
      arrow.move({to.x - toward * 6, y - 4}).line(to).line({to.x - toward * 6, y + 3});
    svg_.path(arrow, message.disturbed ? "st-message st-disturbed" : "st-message", message.text);
    if (!message.delivered) cross(to, 3);
  }

  void change_state(const TraceEvent& event, double y) {
    extend_lifeline(event.node, y);
    std::string_view& style = lifelines_[event.node].style;
    if (event.kind == TraceKind::kCrash) {
      style = "st-down";
      return cross({x_of(event.node), y}, 6);
    }
    style = event.role == "leader"     ? "st-leader"
            : event.role == "follower" ? "st-follower"
                                       : "st-candidate";
    svg_.text({x_of(event.node) + 8, y + 4}, fmt::format("term {}", event.term),
              "st-text st-strong");
  }

  void extend_lifeline(int node, double y) {
    Lifeline& line = lifelines_[node];
    if (y > line.since) svg_.line({x_of(node), line.since}, {x_of(node), y}, line.style);
    line.since = y;
  }

  void cross(Point at, double size) {
    Path path;
    path.move({at.x - size, at.y - size}).line({at.x + size, at.y + size});
    path.move({at.x - size, at.y + size}).line({at.x + size, at.y - size});
    svg_.path(path, "st-cross");
  }

  const std::vector<std::string>& nodes_;
  const Trace& trace_;
  std::vector<Lifeline> lifelines_;
  Svg svg_;
};

}  // namespace

std::string space_time_diagram(const Report& report) {
  const Trace trace = select_trace(report);
  return trace.events.empty() ? "" : SpaceTime(report.history.header().nodes, trace).draw();
}

}  // namespace assay::report
