// Container images and plain root directories, unpacked on this machine.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "targets/api/file_view.h"

namespace assay {

// All empty for a plain root directory.
struct ImageConfig {
  std::vector<std::string> entry_point, command;
  std::map<std::string, std::string> env;
  std::string user, working_directory;
  std::vector<std::string> volumes, ports;
};

struct Image {
  enum class Owners : uint8_t { kKept, kLost };  // unpacking without root loses them

  std::string reference;
  std::string root;
  // A file whose hash identifies the image: its configuration, which gives the "image ID" of
  // container tools, or a directory's list of files with their hashes.
  std::string identity;
  ImageConfig config;
  Owners owners = Owners::kKept;
};

// Fetches and unpacks it unless the cache has its digest; that may take minutes. A reference is
// resolved once per suite, so a tag that moves does not change the store under test.
Result<Image> open_image(const std::string& reference);

// Packs it for SSH hosts, once. Where the owners are lost, the files get this one.
Result<ImageArchive> archive_image(const Image& image, int64_t uid, int64_t gid);

}  // namespace assay
