#include "harness/suite/executing/slurm_task.h"

#include <filesystem>
#include <sstream>

#include "checkers/base/formatting.h"
#include "harness/exit_code.h"
#include "results/files/files.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

// Slurm may signal only this shell, so the trap forwards the signal; a run that gets it twice takes
// that for one. A trap also ends `wait` early. Not every `date` heeds a width for %N.
constexpr const char* kSlurmTaskBody = R"sh(signalled=0 run=
forward() { [ -z "$run" ] || kill -TERM "$run" 2>/dev/null; }
trap 'signalled=1 trapped=1; forward' TERM INT
started=$(date +%s%N)
"$@" >"$task.out" 2>"$task.err" &
run=$!
[ $signalled = 0 ] || forward
while trapped=0; wait "$run"; code=$?; [ $trapped = 1 ]; do :; done
run=
set -e
printf '%s\n' "$(tail -n 1 "$task.err")" \
  "$code $signalled $((($(date +%s%N) - started) / 1000000))" | cat - "$task.out" >"$task.tmp"
mv "$task.tmp" "$task.result"
rm -f "$task.out"
[ $code != 0 ] || rm -f "$task.err"
)sh";

}  // namespace

std::string slurm_batch_script(const std::vector<SlurmCommand>& commands,
                               const std::string& folder) {
  std::string script =
      fmt::format("#!/bin/sh\ntask={}/$SLURM_ARRAY_TASK_ID\ncase $SLURM_ARRAY_TASK_ID in\n",
                  shell_word(folder));
  for (size_t i = 0; i < commands.size(); ++i) {
    script += fmt::format("  {}) set --", i);
    for (const std::string& argument : commands[i].argv) script += " " + shell_word(argument);
    script += " ;;\n";
  }
  return script + "esac\n" + kSlurmTaskBody;
}

std::optional<SlurmResult> read_slurm_result(const std::string& path) {
  // NFS caches a file's absence until its directory is revalidated, which opening it forces.
  std::error_code ignored;
  const std::filesystem::directory_iterator revalidated(std::filesystem::path(path).parent_path(),
                                                        ignored);
  const auto text = read_file(path);
  if (!text) return std::nullopt;
  std::istringstream lines(*text);
  SlurmResult result;
  int code = 0;
  int64_t took_ms = 0;
  std::getline(lines, result.exit.last_error_line);
  if (!(lines >> code >> result.signalled >> took_ms)) return std::nullopt;
  std::getline(lines >> std::ws, result.exit.output, '\0');
  const bool killed = code > 128 && code < kExitBadInput && code != kExitInterrupted;
  result.exit.code = killed ? -1 : code;
  result.took = milliseconds(took_ms);
  return result;
}

}  // namespace assay
