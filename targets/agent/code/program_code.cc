#include "targets/agent/code/program_code.h"

#include <gelf.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "targets/agent/code/debug_file.h"
#include "targets/agent/code/go_table.h"

namespace assay::agent {
namespace {

constexpr std::string_view kRuntimes =
    "sh|bash|dash|zsh|busybox|java|dotnet|mono*|beam.smp|erlexec|node|nodejs|deno|bun|python*|"
    "pypy*|ruby*|perl*|php*|luajit*";
// A stripped program still exports a few functions by chance.
constexpr size_t kExportedFunctionsMin = 20;

class ElfReader {
 public:
  ElfReader(Elf* elf, const std::string& name, ProgramCode& code)
      : elf_(elf), name_(name), code_(code) {}

  size_t count_symbols() const {
    size_t count = 0;
    each_section([&](const GElf_Shdr& header, Elf_Scn*) {
      if (header.sh_type == SHT_SYMTAB || header.sh_type == SHT_DYNSYM)
        count = std::max(count, header.sh_size / sizeof(Elf64_Sym));
    });
    return count;
  }

  bool has_leak_sanitizer() const {
    bool found = false;
    each_section([&](const GElf_Shdr& header, Elf_Scn* section) {
      if (header.sh_type != SHT_SYMTAB && header.sh_type != SHT_DYNSYM) return;
      Elf_Data* data = elf_getdata(section, nullptr);
      GElf_Sym symbol;
      for (int i = 0; !found && gelf_getsym(data, i, &symbol) != nullptr; ++i) {
        const std::string_view name = text_at(header.sh_link, symbol.st_name);
        found = name == "__asan_init" || name == "__lsan_init";
      }
    });
    return found;
  }

  bool is_stripped() const {
    bool has_table = false;
    each_section(
        [&](const GElf_Shdr& header, Elf_Scn*) { has_table |= header.sh_type == SHT_SYMTAB; });
    return !has_table;
  }

  void read(Elf* debug_file) {
    read_segments();
    size_t names = 0;
    elf_getshdrstrndx(elf_, &names);
    each_section([&](const GElf_Shdr& header, Elf_Scn*) {
      if (text_at(names, header.sh_name) == ".go.buildinfo")
        read_go_functions(code_.bytes_at(header.sh_addr).substr(0, header.sh_size));
    });
    each_section([&](const GElf_Shdr& header, Elf_Scn* section) {
      if (header.sh_type == SHT_SYMTAB || header.sh_type == SHT_DYNSYM)
        read_symbols(header, section);
      if (header.sh_type == SHT_RELA) read_imports(header, section);
    });
    elf_ = debug_file;
    each_section([&](const GElf_Shdr& header, Elf_Scn* section) {
      if (header.sh_type == SHT_SYMTAB) read_symbols(header, section);
    });
    if (checks_own_code_)
      std::erase_if(code_.functions, [this](const CodeFunction& one) {
        return checked_end_ > 0 ? one.address >= checked_begin_ && one.address < checked_end_
                                : one.package == name_;
      });
    // A static link puts the C library last.
    std::erase_if(code_.functions, [this](const CodeFunction& one) {
      return one.address >= c_library_ && one.package == name_;
    });
    if (!has_all_symbols_ && code_.functions.size() < kExportedFunctionsMin)
      code_.functions.clear();
    std::ranges::sort(code_.functions, {}, &CodeFunction::address);
  }

 private:
  void each_section(const auto& visit) const {
    for (Elf_Scn* section = nullptr; (section = elf_nextscn(elf_, section)) != nullptr;)
      if (GElf_Shdr header; gelf_getshdr(section, &header) != nullptr) visit(header, section);
  }

  std::string_view text_at(size_t section, size_t offset) const {
    const char* text = elf_strptr(elf_, section, offset);
    return text == nullptr ? "" : text;
  }

  void read_segments() {
    size_t size = 0;
    const char* file = elf_rawfile(elf_, &size);
    GElf_Phdr header;
    for (int i = 0; gelf_getphdr(elf_, i, &header) != nullptr; ++i) {
      if (header.p_type != PT_LOAD || header.p_offset > size) continue;
      const auto bytes = std::string_view(file, size).substr(header.p_offset, header.p_filesz);
      code_.segments[header.p_vaddr] = bytes;
      if ((header.p_flags & PF_W) != 0) writable_.push_back(bytes);
      if ((header.p_flags & PF_X) != 0) code_.executable.emplace_back(header.p_vaddr, bytes.size());
    }
  }

  void add(FunctionName name, uint64_t address, uint64_t size) {
    const auto holds_it = [&](const auto& segment) {
      return address - segment.first < segment.second;
    };
    if (name.origin == CodeOrigin::kCommon || size == 0 || code_.bytes_at(address).size() < size ||
        std::ranges::none_of(code_.executable, holds_it))
      return;
    code_.functions.push_back({std::move(name), address, size});
  }

  // The table has no section of its own in every build mode, and with cgo Go's code does not begin
  // at .text. The runtime's module record has both addresses.
  void read_go_functions(std::string_view build_info) {
    struct {
      uint64_t table, slices[19], first, last, text;
    } module;
    constexpr std::string_view kPath = "path\t";
    const size_t at = build_info.find(kPath);
    std::string_view path =
        at == std::string_view::npos ? "" : build_info.substr(at + kPath.size());
    path = path.substr(0, path.find('\n'));
    for (std::string_view data : writable_) {
      for (; data.size() >= sizeof module; data.remove_prefix(sizeof(uint64_t))) {
        std::memcpy(&module, data.data(), sizeof module);
        const std::vector<GoFunction> table = read_go_table(code_.bytes_at(module.table));
        if (table.empty() || module.first != module.text + table.front().begin ||
            module.last != module.text + table.back().end)
          continue;
        has_all_symbols_ = code_.is_go = true;
        // Without modules there may be no build information, but -trimpath leaves import paths.
        if (const auto main = std::ranges::find(table, "main.main", &GoFunction::name);
            path.empty() && main != table.end())
          path = main->file;
        for (const GoFunction& one : table)
          if (code_.callees.emplace(module.text + one.begin, one.name).second)
            add(name_go_function(one.name, one.file, path), module.text + one.begin,
                one.end - one.begin);
        return;
      }
    }
    has_unknown_go_ = true;
  }

  void read_symbols(const GElf_Shdr& header, Elf_Scn* section) {
    if (has_unknown_go_) return;  // its symbols would pass for C, the runtime's too
    has_all_symbols_ |= header.sh_type == SHT_SYMTAB;
    Elf_Data* data = elf_getdata(section, nullptr);
    GElf_Sym symbol;
    for (int i = 0; gelf_getsym(data, i, &symbol) != nullptr; ++i) {
      const std::string_view name = text_at(header.sh_link, symbol.st_name);
      if (symbol.st_shndx != SHN_UNDEF) note_fips_module(name, symbol.st_value);
      if (GELF_ST_TYPE(symbol.st_info) != STT_FUNC || symbol.st_shndx == SHN_UNDEF) continue;
      if (name == "__libc_start_main" && header.sh_type == SHT_SYMTAB) c_library_ = symbol.st_value;
      if (code_.callees.emplace(symbol.st_value, name).second)
        add(name_native_function(std::string(name), name_), symbol.st_value, symbol.st_size);
    }
  }

  // The module of BoringSSL and AWS-LC hashes its own code, so it must have no breakpoints. Where
  // its
  // bounds are unknown, no C function gets one.
  void note_fips_module(std::string_view symbol, uint64_t address) {
    if (symbol.ends_with("BORINGSSL_bcm_text_start")) checked_begin_ = address;
    if (symbol.ends_with("BORINGSSL_bcm_text_end")) checked_end_ = address;
    checks_own_code_ |= checked_end_ > 0 || symbol.ends_with("BORINGSSL_integrity_test");
  }

  void read_imports(const GElf_Shdr& header, Elf_Scn* section) {
    Elf_Scn* symbols = elf_getscn(elf_, header.sh_link);
    GElf_Shdr symbols_header;
    if (gelf_getshdr(symbols, &symbols_header) == nullptr) return;
    Elf_Data* data = elf_getdata(section, nullptr);
    GElf_Rela slot;
    for (int i = 0; gelf_getrela(data, i, &slot) != nullptr; ++i) {
      const auto type = GELF_R_TYPE(slot.r_info);
      if (GElf_Sym symbol;
          (type == R_X86_64_JUMP_SLOT || type == R_X86_64_GLOB_DAT) &&
          gelf_getsym(elf_getdata(symbols, nullptr), GELF_R_SYM(slot.r_info), &symbol) != nullptr)
        code_.callees.emplace(slot.r_offset, text_at(symbols_header.sh_link, symbol.st_name));
    }
  }

  Elf* elf_;
  const std::string& name_;
  ProgramCode& code_;
  std::vector<std::string_view> writable_;

  bool has_all_symbols_ = false, has_unknown_go_ = false;
  bool checks_own_code_ = false;
  uint64_t c_library_ = UINT64_MAX, checked_begin_ = 0, checked_end_ = 0;
};

}  // namespace

std::string_view ProgramCode::bytes_at(uint64_t address) const {
  const auto next = segments.upper_bound(address);
  if (next == segments.begin()) return {};
  const auto& [begin, bytes] = *std::prev(next);
  return bytes.substr(std::min<uint64_t>(address - begin, bytes.size()));
}

bool checks_leaks(const std::string& path) {
  const std::shared_ptr<Elf> elf = open_elf(path);
  ProgramCode unused;
  return ElfReader(elf.get(), path, unused).has_leak_sanitizer();
}

Result<ProgramCode> read_program_code(const std::string& path, const std::string& name,
                                      size_t symbols_max, std::string location) {
  if (matches_any(kRuntimes, name))
    return environment_error(name + " is a shell, an interpreter or a JIT runtime");
  if (::access(path.c_str(), R_OK) != 0)
    return environment_error("cannot read " + name + ": " + std::strerror(errno));
  const std::shared_ptr<Elf> elf = open_elf(path);
  GElf_Ehdr header;
  if (gelf_getehdr(elf.get(), &header) == nullptr)
    return environment_error(name + " is a script, or another file that is not ELF");
  if (header.e_machine != EM_X86_64 || gelf_getclass(elf.get()) != ELFCLASS64)
    return environment_error(name + " is not an x86-64 program");
  ProgramCode code{.file = elf};
  ElfReader reader(elf.get(), name, code);
  if (std::error_code ignored; location.empty())
    location = std::filesystem::canonical(path, ignored);
  const std::shared_ptr<Elf> debug_file =
      reader.is_stripped() ? find_debug_file(elf.get(), location) : nullptr;
  code.debug_file = debug_file;
  if (ElfReader(debug_file ? debug_file.get() : elf.get(), name, code).count_symbols() >
      symbols_max)
    return environment_error(name + " has over " + std::to_string(symbols_max) +
                             " symbols, and claims.code does not name it");
  reader.read(debug_file.get());
  if (code.functions.empty())
    return environment_error(name +
                             " has no function names: it is stripped and has no debug file beside "
                             "it or in /usr/lib/debug, or was built with Go before 1.18");
  return code;
}

}  // namespace assay::agent
