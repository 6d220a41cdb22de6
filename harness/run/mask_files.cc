#include "harness/run/mask_files.h"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "targets/agent/disk/kept_copy.h"
#include "targets/agent/files.h"
#include "targets/api/secrets.h"
#include "targets/backends/cluster/sdk_output.h"

namespace assay {
namespace mask_files {
namespace {

namespace fs = std::filesystem;

// Patterns below the node's folder. Assay's other logs are masked as they are written.
std::vector<std::string> files_without_data(const ClusterPlan& plan, const NodeInfo& node) {
  std::vector<std::string> patterns{"agent.log", "client.log", kSdkOutputFile};
  if (!plan.starts_nodes || plan.is_simulated()) return patterns;
  for (std::string pattern : plan.target->installation().scratch_files(plan.layout, node)) {
    while (pattern.ends_with('/')) pattern.pop_back();
    patterns.push_back(pattern);
    patterns.push_back(pattern + ".[0-9]*");  // a rotated log
  }
  if (const auto daemon = plan.target->daemons()->daemon(plan.layout, node))
    patterns.push_back(fs::path(daemon->log_path).filename());
  // A preparation with an input writes a configuration file, which is its last word.
  for (const CommandSpec& step : plan.target->node_commands().preparations(plan.layout, node))
    if (!step.input.empty()) patterns.push_back(fs::path(step.argv.back()).lexically_normal());
  return patterns;
}

// In bounded memory. Returns whether the file has a credential; `out` may be null.
bool copy_masked(const fs::path& path, std::ostream* out) {
  constexpr size_t kBlockBytes = size_t{1} << 20, kSecretBytesMax = size_t{1} << 16;
  std::ifstream in(path, std::ios::binary);
  std::string block(kBlockBytes, '\0');
  std::string held;  // may end in the first part of a credential
  bool has_one = false;
  while (in.read(block.data(), kBlockBytes).gcount() > 0) {
    const std::string plain = held.append(block, 0, in.gcount());
    held = mask_secrets(plain);
    has_one = has_one || held != plain;
    const size_t done = held.size() - std::min(held.size(), kSecretBytesMax);
    if (out != nullptr) out->write(held.data(), static_cast<std::streamsize>(done));
    held.erase(0, done);
  }
  if (out != nullptr) *out << held;
  return has_one;
}

// By a new file, which leaves other links to the old one alone.
void mask_file(const fs::path& path) {
  if (!copy_masked(path, nullptr)) return;
  const fs::path next = path.string() + ".masked";
  std::error_code ignored;
  fs::remove(next, ignored);
  std::ofstream out(next, std::ios::binary);
  fs::permissions(next, fs::status(path, ignored).permissions(), ignored);
  copy_masked(path, &out);
  out.close();
  if (out) fs::rename(next, path, ignored);
  fs::remove(next, ignored);
}

std::vector<fs::path> files_to_mask(const fs::path& node_folder,
                                    const std::vector<std::string>& patterns) {
  std::vector<fs::path> files;
  std::error_code error, ignored;
  for (fs::recursive_directory_iterator entry(node_folder,
                                              fs::directory_options::skip_permission_denied, error);
       !error && entry != fs::end(entry); entry.increment(error)) {
    const std::string name = entry->path().lexically_relative(node_folder);
    const auto matches = [&](const std::string& pattern) {
      return ::fnmatch(pattern.c_str(), name.c_str(), FNM_PATHNAME | FNM_LEADING_DIR) == 0;
    };
    if (fs::is_regular_file(entry->symlink_status(ignored))) {
      if (std::ranges::any_of(patterns, matches)) files.push_back(entry->path());
    } else if (name == "data" || name == kBackupsFolder || name == agent::kKeptCopyFolder ||
               !agent::share_mount(entry->path(), node_folder)) {
      entry.disable_recursion_pending();
    }
  }
  return files;
}

}  // namespace
}  // namespace mask_files

void mask_node_files(const ClusterPlan& plan, const RunFolder& folder) {
  if (!knows_secrets()) return;
  for (const NodeInfo& node : plan.layout.nodes) {
    const auto patterns = mask_files::files_without_data(plan, node);
    for (const auto& file : mask_files::files_to_mask(folder.node_path(node.name), patterns))
      mask_files::mask_file(file);
  }
}

}  // namespace assay
