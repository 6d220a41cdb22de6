// The first line is a mapping, and the rest a file. An error must name its place, and the fast
// paths must read what the slow one does. Seeds: testdata/mapping_fuzz.
#include <cstdint>
#include <string>
#include <string_view>

#include "checkers/history/history_io.h"

namespace assay {
namespace {

std::string mapped_lines(std::string_view text, const ReadOptions& options) {
  const Result<History> history = parse_history(text, "h", options);
  if (!history) {
    const std::string& message = history.error().message;
    ASSAY_CHECK(history.error().fault == Fault::kInput &&
                    (message.starts_with("h:") || message.starts_with("--map:")),
                "%s", message.c_str());
    return "refused";
  }
  std::string lines;
  history->for_each_line([&](const Op& op) { append_line(lines, op); });
  return lines;
}

void check_mapping(std::string_view bytes) {
  const std::string_view mapping = bytes.substr(0, bytes.find('\n'));
  const std::string_view text = bytes.substr(std::min(bytes.size(), mapping.size() + 1));
  for (const ReadFor reader : {ReadFor::kBuiltInModel, ReadFor::kProgram}) {
    ReadOptions options{
        .memory_bytes_max = 256 << 20, .read_for = reader, .mapping = std::string(mapping)};
    const std::string fast = mapped_lines(text, options);
    options.library_only = true;
    const std::string slow = mapped_lines(text, options);
    ASSAY_CHECK(fast == slow, "fast: %s\nslow: %s", fast.c_str(), slow.c_str());
  }
}

}  // namespace
}  // namespace assay

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  assay::check_mapping({reinterpret_cast<const char*>(data), size});
  return 0;
}
