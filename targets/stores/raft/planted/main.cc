// assay-raft-planted: assay-raft with one planted bug enabled.
#include <cstdio>

#include "checkers/base/formatting.h"
#include "targets/stores/raft/planted/catalog.h"
#include "targets/stores/raft/server/server.h"

namespace assay {
namespace {

constexpr int kBadInputExit = 254;

void list_bugs() {
  std::string_view separator = "[\n";
  for (const BugInfo& info : kBugCatalog) {
    fmt::print(R"({}  {{"name": "{}", "class": "{}", "row": {}, "summary": "{}"}})", separator,
               info.name, static_cast<char>(info.needs), info.row, info.summary);
    separator = ",\n";
  }
  std::puts("\n]");
}

int run_planted(const std::vector<std::string>& arguments) {
  constexpr std::string_view kBugFlag = "--bug=";
  const BugInfo* bug = nullptr;
  std::vector<std::string> server_arguments;
  for (const std::string& argument : arguments) {
    if (argument == "--list-bugs") {
      list_bugs();
      return 0;
    }
    if (argument == "--help") {
      std::puts("usage: assay-raft-planted --list-bugs | [--bug=NAME] FLAGS-OF-ASSAY-RAFT\n");
    }
    if (!argument.starts_with(kBugFlag)) {
      server_arguments.push_back(argument);
      continue;
    }
    const std::string name = argument.substr(kBugFlag.size());
    bug = find_bug(name);
    if (bug == nullptr) {
      fmt::print(stderr,
                 "assay-raft-planted: --bug: expected a name from --list-bugs, found {:?}\n", name);
      return kBadInputExit;
    }
  }
  const ScopedBug enabled(bug);
  return raft::server_main(server_arguments);
}

}  // namespace
}  // namespace assay

// NOLINTNEXTLINE(bugprone-exception-escape): fmt throws only if the output cannot be written
int main(int argc, char** argv) { return assay::run_planted({argv + 1, argv + argc}); }
