#include "results/report/unusual_lines.h"

#include <algorithm>
#include <filesystem>
#include <unordered_set>

#include "checkers/base/formatting.h"
#include "results/files/node_log.h"
#include "results/report/markup.h"
#include "results/stored/store.h"

namespace assay {
namespace {

using LineKinds = std::unordered_set<size_t>;

size_t kind_of_line(std::string_view line) {
  constexpr std::string_view kSeparators = " \t\"',=:;()[]{}<>";
  constexpr size_t kWordsMax = 16;  // later ones are mostly values
  size_t hash = 0;
  for (size_t words = 0; !line.empty() && words < kWordsMax;) {
    const std::string_view word = line.substr(0, line.find_first_of(kSeparators));
    line.remove_prefix(std::min(line.size(), word.size() + 1));
    const bool may_be_date = word.size() == 3 && word[0] <= 'Z' && word[1] >= 'a';
    if (word.empty() || may_be_date || word.find_first_of("0123456789/") != std::string_view::npos)
      continue;
    hash = hash * 31 + std::hash<std::string_view>()(word);
    ++words;
  }
  return hash;
}

struct LoggedLine {
  StampedLine line;
  std::string node;
};

std::vector<LoggedLine> lines_of_run(const std::filesystem::path& run, Nanos from, Nanos to) {
  constexpr size_t kLinesOfANode = 20'000;
  std::vector<LoggedLine> lines;
  std::error_code error;
  for (std::filesystem::directory_iterator node(run / "nodes", error), end; !error && node != end;
       node.increment(error))
    if (auto log = read_node_log(node->path() / "node.log", node->path().filename(), from, to,
                                 kLinesOfANode, LogPart::kEnd))
      for (StampedLine& line : log->lines) lines.push_back({std::move(line), log->node});
  std::ranges::stable_sort(lines, {}, [](const LoggedLine& one) { return one.line.time; });
  return lines;
}

// Each fault makes a store log other things, so runs with the same faults come first.
LineKinds kinds_in_valid_runs(const std::filesystem::path& run) {
  constexpr size_t kRunsMax = 40, kLinesMax = 300'000;
  auto index = read_index(run.parent_path());
  const auto folder = RunFolder::open(run, "");
  const auto spec = folder ? folder->read_spec() : folder.error();
  if (!index || !spec) return {};
  std::ranges::reverse(index->lines);
  std::ranges::stable_sort(index->lines, {}, [&](const IndexLine& other) {
    return other.faults != (*spec)["run"].text_or("faults", "");
  });
  LineKinds kinds;
  size_t runs = 0, lines = 0;
  for (const IndexLine& entry : index->lines) {
    if (runs == kRunsMax || lines >= kLinesMax) break;
    if (entry.verdict != to_string(Word::kValid)) continue;
    const auto other = RunFolder::open(run.parent_path() / entry.folder, "");
    if (const auto its = other ? other->read_spec() : other.error();
        !its || (*its)["target"] != (*spec)["target"])
      continue;
    ++runs;
    for (const LoggedLine& one : lines_of_run(other->path(), {}, kNever)) {
      kinds.insert(kind_of_line(one.line.text));
      ++lines;
    }
  }
  return kinds;
}

// The first line of each kind that is not `known`, without stack frames and Assay's own lines.
std::vector<std::string> new_lines(const std::vector<LoggedLine>& lines, LineKinds known) {
  std::vector<std::string> texts;
  for (const auto& [line, node] : lines)
    if (line.text.find_first_not_of(" \t") == 0 && !line.text.starts_with("assay: ") &&
        known.insert(kind_of_line(line.text)).second)
      texts.push_back(fmt::format("{:.2f} s {}: {}", to_seconds(line.time), node,
                                  report::shortened(line.text, 240)));
  return texts;
}

}  // namespace

std::vector<std::string> lines_in_no_valid_run(const std::string& run_folder, Nanos from,
                                               Nanos failure) {
  constexpr size_t kShown = 4;
  const auto lines =
      lines_of_run(run_folder, from, failure == kNever ? failure : failure + milliseconds(200));
  std::error_code ignored;
  LineKinds usual = lines.empty()
                        ? LineKinds()
                        : kinds_in_valid_runs(std::filesystem::canonical(run_folder, ignored));
  if (usual.empty()) return {};
  std::vector<std::string> texts = new_lines(lines, std::move(usual));
  if (texts.size() > kShown) texts.erase(texts.begin(), texts.end() - kShown);
  return texts;
}

std::vector<std::string> lines_that_end(const std::string& run_folder, Nanos begin, Nanos end) {
  constexpr size_t kShown = 2;
  const Nanos last_moments = std::max(begin, end - seconds(2));
  LineKinds earlier;
  for (const LoggedLine& one :
       lines_of_run(run_folder, begin + (last_moments - begin) / 2, last_moments))
    earlier.insert(kind_of_line(one.line.text));
  std::vector<std::string> texts = new_lines(
      lines_of_run(run_folder, last_moments, end + milliseconds(200)), std::move(earlier));
  texts.resize(std::min(texts.size(), kShown));
  return texts;
}

}  // namespace assay
