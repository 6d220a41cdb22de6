#include "checkers/base/text_encoding.h"

#include <algorithm>
#include <cstdint>
#include <locale>

namespace assay {
namespace {

class Utf16Source : public ByteSource {
 public:
  Utf16Source(bool is_big_endian, std::unique_ptr<ByteSource> source)
      : high_(is_big_endian ? 0 : 1), source_(std::move(source)) {}

  Result<size_t> read(char* to, size_t size) override {
    while (given_ == decoded_.size()) {
      if (encoded_.size() >= 4) return input_error("expected UTF-16, found half a surrogate pair");
      const auto block = read_head(*source_, kBlockBytes);
      if (!block) return block.error();
      if (block->empty() && encoded_.empty()) return size_t{0};
      if (block->empty()) return input_error("expected UTF-16, found half a character at the end");
      encoded_ += *block;
      decode();
    }
    const size_t copied = decoded_.copy(to, size, given_);
    given_ += copied;
    return copied;
  }

 private:
  static constexpr size_t kBlockBytes = 1 << 16;

  // Leaves in encoded_ an unfinished character, or all from a malformed one on.
  void decode() {
    const auto byte = [this](size_t at) { return static_cast<uint8_t>(encoded_[at]); };
    std::u16string units;
    for (size_t at = 0; at + 1 < encoded_.size(); at += 2)
      units += static_cast<char16_t>(byte(at + high_) << 8 | byte(at + 1 - high_));
    decoded_.clear();
    given_ = 0;
    encoded_.erase(0, 2 * append_utf16(decoded_, units));
  }

  size_t high_;  // which byte of a unit is the high one
  std::unique_ptr<ByteSource> source_;
  std::string encoded_, decoded_;
  size_t given_ = 0;
};

class CrSource : public ByteSource {
 public:
  explicit CrSource(std::unique_ptr<ByteSource> source) : source_(std::move(source)) {}
  Result<size_t> read(char* to, size_t size) override {
    Result<size_t> count = source_->read(to, size);
    if (count) std::replace(to, to + *count, '\r', '\n');
    return count;
  }

 private:
  std::unique_ptr<ByteSource> source_;
};

}  // namespace

// Not iconv, whose converters are modules of the system, which a static program cannot load.
size_t append_utf16(std::string& out, std::u16string_view units) {
  using Converter = std::codecvt<char16_t, char8_t, std::mbstate_t>;
  std::u8string bytes(3 * units.size(), 0);
  std::mbstate_t state{};
  const char16_t* taken = nullptr;
  char8_t* end = nullptr;
  std::use_facet<Converter>(std::locale::classic())
      .out(state, units.data(), units.data() + units.size(), taken, bytes.data(),
           bytes.data() + bytes.size(), end);
  out.append(bytes.data(), end);
  return taken - units.data();
}

bool ends_lines_with_cr(std::string_view head) {
  const size_t end = head.find_first_of("\r\n");
  const size_t next = end == head.npos ? end : head.find_first_not_of('\r', end);
  return next != head.npos && head[next] != '\n';
}

std::unique_ptr<ByteSource> with_cr_as_newline(std::unique_ptr<ByteSource> source) {
  return std::make_unique<CrSource>(std::move(source));
}

Result<std::unique_ptr<ByteSource>> as_utf8(std::unique_ptr<ByteSource> source) {
  using namespace std::string_view_literals;
  auto head = read_head(*source, 4);
  if (!head) return head.error();
  if (*head == "\xff\xfe\0\0"sv || *head == "\0\0\xfe\xff"sv)
    return input_error("expected UTF-8 or UTF-16, found UTF-32");
  if (head->starts_with("\xef\xbb\xbf")) return put_back(head->substr(3), std::move(source));
  const bool is_marked = head->starts_with("\xff\xfe") || head->starts_with("\xfe\xff");
  const std::string& bytes = *head;
  const bool is_ascii_in_utf16 =
      bytes.size() == 4 && (bytes[0] == 0) != (bytes[1] == 0) && (bytes[2] == 0) != (bytes[3] == 0);
  source = put_back(head->substr(is_marked ? 2 : 0), std::move(source));
  if (!is_marked && !is_ascii_in_utf16) return source;
  const bool is_big_endian = bytes[0] == (is_marked ? '\xfe' : '\0');
  return {std::make_unique<Utf16Source>(is_big_endian, std::move(source))};
}

Result<std::string> as_utf8(std::string_view text) {
  const auto source = as_utf8(text_source(text));
  return source ? read_head(**source, text.size() + text.size() / 2 + 1) : source.error();
}

}  // namespace assay
