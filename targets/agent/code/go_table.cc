#include "targets/agent/code/go_table.h"

#include <algorithm>
#include <cstring>

namespace assay::agent {
namespace {

struct GoHeader {
  uint32_t magic;
  uint8_t padding[2], instruction_bytes, pointer_bytes;
  uint64_t function_count, file_count, text;
  uint64_t names, units, files, values, functions;  // offsets
};

struct GoIndexEntry {
  uint32_t begin, record;
};

struct GoRecord {
  uint32_t begin, name, unused[3], file_changes, line_changes, value_count, unit;
};

std::string_view bytes_from(std::string_view bytes, uint64_t offset) {
  return bytes.substr(std::min<uint64_t>(offset, bytes.size()));
}

// Zeros if it does not fit.
template <typename T>
T struct_at(std::string_view bytes, uint64_t offset) {
  T value{};
  if (bytes = bytes_from(bytes, offset); bytes.size() >= sizeof value)
    std::memcpy(&value, bytes.data(), sizeof value);
  return value;
}

std::string_view go_string_at(std::string_view bytes, uint64_t offset) {
  constexpr size_t kBytesMax = 1024;
  bytes = bytes_from(bytes, offset).substr(0, kBytesMax);
  return bytes.substr(0, bytes.find('\0'));
}

// The list of changes starts from -1, and holds zigzag varints.
uint32_t first_file_number(std::string_view changes) {
  uint32_t zigzag = 0;
  for (int i = 0; i < 5; ++i) {
    const auto byte = struct_at<uint8_t>(changes, i);
    zigzag |= (byte & 0x7fU) << (7 * i);
    if (byte < 0x80) break;
  }
  return zigzag / 2 - 1;
}

}  // namespace

std::vector<GoFunction> read_go_table(std::string_view bytes) {
  constexpr uint32_t kGo118 = 0xfffffff0, kGo120 = 0xfffffff1;
  const auto header = struct_at<GoHeader>(bytes, 0);
  if ((header.magic != kGo118 && header.magic != kGo120) || header.pointer_bytes != 8) return {};
  const std::string_view index = bytes_from(bytes, header.functions);
  if (header.function_count >= index.size() / sizeof(GoIndexEntry)) return {};
  std::vector<GoFunction> functions;
  for (uint64_t i = 0; i < header.function_count; ++i) {
    const auto entry = struct_at<GoIndexEntry>(index, i * sizeof(GoIndexEntry));
    const auto next = struct_at<GoIndexEntry>(index, (i + 1) * sizeof(GoIndexEntry));
    const auto record = struct_at<GoRecord>(index, entry.record);
    if (record.begin != entry.begin || next.begin < entry.begin) return {};
    const uint64_t file = first_file_number(bytes_from(bytes, header.values + record.file_changes));
    const auto file_name = struct_at<uint32_t>(bytes, header.units + 4 * (record.unit + file));
    functions.push_back(
        {go_string_at(bytes, header.names + record.name),
         record.file_changes == 0 ? "" : go_string_at(bytes, header.files + file_name), entry.begin,
         next.begin});
  }
  return functions;
}

}  // namespace assay::agent
