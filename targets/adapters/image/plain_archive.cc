#include "targets/adapters/image/plain_archive.h"

#include <fcntl.h>

#include <fstream>

#include "checkers/base/formatting.h"
#include "targets/adapters/image/image_cache.h"
#include "targets/agent/files.h"
#include "targets/agent/process/child.h"

namespace assay {
namespace {

constexpr std::string_view kDockerArchive = "docker-archive:", kDockerDaemon = "docker-daemon:";

Result<ReadableImage> archive_printed_by(std::vector<std::string> argv, const std::string& folder) {
  std::string path = folder + "/archive-XXXXXX";
  agent::Fd file(::mkostemp(path.data(), O_CLOEXEC));
  if (!file || ::unlink(path.c_str()) != 0) return agent::errno_error(path);
  path = fmt::format("/proc/{}/fd/{}", ::getpid(), file.get());
  const std::string tool = argv[0];
  argv.insert(argv.begin(), {"sh", "-c", R"(exec "$@" >"$0")", path});
  if (const auto ran = agent::run_child({.argv = argv}, tool, kImageToolTimeoutMs); !ran)
    return ran.error();
  return ReadableImage{std::string(kDockerArchive) + path, std::move(file)};
}

// Empty if the file is not compressed.
std::string decompressor_of(const std::string& path) {
  constexpr std::pair<std::string_view, const char*> kTools[] = {
      {"\x1f\x8b", "gzip"}, {"\x28\xb5\x2f\xfd", "zstd"}, {"\xfd\x37zX", "xz"}};
  std::string head(4, '\0');
  std::ifstream(path).read(head.data(), std::ssize(head));
  for (const auto& [magic, tool] : kTools)
    if (head.starts_with(magic) && !agent::find_tool(tool).empty()) return tool;
  return "";
}

}  // namespace

Result<ReadableImage> readable_by_skopeo(const std::string& name, const std::string& folder) {
  if (name.starts_with(kDockerDaemon) && !agent::find_tool("docker").empty())
    return archive_printed_by({"docker", "save", "--", name.substr(kDockerDaemon.size())}, folder);
  const size_t tag = std::min(name.find(':', kDockerArchive.size()), name.size());
  const std::string path =
      name.starts_with(kDockerArchive) ? name.substr(0, tag).substr(kDockerArchive.size()) : "";
  const std::string tool = decompressor_of(path);
  if (tool.empty()) return ReadableImage{name, agent::Fd()};
  auto plain = archive_printed_by({tool, "-dcf", "--", path}, folder);
  if (plain) plain->name += name.substr(tag);
  return plain;
}

}  // namespace assay
