#include "targets/adapters/exec/described_image.h"

#include "checkers/base/formatting.h"

namespace assay::exec {

Result<DescribedImage> DescribedImage::open(const std::string& reference, const std::string& user,
                                            const std::vector<std::string>& volumes) {
  auto image = open_image(reference);
  if (!image) return image.error();
  auto account = find_image_user(image->root, user.empty() ? image->config.user : user);
  if (!account) return account.error();
  DescribedImage opened;
  opened.image_ = std::move(*image);
  opened.user_ = std::move(*account);
  opened.volumes_ = volumes;
  auto& env = opened.image_.config.env;
  env.emplace("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
  env.emplace("HOME", opened.user_.home);
  return opened;
}

std::vector<std::string> DescribedImage::entry_point(
    const std::optional<std::vector<std::string>>& args) const {
  std::vector<std::string> command = image_.config.entry_point;
  for (const std::string& word : args.value_or(image_.config.command)) command.push_back(word);
  return command;
}

bool DescribedImage::has(const std::string& file,
                         const std::map<std::string, std::string>& env) const {
  if (file.find('/') != std::string::npos && !file.starts_with('/')) return true;
  return root_has(image_.root, file, (env.contains("PATH") ? env : image_.config.env).at("PATH"));
}

Result<void> DescribedImage::pack_for_hosts() {
  auto packed = archive_image(image_, user_.uid, user_.groups[0]);
  if (!packed) return packed.error();
  archive_ = std::move(*packed);
  return {};
}

std::vector<std::string> DescribedImage::resolved_volumes() const {
  std::vector<std::string> paths = volumes_;
  for (std::string& path : paths) path = resolve_in_root(image_.root, path).value_or(path);
  return paths;
}

void DescribedImage::enclose(CommandSpec& command, const NodeInfo& node) const {
  command.env.insert(image_.config.env.begin(), image_.config.env.end());
  if (!image_.config.working_directory.empty()) command.cwd = image_.config.working_directory;
  command.user = fmt::format("{}:{}", user_.uid, fmt::join(user_.groups, ":"));
  command.view.volumes = volumes_;
  command.view.image = archive_ && !node.bin_dir.empty()
                           ? images_beside(node.bin_dir) + "/" + archive_->name
                           : image_.root;
}

}  // namespace assay::exec
