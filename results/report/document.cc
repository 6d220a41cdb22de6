#include "results/report/document.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay::report {

Line& Line::operator+=(const Line& more) {
  spans.insert(spans.end(), more.spans.begin(), more.spans.end());
  return *this;
}

std::string Line::text() const {
  std::string all;
  for (const Span& span : spans) all += span.text;
  return all;
}

Document& Document::in(Forms forms) {
  forms_ = forms;
  return *this;
}

void Document::add(Block::Kind kind, std::string title, std::string style, Rows rows) {
  if (!rows.empty())
    blocks_.push_back({kind, forms_, std::move(title), std::move(style), std::move(rows), {}});
}

void Document::headline(Span word, std::string sentence) {
  add(Block::Kind::kHeadline, std::move(sentence), "", {Row{Line(std::move(word))}});
}

void Document::paragraph(Line text, std::string style) {
  if (!text.text().empty())
    add(Block::Kind::kParagraph, "", std::move(style), {Row{std::move(text)}});
}

void Document::gap() {
  blocks_.push_back({.forms = static_cast<Forms>(forms_ & kTerminal), .rows = {Row{Line()}}});
}

void Document::facts(Rows rows, std::string style) {
  std::erase_if(rows, [](const Row& row) { return row.back().text().empty(); });
  add(Block::Kind::kFacts, "", std::move(style), std::move(rows));
}

void Document::list(std::string title, const std::vector<std::string>& lines) {
  Rows rows;
  for (const std::string& line : lines) rows.push_back({Line(line)});
  add(Block::Kind::kList, std::move(title), "", std::move(rows));
}

void Document::table(std::string title, Rows rows, std::string style) {
  if (rows.size() > 1)
    add(Block::Kind::kTable, std::move(title), std::move(style), std::move(rows));
}

void Document::code(std::string title, std::string text) {
  if (!text.empty()) add(Block::Kind::kCode, std::move(title), "", {Row{Line(std::move(text))}});
}

void Document::figure(std::string caption, std::string svg) {
  if (svg.empty()) return;
  add(Block::Kind::kFigure, std::move(caption), "", {Row{Line(std::move(svg))}});
  blocks_.back().forms = kHtml;
}

void Document::group(std::string title, Document content, const char* style) {
  unsigned forms = 0;
  for (const Block& block : content.blocks_) forms |= block.forms & forms_;
  if (forms != 0)
    blocks_.push_back({Block::Kind::kGroup,
                       static_cast<Forms>(forms),
                       std::move(title),
                       style,
                       {},
                       std::move(content.blocks_)});
}

void Document::append(const Document& more) {
  blocks_.insert(blocks_.end(), more.blocks_.begin(), more.blocks_.end());
}

void add_rows(Rows& rows, const std::string& label, const std::vector<std::string>& items,
              size_t max) {
  for (size_t i = 0; i < std::min(items.size(), max); ++i) {
    const size_t more = i + 1 == max ? items.size() - max : 0;
    rows.push_back({Line(i == 0 ? label : ""),
                    Line(items[i] + (more == 0 ? "" : fmt::format(" (and {} more)", more)))});
  }
}

}  // namespace assay::report
