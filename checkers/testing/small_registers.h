// Histories of one register that are small enough for brute force.
#pragma once

#include <map>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/testing/oracles.h"
#include "checkers/testing/test_history.h"

namespace assay::small_registers {

struct Shape {
  bool unique = true;  // no value is written twice
  bool cas = false;
  uint64_t old_percent =
      0;  // of the reads return any earlier state; without them it is linearizable
};

// Each call takes effect as it begins. The last one is a final read.
inline std::string draw_script(const Shape& shape, Rng& rng) {
  std::string script;
  std::vector<std::string> states{"null"};
  std::map<int, std::string> answers;
  for (int process = 0; process < 12; ++process) {
    const std::string next = std::to_string(shape.unique ? process : rng.below(3));
    const auto call = [&](const std::string& op, const char* type, const std::string& result) {
      script += fmt::format("{} invoke {}\n", process, op);
      answers[process] = fmt::format("{} {} {} {}\n", process, type, op, result);
    };
    if (rng.chance(1, 2)) {
      call("read k", "ok",
           rng.chance(shape.old_percent, 100) ? states[rng.below(states.size())] : states.back());
    } else {
      call(shape.cas && rng.chance(1, 3) ? fmt::format("cas k [{},{}]", states.back(), next)
                                         : "write k " + next,
           rng.chance(1, 6) ? "info" : "ok", "");
      states.push_back(next);
    }
    for (auto& [other, answer] : answers)
      if (rng.chance(1, 2)) script += std::exchange(answer, "");
  }
  for (const auto& [process, answer] : answers) script += answer;
  return script + "99 invoke read k phase=final\n99 ok read k " + states.back() + "\n";
}

inline bool is_linearizable(const History& history) {
  return linearizable::BruteForce().valid(
      linearizable::key_history(history, linearizable::group_by_key(history).front()));
}

}  // namespace assay::small_registers
