// Document: a report as blocks of plain text, written once for the terminal, Markdown and HTML.
// Only its three renderers escape text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace assay {

struct TextOptions {
  bool color = false;  // ANSI colours; only where the caller knows a terminal
  size_t width = 80;   // columns
  bool cuts = false;   // the short form may cut a long text, as it must not in a file
};

namespace report {

// Where a block is shown, as bits.
enum Forms : uint8_t {
  kShort = 1,  // on the terminal
  kLong = 2,   // on the terminal with -v
  kMarkdown = 4,
  kHtml = 8,
  kTerminal = kShort | kLong,
  kFiles = kMarkdown | kHtml,
  kDetails = kLong | kFiles,
  kEverywhere = kShort | kDetails,
};

struct Span {
  std::string text;
  std::string style;  // classes of the style sheet, such as "badge valid"
  std::string link;   // a percent-encoded URL
};

// The style of a span that is a user's text, in which backquotes do not mark code.
inline constexpr const char* kVerbatim = "verbatim";

// Spans follow each other without a space.
struct Line {
  Line() = default;
  Line(Span span) : spans{std::move(span)} {}
  Line(std::string text) : Line(Span{.text = std::move(text)}) {}
  Line(const char* text) : Line(std::string(text)) {}

  Line& operator+=(const Line& more);
  friend Line operator+(Line line, const Line& more) { return line += more; }
  std::string text() const;

  std::vector<Span> spans;
  std::string cell_style;  // classes of the table cell that holds it
};

using Row = std::vector<Line>;
using Rows = std::vector<Row>;

struct Block {
  enum class Kind : uint8_t {
    kHeadline,
    kParagraph,
    kFacts,
    kList,
    kTable,
    kCode,
    kFigure,
    kGroup
  };
  Kind kind = Kind::kParagraph;
  Forms forms = kEverywhere;
  std::string title;
  std::string style;
  Rows rows;
  std::vector<Block> blocks;  // of a group
};

// The styles of a group. A terminal indents a card, and Markdown does not fold.
inline constexpr const char* kSection = "section";
inline constexpr const char* kCard = "failure";
inline constexpr const char* kFolded = "folded";
inline constexpr const char* kSideBySide = "pair";

// A block without content is left out.
class Document {
 public:
  // Applies to the blocks that follow.
  Document& in(Forms forms);

  // `word` is a verdict with its style, and may be empty.
  void headline(Span word, std::string sentence);
  void paragraph(Line text, std::string style = "");
  void gap();                                     // an empty line on a terminal
  void facts(Rows rows, std::string style = "");  // each a label and a text, which may be empty
  void list(std::string title, const std::vector<std::string>& lines);
  // The first row is the head. The last cell of a shorter row spans the rest.
  void table(std::string title, Rows rows, std::string style = "");
  void code(std::string title, std::string text);
  void figure(std::string caption, std::string svg);  // only on a page; the drawing is trusted
  void group(std::string title, Document content, const char* style = kSection);
  void append(const Document& more);

  const std::vector<Block>& blocks() const { return blocks_; }

 private:
  void add(Block::Kind kind, std::string title, std::string style, Rows rows);

  std::vector<Block> blocks_;
  Forms forms_ = kEverywhere;
};

// Adds the first `max` items as rows under one label, and says how many are left.
void add_rows(Rows& rows, const std::string& label, const std::vector<std::string>& items,
              size_t max = SIZE_MAX);

std::string to_terminal(const Document& document, Forms form, const TextOptions& options);
std::string to_markdown(const Document& document);
std::string to_html(const Document& document);  // the content of a body

// `text` in the colour of a verdict's style, if `options` allow it.
std::string colored(const std::string& text, std::string_view style, const TextOptions& options);

// Every page begins with this, and ends with kPageEnd.
std::string page_start(std::string_view title, std::string_view more_style = "");
inline constexpr const char* kPageEnd = "</body>\n</html>\n";

}  // namespace report
}  // namespace assay
