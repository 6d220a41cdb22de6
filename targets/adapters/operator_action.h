// How every adapter declares an action.
#pragma once

#include <string>
#include <utility>

#include "targets/api/target.h"

namespace assay {

inline OwnFault operator_action(std::string kind, std::string summary, std::string victim = "one") {
  return {.kind = std::move(kind),
          .summary = std::move(summary),
          .lasts = false,
          .traits = {.may_stop = MayStop::kNever, .action = ActionTraits{.once = false}},
          .victims = {std::move(victim)}};
}

}  // namespace assay
