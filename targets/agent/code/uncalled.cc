#include "targets/agent/code/uncalled.h"

#include <algorithm>
#include <cstring>

namespace assay::agent {
namespace {

class CallGraph {
 public:
  explicit CallGraph(const std::vector<CodeFunction>& functions)
      : functions_(functions),
        first_(functions.front().address),
        is_entry_(functions.back().address - first_ + 1) {
    for (const CodeFunction& function : functions) is_entry_[function.address - first_] = true;
  }

  void scan_code(uint64_t begin, std::string_view bytes) {
    constexpr char kShortJump = '\xeb';
    for (size_t at = 0; at + sizeof(int32_t) <= bytes.size(); ++at) {
      int32_t word = 0;
      std::memcpy(&word, &bytes[at], sizeof word);
      // Zeros before a function are no call of it, except in a jump.
      if (word != 0 || (at > 0 && bytes[at - 1] == '\xe9'))
        refer(begin + at, begin + at + sizeof word + word);
      refer(begin + at, word);
      if (bytes[at] == kShortJump)
        refer(begin + at, begin + at + 2 + static_cast<int8_t>(bytes[at + 1]));
    }
  }

  // Tables of methods, relocations and exported symbols all hold whole addresses.
  void scan_data(uint64_t begin, std::string_view bytes) {
    uint64_t word = 0;
    for (size_t at = -begin % sizeof word; at + sizeof word <= bytes.size(); at += sizeof word) {
      std::memcpy(&word, &bytes[at], sizeof word);
      refer(begin + at, word);
    }
  }

  std::set<uint64_t> unreached() {
    std::set<uint64_t> left;
    for (const CodeFunction& function : functions_) left.insert(function.address);
    for (std::vector<uint64_t> open{kOutside}; !open.empty();) {
      const uint64_t caller = open.back();
      open.pop_back();
      for (const uint64_t callee : callees_[caller])
        if (left.erase(callee) > 0) open.push_back(callee);
    }
    return left;
  }

 private:
  static constexpr uint64_t kOutside = 0;  // data, and code that is not the store's

  void refer(uint64_t from, uint64_t to) {
    if (to - first_ >= is_entry_.size() || !is_entry_[to - first_]) return;
    const auto next = std::ranges::upper_bound(functions_, from, {}, &CodeFunction::address);
    const bool is_inside = next != functions_.begin() && from - next[-1].address < next[-1].size;
    callees_[is_inside ? next[-1].address : kOutside].push_back(to);
  }

  const std::vector<CodeFunction>& functions_;
  const uint64_t first_;
  std::vector<bool> is_entry_;
  std::map<uint64_t, std::vector<uint64_t>> callees_;
};

}  // namespace

std::set<uint64_t> uncalled_functions(const ProgramCode& code) {
  if (code.is_go || code.functions.empty() ||
      code.functions.back().address - code.functions.front().address > INT32_MAX)
    return {};
  CallGraph graph(code.functions);
  for (const auto& [begin, bytes] : code.segments) graph.scan_data(begin, bytes);
  for (const auto& [begin, size] : code.executable) graph.scan_code(begin, code.bytes_at(begin));
  return graph.unreached();
}

}  // namespace assay::agent
