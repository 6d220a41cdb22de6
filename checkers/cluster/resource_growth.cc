#include "checkers/cluster/resource_growth.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"

namespace assay::resource_growth {
namespace {

struct Resource {
  const char* member;  // of a usage line
  const char* title;
  int64_t unit;
  const char* unit_name;
  int64_t units_min;  // less growth is noise
};
constexpr Resource kResources[] = {{"memory", "memory", 1 << 20, " MiB", 8},
                                   {"descriptors", "open descriptors", 1, "", 8},
                                   {"disk", "disk use", 1 << 20, " MiB", 16}};

// The first period is the warm-up. Minima ignore the sawtooth of garbage collection and compaction.
constexpr int64_t kPeriods = 5;
using Minima = std::array<int64_t, kPeriods>;

std::optional<Minima> minima_of(const std::vector<const Op*>& samples, const Resource& resource) {
  const Nanos begin = samples.front()->time;
  const Nanos period = (samples.back()->time - begin) / kPeriods;
  Minima minima;
  minima.fill(INT64_MAX);
  for (const Op* sample : samples) {
    const int64_t amount = sample->value.int_or(resource.member, -1);
    int64_t& least = minima[std::clamp<int64_t>((sample->time - begin) / period, 0, kPeriods - 1)];
    if (amount >= 0) least = std::min(least, amount);
  }
  if (std::count(minima.begin() + 1, minima.end(), INT64_MAX) > 0) return std::nullopt;
  return minima;
}

// Every period has to contribute, so that one step, or growth that levels off, is not reported.
bool keeps_growing(const Minima& minima, const Resource& resource) {
  const int64_t growth = minima.back() - minima[1];
  if (growth < std::max(resource.units_min * resource.unit, minima[1] / 10)) return false;
  for (size_t i = 2; i < minima.size(); ++i)
    if (minima[i] - minima[i - 1] <= growth / 8) return false;
  return true;
}

}  // namespace
}  // namespace assay::resource_growth

namespace assay {

std::vector<std::string> growing_resources(const History& history) {
  using namespace resource_growth;
  std::map<std::pair<std::string_view, int64_t>, std::vector<const Op*>> processes;
  for (const Observation& line : history.observations())
    if (const Value& sample = line.op.value; line.op.f == f::usage && sample["node"].is_string())
      processes[{sample["node"].as_text(), sample.int_or("pid", 0)}].push_back(&line.op);
  std::vector<std::string> lines;
  for (const auto& [process, samples] : processes) {
    const Nanos span = samples.back()->time - samples.front()->time;
    if (span < kGrowthSpanMin) continue;
    for (const Resource& resource : kResources) {
      const auto minima = minima_of(samples, resource);
      if (!minima || !keeps_growing(*minima, resource)) continue;
      lines.push_back(fmt::format("{} of {}: from {} to {}{} in {} s", resource.title,
                                  process.first, (*minima)[1] / resource.unit,
                                  minima->back() / resource.unit, resource.unit_name,
                                  span / kPeriods * (kPeriods - 2) / seconds(1)));
    }
  }
  return lines;
}

}  // namespace assay
