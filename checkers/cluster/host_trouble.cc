#include "checkers/cluster/host_trouble.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

// Runnable threads per core, without those of the run's own nodes.
constexpr int64_t kOverloadPercent = 800;
// The count alone says little: recent kernels include threads that have just gone to sleep.
// A saturated host still idles for a few percent, while its threads wait for the disk.
constexpr int64_t kIdlePercentMax = 5;
// Of the periods of a CPU quota. Nodes that still got over half a core may have used it up
// themselves.
constexpr int64_t kThrottledPercent = 90, kStarvedCpuPercent = 50;
// The simulated disk and its caller take turns, and the caller's part of a call is not counted.
constexpr int64_t kBusyDiskPercent = 30;

// Whether one node's simulated disk was busy for most of the time.
bool has_busy_disk(const History& history, Nanos from, Nanos to) {
  struct Disk {
    Nanos sampled, busy;  // at its last line
    Nanos busy_within;  // the intervals between lines that count, as far as they are in [from, to]
  };
  std::map<std::string_view, Disk> disks;
  for (const auto& [line, position] : history.observations()) {
    if (line.f != f::usage || !line.value["simulated_disk"].is_int()) continue;
    const Nanos busy{std::max<int64_t>(0, line.value["simulated_disk"].as_int())};
    Disk& disk = disks[line.value.text_or("node", "")];
    if ((busy - disk.busy).count >= (line.time - disk.sampled).count / 100 * kBusyDiskPercent)
      disk.busy_within += std::max(Nanos{}, std::min(line.time, to) - std::max(disk.sampled, from));
    disk.sampled = line.time;
    disk.busy = busy;
  }
  return std::ranges::any_of(
      disks, [&](const auto& one) { return one.second.busy_within * 2 > to - from; });
}

}  // namespace

std::string slow_fsync(const History& history, Nanos from, Nanos to, Nanos pause_max) {
  Nanos fsync;
  for (const auto& [line, position] : history.observations()) {
    if (line.f != f::host) continue;
    // Lines repeat the latest fsync until the next one ends.
    const Nanos before = std::exchange(fsync, Nanos{line.value.int_or("fsync", 0)});
    if (fsync != before && fsync > pause_max && line.time >= from && line.time - fsync <= to)
      return fmt::format("an fsync on the host took {} at {}", format_duration(fsync),
                         format_point(line.time - fsync));
  }
  return "";
}

std::string host_trouble(const History& history, Nanos from, Nanos to, Nanos pause_max) {
  for (const HostStall& stall : host_stalls(history, pause_max))
    if (stall.end >= from && stall.begin <= to)
      return fmt::format("host stalled {} at {}", format_duration(stall.end - stall.begin),
                         format_point(stall.begin));
  if (std::string slow = slow_fsync(history, from, to, pause_max); !slow.empty()) return slow;
  int64_t load = 0, idle = 0, starved = 0, lines = 0;
  for (const auto& [line, position] : history.observations()) {
    if (line.f != f::host || line.time < from || line.time > to) continue;
    load += std::clamp<int64_t>(line.value.int_or("load_percent", 0), 0, INT32_MAX);
    load -= std::clamp<int64_t>(line.value.int_or("nodes_load_percent", 0), 0, INT32_MAX);
    idle += std::clamp<int64_t>(line.value.int_or("idle_percent", 0), 0, 100);
    starved += line.value.int_or("throttled_percent", 0) >= kThrottledPercent &&
               line.value.int_or("nodes_cpu_percent", 0) <= kStarvedCpuPercent;
    ++lines;
  }
  if (has_busy_disk(history, from, to))
    return "Assay's simulated disk was busy for most of that time";
  if (starved * 2 > lines) return "a CPU quota left the nodes at most half a core";
  if (lines == 0 || load / lines < kOverloadPercent || idle > kIdlePercentMax * lines) return "";
  return fmt::format("the host was overloaded, with {} runnable threads per core",
                     load / lines / 100);
}

}  // namespace assay
