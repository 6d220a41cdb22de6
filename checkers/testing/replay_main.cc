// Stands in for libFuzzer: passes each file of a folder to the fuzz target, whole and cut short.
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <vector>

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);

int main(int argc, char** argv) {
  int replayed = 0;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(argc == 2 ? argv[1] : "", error)) {
    std::cerr << entry.path().string() << '\n';
    std::ifstream file(entry.path(), std::ios::binary);
    if (!file) return 1;
    const std::vector<uint8_t> bytes(std::istreambuf_iterator<char>(file), {});
    for (size_t cut = 0; cut < bytes.size(); cut += 1 + bytes.size() / 64)
      LLVMFuzzerTestOneInput(bytes.data(), bytes.size() - cut);
    ++replayed;
  }
  if (replayed == 0) std::cerr << "expected a folder with seeds\n";
  return replayed > 0 ? 0 : 1;
}
