#include "targets/backends/process/ssh/own_files.h"

#include <sys/stat.h>

#include <filesystem>

#include "checkers/base/formatting.h"
#include "targets/digest/sha256.h"

namespace assay {
namespace own_files {
namespace {

namespace fs = std::filesystem;

constexpr size_t kFilesMax = 2000;
constexpr int64_t kBytesMax = 1 << 30;

bool is_there(const fs::path& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

bool is_left_out(const fs::path& path) {
  const std::string name = path.filename();
  return name.starts_with('.') || name == "__pycache__" || name == "results";
}

void add_tree(const fs::path& path, std::set<std::string>& files) {
  std::error_code error;
  if (fs::is_regular_file(path, error)) files.insert(path);
  for (fs::directory_iterator entry(path, error), end;
       !error && entry != end && files.size() <= kFilesMax; entry.increment(error))
    if (std::error_code ignored; !is_left_out(entry->path()) &&
                                 !(entry->is_symlink(ignored) && entry->is_directory(ignored)))
      add_tree(entry->path(), files);
}

void add_modules(const fs::path& script, std::set<std::string>& files) {
  static const std::set<std::string> languages{".py", ".sh", ".js", ".mjs", ".rb", ".lua"};
  if (!languages.contains(script.extension())) return;
  std::error_code error;
  for (fs::directory_iterator entry(script.parent_path(), error), end; !error && entry != end;
       entry.increment(error))
    if (const fs::path& path = entry->path();
        !is_left_out(path) && (path.extension() == script.extension() ||
                               is_there(path / ("__init__" + script.extension().string()))))
      add_tree(path, files);
}

}  // namespace
}  // namespace own_files

Result<OwnFiles> gather_own_files(const std::vector<std::string>& named) {
  OwnFiles files;
  for (const std::string& path : named) {
    own_files::add_tree(path, files.paths);
    own_files::add_modules(path, files.paths);
    if (files.paths.size() > own_files::kFilesMax)
      return input_error(fmt::format("{}: expected at most {} files to upload, found more", path,
                                     own_files::kFilesMax));
  }
  Sha256 digest;
  int64_t bytes = 0;
  for (const std::string& path : files.paths) {
    struct stat status {};
    ::stat(path.c_str(), &status);  // the upload reports a file that has gone
    bytes += status.st_size;
    if (bytes > own_files::kBytesMax)
      return input_error(path + ": expected at most 1 GiB to upload in all, found more");
    digest.add(fmt::format("{} {} {} {}.{}\n", path, status.st_size, status.st_ino, status.st_ctime,
                           status.st_ctim.tv_nsec));
  }
  files.stamp = digest.hex().substr(0, 16);
  return files;
}

}  // namespace assay
