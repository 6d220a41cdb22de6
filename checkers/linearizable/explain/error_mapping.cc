#include "checkers/linearizable/explain/error_mapping.h"

#include "checkers/witness/words.h"

namespace assay::linearizable {

std::string error_mapping_sentence(FailedOperations failed, ShrinkLimits limits) {
  constexpr std::ptrdiff_t kNear = 200, kTriedAlone = 30;
  constexpr uint64_t kWorkForOne = 2'000'000;
  std::vector<uint32_t>& near = failed.all;
  if (near.empty()) return std::string(kIndependent) + ": no operation near the witness failed";
  if (std::ssize(near) > kNear) near.erase(near.begin(), near.end() - kNear);
  const Outcome outcome = failed.judge_with(near, limits);
  if (outcome == Outcome::kInvalid)
    return std::string(kIndependent) + ": the violation remains with " +
           counted(near.size(), "failed operation", "failed operations") +
           " near the witness treated as indeterminate";
  if (outcome == Outcome::kUnknown)
    return "dependence on your error mapping was not decided within the time budget";
  limits.work_max = kWorkForOne;
  for (auto one = near.rbegin(); one != near.rend() && one - near.rbegin() < kTriedAlone; ++one)
    if (failed.judge_with({*one}, limits) == Outcome::kValid) return failed.rests_on(*one);
  return "assumes that failed operations had no effect, but depends on no single failure near the "
         "witness";
}

}  // namespace assay::linearizable
