// The programs that the simulator can run in place of a DaemonSpec.
#pragma once

#include <exception>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "targets/api/abilities.h"
#include "targets/api/node.h"
#include "targets/stores/raft/server/server.h"

namespace assay::sim {

class Machine;

// Thrown through the store's code where its real process would exit.
struct ProcessExit : std::exception {
  ProcessExit(ProcessEnd how, std::string line) : end(how), last_words(std::move(line)) {}
  ProcessEnd end;
  std::string last_words;  // for its log; may be empty
};

template <typename Options>
Options parsed_or_exit(std::variant<Options, raft::HelpWanted, raft::BadOption> parsed) {
  if (const auto* bad = std::get_if<raft::BadOption>(&parsed))
    throw ProcessExit({static_cast<int>(raft::ServerExit::kBadArguments)}, bad->message);
  return std::get<Options>(std::move(parsed));
}

class Process {
 public:
  virtual ~Process() = default;
  virtual raft::Daemon& daemon() = 0;
  virtual void after_step() {}
  virtual void on_sigterm() {}
};

class Program {
 public:
  virtual ~Program() = default;
  // `arguments` are those of the real program. Throws ProcessExit if it refuses to start.
  virtual std::unique_ptr<Process> boot(const std::vector<std::string>& arguments,
                                        Machine& machine) const = 0;
  // It has invariants and branch counters.
  virtual bool is_instrumented() const { return false; }
  // Empty if its messages are not told apart.
  virtual std::vector<std::string_view> message_types() const { return {}; }
  virtual std::string_view type_of(std::string_view /*message*/) const { return "message"; }
  virtual std::string describe(std::string_view /*message*/) const { return ""; }
};

const Program& raft_program();
const Program& naive_program();

// A target may be its own program. Otherwise Daemons::simulated_program() names a bundled one.
inline const Program& find_program(const Daemons& daemons) {
  if (const auto* own = dynamic_cast<const Program*>(&daemons)) return *own;
  return daemons.simulated_program() == "assay-raft" ? raft_program() : naive_program();
}

}  // namespace assay::sim
