// Function tables and symbol names come from users' binaries.
#include <cstdlib>

#include "targets/agent/code/function_name.h"
#include "targets/agent/code/go_table.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace assay::agent;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  for (const GoFunction& function : read_go_table(bytes)) {
    if (function.end < function.begin) std::abort();
    name_go_function(function.name, function.file, function.name);
  }
  // The demanglers are not ours, and crafted back references make them take for ever.
  const std::string name(bytes.substr(0, 200));
  name_native_function("_Z" + std::to_string(name.size()) + name + "v", "program");
  return 0;
}
