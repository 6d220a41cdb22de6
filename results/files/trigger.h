// What a failure needs in order to show, as something that a run can leave out. See
// docs/failures.md.
#pragma once

#include <string>
#include <vector>

#include "checkers/base/json_fields.h"
#include "checkers/claims/disk_loss.h"
#include "checkers/claims/item_id.h"

namespace assay {

// Each member after the first narrows it.
struct Trigger {
  ItemId item{ItemKind::kFault};  // a fault, an action, an operation or a preset
  bool on_leader = false;
  std::string files = {};              // NOLINT(readability-redundant-member-init): optional
  FileHarm outcome = FileHarm::kLost;  // for those files

  bool operator==(const Trigger&) const = default;
  bool is_fault() const { return item.kind == ItemKind::kFault || item.kind == ItemKind::kAction; }
  std::string text() const;  // "power-loss that leaves zeros in wal/*"
};

// A failure shows after any of them.
using Triggers = std::vector<Trigger>;
std::string triggers_text(const Triggers& triggers);
void add_new_triggers(const Triggers& more, Triggers& triggers);

// The faults that a fault with this effect also is, narrowest first: a power loss kills its node,
// and a kill restarts it.
std::vector<FaultEffect> effects_within(FaultEffect effect);
// The plainest fault with one of those effects.
std::string_view required_fault_name(FaultEffect fault);
ItemId standard_fault(FaultEffect effect);
// Whether the trigger, apart from what narrows it, stands for this kind of fault.
bool names_fault(const Trigger& trigger, std::string_view kind, FaultEffect effect);

void fields(JsonFields& f, Trigger& x);

}  // namespace assay
