#include "targets/adapters/image/image.h"

#include <unistd.h>

#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "targets/adapters/image/image_cache.h"
#include "targets/adapters/suite_memo.h"
#include "targets/agent/files.h"
#include "targets/agent/process/child.h"

namespace assay {
namespace {

std::vector<std::string> config_texts(const Value& list) {
  std::vector<std::string> texts;
  if (list.is_array())
    for (const Value& item : list.as_array())
      if (item.is_string()) texts.emplace_back(item.as_text());
  if (list.is_object())  // a set
    for (const auto& member : list.as_object()) texts.emplace_back(member.first.text());
  return texts;
}

Result<ImageConfig> read_image_config(const std::string& path) {
  const auto json = parse_json(agent::text_in(path), path);
  if (!json) return json.error();
  const Value& given = (*json)["config"];
  ImageConfig config{.entry_point = config_texts(given["Entrypoint"]),
                     .command = config_texts(given["Cmd"]),
                     .user = std::string(given.text_or("User", "")),
                     .working_directory = std::string(given.text_or("WorkingDir", "")),
                     .volumes = config_texts(given["Volumes"]),
                     .ports = config_texts(given["ExposedPorts"])};
  for (const std::string& variable : config_texts(given["Env"]))
    if (const size_t equals = variable.find('='); equals != std::string::npos)
      config.env[variable.substr(0, equals)] = variable.substr(equals + 1);
  return config;
}

Result<Image> open_source(const std::string& reference, const ImageSource& source) {
  const auto import = [&] { return import_image(reference, source); };
  const auto digest = once_per_suite(fmt::format("image {} {}", source.path, source.names), import);
  if (!digest) return digest.error();
  const auto entry = image_cache_entry(*digest);
  if (!entry) return entry.error();
  if (::access(entry->c_str(), F_OK) != 0) {  // a test case on another machine
    const auto now = import();
    if (!now) return now.error();
    if (*now != *digest)
      return environment_error(
          fmt::format("it changed from sha256:{} to sha256:{}", *digest, *now));
  }
  Image image{.reference = reference, .root = source.path, .identity = *entry + "/image"};
  if (source.kind == ImageSource::Kind::kDirectory) return image;
  auto config = read_image_config(image.identity);
  if (!config) return config.error();
  image.config = std::move(*config);
  image.root = *entry + "/root";
  if (::access((*entry + "/rootless").c_str(), F_OK) == 0) image.owners = Image::Owners::kLost;
  return image;
}

}  // namespace

Result<Image> open_image(const std::string& reference) {
  const auto source = image_source(reference);
  if (!source) return source.error();
  auto image = open_source(reference, *source);
  if (!image) image.error().message.insert(0, fmt::format("image {}: ", reference));
  return image;
}

Result<ImageArchive> archive_image(const Image& image, int64_t uid, int64_t gid) {
  const std::filesystem::path entry = std::filesystem::path(image.identity).parent_path();
  std::vector<std::string> argv{"tar",
                                "--create",
                                "--use-compress-program=gzip -1",
                                "--numeric-owner",
                                "--ignore-failed-read",
                                "--exclude=./dev/*",
                                "--exclude=./proc/*",
                                "--exclude=./sys/*"};
  std::string name = entry.filename();
  if (image.owners == Image::Owners::kLost) {
    argv.insert(argv.end(), {fmt::format("--owner=+{}", uid), fmt::format("--group=+{}", gid)});
    name += fmt::format("-{}-{}", uid, gid);
  }
  const std::string path = entry / (name + ".tar.gz");
  const auto packed = add_to_image_cache(path, [&](const std::string& to) -> Result<void> {
    argv.insert(argv.end(), {"--force-local", "--file", to, "--directory", image.root, "."});
    const auto ran = agent::run_tool(argv, {}, kImageToolTimeoutMs);
    return ran ? Result<void>() : ran.error();
  });
  if (packed) return ImageArchive{name, path};
  return environment_error(fmt::format("image {}: {}", image.reference, packed.error().message));
}

}  // namespace assay
