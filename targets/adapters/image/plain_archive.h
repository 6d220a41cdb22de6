// Distributions ship versions of skopeo that can neither read a compressed `docker save` archive
// nor talk to a current Docker engine. Such an image goes through a temporary, plain archive.
#pragma once

#include <string>

#include "checkers/base/error.h"
#include "targets/agent/fd.h"

namespace assay {

struct ReadableImage {
  std::string name;  // for skopeo; valid for as long as this object lives
  agent::Fd archive;
};

// The archive takes space in `folder`, but has no name there. Other images keep their names.
Result<ReadableImage> readable_by_skopeo(const std::string& name, const std::string& folder);

}  // namespace assay
