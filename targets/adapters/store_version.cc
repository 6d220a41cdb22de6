#include "targets/adapters/store_version.h"

#include <charconv>
#include <filesystem>
#include <sstream>

#include "checkers/base/formatting.h"
#include "targets/adapters/suite_memo.h"
#include "targets/agent/files.h"
#include "targets/agent/process/image_roots.h"
#include "targets/api/secrets.h"

namespace assay {
namespace {

constexpr int kVersionTimeoutMs = 5'000;
constexpr size_t kVersionBytesMax = 1'000;

Result<agent::ToolOutput> run_in_image(const CommandSpec& command) {
  std::error_code ignored;
  std::string folder = std::filesystem::temp_directory_path(ignored) / "assay-version-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr) return agent::errno_error(folder);
  agent::ImageRoots roots;
  const auto child = roots.inside(
      {.argv = command.argv,
       .env = command.env,
       .cwd = "/",
       .user = command.user,
       .view = {.folder = folder, .files = command.view.files, .image = command.view.image}});
  auto ran = child ? agent::run_child(*child, command.argv[0], kVersionTimeoutMs) : child.error();
  (void)agent::remove_tree(folder);
  return ran;
}

Version numbers_at_start(std::string_view word) {
  Version numbers;
  const char* end = word.data() + word.size();
  for (const char* at = word.data(); at < end && *at != '-';) {
    int64_t number = 0;
    const auto [next, error] = std::from_chars(at, end, number);
    if (error != std::errc()) break;
    numbers.push_back(number);
    if (next == end || *next != '.') break;
    at = next + 1;
  }
  return numbers;
}

}  // namespace

Result<std::string> printed_version(const CommandSpec& command) {
  if (command.argv.empty()) return environment_error("no program specified");
  const std::string question =
      fmt::format("version {} {} {}", command.argv, command.env, command.view.image);
  return once_per_suite(question, [&]() -> Result<std::string> {
    const auto ran = command.view.image.empty()
                         ? agent::run_child({.argv = command.argv, .env = command.env},
                                            command.argv[0], kVersionTimeoutMs)
                         : run_in_image(command);
    if (!ran) return ran.error();
    const std::string text = mask_secrets(ran->out.empty() ? ran->err : ran->out);
    return text.substr(0, std::min(text.find('\n'), kVersionBytesMax));
  });
}

std::optional<Version> version_in(std::string_view text) {
  std::istringstream words{std::string(text)};
  for (std::string word; words >> word;) {
    Version version = numbers_at_start(std::string_view(word).substr(word[0] == 'v' ? 1 : 0));
    if (version.size() < 2) continue;
    while (!version.empty() && version.back() == 0) version.pop_back();  // 3.6 equals 3.6.0
    return version;
  }
  return std::nullopt;
}

Result<void> check_version(std::string_view store, const CommandSpec& command,
                           std::string_view oldest) {
  const auto printed = printed_version(command);
  const auto found = printed ? version_in(*printed) : std::nullopt;
  if (!found || found >= version_in(oldest)) return {};
  return environment_error(
      fmt::format("{}: expected version {} or later, found {:?}", store, oldest, *printed));
}

}  // namespace assay
