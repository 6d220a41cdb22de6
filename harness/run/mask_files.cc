#include "harness/run/mask_files.h"

#include <filesystem>

#include "results/files/files.h"
#include "targets/agent/disk/kept_copy.h"
#include "targets/agent/files.h"
#include "targets/api/secrets.h"

namespace assay {

void mask_node_files(const RunFolder& folder, bool spares_data) {
  namespace fs = std::filesystem;
  if (!knows_secrets()) return;
  std::error_code error, ignored;
  for (fs::recursive_directory_iterator entry(folder.file("nodes"),
                                              fs::directory_options::skip_permission_denied, error);
       !error && entry != fs::end(entry); entry.increment(error)) {
    const fs::path& path = entry->path();
    const fs::file_status status = entry->symlink_status(ignored);
    if (!fs::is_regular_file(status)) {
      if (!agent::share_mount(path, folder.path()) ||
          (spares_data && (path.filename() == "data" || path.filename() == agent::kKeptCopyFolder)))
        entry.disable_recursion_pending();
    } else if (const auto text = read_file(path)) {
      // By a new file, which leaves other links to the old one alone.
      if (const std::string masked = mask_secrets(*text);
          masked != *text && write_file(path, masked))
        fs::permissions(path, status.permissions(), ignored);
    }
  }
}

}  // namespace assay
