#include "targets/adapters/exec/deployment.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "checkers/history/formatting.h"
#include "targets/adapters/exec/placeholders.h"
#include "targets/agent/process/child.h"

namespace assay::exec {
namespace {

namespace fs = std::filesystem;
using Where = RequiredFile::Where;

constexpr Nanos kPreparationMax = seconds(60);
constexpr const char* kNoFolder = "/nonexistent";

// Syncs the file and its folders, or the first power loss could take the configuration away.
constexpr const char* kWriteFile = R"sh(p=./$1
mkdir -p "${p%/*}" && cat >"$p" || exit
while [ "$p" != . ]; do sync "$p" || exit; p=${p%/*}; done)sh";
constexpr const char* kCheckFile = R"sh(
case $1 in */*) test -e "$1" ;; *) PATH=$PATH:/usr/sbin:/sbin command -v "$1" >/dev/null ;; esac ||
  { printf '%s\n' "$2" >&2; exit 1; })sh";
constexpr const char* kHandOver = R"sh(why=$(chown -- "$1" . data 2>&1) ||
  { echo "running as $1 requires root and an account of that name; without root, use --net host" \
      "and an empty user, as in --set postgres.user= ($(echo "$why" | head -n 1))" >&2; exit 1; })sh";

bool has_slash(const std::string& path) { return path.find('/') != std::string::npos; }

// Absolute; unchanged if it is a name that PATH does not have.
std::string local_path(const std::string& path) {
  if (has_slash(path)) return fs::absolute(path).lexically_normal();
  const std::string found = agent::find_tool(path);
  return found.empty() ? path : fs::absolute(found).string();
}

std::string path_on(const NodeInfo& node, const RequiredFile& file) {
  if (node.bin_dir.empty()) return local_path(file.path);
  if (file.where != Where::kUpload) return file.path;
  return node.bin_dir / fs::path(file.path).filename();
}

std::string not_found(const RequiredFile& file) {
  return fmt::format("{} not found{}{}{}", file.path.empty() ? file.name : file.path,
                     has_slash(file.path) ? "" : " in PATH", file.hint.empty() ? "" : ": ",
                     file.hint);
}

bool is_hashable(const std::string& path) {
  std::error_code ignored;
  for (const char* kernel : {"/proc/", "/sys/", "/dev/std", "/dev/fd/"})
    if (path.starts_with(kernel)) return false;
  return path.starts_with('/') && fs::is_regular_file(path, ignored) &&
         access(path.c_str(), R_OK) == 0;
}

// Adds the files in a text such as "--config=/a b/c" or "/a.jar:/b.jar".
void add_files_named_in(const std::string& text, std::set<std::string>& files) {
  const auto is_boundary = [&text](size_t at) {
    return at == text.size() ||
           std::string_view(" \t\r\n=:,;@<\"'").find(text[at]) != std::string_view::npos;
  };
  for (size_t start = 0; start < text.size(); ++start) {
    if (text[start] != '/' || (start > 0 && !is_boundary(start - 1))) continue;
    for (size_t end = start + 1; end <= text.size() && text[end - 1] != '\n'; ++end) {
      if (!is_boundary(end)) continue;
      if (std::string path = text.substr(start, end - start); is_hashable(path))
        files.insert(std::move(path));
    }
  }
}

}  // namespace

Deployment::Deployment(std::shared_ptr<const Description> description, TargetSettings settings)
    : d_(std::move(description)), settings_(std::move(settings)) {
  abilities_ = {.daemons = this, .node_commands = this, .installation = this};
  for (RequiredFile file : d_->required) {
    file.path = filled_here(file.path);
    required_.push_back(std::move(file));
  }
}

std::string Deployment::no_routes() const {
  return d_->ports.empty() ? "" : "traffic to its named ports would bypass the proxies";
}

int Deployment::ports() const { return Daemons::ports() + static_cast<int>(d_->ports.size()); }

Result<void> Deployment::check_settings() const {
  for (const auto& [option, value] : settings_) {
    const auto allowed = d_->option_values.find(option);
    if (allowed != d_->option_values.end() &&
        std::count(allowed->second.begin(), allowed->second.end(), value) == 0)
      return input_error(fmt::format("{}.{}: expected one of {}, found {}", d_->name, option,
                                     fmt::join(allowed->second, ", "), Value(value).to_json()));
  }
  return {};
}

Result<void> Deployment::check_required(Where where) const {
  for (const RequiredFile& file : required_) {
    const std::string path = local_path(file.path);
    if (file.where == where && (!has_slash(path) || access(path.c_str(), F_OK) != 0))
      return environment_error(fmt::format("{}: {}", d_->name, not_found(file)));
  }
  return {};
}

Result<void> Deployment::place(NodePlacement placement) {
  placement_ = placement;
  if (daemons() == nullptr) return {};
  if (auto found = check_required(Where::kUpload); !found) return found;
  if (placement == NodePlacement::kThisMachine) return check_required(Where::kNode);
  std::set<std::string> names{"assay-agent"};
  for (const std::string& path : uploads()) {
    if (!names.insert(fs::path(path).filename()).second)
      return input_error(fmt::format(
          "{}: requires: expected uploads with distinct file names, found {}", d_->file, path));
  }
  return {};
}

Result<DaemonSpec> Deployment::daemon(const Layout& layout, const NodeInfo& node) const {
  return daemon_started_by(d_->start, layout, node);
}

DaemonSpec Deployment::daemon_started_by(const Command& start, const Layout& layout,
                                         const NodeInfo& node) const {
  std::vector<GroupMember> others = d_->daemons;
  for (GroupMember& other : others) other.argv = filled(other.argv, layout, node);
  return DaemonSpec{.name = d_->name,
                    .argv = group_command({d_->name, filled(start, layout, node)}, others),
                    .env = environment(layout, node),
                    .cwd = node.folder,
                    .log_path = fmt::format("{}/{}.log", node.folder, d_->name),
                    .user = filled(d_->user, layout, node)};
}

std::vector<CommandSpec> Deployment::preparations(const Layout& layout,
                                                  const NodeInfo& node) const {
  std::vector<CommandSpec> steps;
  const auto add = [&](const Command& command) {
    for (CommandSpec& step : commands({&command}, layout, node, kPreparationMax))
      steps.push_back(std::move(step));
  };
  for (const RequiredFile& file : required_) {
    if (placement_ == NodePlacement::kHosts && file.where == Where::kNode)
      steps.push_back({.argv = {"sh", "-c", kCheckFile, "sh", file.path, not_found(file)}});
  }
  const std::string user = filled(d_->user, layout, node);
  if (!user.empty())
    steps.push_back({.argv = {"sh", "-c", kHandOver, "sh", user}, .cwd = node.folder});
  add(d_->wipe);
  for (const ConfigFile& file : d_->files) {
    steps.push_back({.argv = {"sh", "-c", kWriteFile, "sh", file.path},
                     .cwd = node.folder,
                     .input = filled(file.text, layout, node),
                     .user = user});
  }
  add(d_->install);
  return steps;
}

std::optional<CommandSpec> Deployment::bootstrap(const Layout& layout) const {
  if (d_->bootstrap.empty()) return std::nullopt;
  return commands({&d_->bootstrap}, layout, layout.nodes.at(0), d_->ready.within).at(0);
}

std::vector<std::string> Deployment::scratch_files(const Layout& layout,
                                                   const NodeInfo& node) const {
  if (!d_->declares_scratch) return {};  // older descriptions could not exempt their harmless files
  std::vector<std::string> patterns = filled(d_->scratch, layout, node);
  for (const std::string& log : filled(d_->logs, layout, node)) patterns.push_back(log);
  patterns.push_back(d_->name + ".log");
  for (std::string& pattern : patterns)
    if (pattern.starts_with(node.folder + "/")) pattern.erase(0, node.folder.size() + 1);
  return patterns;
}

std::vector<std::string> Deployment::uploads() const {
  std::vector<std::string> paths;
  for (const RequiredFile& file : required_)
    if (file.where == Where::kUpload) paths.push_back(local_path(file.path));
  return paths;
}

std::vector<std::string> Deployment::version_command() const {
  Command command = d_->store_version;
  for (std::string& word : command) word = filled_here(word);
  return command;
}

std::vector<std::string> Deployment::binaries(const Layout&) const {
  std::set<std::string> files{d_->file}, of_nodes;
  const auto add = [this](const Command& command, std::set<std::string>& to) {
    if (command.empty()) return;
    for (const std::string& word : command) add_files_named_in(filled_here(word), to);
    if (const std::string program = filled_here(command[0]); !has_slash(program))
      add_files_named_in(local_path(program), to);
  };
  for (const Command* command : {&d_->client, &d_->status, &d_->ready.command})
    add(*command, files);
  for (const Command* command :
       {&d_->start, &d_->wipe, &d_->install, &d_->bootstrap, &d_->stop, &d_->diagnose})
    add(*command, of_nodes);
  for (const GroupMember& other : d_->daemons) add(other.argv, of_nodes);
  for (const DescribedFault& fault : d_->faults)
    for (const Command* command : {&fault.begin, &fault.end, &fault.verify})
      add(*command, of_nodes);
  if (const auto& changes = d_->membership)
    for (const Command* command :
         {&changes->list, &changes->remove, &changes->add, &changes->start})
      add(*command, of_nodes);
  for (const auto& variable : d_->env) add_files_named_in(filled_here(variable.second), of_nodes);
  for (const ConfigFile& file : d_->files) {
    add_files_named_in(file.source, files);
    add_files_named_in(filled_here(file.text), of_nodes);
  }
  for (const RequiredFile& file : required_)
    add_files_named_in(local_path(file.path), file.where == Where::kNode ? of_nodes : files);
  // The server is named even if it is missing, so that the run records that.
  const std::string server = d_->start.empty() ? "" : filled_here(d_->start[0]);
  if (server.starts_with('/') && !server.starts_with(kNoFolder) &&
      (placement_ == NodePlacement::kThisMachine || is_hashable(server)))
    of_nodes.insert(server);
  // This machine's packages say nothing about those of other hosts.
  for (const std::string& file : of_nodes) {
    if (daemons() != nullptr && (placement_ == NodePlacement::kThisMachine || file == server ||
                                 file.starts_with(d_->folder + "/")))
      files.insert(file);
  }
  for (const Command* outputs : {&d_->logs, &d_->scratch})
    for (const std::string& output : *outputs) files.erase(filled_here(output));
  for (const std::string& named : d_->binaries)
    if (const std::string file = filled_here(named); has_slash(file)) files.insert(file);
  return {files.begin(), files.end()};
}

std::string Deployment::filled_here(const std::string& text) const {
  const Layout layout{.nodes = {{.name = "n1", .folder = kNoFolder}}};
  return filled(text, layout, layout.nodes[0], layout.nodes.data());
}

std::string Deployment::filled(const std::string& text, const Layout& layout, const NodeInfo& node,
                               const NodeInfo* member) const {
  Surroundings here{layout, node, d_->folder, settings_, d_->ports, {}, member};
  if (text.find("{path:") != std::string::npos)
    for (const RequiredFile& file : required_)
      here.paths.emplace_back(file.name, path_on(node, file));
  auto done = fill(text, here);
  ASSAY_CHECK(done.ok(), "%s", done.error().message.c_str());  // parse_description() tried it
  return *done;
}

Command Deployment::filled(const Command& texts, const Layout& layout, const NodeInfo& node) const {
  Command out = texts;
  for (std::string& text : out) text = filled(text, layout, node);
  return out;
}

std::map<std::string, std::string> Deployment::environment(const Layout& layout,
                                                           const NodeInfo& node) const {
  std::map<std::string, std::string> env;
  for (const auto& [name, text] : d_->env) env[name] = filled(text, layout, node);
  return env;
}

std::vector<CommandSpec> Deployment::commands(std::initializer_list<const Command*> templates,
                                              const Layout& layout, const NodeInfo& node,
                                              Nanos deadline) const {
  std::vector<CommandSpec> out;
  for (const Command* command : templates)
    if (!command->empty()) out.push_back(command_about(nullptr, *command, layout, node, deadline));
  return out;
}

CommandSpec Deployment::command_about(const NodeInfo* member, const Command& command,
                                      const Layout& layout, const NodeInfo& node,
                                      Nanos deadline) const {
  CommandSpec spec{.env = environment(layout, node),
                   .cwd = node.folder,
                   .deadline = deadline,
                   .user = filled(d_->user, layout, node)};
  for (const std::string& word : command) spec.argv.push_back(filled(word, layout, node, member));
  return spec;
}

}  // namespace assay::exec
