// Opens ELF files, and finds the symbols that were stripped from one.
#pragma once

#include <libelf.h>

#include <memory>
#include <string>

namespace assay::agent {

// Holds null if the file cannot be read.
std::shared_ptr<Elf> open_elf(const std::string& path);

// By the program's build id or its .gnu_debuglink, where GDB looks. Each folder above `location`
// is tried as the root, for packages that were only unpacked. A file of another build is ignored,
// because its addresses would put breakpoints inside instructions. Null if there is none.
std::shared_ptr<Elf> find_debug_file(Elf* program, const std::string& location);

}  // namespace assay::agent
