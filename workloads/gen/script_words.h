// The words of a script's fault steps, for the script's parser and for nemesis/.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace assay {

// What a step says besides the nodes that it names.
enum class FaultStepArguments : uint8_t { kNone, kSides, kDelay, kMessageRule, kCustomFault };

// In a history the steps are the starts and stops of vocabulary.h, so that checkers see the faults.
struct NemesisWord {
  std::string_view word;
  std::string_view kind;
  bool starts;
  std::array<std::string_view, 2> nodes = {};  // the members that name nodes
  FaultStepArguments arguments = FaultStepArguments::kNone;
};

inline constexpr NemesisWord kNemesisWords[] = {
    {"cut", "partition", true, {"from", "to"}},
    {"heal", "partition", false},
    {"split", "partition", true, {}, FaultStepArguments::kSides},
    {"kill", "kill", true, {"node"}},
    {"start", "kill", false, {"node"}},
    {"pause", "pause", true, {"node"}},
    {"resume", "pause", false, {"node"}},
    {"delay", "delay", true, {"from", "to"}, FaultStepArguments::kDelay},
    {"undelay", "delay", false},
    {"messages", "messages", true, {}, FaultStepArguments::kMessageRule},
    {"restore-messages", "messages", false},
    {"begin", "", true, {"node"}, FaultStepArguments::kCustomFault},
    {"end", "", false, {"node"}, FaultStepArguments::kCustomFault},
};

// nullptr if there is none.
constexpr const NemesisWord* find_nemesis_word(std::string_view word) {
  for (const NemesisWord& known : kNemesisWords)
    if (known.word == word) return &known;
  return nullptr;
}

}  // namespace assay
