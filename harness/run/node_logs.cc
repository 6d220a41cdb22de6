#include "harness/run/node_logs.h"

#include <filesystem>
#include <fstream>

#include "results/files/node_log.h"
#include "targets/api/secrets.h"

namespace assay {

NodeLogs::NodeLogs(const RunFolder& folder, const std::vector<NodeInfo>& nodes) {
  for (const NodeInfo& node : nodes)
    files_.push_back(std::fopen(folder.node_log_path(node.name).c_str(), "ae"));
}

NodeLogs::~NodeLogs() {
  for (std::FILE* file : files_) {
    if (file) std::fclose(file);
  }
}

void NodeLogs::write(int node, Nanos time, std::string_view line) {
  std::FILE* file = files_[node];
  if (!file) return;
  const std::string stamped = stamp_log_line(time, mask_secrets(std::string(line)));
  std::fwrite(stamped.data(), 1, stamped.size(), file);
}

void NodeLogs::keep_diagnosis(const RunFolder& folder, const NodeInfo& node,
                              std::string_view text) {
  std::ofstream(folder.node_path(node.name) + "/diagnose.log", std::ios::app)
      << mask_secrets(std::string(text));
}

void NodeLogs::keep_failed_command(const RunFolder& folder, const NodeInfo& node, Nanos time,
                                   std::string_view output) {
  constexpr uintmax_t kBytesMax = 8 << 20;
  const std::string path = folder.node_path(node.name) + "/" + kFailedCommandsFile;
  if (std::error_code missing; std::filesystem::file_size(path, missing) > kBytesMax && !missing)
    std::filesystem::rename(path, path + ".1", missing);
  std::ofstream(path, std::ios::app) << stamp_log_line(time, mask_secrets(std::string(output)));
}

void NodeLogs::flush() {
  for (std::FILE* file : files_) {
    if (file) std::fflush(file);
  }
}

}  // namespace assay
