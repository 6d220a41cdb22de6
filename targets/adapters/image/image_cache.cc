#include "targets/adapters/image/image_cache.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "targets/adapters/image/image_files.h"
#include "targets/adapters/image/plain_archive.h"
#include "targets/agent/fd.h"
#include "targets/agent/files.h"
#include "targets/agent/process/account.h"
#include "targets/agent/process/child.h"
#include "targets/digest/sha256.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

constexpr int kInspectTimeoutMs = 300'000;

// Private, because images may hold setuid programs.
Result<std::string> image_cache() {
  const char* chosen = std::getenv("XDG_CACHE_HOME");
  const char* home = std::getenv("HOME");
  const fs::path base = chosen != nullptr && *chosen == '/'
                            ? fs::path(chosen)
                            : fs::path(home != nullptr ? home : "/") / ".cache";
  const fs::path folder = base / "assay" / "images";
  std::error_code error;
  fs::create_directories(folder, error);
  if (!error) fs::permissions(folder, fs::perms::owner_all, error);
  if (!error) return folder.string();
  return environment_error(fmt::format("cannot use {} for images ({}): set XDG_CACHE_HOME",
                                       folder.string(), error.message()));
}

Result<std::string> image_tool(std::vector<std::string> argv, const std::string& cwd,
                               int timeout_ms) {
  const std::string tool = argv[0];
  if (agent::find_tool(tool).empty())
    return environment_error(tool + " not found in PATH: apt-get install skopeo umoci");
  auto ran = agent::run_child({.argv = std::move(argv), .cwd = cwd}, tool, timeout_ms);
  if (ran) return std::move(ran->out);
  // skopeo logs `time="..." level=fatal msg="TEXT"`.
  std::string& text = ran.error().message;
  constexpr std::string_view kText = " msg=\"";
  if (const size_t at = text.find(kText); at != std::string::npos) {
    text = text.substr(at + kText.size(), text.rfind('"') - at - kText.size());
    std::erase(text, '\\');
  }
  return ran.error();
}

Result<std::string> configuration_of(const std::string& name, bool on_loopback) {
  std::vector<std::string> argv{"skopeo", "inspect", "--config", "--raw", name};
  if (on_loopback) argv.emplace_back("--tls-verify=false");
  return image_tool(std::move(argv), "", kInspectTimeoutMs);
}

Value layers_in(const std::string& configuration) {
  const auto json = parse_json(configuration, "");
  return json ? (*json)["rootfs"]["diff_ids"] : Value();
}

Result<void> write_identity(const std::string& entry, const std::string& text) {
  if (::mkdir(entry.c_str(), 0755) == 0 && std::ofstream(entry + "/image") << text << std::flush)
    return {};
  return agent::errno_error("cannot write " + entry + "/image");
}

// umoci keeps a layer's files inside the root, and verifies the layers against the configuration.
Result<void> unpack_image(const std::string& name, bool on_loopback,
                          const std::string& configuration, const std::string& entry) {
  if (auto written = write_identity(entry, configuration); !written) return written;
  std::vector<std::string> copy{
      "skopeo", "copy", "--quiet", "--remove-signatures", name, "oci:" + entry + "/layout:image"};
  // umoci reads zstd layers only from 0.5 on.
  copy.insert(copy.end(),
              {"--dest-compress", "--dest-compress-format=gzip", "--dest-compress-level=1"});
  if (on_loopback) copy.emplace_back("--src-tls-verify=false");
  if (auto copied = image_tool(copy, "", kImageToolTimeoutMs); !copied) return copied.error();
  const auto copied = configuration_of("oci:" + entry + "/layout:image", false);
  if (!copied) return copied.error();
  if (layers_in(*copied) != layers_in(configuration))
    return environment_error("it changed while it was fetched");
  std::vector<std::string> unpack{"umoci",  "--log=error", "raw",
                                  "unpack", "--image",     "layout:image"};
  const bool rootless = ::geteuid() != 0 || agent::is_only_user();
  if (rootless) unpack.emplace_back("--rootless");
  unpack.emplace_back("root");
  if (auto done = image_tool(unpack, entry, kImageToolTimeoutMs); !done) return done.error();
  if (rootless && !std::ofstream(entry + "/rootless")) return agent::errno_error(entry);
  (void)agent::remove_tree(entry + "/layout");
  return {};
}

Result<std::string> add_entry(const std::string& identity,
                              const std::function<Result<void>(const std::string&)>& make) {
  Sha256 hash;
  hash.add(identity);
  const std::string digest = hash.hex();
  const auto entry = image_cache_entry(digest);
  const auto added = entry ? add_to_image_cache(*entry, make) : entry.error();
  return added ? Result<std::string>(digest) : added.error();
}

}  // namespace

Result<std::string> image_cache_entry(const std::string& digest) {
  const auto cache = image_cache();
  return cache ? Result<std::string>(*cache + "/" + digest) : cache.error();
}

Result<void> add_to_image_cache(const std::string& path,
                                const std::function<Result<void>(const std::string&)>& make) {
  const auto exists = [&] { return ::access(path.c_str(), F_OK) == 0; };
  if (exists()) return {};
  const auto cache = image_cache();
  if (!cache) return cache.error();
  const agent::Fd lock(::open(cache->c_str(), O_RDONLY | O_CLOEXEC));
  if (::flock(lock.get(), LOCK_EX) != 0) return agent::errno_error("cannot lock " + *cache);
  if (exists()) return {};
  const std::string partial = *cache + "/partial";
  (void)agent::remove_tree(partial);  // of a process that was killed
  Result<void> made = make(partial);
  if (made && (::syncfs(lock.get()) != 0 || ::rename(partial.c_str(), path.c_str()) != 0))
    made = agent::errno_error("cannot create " + path);
  if (!made) (void)agent::remove_tree(partial);
  return made;
}

Result<std::string> import_image(const std::string& reference, const ImageSource& source) {
  if (source.kind == ImageSource::Kind::kDirectory) {
    const auto files = list_root_directory(source.path);
    if (!files) return files.error();
    return add_entry(*files, [&](const std::string& to) { return write_identity(to, *files); });
  }
  const auto cache = image_cache();
  if (!cache) return cache.error();
  std::optional<Error> refusal;
  for (const std::string& name : source.names) {
    const auto readable = readable_by_skopeo(name, *cache);
    const auto configuration =
        readable ? configuration_of(readable->name, source.on_loopback) : readable.error();
    if (!configuration) {
      refusal = refusal.value_or(configuration.error());
      continue;
    }
    return add_entry(*configuration, [&](const std::string& to) {
      fmt::print(stderr, "assay: unpacking the image {}\n", reference);
      return unpack_image(readable->name, source.on_loopback, *configuration, to);
    });
  }
  if (source.kind == ImageSource::Kind::kLocal && !agent::find_tool("skopeo").empty())
    return input_error("expected an OCI layout or a `docker save` archive with one image, found: " +
                       refusal.value_or(Error{}).message);
  return refusal.value_or(Error{});
}

}  // namespace assay
