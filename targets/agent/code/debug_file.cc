#include "targets/agent/code/debug_file.h"

#include <fcntl.h>
#include <gelf.h>

#include <boost/crc.hpp>
#include <cstring>
#include <filesystem>
#include <vector>

#include "targets/agent/fd.h"

namespace assay::agent {
namespace {

std::string_view section_bytes(Elf* elf, std::string_view wanted) {
  size_t names = 0;
  elf_getshdrstrndx(elf, &names);
  for (Elf_Scn* section = nullptr; (section = elf_nextscn(elf, section)) != nullptr;) {
    GElf_Shdr header;
    const char* name = gelf_getshdr(section, &header) != nullptr
                           ? elf_strptr(elf, names, header.sh_name)
                           : nullptr;
    if (name == nullptr || name != wanted) continue;
    if (const Elf_Data* data = elf_rawdata(section, nullptr);
        data != nullptr && data->d_buf != nullptr)
      return {static_cast<const char*>(data->d_buf), data->d_size};
  }
  return {};
}

std::string build_id(Elf* elf) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  const std::string_view note = section_bytes(elf, ".note.gnu.build-id");
  std::string id;
  for (const unsigned char byte :
       note.substr(std::min(note.size(), sizeof(Elf64_Nhdr) + sizeof "GNU")))
    id += {kDigits[byte / 16], kDigits[byte % 16]};
  return id;
}

// A link ends with the checksum of its file.
bool has_checksum_of(std::string_view link, Elf* elf) {
  size_t size = 0;
  const char* bytes = elf_rawfile(elf, &size);
  boost::crc_32_type sum;
  sum.process_bytes(bytes, size);
  const uint32_t found = sum.checksum();
  return link.size() > sizeof found &&
         std::memcmp(&link[link.size() - sizeof found], &found, sizeof found) == 0;
}

}  // namespace

std::shared_ptr<Elf> open_elf(const std::string& path) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file) return nullptr;
  elf_version(EV_CURRENT);
  return {elf_begin(file.get(), ELF_C_READ_MMAP, nullptr), elf_end};
}

std::shared_ptr<Elf> find_debug_file(Elf* program, const std::string& location) {
  namespace fs = std::filesystem;
  const std::string id = build_id(program);
  const std::string_view link = section_bytes(program, ".gnu_debuglink");
  const fs::path name = fs::path(link.substr(0, link.find('\0'))).filename(),
                 folder = fs::path(location).parent_path();
  std::vector<fs::path> places;
  if (!name.empty()) places = {folder / name, folder / ".debug" / name};
  for (fs::path root = location; root.has_relative_path();) {
    root = root.parent_path();
    if (!id.empty())
      places.push_back(root / "usr/lib/debug/.build-id" / id.substr(0, 2) /
                       (id.substr(2) + ".debug"));
    if (!name.empty())
      places.push_back(root / "usr/lib/debug" / folder.lexically_relative(root) / name);
  }
  for (const fs::path& place : places) {
    auto file = open_elf(place);
    if (file && !section_bytes(file.get(), ".symtab").empty() &&
        (id.empty() ? has_checksum_of(link, file.get()) : build_id(file.get()) == id))
      return file;
  }
  return nullptr;
}

}  // namespace assay::agent
