// The one name that each fault's file gives to the registry.
#pragma once

#include "nemesis/nemesis.h"

// One line per fault, in the order in which they are shown.
#define ASSAY_NEMESES(X) \
  X(partition_nemesis)   \
  X(pause_nemesis)       \
  X(kill_nemesis)        \
  X(delay_nemesis)       \
  X(loss_nemesis)        \
  X(rate_nemesis)        \
  X(reset_nemesis)       \
  X(disconnect_nemesis)  \
  X(stall_nemesis)       \
  X(power_loss_nemesis)  \
  X(disk_error_nemesis)  \
  X(disk_full_nemesis)  \
  X(disk_delay_nemesis) \
  X(freeze_nemesis)      \
  X(crash_loop_nemesis)  \
  X(starve_nemesis)      \
  X(memory_limit_nemesis)      \
  X(clock_nemesis)      \
  X(membership_nemesis) \
  X(upgrade_nemesis)    \
  X(messages_nemesis)   \
  X(corruption_nemesis) \
  X(disk_error_point_nemesis) \
  X(crash_point_nemesis) \
  X(power_loss_point_nemesis) \
  X(restart_nemesis) \
  X(thread_stall_nemesis)

namespace assay {

#define ASSAY_ENTRY(name) const Nemesis& name();
ASSAY_NEMESES(ASSAY_ENTRY)
#undef ASSAY_ENTRY

}  // namespace assay
