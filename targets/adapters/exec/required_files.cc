#include "targets/adapters/exec/required_files.h"

#include <glob.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "targets/adapters/suite_memo.h"
#include "targets/agent/process/child.h"

namespace assay::exec {
namespace {

namespace fs = std::filesystem;

constexpr const char* kCheckFile = R"sh(
case $1 in */*) test -e "$1" ;; *) PATH=$PATH:/usr/sbin:/sbin command -v "$1" >/dev/null ;; esac ||
  { printf '%s\n' "$2" >&2; exit 1; })sh";
constexpr const char* kLinkNewest = R"sh(IFS=; p=$(printf '%s\n' $1 | sort -V | tail -n 1)
test -e "$p" || { printf '%s\n' "$2" >&2; exit 1; }
ln -sfn "${p%/*}" "$3")sh";
constexpr const char* kImport = "import sys; __import__(sys.argv[1])";
constexpr const char* kCheckImport =
    R"sh("$1" -c "$3" "$4" 2>/dev/null || { printf '%s\n' "$2" >&2; exit 1; })sh";
constexpr int kImportTimeoutMs = 60'000;

bool has_versions(const std::string& path) {
  return fs::path(path).parent_path().native().find('*') != std::string::npos;
}

std::string newest_match(const std::string& pattern) {
  if (!has_versions(pattern) || ::access(pattern.c_str(), F_OK) == 0) return pattern;
  glob_t matches{};
  ::glob(pattern.c_str(), 0, nullptr, &matches);
  std::string newest;
  for (size_t i = 0; i < matches.gl_pathc; ++i)
    if (::strverscmp(matches.gl_pathv[i], newest.c_str()) > 0) newest = matches.gl_pathv[i];
  ::globfree(&matches);
  return newest.empty() ? pattern : newest;
}

std::string link_on_host(const NodeInfo& node, const RequiredFile& file) {
  return fmt::format("{}/.{}", node.folder, file.name);
}

}  // namespace

std::string local_path(const std::string& path) {
  if (path.find('/') != std::string::npos)
    return newest_match(fs::absolute(path).lexically_normal());
  const std::string found = agent::find_tool(path);
  return found.empty() ? path : fs::absolute(found).string();
}

std::string python_with(const std::string& module, const std::string& python) {
  return *once_per_suite(fmt::format("import {} {}", module, python), [&]() -> Result<std::string> {
    for (const std::string& one : {local_path(python), local_path("python3")})
      if (agent::run_tool({one, "-c", kImport, module}, {}, kImportTimeoutMs)) return one;
    return std::string();
  });
}

std::string local_path(const RequiredFile& file) {
  return file.imports.empty() ? local_path(file.path) : python_with(file.imports, file.path);
}

std::string path_on(const NodeInfo& node, const RequiredFile& file) {
  if (node.bin_dir.empty()) return local_path(file);
  const fs::path name = fs::path(file.path).filename();
  if (file.where == RequiredFile::Where::kUpload) return node.bin_dir / name;
  return has_versions(file.path) ? (link_on_host(node, file) / name).string() : file.path;
}

CommandSpec locate_on_host(const NodeInfo& node, const RequiredFile& file) {
  if (!file.imports.empty())
    return {.argv = {"sh", "-c", kCheckImport, "sh", file.path, not_found(file), kImport,
                     file.imports}};
  return {.argv = {"sh", "-c", has_versions(file.path) ? kLinkNewest : kCheckFile, "sh", file.path,
                   not_found(file), link_on_host(node, file)}};
}

std::string not_found(const RequiredFile& file) {
  if (!file.imports.empty())
    return fmt::format("the Python module {} was not found{}{}", file.imports,
                       file.hint.empty() ? "" : ": ", file.hint);
  return fmt::format("{} not found{}{}{}", file.path.empty() ? file.name : file.path,
                     file.path.find('/') != std::string::npos ? "" : " in PATH",
                     file.hint.empty() ? "" : ": ", file.hint);
}

}  // namespace assay::exec
