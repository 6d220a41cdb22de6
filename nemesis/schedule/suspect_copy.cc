#include "nemesis/schedule/suspect_copy.h"

#include "nemesis/schedule/node_roles.h"

namespace assay {

SuspectCopy::SuspectCopy(EpisodeScript& script, std::string node, const NodeGroup& group,
                         const EpisodeFault* cut, const EpisodeFault* crash)
    : script_(script),
      node_(std::move(node)),
      laggards_(selector_text(NodeRole::kLaggards, group.name)),
      cut_(cut),
      crash_(crash) {}

void SuspectCopy::leave_others_behind() {
  if (cut_ != nullptr) script_.push_back({.fault = cut_->kind(), .node = laggards_});
}

void SuspectCopy::rely_on_it(const std::string& fault) {
  using enum StepVerb;
  const std::string side = cut_ == nullptr ? node_ : node_ + "+" + laggards_;
  if (crash_ != nullptr) script_.push_back({.fault = crash_->kind(), .node = node_});
  if (cut_ != nullptr) script_.push_back({.fault = cut_->kind(), .node = side, .replaces = true});
  script_.insert(script_.end(), {{kNormalLoad}, {.verb = kReads, .node = side}});
  if (crash_ == nullptr) script_.push_back({kAwaitServed});
  if (!fault.empty()) script_.push_back({kEnd, fault});
  if (crash_ != nullptr) script_.push_back({kEnd, crash_->kind()});
  script_.push_back({.verb = kAwaitWrites, .count = kFewWrites});
}

}  // namespace assay
