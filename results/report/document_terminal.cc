// A Document on a terminal. Control characters of a store's answer must not reach it.
#include <algorithm>
#include <sstream>

#include "results/report/document.h"
#include "results/report/markup.h"

namespace assay::report {
namespace terminal_form {
namespace {

// Characters, not bytes: the texts have arrows in them.
size_t columns(std::string_view text) {
  return std::ranges::count_if(text, [](unsigned char c) { return (c & 0xC0U) != 0x80; });
}

std::string padded(const std::string& text, size_t width) {
  return text + std::string(width - std::min(width, columns(text)), ' ');
}

class Writer {
 public:
  Writer(Forms form, const TextOptions& options) : form_(form), options_(options) {}

  void put(const std::vector<Block>& blocks, size_t indent) {
    for (const Block& block : blocks)
      if ((block.forms & form_) != 0) put(block, indent);
  }
  std::string take() { return std::move(out_); }

 private:
  void put(const Block& block, size_t indent) {
    using enum Block::Kind;
    const std::string margin(indent, ' ');
    if (block.kind == kHeadline) return put_headline(block.rows[0][0].spans[0], block.title);
    if (!block.title.empty()) wrap(margin, block.title, indent);
    const size_t inner = block.title.empty() ? indent : indent + 2;
    if (block.kind == kGroup) return put(block.blocks, block.style == kCard ? indent + 2 : inner);
    if (block.kind == kFacts || block.kind == kTable) return put_columns(block.rows, inner);
    const std::string lead = std::string(inner, ' ') + (block.kind == kList ? "- " : "");
    for (const Row& row : block.rows) {
      if (block.kind != kCode) {
        wrap(lead, row[0].text(), lead.size());
        continue;
      }
      std::istringstream lines(row[0].text());  // to be copied, so not wrapped
      for (std::string line; std::getline(lines, line);) out_ += lead + printable(line) + "\n";
    }
  }

  void put_headline(const Span& word, const std::string& sentence) {
    const size_t begin = out_.size();
    const std::string lead = word.text.empty() ? "" : word.text + ": ";
    wrap(lead, sentence, lead.size());
    out_.replace(begin, word.text.size(), colored(word.text, word.style, options_));
  }

  // Only the last cell of a row is wrapped, and only if that helps.
  void put_columns(const Rows& rows, size_t indent) {
    std::vector<size_t> widths;
    for (const Row& row : rows) {
      widths.resize(std::max(widths.size(), row.size()));
      for (size_t i = 0; i + 1 < row.size(); ++i)
        widths[i] = std::max(widths[i], columns(printable(row[i].text())) + 2);
    }
    for (const Row& row : rows) {
      std::string lead(indent, ' ');
      for (size_t i = 0; i + 1 < row.size(); ++i)
        lead += padded(printable(row[i].text()), widths[i]);
      if (columns(lead) + kLastColumnMin > options_.width)
        out_ += lead + printable(row.back().text()) + "\n";
      else
        wrap(lead, row.back().text(), columns(lead));
    }
  }

  void wrap(const std::string& lead, const std::string& text, size_t indent) {
    const bool cuts = options_.cuts && form_ == kShort;
    std::string line = lead;
    bool is_first = true;
    int lines = 1;
    std::istringstream words(printable(text));
    for (std::string word; std::getline(words, word, ' ');) {
      // At the start of a line, "::" would be a command of GitHub Actions.
      if (!is_first && !word.starts_with("::") && columns(line) + columns(word) >= options_.width) {
        if (cuts && ++lines > kLinesOfACutText) {
          line = shortened(line.append(" ").append(word), options_.width);
          break;
        }
        out_ += std::exchange(line, std::string(indent, ' ')) + "\n";
        is_first = true;
      }
      line += (std::exchange(is_first, false) ? "" : " ") + word;
    }
    out_ += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
  }

  static constexpr size_t kLastColumnMin = 20;
  static constexpr int kLinesOfACutText = 4;
  const Forms form_;
  const TextOptions& options_;
  std::string out_;
};

}  // namespace
}  // namespace terminal_form

std::string colored(const std::string& text, std::string_view style, const TextOptions& options) {
  constexpr std::pair<std::string_view, const char*> kColors[] = {
      {"valid", "32"}, {"invalid", "31"}, {"failed", "31"}, {"blocked", "35"}};
  if (!options.color || text.empty()) return text;
  std::string color = "33";
  for (const auto& [name, code] : kColors)
    if (name == style) color = code;
  return "\033[1;" + color + "m" + text + "\033[0m";
}

std::string to_terminal(const Document& document, Forms form, const TextOptions& options) {
  terminal_form::Writer writer(form, options);
  writer.put(document.blocks(), 0);
  return writer.take();
}

}  // namespace assay::report
