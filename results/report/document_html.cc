// A Document as HTML, without scripts.
#include "checkers/base/formatting.h"
#include "results/report/document.h"
#include "results/report/html_elements.h"
#include "results/report/html_style.h"
#include "results/report/markup.h"

namespace assay::report {
namespace html_form {
namespace {

std::string html_of(const Line& line) {
  std::string out;
  for (const Span& span : line.spans) {
    const bool is_verbatim = span.style == kVerbatim;
    std::string html = is_verbatim ? escape(span.text) : code_html(span.text, SIZE_MAX);
    if (!span.style.empty() && !is_verbatim) html = element("span", escape(span.style), html);
    out +=
        span.link.empty() ? html : fmt::format(R"(<a href="{}">{}</a>)", escape(span.link), html);
  }
  return out;
}

std::string table_of(const Block& table) {
  const size_t width = table.rows.front().size();
  std::string out;
  for (const Row& row : table.rows) {
    std::string cells;
    for (const Line& cell : row) {
      const bool spans = &cell == &row.back() && row.size() < width;
      cells += fmt::format("<{0}{1}{2}>{3}</{0}>", &row == table.rows.data() ? "th" : "td",
                           cell.cell_style.empty() ? "" : R"( class=")" + cell.cell_style + '"',
                           spans ? fmt::format(R"( colspan="{}")", width - row.size() + 1) : "",
                           html_of(cell));
    }
    out += element("tr", "", cells) + "\n";
  }
  return element("table", table.style, out);
}

std::string content_of(const Block& block) {
  using enum Block::Kind;
  if (block.kind == kTable) return table_of(block);
  if (block.kind == kParagraph) return element("p", block.style, html_of(block.rows[0][0]));
  if (block.kind == kCode) return element("pre", "", escape(block.rows[0][0].text()));
  std::string items;
  for (const Row& row : block.rows)
    items += block.kind == kList
                 ? element("li", "", html_of(row[0]))
                 : element("div", "",
                           element("dt", "", html_of(row[0])) + element("dd", "", html_of(row[1])));
  return block.kind == kList ? element("ul", "", items)
                             : element("dl", block.style.empty() ? "facts" : block.style, items);
}

std::string html_of(const std::vector<Block>& blocks) {
  std::string out;
  for (const Block& block : blocks) {
    if ((block.forms & kHtml) == 0) continue;
    const std::string title = code_html(block.title);
    const auto heading = [&](const char* tag) {
      return title.empty() ? "" : element(tag, "", title);
    };
    if (block.kind == Block::Kind::kHeadline) {
      const Span& word = block.rows[0][0].spans[0];
      const std::string badge =
          word.text.empty() ? ""
                            : element("span", "badge " + escape(word.style), escape(word.text));
      out += element("h1", "", badge + element("span", "sentence", title));
    } else if (block.kind == Block::Kind::kFigure) {
      out += figure(title, block.rows[0][0].text());
    } else if (block.kind != Block::Kind::kGroup) {
      out += heading("h3") + content_of(block);
    } else if (block.style == kFolded) {
      out += element("details", block.style, heading("summary") + html_of(block.blocks));
    } else if (block.style == kSideBySide) {
      out += heading("h2") + element("div", block.style, html_of(block.blocks));
    } else {
      out += element("section", block.style, heading("h2") + html_of(block.blocks));
    }
    out += "\n";
  }
  return out;
}

}  // namespace
}  // namespace html_form

std::string to_html(const Document& document) { return html_form::html_of(document.blocks()); }

std::string page_start(std::string_view title, std::string_view more_style) {
  return fmt::format(R"(<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8"/>
<meta name="viewport" content="width=device-width, initial-scale=1"/>
<title>{}</title>
<style>{}{}</style>
</head>
<body>
)",
                     text_html(title, 120), html_style(), more_style);
}

}  // namespace assay::report
