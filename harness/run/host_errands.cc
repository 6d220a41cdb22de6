#include "harness/run/host_errands.h"

#include <fstream>

#include "checkers/base/formatting.h"
#include "harness/run/real_loop.h"
#include "harness/signal_flag.h"
#include "targets/agent/disk/kept_copy.h"
#include "targets/agent/host_slot.h"
#include "targets/agent/pack.h"
#include "targets/agent/process/child.h"
#include "targets/agent/protocol.h"
#include "targets/backends/process/ssh/remote_shell.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace host_errands {
namespace {

// Of one node, in MiB.
constexpr size_t kFetchedMax = 64, kKeptMax = 512, kUnpackedMax = 4096;
constexpr Nanos kFetchPatience = seconds(60), kAskPatience = seconds(8);  // without progress
constexpr std::string_view kBegin = "assay-host:begin\n";  // a login or sudo may print before it

constexpr const char* kPack = R"sh(echo assay-host:begin
[ -x "$1" ] || { echo "$1 is gone"; exit 1; }
{ "$1" --pack "$2" "$3" data "$4" "$6" | head -c "$5"; [ "$3" = all ] || "$1" --remove "$2"; } 2>/dev/null
exit 0)sh";
// Many stores preallocate their logs, whose zeros need no space here.
constexpr const char* kUnpack =
    R"sh(gzip -dc 2>/dev/null | head -c "$2" |
tar -xmf - -C "$1" --skip-old-files --no-same-owner --no-same-permissions
unpacked=$?
find "$1" -type f -size +1M -exec fallocate --dig-holes {} \; 2>/dev/null
exit $unpacked)sh";

struct Errand {
  Host host;
  std::string script;
  Result<std::string> output = environment_error("interrupted");
};

Result<std::string> output_of(const Result<RemoteShell::Output>& ran) {
  if (!ran) return ran.error();
  const size_t mark = ran->text.find(kBegin);
  std::string text = ran->text.substr(mark == std::string::npos ? 0 : mark + kBegin.size());
  if (ran->end.code == 0 && ran->end.signal == 0) return text;
  return environment_error(
      fmt::format("{:?}", text.substr(0, std::min<size_t>(text.find('\n'), 200))));
}

void run_errands(std::vector<Errand>& errands, Nanos patience,
                 const std::atomic<bool>& interrupted) {
  RealLoop loop;
  size_t left = errands.size();
  for (Errand& errand : errands) {
    const auto done = [&left, &output = errand.output](const Result<RemoteShell::Output>& ran) {
      output = output_of(ran);
      --left;
    };
    open_shell(loop.context(), loop, errand.host,
               [=, script = errand.script](const Result<std::shared_ptr<RemoteShell>>& shell) {
                 if (!shell) return done(shell.error());
                 (*shell)->run(
                     script, nullptr, patience,
                     [shell, done](const Result<RemoteShell::Output>& ran) { done(ran); });
               });
  }
  while (
      !loop.run_until([&] { return left == 0 || interrupted; }, loop.now() + milliseconds(100))) {
  }
}

// What went wrong; empty if all arrived.
std::string unpack(const Result<std::string>& archive, size_t limit, const std::string& into) {
  if (!archive) return "not fetched: " + archive.error().message;
  const auto unpacked = agent::run_tool(
      {"sh", "-c", kUnpack, "sh", into, std::to_string(kUnpackedMax << 20)}, *archive, 300'000);
  if (archive->size() >= limit << 20)
    return fmt::format("cut off after {} MiB of compressed data", limit);
  if (!unpacked) return "incomplete: " + unpacked.error().message;
  std::string unread;
  std::getline(std::ifstream(into + "/" + agent::kFetchLog), unread);
  return unread.empty() ? "" : fmt::format("incomplete: {:?}", unread);
}

}  // namespace
}  // namespace host_errands

void collect_from_hosts(const ClusterPlan& plan, const RunFolder& folder,
                        const std::set<int>& nodes, bool with_data, Console& console) {
  const size_t limit = plan.spec.keep_data ? host_errands::kKeptMax : host_errands::kFetchedMax;
  std::vector<host_errands::Errand> errands;
  for (const int node : nodes) {
    const NodeInfo& info = plan.layout.nodes[node];
    Host host = plan.hosts[node % plan.hosts.size()];
    host.name = info.name;
    errands.push_back(
        {host, (host.sudo ? "sudo -n " : "") +
                   shell_line({"sh", "-c", host_errands::kPack, "sh", info.bin_dir + "/assay-agent",
                               info.folder, with_data ? "all" : "logs", kBackupsFolder,
                               std::to_string(limit << 20), agent::kKeptCopyFolder})});
  }
  const SignalFlag signals;
  run_errands(errands, host_errands::kFetchPatience, *signals.flag());
  // Data is removed only once its copy is known to be whole.
  std::vector<host_errands::Errand> removals;
  for (auto node = nodes.begin(); const host_errands::Errand& errand : errands) {
    const NodeInfo& info = plan.layout.nodes[*node++];
    const std::string into = folder.node_path(errand.host.name), &there = info.folder;
    std::string trouble = host_errands::unpack(errand.output, limit, into);
    if (trouble.empty() && with_data)
      removals.push_back(
          {errand.host, (errand.host.sudo ? "sudo -n " : "") +
                            shell_line({info.bin_dir + "/assay-agent", "--remove", there})});
    if (trouble.empty()) continue;
    if (with_data)
      trouble +=
          fmt::format("; they stay in {} on {} until its next run", there, errand.host.address);
    std::ofstream(into + "/" + agent::kFetchLog, std::ios::app) << trouble << "\n";
    console.note(fmt::format("warning: the files of {} were {}", errand.host.name, trouble));
  }
  run_errands(removals, host_errands::kFetchPatience, *signals.flag());
}

Result<void> wait_for_hosts(const TestSpec& spec, Nanos patience,
                            const std::atomic<bool>& interrupted) {
  const auto hosts = read_hosts(spec.hosts);
  if (!hosts) return hosts.error();
  std::vector<host_errands::Errand> errands;
  for (const Host& host : *hosts)
    if (std::ssize(errands) < spec.nodes.value_or(INT32_MAX))
      errands.push_back({host, fmt::format("! grep -qE '@({})$' /proc/net/unix || ! echo '{}'",
                                           fmt::join(agent::HostSlot{spec.host_slot}.names(), "|"),
                                           agent::kHostIsUsed)});
  for (RealLoop clock;;) {
    const Nanos next = clock.now() + seconds(2);
    run_errands(errands, host_errands::kAskPatience, interrupted);
    std::erase_if(errands, [](const host_errands::Errand& errand) { return errand.output.ok(); });
    if (errands.empty()) return {};
    if (interrupted || clock.now() >= patience)
      return environment_error(errands[0].host.name + ": " + errands[0].output.error().message);
    clock.run_until([&] { return interrupted.load(); }, next);
  }
}

}  // namespace assay
