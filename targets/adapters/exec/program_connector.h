// The Connector of client programs: one for each worker, or a concurrent one for each node.
#pragma once

#include <functional>
#include <memory>

#include "targets/adapters/exec/connector.h"
#include "targets/adapters/exec/program.h"
#include "targets/adapters/exec/protocol.h"

namespace assay::exec {

struct ProgramConnectorOptions {
  std::function<ProgramSpec(const NodeInfo&)> program;  // called only between begin() and end()
  std::function<ProgramSpec(const NodeInfo&)> held_program;  // likewise; empty: there is none
  bool is_held = false;                                      // `program` asks only its own node
  std::shared_ptr<const ErrorTable> errors;
  Op first_request = {.f = f::read, .key = Symbol("assay-trial")};  // of each session
  bool concurrent = false;
  std::vector<std::string> files;  // Connector::files
};

std::unique_ptr<Connector> make_program_connector(ProgramConnectorOptions options);

// Last in the search path, so that a copy beside the program comes first.
void add_python_library(std::map<std::string, std::string>& env);

// PREFIX/share/assay; the build tree has the same layout (cmake/package.cmake).
std::string share_folder();

}  // namespace assay::exec
