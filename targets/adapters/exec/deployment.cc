#include "targets/adapters/exec/deployment.h"

#include <glob.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "checkers/base/formatting.h"
#include "targets/adapters/exec/daemon_faults.h"
#include "targets/adapters/exec/described_secrets.h"
#include "targets/adapters/exec/placeholders.h"
#include "targets/adapters/exec/required_files.h"
#include "targets/adapters/store_version.h"
#include "targets/api/secret_parts.h"

namespace assay::exec {
namespace {

namespace fs = std::filesystem;
using Where = RequiredFile::Where;

constexpr Nanos kPreparationMax = seconds(60);
constexpr const char* kNoFolder = "/nonexistent";

// Syncs the file and its folders, or the first power loss could take the configuration away.
// Its time is fixed, so that writing it again after a wipe does not make it look like data.
constexpr const char* kWriteFile = R"sh(p=./$1
mkdir -p "${p%/*}" && cat >"$p" && touch -t 200001010000 "$p" || exit
while [ "$p" != . ]; do sync "$p" || exit; p=${p%/*}; done)sh";

bool has_slash(const std::string& path) { return path.find('/') != std::string::npos; }

bool is_hashable(const std::string& path) {
  std::error_code ignored;
  for (const char* kernel : {"/proc/", "/sys/", "/dev/std", "/dev/fd/"})
    if (path.starts_with(kernel)) return false;
  return path.starts_with('/') && fs::is_regular_file(path, ignored) &&
         access(path.c_str(), R_OK) == 0;
}

bool is_word_boundary(const std::string& text, size_t at) {
  return at == text.size() ||
         std::string_view(" \t\r\n=:,;@<\"'").find(text[at]) != std::string_view::npos;
}

// The longest path, or pattern, that begins the text and exists. It includes `folder`.
void add_leading_path(const std::string& text, const std::string& folder,
                      std::set<std::string>& paths) {
  for (size_t end = std::min(text.find('\n'), text.size()); end >= folder.size(); --end) {
    if (!is_word_boundary(text, end) &&
        std::string_view(")>&|`").find(text[end]) == std::string_view::npos)
      continue;
    const std::string path = text.substr(0, end);
    if (access(path.c_str(), F_OK) == 0) return void(paths.insert(path));
    glob_t matches{};
    const bool found = ::glob(path.c_str(), 0, nullptr, &matches) == 0;
    paths.insert(matches.gl_pathv, matches.gl_pathv + matches.gl_pathc);
    ::globfree(&matches);
    if (found) return;
  }
}

// Adds the files in a text such as "--config=/a b/c" or "/a.jar:/b.jar".
void add_files_named_in(const std::string& text, std::set<std::string>& files) {
  for (size_t start = 0; start < text.size(); ++start) {
    if (text[start] != '/' || (start > 0 && !is_word_boundary(text, start - 1))) continue;
    for (size_t end = start + 1; end <= text.size() && text[end - 1] != '\n'; ++end) {
      if (!is_word_boundary(text, end)) continue;
      if (std::string path = text.substr(start, end - start); is_hashable(path))
        files.insert(std::move(path));
    }
  }
}

// The hash of so short a file would give a weak password away.
bool is_password_file(const fs::path& path) {
  constexpr uintmax_t kBytesMax = 128;
  std::error_code ignored;
  return (names_secret(path.stem().string()) || names_secret(path.extension().string())) &&
         fs::file_size(path, ignored) <= kBytesMax && access(path.c_str(), X_OK) != 0;
}

}  // namespace

Deployment::Deployment(std::shared_ptr<const Description> description, TargetSettings settings)
    : d_(std::move(description)), settings_(std::move(settings)), start_(d_->start) {
  abilities_ = {.daemons = this, .node_commands = this, .installation = this};
  for (auto& [name, value] : settings_) value = real_setting(d_->options_json[name], name, value);
  note_secrets_of(*d_, store_commands());
  for (RequiredFile file : d_->required) {
    file.path = filled_here(file.path);
    required_.push_back(std::move(file));
  }
}

std::string Deployment::no_routes() const {
  return d_->ports.empty() ? "" : "traffic to its named ports would bypass the proxies";
}

int Deployment::ports() const { return Daemons::ports() + static_cast<int>(d_->ports.size()); }

bool Deployment::can_share_hosts() const { return d_->shares_hosts; }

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

Result<void> Deployment::open_image() {
  const std::string reference = filled_here(d_->image);
  if (reference.empty())
    return start_.empty() ? input_error(d_->file + R"(: image: expected a reference, found "")")
                          : Result<void>();
  auto opened = DescribedImage::open(reference, filled_here(d_->user), d_->data);
  if (!opened) return opened.error();
  image_ = std::move(*opened);
  for (RequiredFile& file : required_)
    if (is_in_image(file)) file.path = newest_in_root(image_->image().root, file.path);
  if (start_.empty()) {
    start_ = image_->entry_point(d_->args ? Command() : std::optional<Command>());
    for (std::string& word : start_) word = without_placeholders(word);
    for (const std::string& word : d_->args.value_or(Command())) start_.push_back(word);
  }
  return check_start_in_image();
}

// Later, a missing program would look like a crash of the store.
Result<void> Deployment::check_start_in_image() const {
  if (!image_) return {};
  const std::string& reference = image_->image().reference;
  if (start_.empty())
    return input_error(fmt::format(
        R"({}: expected "start", because {} has no entry point, found none)", d_->file, reference));
  const Layout layout{.nodes = {{.name = "n1", .folder = kNoFolder}}};
  Command programs{filled_here(start_[0])};
  if (!d_->daemons.empty()) programs.insert(programs.end(), {"sh", "mkfifo", "rm"});
  for (const DescribedFault& fault : d_->faults)
    if (!fault.daemon.empty()) programs.insert(programs.end(), {"sh", "sleep", "rm"});
  for (const GroupMember& other : d_->daemons) programs.push_back(filled_here(other.argv[0]));
  for (const std::string& program : programs) {
    if (!program.starts_with(kNoFolder) && std::ranges::count(uploads(), program) == 0 &&
        !image_->has(program, environment(layout, layout.nodes[0])))
      return environment_error(
          fmt::format("{}: {} not found in the image {}{}", d_->name, program, reference,
                      d_->args && start_ == *d_->args ? ", which has no entry point" : ""));
  }
  return {};
}

bool Deployment::is_in_image(const RequiredFile& file) const {
  return image_ && file.where == Where::kNode;
}

Result<void> Deployment::check_required(Where where) const {
  for (const RequiredFile& file : required_) {
    if (file.where != where) continue;
    const std::string path = local_path(file);
    if (image_ && is_in_image(file) ? !image_->has(file.path, d_->env)
                                    : !has_slash(path) || access(path.c_str(), F_OK) != 0)
      return environment_error(fmt::format("{}: {}", d_->name, not_found(file)));
  }
  return {};
}

Result<void> Deployment::place(NodePlacement placement) {
  placement_ = placement;
  if (auto found = check_required(Where::kDriver); !found) return found;
  if (daemons() == nullptr) return {};
  if (auto found = check_required(Where::kUpload); !found) return found;
  if (placement == NodePlacement::kThisMachine || image_) {
    if (auto found = check_required(Where::kNode); !found) return found;
    if (!d_->version_min.empty())
      if (auto recent = check_version(d_->name, version_command(), d_->version_min); !recent)
        return recent;
  }
  if (placement == NodePlacement::kThisMachine) return {};
  if (image_)
    if (auto packed = image_->pack_for_hosts(); !packed) return packed;
  return check_upload_names(d_->file, uploads());
}

Result<void> check_upload_names(std::string_view owner, const std::vector<std::string>& uploads) {
  std::set<std::string> names{"assay-agent"};
  for (const std::string& path : uploads) {
    if (!names.insert(fs::path(path).filename()).second)
      return input_error(fmt::format(
          "{}: requires: expected uploads with distinct file names, found {}", owner, path));
  }
  return {};
}

Result<DaemonSpec> Deployment::daemon(const Layout& layout, const NodeInfo& node) const {
  return daemon_started_by(start_, layout, node);
}

DaemonSpec Deployment::daemon_started_by(const Command& start, const Layout& layout,
                                         const NodeInfo& node) const {
  std::vector<GroupMember> others = d_->daemons;
  const auto wrapped = [this](std::string_view daemon, const Command& command) {
    const bool is_victim = std::ranges::count(d_->faults, daemon, &DescribedFault::daemon) > 0;
    return is_victim ? supervised(daemon, command) : command;
  };
  for (GroupMember& other : others)
    other.argv = filled(wrapped(other.name, other.argv), layout, node);
  const CommandSpec server = command_about(nullptr, wrapped(kStartDaemon, start), layout, node, {});
  return DaemonSpec{
      .name = d_->name,
      .argv = group_command({d_->name, server.argv}, others, node.folder + "/lifeline"),
      .env = server.env,
      .cwd = server.cwd,
      .log_path = fmt::format("{}/{}.log", node.folder, d_->name),
      .user = server.user,
      .view = server.view,
      .server = server.argv};
}

std::vector<CommandSpec> Deployment::preparations(const Layout& layout,
                                                  const NodeInfo& node) const {
  std::vector<CommandSpec> steps;
  const auto add = [&](const Command& command) {
    for (CommandSpec& step :
         commands({&command}, layout, node, std::max(kPreparationMax, d_->ready.within)))
      steps.push_back(std::move(step));
  };
  for (RequiredFile file : required_) {
    if (file.path.starts_with(d_->folder + "/")) file.path.insert(0, node.own_root);
    if (placement_ == NodePlacement::kHosts && file.where == Where::kNode && !image_)
      steps.push_back(locate_on_host(node, file));
  }
  CommandSpec hand_over = command_about(nullptr, {"folder set-up"}, layout, node, kPreparationMax);
  hand_over.hands_over = true;
  if (!hand_over.user.empty()) steps.push_back(hand_over);
  add(d_->wipe);
  // An image may have no shell, so its files are written from outside and handed over afterwards.
  for (const ConfigFile& file : d_->files) {
    steps.push_back({.argv = {"sh", "-c", kWriteFile, "sh", file.path},
                     .cwd = node.folder,
                     .input = filled(file.text, layout, node),
                     .user = image_ ? "" : hand_over.user,
                     .view = {.folder = node.folder}});
  }
  if (image_ && !d_->files.empty()) steps.push_back(hand_over);
  add(d_->install);
  return steps;
}

std::optional<CommandSpec> Deployment::bootstrap(const Layout& layout) const {
  if (d_->bootstrap.empty()) return std::nullopt;
  return commands({&d_->bootstrap}, layout, layout.nodes.at(0), d_->ready.within).at(0);
}

std::optional<CommandSpec> Deployment::group_bootstrap(const Layout& layout,
                                                       const NodeInfo& first) const {
  if (d_->group_bootstrap.empty()) return std::nullopt;
  return command_about(nullptr, d_->group_bootstrap, layout, first, d_->ready.within);
}

std::optional<CommandSpec> Deployment::after_start(const Layout& layout,
                                                   const NodeInfo& node) const {
  if (d_->after_start.empty()) return std::nullopt;
  Layout own = layout;  // to see whether this very command needs that output
  own.bootstrap = std::make_shared<BootstrapOutput>(BootstrapOutput{layout.bootstrap->text});
  filled(d_->after_start, own, node);
  if (own.bootstrap->is_used && own.bootstrap->text.empty()) return CommandSpec{};
  return command_about(nullptr, d_->after_start, layout, node, d_->ready.within);
}

std::vector<std::string> Deployment::scratch_files(const Layout& layout,
                                                   const NodeInfo& node) const {
  std::vector<std::string> patterns = filled(d_->scratch, layout, node);
  for (const std::string& log : filled(d_->logs, layout, node)) patterns.push_back(log);
  patterns.push_back(d_->name + ".log");
  if (std::ranges::any_of(d_->faults, [](const OwnFault& one) { return one.backup.has_value(); }))
    patterns.emplace_back(kBackupsFolder);
  if (image_)
    for (std::string& volume : image_->resolved_volumes()) patterns.push_back(std::move(volume));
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

std::vector<const Command*> Deployment::store_commands() const {
  std::vector<const Command*> all{&d_->start,           &d_->wipe, &d_->install,  &d_->bootstrap,
                                  &d_->group_bootstrap, &d_->stop, &d_->diagnose, &d_->after_start,
                                  &d_->shutdown_command};
  for (const GroupMember& other : d_->daemons) all.push_back(&other.argv);
  if (const auto& changes = d_->membership)
    all.insert(all.end(), {&changes->list, &changes->remove, &changes->add, &changes->start});
  return all;
}

std::vector<std::string> Deployment::own_files(const Layout& layout) const {
  Command texts;
  const auto add = [&](const Command& command) {
    texts.insert(texts.end(), command.begin(), command.end());
  };
  for (const DescribedFault& fault : d_->faults)
    for (const Command* command :
         {&fault.begin, &fault.end, &fault.verify, &fault.before_start, &fault.after_start})
      add(*command);
  if (!image_) {
    for (const Command* command : store_commands()) add(*command);
    if (const auto& changes = d_->membership) add(changes->leave);
    for (const auto& variable : d_->env) texts.push_back(variable.second);
    for (const ConfigFile& file : d_->files) texts.push_back(file.text);
    for (const RequiredFile& file : d_->required)
      if (file.where == Where::kNode) texts.push_back(file.path);
  }
  std::set<std::string> paths;
  for (NodeInfo node : layout.nodes) {
    node.bin_dir = kNoFolder;
    node.own_root = "\1";  // marks each {bin}
    for (const std::string& text : texts) {
      const std::string marked = filled(text, layout, node, &node);
      for (size_t at = marked.find('\1'); at != std::string::npos; at = marked.find('\1', at + 1))
        add_leading_path(marked.substr(at + 1), d_->folder, paths);
    }
  }
  return {paths.begin(), paths.end()};
}

std::string Deployment::path_for(const NodeInfo& node, const RequiredFile& file) const {
  if (is_in_image(file)) return file.path;
  const bool is_copied = !node.bin_dir.empty() && !node.own_root.empty() &&
                         file.where == Where::kNode && file.path.starts_with(d_->folder + "/");
  return is_copied ? node.own_root + local_path(file.path) : path_on(node, file);
}

std::optional<ImageArchive> Deployment::image_archive(int /*node*/) const {
  return image_ ? image_->archive() : std::nullopt;
}

CommandSpec Deployment::version_command() const {
  const Layout layout{.nodes = {{.name = "n1", .folder = kNoFolder}}};
  return command_about(nullptr, d_->store_version, layout, layout.nodes[0], {});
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
  for (const ListedWorkload& workload : d_->workloads) add(workload.command, files);
  for (const Command* command : store_commands()) add(*command, of_nodes);
  for (const auto& variable : d_->env) add_files_named_in(filled_here(variable.second), of_nodes);
  for (const ConfigFile& file : d_->files) {
    add_files_named_in(file.source, files);
    add_files_named_in(filled_here(file.text), of_nodes);
  }
  for (const RequiredFile& file : required_)
    add_files_named_in(local_path(file), file.where == Where::kNode ? of_nodes : files);
  if (image_) {
    of_nodes.clear();  // those paths are the image's
    files.insert(image_->image().identity);
  }
  for (const DescribedFault& fault : d_->faults)
    for (const Command* command : {&fault.begin, &fault.end, &fault.verify})
      if (!image_ || !fault.is_action()) add(*command, of_nodes);
  // The server is named even if it is missing, so that the run records that.
  const std::string server = d_->start.empty() || image_ ? "" : filled_here(d_->start[0]);
  if (server.starts_with('/') && !server.starts_with(kNoFolder) &&
      (placement_ == NodePlacement::kThisMachine || is_hashable(server)))
    of_nodes.insert(server);
  // This machine's packages say nothing about those of other hosts.
  for (const std::string& file : of_nodes) {
    if (daemons() != nullptr && (placement_ == NodePlacement::kThisMachine || file == server ||
                                 file.starts_with(d_->folder + "/")))
      files.insert(file);
  }
  std::erase_if(
      files, [&](const std::string& file) { return file != d_->file && is_password_file(file); });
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
  const std::string bin = (node.bin_dir.empty() ? "" : node.own_root) + d_->folder;
  Surroundings here{layout, node, bin, settings_, d_->ports, {}, member, d_->groups};
  if (text.find("{path:") != std::string::npos)
    for (const RequiredFile& file : required_)
      here.paths.emplace_back(file.name, path_for(node, file));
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
  CommandSpec spec = command_on_machine(command, layout, node, deadline, member);
  spec.user = filled(d_->user, layout, node);
  spec.view.folder = node.folder;
  for (const RequiredFile& file : required_) {
    const std::string path = path_for(node, file);
    if (path.starts_with('/') &&
        (file.where == Where::kUpload || (file.where == Where::kNode && !image_)))
      spec.view.files.push_back(path);
  }
  if (image_) {
    image_->enclose(spec, node);
    spec.view.host_name = node.name;
    for (const NodeInfo& peer : layout.nodes) spec.view.addresses[peer.name] = peer.address;
  } else if (node.bin_dir.empty()) {
    spec.view.files.push_back(d_->folder);
  } else if (!node.own_root.empty()) {
    spec.view.files.push_back(node.own_root);
  }
  return spec;
}

CommandSpec Deployment::command_on_machine(const Command& command, const Layout& layout,
                                           const NodeInfo& node, Nanos deadline,
                                           const NodeInfo* member) const {
  CommandSpec spec{.env = environment(layout, node), .cwd = node.folder, .deadline = deadline};
  for (const std::string& word : command) spec.argv.push_back(filled(word, layout, node, member));
  return spec;
}

}  // namespace assay::exec
