#include "checkers/history/formats/text_encoding.h"

#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <string>

namespace assay {
namespace {

class Utf16Source : public ByteSource {
 public:
  Utf16Source(iconv_t converter, std::unique_ptr<ByteSource> source)
      : converter_(converter), source_(std::move(source)) {}
  ~Utf16Source() override { ::iconv_close(converter_); }
  Utf16Source(const Utf16Source&) = delete;
  Utf16Source& operator=(const Utf16Source&) = delete;

  Result<size_t> read(char* to, size_t size) override {
    while (given_ == decoded_.size()) {
      const auto block = read_head(*source_, kBlockBytes);
      if (!block) return block.error();
      if (block->empty() && encoded_.empty()) return size_t{0};
      if (block->empty()) return input_error("expected UTF-16, found half a character at the end");
      encoded_ += *block;
      if (!decode()) return input_error("expected UTF-16, found half a surrogate pair");
    }
    const size_t copied = decoded_.copy(to, size, given_);
    given_ += copied;
    return copied;
  }

 private:
  static constexpr size_t kBlockBytes = 1 << 16;

  // Leaves an unfinished character in encoded_.
  bool decode() {
    decoded_.resize(2 * encoded_.size());
    char *in = encoded_.data(), *out = decoded_.data();
    size_t in_left = encoded_.size(), out_left = decoded_.size();
    const bool stopped = ::iconv(converter_, &in, &in_left, &out, &out_left) == SIZE_MAX;
    const bool malformed = stopped && errno != EINVAL;
    encoded_.erase(0, encoded_.size() - in_left);
    decoded_.resize(decoded_.size() - out_left);
    given_ = 0;
    return !malformed;
  }

  iconv_t converter_;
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

const char* utf16_variant(std::string& head) {
  if (head.starts_with("\xff\xfe") || head.starts_with("\xfe\xff")) {
    const bool little = head[0] == '\xff';
    head.erase(0, 2);
    return little ? "UTF-16LE" : "UTF-16BE";
  }
  if (head.size() < 4) return nullptr;
  if (head[0] != 0 && head[1] == 0 && head[2] != 0 && head[3] == 0) return "UTF-16LE";
  if (head[0] == 0 && head[1] != 0 && head[2] == 0 && head[3] != 0) return "UTF-16BE";
  return nullptr;
}

}  // namespace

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
  const char* variant = utf16_variant(*head);
  std::unique_ptr<ByteSource> whole = put_back(std::move(*head), std::move(source));
  if (variant == nullptr) return whole;
  iconv_t converter = ::iconv_open("UTF-8", variant);
  if (reinterpret_cast<intptr_t>(converter) == -1)
    return environment_error("cannot decode UTF-16: the C library has no converter for it");
  return std::unique_ptr<ByteSource>(std::make_unique<Utf16Source>(converter, std::move(whole)));
}

}  // namespace assay
