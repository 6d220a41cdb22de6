// How the commands of a description run in its image.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "targets/adapters/image/image.h"
#include "targets/adapters/image/image_files.h"
#include "targets/api/layout.h"
#include "targets/api/node.h"

namespace assay::exec {

class DescribedImage {
 public:
  // `user`: empty for the image's own.
  static Result<DescribedImage> open(const std::string& reference, const std::string& user,
                                     const std::vector<std::string>& volumes);

  // The entry point with these arguments, or else with the image's own.
  std::vector<std::string> entry_point(const std::optional<std::vector<std::string>>& args) const;
  // `env`: the description's, which may set PATH. A relative path is not checked.
  bool has(const std::string& file, const std::map<std::string, std::string>& env) const;

  Result<void> pack_for_hosts();
  const std::optional<ImageArchive>& archive() const { return archive_; }
  const Image& image() const { return image_; }
  std::vector<std::string> resolved_volumes() const;

  // Turns a command for the node's machine into one for the image.
  void enclose(CommandSpec& command, const NodeInfo& node) const;

 private:
  Image image_;
  ImageUser user_;
  std::vector<std::string> volumes_;
  std::optional<ImageArchive> archive_;
};

}  // namespace assay::exec
