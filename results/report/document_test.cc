#include "results/report/document.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "results/testing/well_formed.h"

namespace assay::report::document_test {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(Document, TextStaysTextInEveryBlockAndForm) {
  const std::string text = "<i>a|b</i>\x1b[2J\n::error::x";
  Document inner, page;
  inner.paragraph(Span{text, "word", "./x"});
  page.headline({.text = "VALID", .style = "valid"}, text);
  page.facts({Row{text, text}});
  page.list(text, {text});
  page.table(text, {Row{text, text}, Row{text, text}});
  for (const char* style : {kSection, kCard, kFolded, kSideBySide}) page.group(text, inner, style);
  const std::string html = page_start(text) + to_html(page) + kPageEnd;
  EXPECT_EQ(WellFormed::problem(html), "");
  EXPECT_THAT(html, Not(HasSubstr("<i>")));
  EXPECT_THAT(to_markdown(page), Not(testing::ContainsRegex("<i>|a\\|b")));
  for (const std::string& form : {to_markdown(page), to_terminal(page, kLong, {.width = 12})})
    EXPECT_THAT(form, Not(testing::ContainsRegex("\x1b|\n *::")));
}

TEST(Document, ABlockIsShownOnlyInItsFormsAndAnEmptyGroupInNone) {
  Document details, page;
  details.in(kFiles).paragraph("in files");
  page.in(kShort).paragraph("in short");
  page.in(kEverywhere).group("Title", details);
  page.group("Empty", {});
  EXPECT_EQ(to_terminal(page, kShort, {}), "in short\n");
  EXPECT_EQ(to_terminal(page, kLong, {}), "");
  EXPECT_EQ(to_markdown(page), "\n### Title\n\nin files\n");
}

TEST(Document, ATerminalWrapsBetweenWordsAndCutsOnlyIfAllowed) {
  std::string words;
  for (int i = 0; i < 40; ++i) words += "word ";
  Document page;
  page.facts({Row{"label", words + "end"}});
  const std::string whole = to_terminal(page, kShort, {.width = 30});
  EXPECT_THAT(whole, testing::StartsWith("label  word word word word\n       word"));
  EXPECT_THAT(whole, testing::EndsWith("end\n"));
  EXPECT_EQ(std::ranges::count(to_terminal(page, kShort, {.width = 30, .cuts = true}), '\n'), 4);
  EXPECT_EQ(to_terminal(page, kLong, {.width = 30, .cuts = true}), whole);
}

}  // namespace
}  // namespace assay::report::document_test
