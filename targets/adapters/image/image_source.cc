#include "targets/adapters/image/image_source.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kRegistry = "docker://";
constexpr std::string_view kTransports[] = {
    kRegistry, "oci:", "oci-archive:", "docker-archive:", "docker-daemon:", "containers-storage:"};

// A mistyped file name must not be sent to a registry.
bool looks_like_path(std::string_view reference) {
  return reference.starts_with('/') || reference.starts_with('.') || reference.starts_with('~') ||
         std::ranges::any_of(std::array{".tar", ".tar.gz", ".tgz", "/"},
                             [&](const char* end) { return reference.ends_with(end); });
}

bool is_loopback_registry(std::string_view name) {
  if (!name.starts_with(kRegistry)) return false;
  name.remove_prefix(kRegistry.size());
  if (name.find('/') == std::string_view::npos) return false;
  const std::string_view host = name.substr(0, name.find_first_of(":/"));
  return host == "localhost" || name.starts_with("[::1]") ||
         (host.starts_with("127.") && host.find_first_not_of("0123456789.") == host.npos);
}

// In NAME:TAG@DIGEST the digest decides, and skopeo refuses the tag.
std::string without_pinned_tag(std::string name) {
  const size_t digest = name.find('@');
  if (!name.starts_with(kRegistry) || digest == name.npos) return name;
  const size_t tag = name.find(':', name.rfind('/', digest));
  return tag < digest ? name.erase(tag, digest - tag) : name;
}

Result<ImageSource> local_source(const fs::path& path) {
  std::error_code ignored;
  const bool is_directory = fs::is_directory(path, ignored);
  if (is_directory && !fs::exists(path / "oci-layout", ignored))
    return ImageSource{ImageSource::Kind::kDirectory, path};
  if (!is_directory && !fs::is_regular_file(path, ignored))
    return input_error(
        fmt::format("image: expected an archive or a directory, found {:?}", path.string()));
  if (path.native().find(':') != std::string::npos)  // skopeo takes the rest for a tag
    return input_error(
        fmt::format("image: expected a path without a colon, found {:?}", path.string()));
  if (is_directory) return ImageSource{ImageSource::Kind::kLocal, path, {"oci:" + path.string()}};
  return ImageSource{ImageSource::Kind::kLocal,
                     path,
                     {"docker-archive:" + path.string(), "oci-archive:" + path.string()}};
}

}  // namespace

Result<ImageSource> image_source(const std::string& reference) {
  const auto is_control = [](unsigned char c) { return c < ' '; };
  if (reference.empty() || std::ranges::any_of(reference, is_control))
    return input_error(
        fmt::format("image: expected a path or a registry reference, found {:?}", reference));
  std::string name = reference;
  if (std::ranges::none_of(kTransports, [&](auto prefix) { return name.starts_with(prefix); })) {
    std::error_code missing;
    if (looks_like_path(reference)) {
      const fs::path path = fs::canonical(reference, missing);
      if (!missing) return local_source(path);
      return environment_error(fmt::format("image {}: {}", reference, missing.message()));
    }
    if (fs::exists(reference, missing))
      return input_error(
          fmt::format("image: expected ./{0} for the file or {1}{0} for the registry, found {0:?}",
                      reference, kRegistry));
    name.insert(0, kRegistry);
  }
  return ImageSource{.names = {without_pinned_tag(name)},
                     .on_loopback = is_loopback_registry(name)};
}

}  // namespace assay
