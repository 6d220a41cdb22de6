#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "results/report/sample_certificate.h"

namespace assay {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(CertificateReport, NamesClausesAndPrintsEqualCountsOnce) {
  Certificate certificate = sample::certificate();
  certificate.clauses.at(1).cells = 1;
  for (const auto render : {certificate_html, certificate_markdown, certificate_text}) {
    const std::string page = render(certificate);
    EXPECT_THAT(page, HasSubstr("V4: no lost updates"));
    EXPECT_THAT(page, HasSubstr("H1, H3, H4, "));
    EXPECT_THAT(page, HasSubstr("H2: 1 run, "));
    EXPECT_THAT(page,
                HasSubstr("20 runs, 75,771 ok operations, 343 faults took effect, 340 healed"));
    EXPECT_EQ(page.find("20 runs"), page.rfind("20 runs"));
  }
}

TEST(CertificateReport, JunitKeepsReleasedNamesAndHasTheReasonInTheBody) {
  Certificate certificate = sample::certificate();
  const std::string xml = certificate_junit(certificate);
  EXPECT_THAT(xml, HasSubstr(R"(classname="raft" name="V4 Protect newer history")"));
  EXPECT_THAT(xml, HasSubstr(R"(name="test case counter seed 0")"));
  EXPECT_THAT(xml, HasSubstr(R"(message="violates V4">violates V4)"));
  certificate.shard = "2/4";
  EXPECT_THAT(certificate_junit(certificate), HasSubstr(R"(classname="raft.shard 2/4")"));
}

TEST(CertificateReport, ANegativeControlIsDetectedOnlyIfItViolatesItsOwnClause) {
  for (const auto render :
       {certificate_html, certificate_junit, certificate_markdown, certificate_text}) {
    Certificate certificate = sample::certificate();
    EXPECT_THAT(render(certificate), HasSubstr("detected, as expected"));
    EXPECT_THAT(render(certificate), Not(HasSubstr("NOT DETECTED")));

    certificate.cells.back().canary_of = "V2";
    EXPECT_THAT(render(certificate), HasSubstr("NOT DETECTED"));
    EXPECT_THAT(render(certificate), Not(HasSubstr("detected, as expected")));

    certificate.cells.back().word = "failed";
    EXPECT_THAT(render(certificate), HasSubstr("FAILED"));
    EXPECT_THAT(render(certificate), Not(HasSubstr("NOT DETECTED")));
  }
}

}  // namespace
}  // namespace assay
