// A fault of the links between nodes, in the shapes of a partition: it only says how links are
// struck and restored.
#pragma once

#include "nemesis/nemesis.h"

namespace assay {

struct LinkActions {
  std::string kind;
  const char* links_name;  // what a start's completion calls the links
  std::function<void(const Op& start, const std::vector<Cut>&, Callback<Effect>)> strike;
  std::function<void(Callback<Effect>)> restore;
  const char* default_shape = "one";  // "all" is every link
};

// `deck` holds the shapes that are drawn if the options name none.
std::unique_ptr<NemesisRun> run_link_fault(Cluster& cluster, NemesisOptions options,
                                           const std::vector<std::string_view>& deck,
                                           LinkActions actions);

}  // namespace assay
