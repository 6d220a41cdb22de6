#include "targets/agent/pack.h"

#include <zlib.h>

#include <algorithm>
#include <functional>
#include <numeric>
#include <string_view>

#include "targets/agent/files.h"

namespace assay::agent {
namespace pack {
namespace {

constexpr size_t kBlock = 512, kNameMax = 100, kChunk = 1 << 20, kEntriesMax = 1'000'000;
constexpr int64_t kSizeMax = (int64_t{1} << 33) - 1;  // eleven octal digits

std::string octal(int64_t number, size_t digits) {
  std::string text(digits, '0');
  for (; digits-- > 0; number /= 8) text[digits] = static_cast<char>('0' + (number % 8));
  return text;
}

// In GNU tar's format, which allows names of any length.
class Archive {
 public:
  explicit Archive(int fd) : file_(gzdopen(fd, "wb1")) {}

  void add_text(const std::string& name, const std::string& text, char type = '0') {
    begin(name, std::ssize(text), type);
    put(text);
    pad(std::ssize(text));
  }

  // The header has promised the size, so zeros stand for what cannot be read any more.
  Result<void> add_file(const std::string& path, const ListEntry& entry) {
    auto chunk = read_chunk(path, 0, std::min<size_t>(kChunk, entry.bytes));
    if (!chunk) return chunk.error();
    const int64_t size = std::min(entry.bytes, kSizeMax);
    bool is_whole = size == entry.bytes;
    begin(entry.path, size, '0');
    for (int64_t done = 0; done < size && !failed_;) {
      const size_t wanted = std::min<size_t>(kChunk, size - done);
      if (done > 0) chunk = read_chunk(path, done, wanted);
      std::string data = chunk ? std::move(chunk->data) : "";
      is_whole = is_whole && data.size() == wanted;
      data.resize(wanted);
      put(data);
      done += std::ssize(data);
    }
    pad(size);
    if (is_whole) return {};
    return environment_error(path + ": could not be read whole");
  }

  bool failed() const { return failed_; }

  Result<void> close() {
    put(std::string(2 * kBlock, '\0'));
    if (gzclose(file_) != Z_OK || failed_) return errno_error("cannot write the archive");
    return {};
  }

 private:
  void begin(const std::string& name, int64_t size, char type) {
    if (name.size() >= kNameMax) add_text("././@LongLink", name + '\0', 'L');
    std::string header(kBlock, '\0');
    const auto set = [&](size_t offset, std::string_view text) {
      header.replace(offset, text.size(), text);
    };
    set(0, std::string_view(name).substr(0, kNameMax - 1));
    set(100, "0000644");
    set(124, octal(size, 11));
    set(148, std::string(8, ' ') + type);
    set(257, "ustar  ");
    const auto add = [](int64_t sum, unsigned char byte) { return sum + byte; };
    set(148, octal(std::accumulate(header.begin(), header.end(), int64_t{0}, add), 6) + '\0');
    put(header);
  }

  void pad(int64_t size) { put(std::string((kBlock - (size % kBlock)) % kBlock, '\0')); }
  void put(std::string_view bytes) {
    failed_ = failed_ || gzfwrite(bytes.data(), 1, bytes.size(), file_) != bytes.size();
  }

  gzFile file_;
  bool failed_ = file_ == nullptr;
};

}  // namespace
}  // namespace pack

Result<void> pack_folder(const PackOptions& options, int fd) {
  pack::Archive archive(fd);
  auto listing = list_folder(options.folder, pack::kEntriesMax);
  std::string missing;
  if (!listing) missing = listing.error().message + "\n";
  if (listing && listing->cut) missing = options.folder + ": has too many files\n";
  std::vector<ListEntry> entries = listing ? std::move(listing->entries) : std::vector<ListEntry>{};
  const auto is_data = [&](const ListEntry& entry) {
    return std::ranges::count(options.data_folders, entry.path.substr(0, entry.path.find('/'))) > 0;
  };
  std::stable_partition(entries.begin(), entries.end(), std::not_fn(is_data));
  for (const ListEntry& entry : entries) {
    if (entry.type != "file" || entry.path.starts_with('.')) continue;
    if (archive.failed() || (is_data(entry) && !options.with_data)) break;
    if (const auto added = archive.add_file(options.folder + "/" + entry.path, entry); !added)
      missing += added.error().message + "\n";
  }
  if (!missing.empty()) archive.add_text(kFetchLog, missing);
  return archive.close();
}

}  // namespace assay::agent
