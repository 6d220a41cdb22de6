// A Document as Markdown.
#include "checkers/base/formatting.h"
#include "results/report/document.h"
#include "results/report/markup.h"

namespace assay::report {
namespace markdown_form {
namespace {

// In a table, a bar would end the cell even inside code, so a cell has none.
std::string text_of(const Line& line, bool is_cell = false) {
  std::string out;
  for (const Span& span : line.spans) {
    const std::string text = is_cell ? markdown_text(span.text) : markdown_prose(span.text);
    out += span.link.empty() ? text : fmt::format("[{}]({})", markdown_text(span.text), span.link);
  }
  return out;
}

std::string table_of(const Rows& rows) {
  std::string out;
  for (const Row& row : rows) {
    out += "|";
    for (const Line& cell : row) out += " " + text_of(cell, true) + " |";
    out += "\n";
    if (&row != rows.data()) continue;
    for (size_t i = 0; i < row.size(); ++i) out += "|---";
    out += "|\n";
  }
  return out;
}

std::string content_of(const Block& block) {
  using enum Block::Kind;
  if (block.kind == kTable) return table_of(block.rows);
  if (block.kind == kCode) return markdown_block(block.rows[0][0].text());
  std::string out;
  for (const Row& row : block.rows) {
    const std::string label = block.kind == kFacts ? text_of(row.front()) : "";
    const bool goes_on = block.kind == kFacts && label.empty();
    if (block.kind != kParagraph) out += goes_on ? "  - " : "- ";
    out += (label.empty() ? "" : label + ": ") + text_of(row.back()) + "\n";
  }
  return out;
}

void put(const std::vector<Block>& blocks, std::string& out) {
  for (const Block& block : blocks) {
    if ((block.forms & kMarkdown) == 0) continue;
    const std::string title = markdown_text(block.title);
    if (block.kind == Block::Kind::kHeadline) {
      const std::string word = block.rows[0][0].text();
      out += fmt::format("## {}{}\n", word.empty() ? "" : word + ": ", title);
    } else if (block.kind == Block::Kind::kGroup) {
      if (!title.empty()) out += fmt::format("\n### {}\n", title);
      put(block.blocks, out);
    } else {
      out += (title.empty() ? "" : fmt::format("\n**{}**\n", title)) + "\n" + content_of(block);
    }
  }
}

}  // namespace
}  // namespace markdown_form

std::string to_markdown(const Document& document) {
  std::string out;
  markdown_form::put(document.blocks(), out);
  return out;
}

}  // namespace assay::report
