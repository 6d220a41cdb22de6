// Starting a process in a session of its own, as the agent and the driver do it.
//
// The child has only the descriptors that are given, no blocked or ignored signal, and is
// killed by the kernel when the thread that called spawn ends (PDEATHSIG): call it from a thread
// that lives as long as the program, the main thread.
#pragma once

#include <sys/types.h>

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "targets/api/file_view.h"

namespace assay::agent {

struct ChildSpec {
  std::vector<std::string> argv;  // a first word without a slash is looked for, see find_tool
  std::map<std::string, std::string> env;  // on top of the caller's environment
  std::string cwd;                         // empty: the caller's
  int in = -1, out = -1, err = -1;         // -1: nothing to read, and output goes nowhere
  std::function<int()> body;  // instead of argv: runs in the child; returns its exit code
  std::string user;           // to run as, with its groups; empty: the caller's
  std::string program;        // to run under the name argv[0]; empty: argv[0] itself
  // Stays in the caller's job: the terminal's signals reach it unless the caller ignores them, and
  // it gets SIGTERM instead of SIGKILL when the caller ends.
  bool same_job = false;
  // Instead of argv: executes a program in the child, and returns only if it cannot. That is an
  // error of spawn(), so nobody takes it for an exit of the program.
  std::function<Error()> execute;
  FileView view;  // spawn() cannot enter its image: see ImageRoots
  // Runs in the child while it has the caller's descriptors. False, with errno, makes spawn() fail.
  std::function<bool()> prepare;
  int extra = -1;  // becomes descriptor 4
};

// Returns after the program has been executed, or says why it could not be. Unless same_job, the
// child's pid is also the number of its session and of its process group.
Result<pid_t> spawn(const ChildSpec& spec);

// This process's environment with these variables set, as NAME=VALUE.
std::vector<std::string> merged_environment(const std::map<std::string, std::string>& added);
// For exec: pointers into the strings, and a null.
std::vector<char*> c_strings(const std::vector<std::string>& strings);

// How a process ended.
struct ExitStatus {
  int code = 0;    // where signal is 0
  int signal = 0;  // that killed it
  friend bool operator==(const ExitStatus&, const ExitStatus&) = default;
};
ExitStatus exit_status(int wait_status);       // from waitpid(2)
std::string describe(const ExitStatus& exit);  // "exited with 3", "killed by signal 9 (Killed)"

// A file in the folders of `first`, in PATH, then in /usr/sbin, /sbin, /usr/bin and /bin (an
// ordinary user's PATH lacks some of them); empty when it is nowhere.
std::string find_tool(const std::string& name, const std::string& first = "");

struct ToolOutput {
  ExitStatus exit;
  std::string out, err;
};

// Runs a short command to its end, and waits for it. An error where it could not be run, did not
// end within `patience_ms` (it is killed then), or ended with anything but 0: the error then
// quotes the first line of its complaint.
Result<ToolOutput> run_tool(const std::vector<std::string>& argv, const std::string& input = {},
                            int patience_ms = 5'000);
// The same with all of a spec but its output; `name` stands for it in errors.
Result<ToolOutput> run_child(ChildSpec spec, const std::string& name, int patience_ms);

// A new anonymous file with this text, to be read from its start; -1 with errno set.
int text_file(const std::string& text);

}  // namespace assay::agent
