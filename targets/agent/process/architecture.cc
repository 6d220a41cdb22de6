#include "targets/agent/process/architecture.h"

#include <elf.h>

#include <cstring>
#include <fstream>

#include "targets/agent/process/child.h"

namespace assay::agent {
namespace {

// As images name it; empty if the file is not ELF.
std::string architecture_of(const std::string& path) {
  constexpr std::pair<int, const char*> kNames[] = {{EM_X86_64, "amd64"},  {EM_AARCH64, "arm64"},
                                                    {EM_386, "386"},       {EM_ARM, "arm"},
                                                    {EM_PPC64, "ppc64le"}, {EM_RISCV, "riscv64"}};
  Elf32_Ehdr header{};  // the 64-bit one begins alike
  std::ifstream(path).read(reinterpret_cast<char*>(&header), sizeof header);
  if (std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0) return "";
  for (const auto& [machine, name] : kNames)
    if (machine == header.e_machine) return name;
  return "ELF machine " + std::to_string(header.e_machine);
}

}  // namespace

std::string architecture_mismatch(const std::string& program) {
  std::string path = program.find('/') == std::string::npos ? find_tool(program) : program;
  if (std::ifstream script(path); script.get() == '#' && script.get() == '!') script >> path;
  const std::string own = architecture_of("/proc/self/exe"), its = architecture_of(path);
  if (own.empty() || its.empty() || its == own) return "";
  return "expected a program for " + own + ", found one for " + its;
}

}  // namespace assay::agent
