// Damage to the syntax of one line of an invalid history must never make it valid.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/checker.h"
#include "checkers/history/history_io.h"

namespace assay {
namespace {

struct TextEvent {
  int process;
  std::string type, f, value;
  std::string error;
};

// Only the stale read, in the middle, makes it invalid. Its process does nothing afterwards, so
// that the loss of its completion does not break the pairing.
std::vector<TextEvent> events_with_one_stale_read(Rng& rng, size_t& stale_line) {
  std::vector<TextEvent> events;
  int value = 10, process = 0;
  const auto add = [&](const char* f, const std::string& asked, const char* type,
                       const std::string& answer, const char* error = "") {
    events.push_back({++process, "invoke", f, asked, ""});
    events.push_back({process, type, f, answer, error});
  };
  const auto write = [&] {
    const std::string text = std::to_string(++value);
    add("write", text, "ok", text);
    if (rng.chance(1, 2)) add("cas", "[1 2]", "info", "[1 2]", "timed out after 5 s");
    if (rng.chance(1, 2)) add("read", "nil", "ok", text);
  };
  for (uint64_t n = 2 + rng.below(2); n > 0; --n) write();
  add("read", "nil", "ok", "11");
  stale_line = events.size() - 1;
  for (uint64_t n = 1 + rng.below(2); n > 0; --n) write();
  add("read", "nil", "ok", std::to_string(value));
  return events;
}

std::string json_value(std::string edn) {
  std::ranges::replace(edn, ' ', ',');
  return edn == "nil" ? "null" : edn;
}

std::string json_event(const TextEvent& e, size_t /*number*/) {
  return fmt::format(R"({{"process":{},"type":"{}","f":"{}","value":{}{}}})", e.process, e.type,
                     e.f, json_value(e.value),
                     e.error.empty() ? "" : R"(,"error":")" + e.error + "\"");
}

std::string edn_event(const TextEvent& e, size_t /*number*/) {
  return fmt::format("{{:process {}, :type :{}, :f :{}, :value {}{}}}", e.process, e.type, e.f,
                     e.value, e.error.empty() ? "" : ", :error \"" + e.error + "\"");
}

std::string text_event(const TextEvent& e, size_t /*number*/) {
  return fmt::format("{}\t:{}\t:{}\t{}{}", e.process, e.type, e.f, e.value,
                     e.error.empty() ? "" : "\t" + e.error);
}

std::string log_event(const TextEvent& e, size_t number) {
  return "INFO  jepsen.util - " + text_event(e, number);
}

std::string csv_event(const TextEvent& e, size_t /*number*/) {
  return fmt::format(R"({},{},{},"{}",{})", e.process, e.type, e.f, json_value(e.value), e.error);
}

std::string json_operation(const TextEvent& e, size_t number) {
  if (e.type == "invoke") return "";
  return fmt::format(R"({{"process":{},"f":"{}","value":{},"call":{},"return":{},"type":"{}"}})",
                     e.process, e.f, json_value(e.value), 100 + number - 1, 100 + number, e.type);
}

std::string csv_operation(const TextEvent& e, size_t number) {
  if (e.type == "invoke") return "";
  return fmt::format(R"({},{},"{}",{},{},{})", e.process, e.f, json_value(e.value),
                     100 + number - 1, 100 + number, e.type);
}

struct TextFormat {
  const char* name;
  std::string (*line)(const TextEvent&, size_t);
  const char *start = "", *separator = "\n", *end = "\n";
};

constexpr TextFormat kTextFormats[] = {
    {"jsonl", json_event},
    {"jsonl without a final newline", json_event, "", "\n", ""},
    {"jsonl with a header", json_event, "{\"format\":\"assay-history\",\"version\":1}\n"},
    {"json array", json_event, "[", ",\n", "]\n"},
    {"json array on one line", json_event, "[", ",", "]"},
    {"json operations", json_operation},
    {"edn", edn_event},
    {"edn vector", edn_event, "[", "\n", "]\n"},
    {"edn on one line", edn_event, "[", " ", "]"},
    {"history.txt", text_event},
    {"jepsen.log", log_event, "INFO  jepsen.core - Running test\n"},
    {"csv", csv_event, "process,type,f,value,error\n"},
    {"csv operations", csv_operation, "process,f,value,call,return,type\n"}};

// Digits stay as they are: another number is another history, not damaged syntax.
std::string damaged(std::string line, Rng& rng) {
  constexpr std::string_view kSyntax = "{}[]()\",:;#^\\ \t'x\n";
  const auto is_digit = [&](size_t at) { return at < line.size() && std::isdigit(line[at]) != 0; };
  size_t at = rng.below(line.size());
  while (at > 0 && is_digit(at)) --at;
  const char other = kSyntax[rng.below(kSyntax.size())];
  switch (rng.below(5)) {
    case 0:
      return is_digit(at) ? line : line.erase(at, 1);
    case 1:
      return is_digit(at) ? line : line.replace(at, 1, 1, other);
    case 2:
      return line.insert(at, 1, other);
    case 3:
      return line.substr(0, std::max<size_t>(at, 1));
    default:
      return line.substr(std::min(at, line.size() - 1));
  }
}

std::string text_in(const TextFormat& format, const std::vector<std::string>& lines) {
  std::vector<std::string> present = lines;
  std::erase(present, "");
  return fmt::format("{}{}{}", format.start, fmt::join(present, format.separator), format.end);
}

std::optional<Word> word_of_text(const std::string& text) {
  const Result<History> history = parse_history(text);
  if (!history) return std::nullopt;
  const Result<Verdict> verdict = check_history(*history, {}, Budget{.explains = false});
  return verdict ? std::optional(verdict->word()) : std::nullopt;
}

TEST(DamagedInput, NeverMakesAnInvalidHistoryValid) {
  const char* wanted = std::getenv("ASSAY_HISTORIES");
  const uint64_t seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 1'500;
  for (const TextFormat& format : kTextFormats) {
    uint64_t refused = 0;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
      Rng rng = Rng(seed).stream(format.name);
      size_t stale = 0;
      std::vector<std::string> lines;
      for (const TextEvent& event : events_with_one_stale_read(rng, stale))
        lines.push_back(format.line(event, lines.size()));
      if (seed <= 10) {
        ASSERT_EQ(word_of_text(text_in(format, lines)), Word::kInvalid) << format.name;
        std::vector<std::string> without = lines;
        without[stale].clear();
        ASSERT_EQ(word_of_text(text_in(format, without)), Word::kValid) << format.name;
      }
      const size_t at = rng.chance(1, 2) ? stale : 1 + rng.below(lines.size() - 2);
      if (lines[at].empty()) continue;
      lines[at] = damaged(lines[at], rng);
      const std::string text = text_in(format, lines);
      const std::optional<Word> word = word_of_text(text);
      ASSERT_NE(word, Word::kValid) << format.name << ", seed " << seed << ":\n" << text;
      refused += !word;
    }
    EXPECT_GT(refused, seeds / 3) << format.name;
  }
}

}  // namespace
}  // namespace assay
