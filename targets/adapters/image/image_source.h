// What an image reference names.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/base/error.h"

namespace assay {

struct ImageSource {
  enum class Kind : uint8_t {
    kDirectory,  // a root file system
    kLocal,      // a layout or an archive
    kTransport,  // a registry, or whatever else skopeo reads
  };
  Kind kind = Kind::kTransport;
  std::string path;                // absolute; of the first two kinds
  std::vector<std::string> names;  // for skopeo, to be tried in order
  bool on_loopback = false;        // a registry that needs no TLS, as for Docker
};

Result<ImageSource> image_source(const std::string& reference);

}  // namespace assay
