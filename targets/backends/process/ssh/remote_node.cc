#include "targets/backends/process/ssh/remote_node.h"

#include <sys/utsname.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>

#include "checkers/base/formatting.h"
#include "targets/agent/leftovers.h"
#include "targets/agent/protocol.h"
#include "targets/backends/process/agent_node.h"
#include "targets/backends/process/ssh/own_files.h"
#include "targets/backends/process/ssh/remote_shell.h"
#include "targets/backends/process/ssh/shell_words.h"
#include "targets/digest/program_hash.h"
#include "targets/digest/sha256.h"

namespace assay {
namespace {

namespace asio = boost::asio;

constexpr Nanos kHostPatience = seconds(8);  // with a command on the host that does nothing
constexpr Nanos kUnpackTimeout = seconds(120);  // without progress
constexpr size_t kScriptBytesMax = 8 << 10;
constexpr const char* kMark = "assay-host:";
constexpr const char* kDefaultCache = "~/.cache/assay";
// All that is ours in the cache folder, which may be one that others use too.
constexpr const char* kPrograms = "/assay-bin";

struct Program {
  std::string name;
  std::shared_ptr<const std::string> bytes;
  unsigned mode = 0755;
};

// They are read once for all the hosts of a run.
Result<Program> load(const std::string& path) {
  static std::map<std::string, std::weak_ptr<const std::string>> loaded;
  const std::string name = path.substr(path.rfind('/') + 1);
  if (auto bytes = loaded[path].lock()) return Program{name, bytes};
  std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  if (!file || (file.peek() != EOF && !(text << file.rdbuf())) || file.bad()) return environment_error(path + ": cannot be read");
  const auto bytes = std::make_shared<const std::string>(std::move(text).str());
  loaded[path] = bytes;
  return Program{name, bytes};
}

// Of the set: whoever has this folder has all of them, as they are here.
std::string hash_of(const std::vector<Program>& programs) {
  Sha256 digest;
  for (const Program& program : programs) {
    digest.add({program.name.data(), program.name.size() + 1});
    digest.add(*program.bytes);
  }
  return digest.hex().substr(0, 32);
}

// As `uname -m` calls the machine that an ELF program is for; empty: it is none, or of a rare one.
std::string machine_of(const std::string& program) {
  if (program.size() < 20 || !program.starts_with("\177ELF")) return "";
  const int number = static_cast<unsigned char>(program[18]) | static_cast<unsigned char>(program[19]) << 8;
  static const std::map<int, std::string> known = {{3, "i686"},     {21, "ppc64le"}, {22, "s390x"},
                                                   {40, "armv7l"},  {62, "x86_64"},  {183, "aarch64"},
                                                   {243, "riscv64"}};
  const auto found = known.find(number);
  return found == known.end() ? "machine " + std::to_string(number) : found->second;
}

std::string last_line(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

// What is said of a host, a line each, after the mark: a shell's start may print what it likes.
class Said {
 public:
  explicit Said(const std::string& text) {
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
      if (!line.starts_with(kMark)) continue;
      const size_t equals = line.find('=');
      const std::string name = line.substr(std::string(kMark).size(), equals - std::string(kMark).size());
      if (equals != std::string::npos) said_[name].push_back(line.substr(equals + 1));
    }
  }
  bool empty() const { return said_.empty(); }
  std::string one(const std::string& name) const {
    const auto found = said_.find(name);
    return found == said_.end() ? "" : found->second.front();
  }
  bool has(const std::string& name, const std::string& value) const {
    const auto found = said_.find(name);
    return found != said_.end() && std::find(found->second.begin(), found->second.end(), value) != found->second.end();
  }

 private:
  std::map<std::string, std::vector<std::string>> said_;
};

std::string cache_word(const Host& host) {
  const std::string cache = host.cache.empty() ? kDefaultCache : host.cache;
  if (cache.starts_with("~/")) return "\"$HOME\"/" + shell_word(cache.substr(2));
  return shell_word(cache);
}

// Says whether a host has that file, or one of that folder, and whether it differs from ours.
std::string probe_for(std::string path) {
  namespace fs = std::filesystem;
  std::error_code error, ignored;
  for (fs::recursive_directory_iterator entry(path, error), end; !error && entry != end; entry.increment(error)) {
    path = entry->path();
    if (entry->path().filename().string().starts_with('.')) {
      entry.disable_recursion_pending();
    } else if (entry->is_regular_file(ignored)) {
      break;
    }
  }
  const std::string probe = "f=" + shell_word(path) + "; [ -e \"$f\" ] && say installed=1";
  const auto hash = hash_program(path);
  if (!hash) return probe + "\n";
  return probe + " && ! sha256sum <\"$f\" | grep -q " + hash->substr(hash->find(':') + 1) +
         " && say differs=1\n";
}

// The next agent tidies up behind a run that ended badly, and a run may begin meanwhile. The host
// may have no agent that could leave a mount out, so a mount stops the removal.
constexpr const char* kCleanHost = R"sh(c={cache}; b="$c{programs}"; r="$c{runs}"
if [ ! -e "$b" ] && [ ! -e "$r" ]; then echo {mark}none="$c"; exit 0; fi
free() {{ grep -qE '@{lock}(-[0-9])?$' /proc/net/unix || return 0; echo {mark}used=1; exit 0; }}
free
a=$(ls -td "$b"/*/assay-agent 2>/dev/null | head -n 1)
[ -x "$a" ] && {sudo}mkdir -p "$r/clean" &&
  {sudo}env {run}=clean {node}=clean "$a" --alone --data "$r/clean" </dev/null >/dev/null 2>&1
free
p=$(cd "$c" && pwd -P)
cut -d' ' -f5 /proc/self/mountinfo | sed 's/\\040/ /g; s/$/ is a mount point/' |
  grep -F -e "$p{programs}" -e "$p{runs}" && exit
{sudo}rm -rf "$b" "$r" && echo {mark}removed="$c"
rmdir "$c" 2>/dev/null
)sh";

// What a shell prints at its start comes before the agent's words: it is dropped up to the mark.
class AfterMark : public AgentCarrier {
 public:
  explicit AfterMark(std::unique_ptr<AgentCarrier> inner) : inner_(std::move(inner)) {}
  void open(Sink sink) override {
    const auto before = std::make_shared<std::optional<std::string>>("");
    auto received = std::move(sink.received);
    sink.received = [before, received = std::move(received)](std::string_view bytes) {
      if (!*before) return received(bytes);
      **before += bytes;
      const std::string mark = std::string(kMark) + "agent\n";
      const size_t at = (*before)->find(mark);
      if (at == std::string::npos) return;
      const std::string rest = (*before)->substr(at + mark.size());
      before->reset();
      if (!rest.empty()) received(rest);
    };
    inner_->open(std::move(sink));
  }
  void write(std::string bytes) override { inner_->write(std::move(bytes)); }
  void end_input() override { inner_->end_input(); }
  void kill() override { inner_->kill(); }

 private:
  std::unique_ptr<AgentCarrier> inner_;
};

class Reaching : public std::enable_shared_from_this<Reaching> {
 public:
  Reaching(asio::io_context& io, Loop& loop, const RemoteNodeOptions& options, Node::Done<RemoteNode> done)
      : io_(io), loop_(loop), options_(options), done_(std::move(done)) {}

  void begin() {
    for (const std::string& path : options_.programs) {
      auto program = load(path);
      if (!program) return loop_.post([self = shared_from_this(), why = program.error()] { self->done_(why); });
      programs_.push_back(std::move(*program));
    }
    hash_ = hash_of(programs_);
    open_shell(io_, loop_, options_.host, [self = shared_from_this()](Result<std::shared_ptr<RemoteShell>> shell) {
      if (!shell) return self->lose(shell.error().message);
      self->shell_ = std::move(*shell);
      self->look();
    });
  }

 private:
  const Host& host() const { return options_.host; }
  void fail(const std::string& why) { done_(environment_error(why)); }
  void lose(const std::string& why) {
    options_.on_connection({ConnectionState::kLost});
    fail(why);
  }

  // What the host is, what it has, and whether its cache folder can be written.
  void look() {
    std::string script = "say() { echo \"" + std::string(kMark) + "$1\"; }\n"
        "say \"machine=$(uname -s) $(uname -m)\"\n"
        "say \"driver=${SSH_CONNECTION%% *}\"\n"
        "c=" + cache_word(host()) + "\n"
        "b=\"$c" + kPrograms + "/" + hash_ + "\"; r=\"$c" + agent::kRunsFolder + "\"\n"
        "say \"cache=$c\"; say \"bin=$b\"\n"
        "w=$(mkdir -p \"$b\" \"$r\" 2>&1 && touch \"$r\" 2>&1) || say \"unwritable=$w\"\n";
    for (const Program& program : programs_)
      script += "if [ -x \"$b\"/" + shell_word(program.name) + " ]; then say have=" + shell_word(program.name) + "; fi\n";
    for (const ImageArchive& image : options_.images)
      script += "if [ -d \"$c\"" + images_beside(kPrograms + ("/" + hash_)) + "/" + image.name + " ]; then say image=" + image.name + "; fi\n";
    // A host that has the description's files under the same path uses them, unless they differ.
    for (const std::string& path : options_.own_files)
      if (script.size() < kScriptBytesMax) script += probe_for(path);
    script += "for f in \"$b\"/*.complete; do say \"have=${f##*/}\"; done\n";
    if (host().sudo) script += "w=$(sudo -n true 2>&1) || say \"nosudo=$w\"\n";
    script += "exit 0\n";
    shell_->run(script, nullptr, kHostPatience, [self = shared_from_this()](const Result<RemoteShell::Output>& ran) {
      if (!ran) return self->lose(ran.error().message);
      self->judge(*ran);
    });
  }

  void judge(const RemoteShell::Output& ran) {
    const Said said(ran.text);
    if (said.empty())
      return fail("the host did not start a POSIX shell" + (ran.text.empty() ? "" : ": " + last_line(ran.text)));
    const std::string machine = said.one("machine"), ours = "Linux " + machine_of(*programs_.front().bytes);
    for (const Program& program : programs_) {
      const std::string built = machine_of(*program.bytes);
      if (!built.empty() && machine != "Linux " + built)
        return fail("the host is " + machine + ", and " + program.name + " is built for Linux " + built +
                    ": build Assay for the host and pass --bin-dir");
    }
    node_.bin_dir = said.one("bin");
    node_.folder = said.one("cache") + agent::kRunsFolder + "/" + options_.run_id + "." + host().name;
    node_.driver = said.one("driver");
    if (const std::string why = said.one("unwritable"); !why.empty())
      return fail("its cache folder cannot be written (" + why + "): set \"cache\" in the hosts file to another folder");
    if (const std::string why = said.one("nosudo"); !why.empty())
      return fail("passwordless sudo is unavailable (" + why + "): grant " + host().user +
                  " NOPASSWD, log in as root, or remove \"sudo\"");
    for (const Program& program : programs_)
      if (!said.has("have", program.name)) missing_.push_back(program);
    for (const ImageArchive& image : options_.images)
      if (!said.has("image", image.name)) missing_images_.push_back(image);
    if (!options_.own_files.empty() &&
        (said.one("installed").empty() || !said.one("differs").empty()))
      if (auto added = add_own_files(said); !added) return done_(added.error());
    upload();
  }

  Result<void> add_own_files(const Said& said) {
    std::vector<std::string> named = options_.own_files;
    for (std::string& path : named) path = std::filesystem::path(path).lexically_normal();
    const auto files = gather_own_files(named);
    if (!files) return files.error();
    node_.own_root = node_.bin_dir + "/" + files->stamp;
    const auto nothing = std::make_shared<const std::string>();
    if (said.has("have", files->stamp + ".complete")) return {};
    missing_.push_back({files->stamp + ".complete", nothing});  // the last to be uploaded
    for (const std::string& path : files->paths) {
      const auto file = load(path);
      if (!file) return file.error();
      std::error_code ignored;
      missing_.push_back(
          {files->stamp + path, file->bytes, static_cast<unsigned>(std::filesystem::status(path, ignored).permissions()) & 0755});
    }
    // "a/../b" needs the folder a.
    for (const std::string& path : options_.own_files)
      if (const size_t up = path.find("/.."); up != std::string::npos)
        missing_.push_back({files->stamp + path.substr(0, up) + "/.folder", nothing});
    return {};
  }

  // Under another name first: what has its name is whole. Two drivers may do so at once.
  void upload() {
    if (missing_.empty()) return upload_image();
    const Program program = missing_.back();
    missing_.pop_back();
    const std::string target = shell_word(node_.bin_dir + "/" + program.name);
    const std::string script = "t=" + target +
                               ".$$; trap 'rm -f \"$t\"' EXIT; trap 'exit 1' HUP PIPE TERM\n"
                               "mkdir -p \"${t%/*}\" && (umask 77; cat > \"$t\") && [ \"$(wc -c < \"$t\")\" -eq " +
                               std::to_string(program.bytes->size()) + " ] && chmod " + fmt::format("{:o}", program.mode) +
                               " \"$t\" && mv -f \"$t\" " + target + "\n";
    shell_->run(script, program.bytes, kHostPatience,
                [self = shared_from_this(), program](const Result<RemoteShell::Output>& ran) {
                  if (!ran) return self->lose("cannot upload " + program.name + ": " + ran.error().message);
                  if (ran->end.code != 0 || ran->end.signal != 0)
                    return self->fail("cannot upload " + program.name + " to " + self->node_.bin_dir + ": " +
                                      (ran->text.empty() ? "the upload was incomplete" : last_line(ran->text)));
                  self->upload();
                });
  }

  // The folder is private, because an image may hold setuid programs.
  void upload_image() {
    if (missing_images_.empty()) return start_agent();
    const ImageArchive image = missing_images_.back();
    missing_images_.pop_back();
    const auto archive = load(image.path);
    if (!archive) return fail(archive.error().message);
    const std::string script = "d=" + shell_word(images_beside(node_.bin_dir)) + "; i=$d/" + image.name +
        "; s=" + (host().sudo ? "'sudo -n'" : "") + R"sh(
mkdir -p "$d" && chmod 700 "$d" && t=$(mktemp -d "$i.XXXXXX") || exit
trap '$s rm -rf "$t"' EXIT; trap 'exit 1' HUP PIPE TERM
$s tar -xzpf - --numeric-owner -C "$t" && { $s mv -T "$t" "$i" || [ -d "$i" ]; }
)sh";
    shell_->run(script, archive->bytes, kUnpackTimeout,
                [self = shared_from_this()](const Result<RemoteShell::Output>& ran) {
                  if (ran && ran->end.code == 0 && ran->end.signal == 0) return self->upload_image();
                  if (!ran) return self->lose("cannot upload the image: " + ran.error().message);
                  self->fail("cannot upload the image: " + ran->text.substr(0, ran->text.find('\n')));
                });
  }

  void start_agent() {
    const std::string agent = agent_name();
    std::vector<std::string> words;
    if (host().sudo) words = {"sudo", "-n"};
    words.emplace_back("env");
    for (const auto& [name, value] : host().env) words.push_back(name + "=" + value);
    words.push_back(std::string(agent::kRunVariable) + "=" + options_.run_id);
    words.push_back(std::string(agent::kNodeVariable) + "=" + host().name);
    words.insert(words.end(), {node_.bin_dir + "/" + agent, "--data", node_.folder});
    if (options_.is_guest) words.insert(words.end(), {"--guest", "--no-links"});
    if (options_.slot > 0) words.insert(words.end(), {"--slot", std::to_string(options_.slot)});
    if (!options_.beat) words.push_back("--no-beat");
    const std::string folder = shell_word(node_.folder);
    const std::string script = "mkdir -p " + folder + " && cd " + folder +
                               " || exit 1\n"
                               "trap : HUP PIPE\n"  // it outlives its connection: a shell says who was killed, and dies of that
                               "echo " +
                               kMark + "agent\n" + shell_line(words) + (options_.is_guest ? "\n" : " --alone\n") +
                               // One that is killed cannot heal: the next of this run and node does, at its start.
                               "c=$?; case $c in 0|1|3) ;; *) " + shell_line(words) + " </dev/null >/dev/null 2>&1;; esac\n" +
                               "echo " + shell_word(std::string(kAgentExited)) + " 2>/dev/null; exit $c\n";
    auto carrier = shell_->carry(script, options_.agent_log);
    if (!carrier) return fail(carrier.error().message);
    auto made = std::make_unique<AgentNode>(loop_, AgentNodeOptions{.name = host().name,
                                                                    .address = host().address,
                                                                    .run_id = options_.run_id,
                                                                    .control_address = node_.driver,
                                                                    .beat = options_.beat,
                                                                    .grace = host().grace,
                                                                    .on_connection = options_.on_connection});
    AgentNode& node = *made;
    node_.node = std::move(made);
    node.connect(std::make_unique<AfterMark>(std::move(*carrier)), [self = shared_from_this()](const Result<void>& greeted) {
      if (!greeted) return self->fail(greeted.error().message);
      self->done_(std::move(self->node_));
    });
  }

  std::string agent_name() const {
    for (const Program& program : programs_)
      if (program.name.find("agent") != std::string::npos) return program.name;
    return programs_.front().name;
  }

  asio::io_context& io_;
  Loop& loop_;
  const RemoteNodeOptions options_;
  Node::Done<RemoteNode> done_;
  std::vector<Program> programs_, missing_;
  std::vector<ImageArchive> missing_images_;
  std::string hash_;
  std::shared_ptr<RemoteShell> shell_;
  RemoteNode node_;
};

}  // namespace

void start_remote_node(asio::io_context& io, Loop& loop, const RemoteNodeOptions& options,
                       Node::Done<RemoteNode> done) {
  std::make_shared<Reaching>(io, loop, options, std::move(done))->begin();
}

void clean_host(asio::io_context& io, Loop& loop, const Host& host, Node::Done<std::string> done) {
  open_shell(io, loop, host, [host, done](const Result<std::shared_ptr<RemoteShell>>& opened) {
    if (!opened) return done(opened.error());
    const std::string script = fmt::format(
        kCleanHost, fmt::arg("cache", cache_word(host)), fmt::arg("programs", kPrograms),
        fmt::arg("runs", agent::kRunsFolder), fmt::arg("mark", kMark),
        fmt::arg("lock", agent::kHostName), fmt::arg("sudo", host.sudo ? "sudo -n " : ""),
        fmt::arg("run", agent::kRunVariable), fmt::arg("node", agent::kNodeVariable));
    const auto shell = *opened;
    shell->run(script, nullptr, kHostPatience,
               [shell, done](const Result<RemoteShell::Output>& ran) {
                 if (!ran) return done(ran.error());
                 const Said said(ran->text);
                 if (const std::string cache = said.one("removed"); !cache.empty())
                   return done("removed " + cache + kPrograms + " and " + cache + agent::kRunsFolder);
                 if (!said.one("used").empty()) return done(environment_error(agent::kHostIsUsed));
                 if (!said.one("none").empty()) return done("no Assay files in " + said.one("none"));
                 done(environment_error("cannot empty its cache folder: " + last_line(ran->text)));
               });
  });
}

}  // namespace assay
