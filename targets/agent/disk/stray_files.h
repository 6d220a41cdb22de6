// Finds data that a store keeps outside its data folder, where a power loss does not reach it.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace assay::agent {

class StrayFiles {
 public:
  // `scratch`: glob patterns of files and folders that hold no data, one per line, absolute or
  // relative to the node's folder, which is the parent of `data_folder`.
  StrayFiles(const std::string& data_folder, const std::string& scratch);

  // The non-empty files that have changed in the node's folder since construction, or that one of
  // the processes has open or mapped for writing anywhere.
  std::set<std::string> find(const std::vector<pid_t>& processes) const;
  // A path as it is on every node: "{folder}/wal".
  std::string label(const std::string& path) const;

 private:
  using WriteTimes = std::map<std::filesystem::path, std::filesystem::file_time_type>;

  bool is_exempt(const std::filesystem::path& path) const;
  // `root`: that of the process which knows the file by this path.
  bool holds_data(const std::filesystem::path& path, const std::string& root = "") const;
  WriteTimes scan() const;

  std::filesystem::path node_folder_;
  std::vector<std::string> exempt_;
  WriteTimes initial_;
};

}  // namespace assay::agent
