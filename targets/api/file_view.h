// The files that a process on a node sees. Shared by the driver and the agent.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace assay {

struct FileView {
  // The node's folder and further paths of the machine. They stay reachable under the same names
  // in an image, and for an account that may not enter a directory above them.
  std::string folder;
  std::vector<std::string> files;  // read-only in an image

  std::string image;                 // an unpacked root directory; empty: the machine's own
  std::vector<std::string> volumes;  // directories of the image that live in the data folder
  std::string host_name;             // in the image; empty: the machine's
  std::map<std::string, std::string> addresses;  // by host name, for the image's /etc/hosts
};

inline std::string volume_source(const FileView& view, const std::string& volume) {
  return view.folder + "/data/" + std::filesystem::path(volume).filename().string();
}

// An image on its way to SSH hosts.
struct ImageArchive {
  std::string name;  // changes with the content
  std::string path;  // a compressed tar file on the driver's machine
};

// Where a host keeps its unpacked images, given NodeInfo::bin_dir.
inline std::string images_beside(const std::string& bin_dir) {
  return std::filesystem::path(bin_dir).parent_path() / "images";
}

}  // namespace assay
