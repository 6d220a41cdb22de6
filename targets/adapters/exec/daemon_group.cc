#include "targets/adapters/exec/daemon_group.h"

#include "checkers/base/formatting.h"

namespace assay::exec {
namespace {

constexpr const char* kOtherScript = R"sh((
  {}
  echo "assay: {} exited with code $?: stopping the node"
  kill -s KILL 0
) &
)sh";

// Only the leader holds the pipe's write end, so the pipe closes however the leader exits.
constexpr const char* kLeaderScript = R"sh((
  read -r nothing <{2}
  echo "assay: {1} exited: stopping the node"
  kill -s KILL 0
) &
exec 9>{2}
rm -f {2}
exec {0}
)sh";

}  // namespace

std::vector<std::string> group_command(const GroupMember& leader,
                                       const std::vector<GroupMember>& others,
                                       const std::string& pipe) {
  if (others.empty()) return leader.argv;
  std::vector<std::string> argv{"sh", "-c", "", leader.name};
  // Arguments are passed as positional parameters, so the shell never parses them.
  const auto parameters = [&argv](const GroupMember& member) {
    std::string text;
    for (const std::string& word : member.argv) {
      argv.push_back(word);
      text += fmt::format("\"${{{}}}\" ", argv.size() - 4);
    }
    return text;
  };
  const std::string fifo = parameters({.argv = {pipe}});
  std::string script = fmt::format("rm -f {0} && mkfifo {0} || exit 1\n", fifo);
  for (const GroupMember& other : others)
    script += fmt::format(kOtherScript, parameters(other), other.name);
  script += fmt::format(kLeaderScript, parameters(leader), leader.name, fifo);
  argv[2] = script;
  return argv;
}

}  // namespace assay::exec
