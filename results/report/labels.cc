#include "results/report/labels.h"

#include "checkers/base/formatting.h"
#include "checkers/history/spaces.h"
#include "checkers/witness/facts.h"
#include "results/report/run_facts.h"
#include "results/report/witness_context.h"

namespace assay::report {
namespace {

struct DisplayLabel {
  std::string_view name;
  std::string_view label;
};

constexpr DisplayLabel kDisplayLabels[] = {
    // Facts that any checker may report.
    {fact::kCouldHaveBeenCaught, "exposure"},
    {fact::kRemedy, "what to try"},
    {fact::kRestsOn, "assumptions"},
    {fact::kWeaker, "weaker guarantees"},
    // Rows of a run, and what a suite explores.
    {kEpisodeRow, "scenario"},
    {kFillRow, "preloaded"},
    {kFailedCallSpace, "injected I/O errors"},
    {kPairSpace, "combinations of faults"},
    {kMomentSpace, "log triggers"},
    // Linearizability.
    {"cannot be weakened", "operations needed for the violation"},
    {"configurations", "search states"},
    {"configurations at once", "peak search states"},
    {"event reached", "last event searched"},
    {"illegal edits", "self-check: deliberate errors"},
    {"illegal edits caught", "self-check: deliberate errors detected"},
    {"largest key", "most operations on one key"},
    {"reads not claimed", "reads not claimed to be linearizable"},
    {"reads of values that nobody wrote", "reads of values never written"},
    {"unknown writes", "indeterminate writes"},
    // Cluster.
    {"answered ok", "acknowledged without a majority"},
    {"chain hashes compared", "log hashes compared"},
    {"changes ok after the last heal", "writes ok after the last heal"},
    {"exits expected", "expected exits"},
    {"exits unexpected", "unexpected exits"},
    {"final ok", "final operations ok"},
    {"heal to first ok ms", "time from heal to first ok operation (ms)"},
    {"longest gap ms", "longest unavailability (ms)"},
    {"longest write gap ms", "longest unavailability for writes (ms)"},
    {"operations asked there", "operations sent to minority nodes"},
    {"reads on nodes cut off", "reads on isolated nodes"},
    {"spans of a node cut off from every majority", "intervals with a node in a minority"},
    {"threshold faults_bitten", "faults that must take effect (threshold faults_bitten)"},
    {"unknown changes", "indeterminate writes"},
    // Versions and watches.
    {"answers with a token", "responses with a version token"},
    {"answers with the store's revision", "responses with the store's revision"},
    {"cases", "violations"},
    {"changes known", "known writes"},
    {"changes missing", "missing events"},
    {"changes told", "events delivered"},
    {"cut", "disconnected"},
    {"guarded writes", "conditional writes"},
    {"guarded writes accepted", "conditional writes accepted"},
    {"guards accepted", "conditional writes accepted"},
    {"judged", "checked"},
    {"judged by what they read", "writes checked against the preceding read"},
    {"reads compared with those before in their session",
     "reads compared with earlier reads in their session"},
    // Invariants.
    {"before all were set up", "reads before setup finished"},
    {"belief overlap", "overlapping lock holders"},
    {"belief overlaps", "overlapping lock holders"},
    {"cut off by the end", "unfinished at the end of the run"},
    {"ended ok", "succeeded"},
    {"ended unknown", "indeterminate"},
    {"given up", "abandoned"},
    {"holders gone", "locks abandoned by their holder"},
    {"holds", "lock acquisitions"},
    {"intents", "logical updates"},
    {"invalid intents", "invalid logical updates"},
    {"keys read in the end", "keys in the final read"},
    {"looked again and left it", "dropped after a re-read"},
    {"looks at all accounts", "reads of all accounts"},
    {"most attempts", "maximum attempts"},
    {"most objects", "maximum object count"},
    {"most wanted", "maximum desired count"},
    {"ms blocked", "time blocked (ms)"},
    {"retries with the token alone", "retries with the conflict's token and no re-read"},
    {"writes under a fence number", "writes with a fencing token"},
    {"wrong sums", "wrong totals"},
};

// For names that start with a fault, an operation or a measurement.
constexpr DisplayLabel kSuffixLabels[] = {
    {" bit", " took effect"},
    {" median us", " median latency (us)"},
    {" ms", " (ms)"},
};

}  // namespace

std::string display_label(std::string_view name) {
  for (const auto& [known, label] : kDisplayLabels) {
    if (name == known) return std::string(label);
  }
  for (const auto& [suffix, label] : kSuffixLabels) {
    if (name.ends_with(suffix))
      return fmt::format("{}{}", name.substr(0, name.size() - suffix.size()), label);
  }
  return std::string(name);
}

}  // namespace assay::report
