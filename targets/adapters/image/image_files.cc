#include "targets/adapters/image/image_files.h"

#include <fnmatch.h>

#include <algorithm>
#include <cstring>
#include <deque>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/base/settings_reader.h"
#include "targets/agent/files.h"
#include "targets/digest/sha256.h"

namespace assay {
namespace {

namespace fs = std::filesystem;
using Fields = std::vector<std::string>;

constexpr int kLinksMax = 40;
constexpr size_t kAccountFileBytesMax = 1 << 20;
constexpr int64_t kIdMax = 0xfffffffe;

Fields fields_of(const std::string& text, char separator) {
  Fields fields;
  std::istringstream stream(text);
  for (std::string field; std::getline(stream, field, separator);) fields.push_back(field);
  return fields;
}

std::optional<int64_t> numeric_id(const std::string& text) {
  const auto id = parse_integer(text);
  return id && *id >= 0 && *id <= kIdMax ? id : std::nullopt;
}

// The rows of /etc/passwd or /etc/group, each with seven fields.
std::vector<Fields> account_table(const std::string& root, const char* file) {
  const auto path = resolve_in_root(root, file);
  const auto text = agent::read_chunk(root + path.value_or("/"), 0, kAccountFileBytesMax);
  std::vector<Fields> rows;
  for (const std::string& line : fields_of(text ? text->data : "", '\n')) {
    Fields row = fields_of(line, ':');
    row.resize(7);
    if (numeric_id(row[2])) rows.push_back(std::move(row));
  }
  return rows;
}

// By name or number. A number needs no row.
std::optional<Fields> account_row(const std::vector<Fields>& table, const std::string& key) {
  const auto found = std::ranges::find_if(
      table, [&](const Fields& row) { return row[0] == key || row[2] == key; });
  if (found != table.end()) return *found;
  if (!numeric_id(key)) return std::nullopt;
  return Fields{"", "", key, "", "", "", ""};
}

std::string content_of(const fs::directory_entry& entry, const fs::file_status& status) {
  std::error_code ignored;
  if (fs::is_symlink(status)) return fs::read_symlink(entry, ignored);
  if (!fs::is_regular_file(status)) return "";
  const auto hash = hash_file(entry.path());
  return hash ? *hash : "unreadable";
}

}  // namespace

std::optional<std::string> resolve_in_root(const std::string& root, const std::string& path) {
  const Fields steps = fields_of(path, '/');
  std::deque<std::string> left(steps.begin(), steps.end());
  fs::path at = "/";
  for (int links = 0; !left.empty();) {
    const std::string step = std::move(left.front());
    left.pop_front();
    if (step.empty() || step == ".") continue;
    at = step == ".." ? at.parent_path() : at / step;
    std::error_code not_a_link;
    const fs::path target = fs::read_symlink(root + at.string(), not_a_link);
    if (not_a_link) continue;
    if (++links > kLinksMax) return std::nullopt;
    at = target.is_absolute() ? "/" : at.parent_path();
    const Fields more = fields_of(target, '/');
    left.insert(left.begin(), more.begin(), more.end());
  }
  return at;
}

bool root_has(const std::string& root, const std::string& file, const std::string& search_path) {
  const Fields folders = file.starts_with('/') ? Fields{""} : fields_of(search_path, ':');
  return std::ranges::any_of(folders, [&](const std::string& folder) {
    const auto path = resolve_in_root(root, folder + "/" + file);
    std::error_code ignored;
    return path && fs::exists(root + *path, ignored);
  });
}

std::string newest_in_root(const std::string& root, const std::string& pattern) {
  if (!pattern.starts_with('/')) return pattern;
  std::set<fs::path> matches{"/"};
  for (const fs::path& step : fs::path(pattern).parent_path().relative_path()) {
    const bool is_pattern = step.native().find('*') != std::string::npos;
    for (const fs::path& folder : std::exchange(matches, {})) {
      matches.insert(folder / step);
      const auto inside = resolve_in_root(root, folder);
      if (!is_pattern || !inside) continue;
      std::error_code ignored;
      for (const fs::path& entry : fs::directory_iterator(root + *inside, ignored))
        if (::fnmatch(step.c_str(), entry.filename().c_str(), FNM_PERIOD) == 0)
          matches.insert(folder / entry.filename());
    }
  }
  std::string newest;
  for (const fs::path& folder : matches) {
    const fs::path file = folder / fs::path(pattern).filename();
    if (root_has(root, file, "") && ::strverscmp(file.c_str(), newest.c_str()) > 0) newest = file;
  }
  return newest.empty() ? pattern : newest;
}

Result<ImageUser> find_image_user(const std::string& root, const std::string& user) {
  Fields names = fields_of(user, ':');
  names.resize(2);
  for (std::string& name : names)
    if (name == "root") name = "0";
  const auto row =
      account_row(account_table(root, "/etc/passwd"), names[0].empty() ? "0" : names[0]);
  const auto groups = account_table(root, "/etc/group");
  const auto group = account_row(groups, names[1].empty() ? "0" : names[1]);
  if (!row || !group)
    return input_error(fmt::format("user: expected an account of the image, found {:?}", user));
  const Fields& account = *row;
  ImageUser found{numeric_id(account[2]).value_or(0),
                  {numeric_id(names[1].empty() ? account[3] : (*group)[2]).value_or(0)},
                  account[5].empty() ? "/" : account[5]};
  if (!names[1].empty() || account[0].empty()) return found;
  for (const Fields& other : groups)
    if (std::ranges::count(fields_of(other[3], ','), account[0]) > 0)
      found.groups.push_back(numeric_id(other[2]).value_or(0));
  return found;
}

Result<std::string> list_root_directory(const std::string& root) {
  Fields lines;
  std::error_code error, ignored;
  for (fs::recursive_directory_iterator
           at(root, fs::directory_options::skip_permission_denied, error),
       end;
       !error && at != end; at.increment(error)) {
    const std::string name = at->path().lexically_relative(root);
    if (name == "proc" || name == "sys" || name == "dev") at.disable_recursion_pending();
    const fs::file_status status = at->symlink_status(ignored);
    lines.push_back(fmt::format("{:?} {:o} {:?}\n", name, static_cast<int>(status.permissions()),
                                content_of(*at, status)));
  }
  if (error) return environment_error(error.message());
  std::ranges::sort(lines);
  return fmt::to_string(fmt::join(lines, ""));
}

}  // namespace assay
