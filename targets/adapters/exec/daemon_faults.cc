#include "targets/adapters/exec/daemon_faults.h"

#include "targets/adapters/exec/placeholders.h"

namespace assay::exec {
namespace {

// $0.pid names the server while it runs, and $0.held exists while a fault keeps it down.
constexpr const char* kSupervisor = R"sh(rm -f "$0.held" "$0.pid"
trap : TERM
while :; do
  sh -c 'echo $$ >"$0.pid" && exec "$@"' "$0" "$@"
  code=$?
  [ -e "$0.held" ] || break
  rm -f "$0.pid"
  while [ -e "$0.held" ]; do sleep 0.1 || exit; done
done
trap - TERM
[ $code -le 128 ] || [ $code -gt 143 ] || kill -$((code - 128)) $$
exit $code)sh";

constexpr const char* kIsStopped =
    R"sh(read -r pid <"$0.pid" && read -r stat <"/proc/$pid/stat" && case ${stat##*) } in T*) ;; *) false ;; esac)sh";

std::vector<std::string> script_about(std::string_view daemon, const std::string& script) {
  return {"sh", "-c", without_placeholders(script), "{folder}/.daemon-" + std::string(daemon)};
}

}  // namespace

DaemonFaultCommands daemon_fault_commands(std::string_view daemon, DaemonSignal signal) {
  const auto script = [daemon](const std::string& text) { return script_about(daemon, text); };
  if (signal == DaemonSignal::kKill)
    return {.begin = script(R"(read -r pid <"$0.pid" && : >"$0.held" && kill -s KILL "$pid")"),
            .end = script(R"(rm -f "$0.held")"),
            .verify = script(R"([ -e "$0.held" ] && [ ! -e "$0.pid" ])")};
  return {.begin = script(R"(read -r pid <"$0.pid" && kill -s STOP "$pid")"),
          .end = script(std::string(kIsStopped) + R"( || exit 0; kill -s CONT "$pid")"),
          .verify = script(std::string(kIsStopped) + " || exit 1")};
}

std::vector<std::string> supervised(std::string_view daemon, std::vector<std::string> command) {
  const std::vector<std::string> supervisor = script_about(daemon, kSupervisor);
  command.insert(command.begin(), supervisor.begin(), supervisor.end());
  return command;
}

}  // namespace assay::exec
