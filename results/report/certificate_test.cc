#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "results/files/schema.h"
#include "results/testing/sample_certificate.h"
#include "results/testing/well_formed.h"

namespace assay::certificate_test {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string details(const Certificate& certificate) {
  return certificate_text(certificate, {.width = 1000});
}

TEST(CertificateReport, NamesGuaranteesAndPrintsEqualCountsOnce) {
  for (const auto render : {certificate_html, certificate_markdown, details}) {
    const std::string page = render(sample::certificate());
    EXPECT_THAT(page, HasSubstr("No lost updates (V4)"));
    EXPECT_THAT(page, HasSubstr("Isolation: strict-serializable"));
    EXPECT_THAT(page,
                HasSubstr("crashes: 1 run, 75,771 ok operations, 8 faults took effect, 8 healed"));
    EXPECT_EQ(page.find("ok operations"), page.rfind("ok operations"));
  }
}

TEST(CertificateReport, SumsEachSpaceOverTheTestCasesAndListsWhatIsLeft) {
  Certificate written = sample::certificate();
  written.contract = "strong";
  written.inventory.items = {
      unmapped_role("small-batches"),
      {{ItemKind::kAction, "backup"}, true, ItemStatus::kImpossible, "<i>why\x1b"}};
  assess_certificate(written, {});
  written.cells.push_back(written.cells[0]);
  written.cells[0].spaces["crash points"] = {{"a", 1}, {"b", 0}, {"<i>left\x1b", 0}};
  written.cells[0].growth = {"memory of n1"};
  written.cells[1].spaces["crash points"] = {{"of a negative control", 0}};
  written.cells[2].spaces["crash points"] = {{"a", 0}, {"b", 2}};
  const Value json = certificate_to_value(written);
  EXPECT_EQ(json["spaces"]["crash points"].int_or("b", 0), 2);
  EXPECT_TRUE(validate_form(json, "certificate", json.to_json(), "").ok());
  const Certificate read = *certificate_from_value(json, "");
  for (const std::string& page :
       {certificate_html(read), certificate_markdown(read), details(read)}) {
    EXPECT_THAT(page, HasSubstr("2 of 3 crash points"));
    EXPECT_THAT(page, HasSubstr("mpossible: action backup"));
    EXPECT_THAT(page, HasSubstr("counter: memory of n1"));
    EXPECT_THAT(page, Not(HasSubstr("\x1b")));
  }
  EXPECT_EQ(json["unmapped_roles"], Value::array({"small-batches"}));
  EXPECT_THAT(details(read), HasSubstr("preset small-batches (the target maps no option"));
  EXPECT_THAT(details(read), HasSubstr("- <i>left"));
  EXPECT_THAT(certificate_html(read), HasSubstr("<li>&lt;i&gt;left"));
  EXPECT_THAT(certificate_markdown(read),
              testing::AllOf(HasSubstr("Not covered"), Not(HasSubstr("<i>"))));
  EXPECT_EQ(report::WellFormed::problem(certificate_html(read)), "");
}

TEST(CertificateReport, ThePageLinksAViolationToItsWitnessBeforeAnyHash) {
  const std::string page = certificate_html(sample::certificate());
  EXPECT_EQ(report::WellFormed::problem(page), "");
  EXPECT_LT(page.find("<h2>An update was lost"), page.find("<table"));
  EXPECT_LT(page.find(R"(<a href="./runs/counter%201/report.html">counter</a>)"),
            page.find("<table"));
  EXPECT_GT(page.find("sha256:"), page.find("<summary>Test cases"));
}

TEST(CertificateReport, ARestoreHasARowAndItsFailureIsTheHeadline) {
  using namespace testing_evidence;
  Certificate certificate = sample::certificate();
  certificate.inventory.items = {{{ItemKind::kAction, "backup"}, true},
                                 {item::restore("backup"), true}};
  RunEvidence& run = certificate.cells[0].evidence;
  run = failing(violation("fill/restore", {.variant = "backup/lost"}));
  run.exercised = {{ItemKind::kAction, "backup"}, item::restore("backup")};
  assess_certificate(certificate, {});
  EXPECT_EQ(certificate.assessment.actual.reason, "a backup by `backup` did not restore the data");
  const std::string page = certificate_markdown(certificate);
  EXPECT_THAT(page, HasSubstr("| Action backup | VALID | 1 | 1 |"));
  EXPECT_THAT(page, HasSubstr("| Restore of backup | INVALID | 1 of 1 failed | 1 of 1 failed |"));
  EXPECT_THAT(certificate_summary(certificate, {}), testing::ContainsRegex("Also held +backup\n"));
}

TEST(CertificateReport, AFailedJoinCountsAgainstTheRowOfMembership) {
  using namespace testing_evidence;
  Certificate certificate = sample::certificate();
  certificate.inventory.items = {{{ItemKind::kAction, "membership"}, true},
                                 {{ItemKind::kAction, "backup"}, true}};
  RunEvidence& run = certificate.cells[0].evidence;
  run = failing(violation("actions", {.variant = "join"}));
  run.faults = {{"membership", FaultEffect::kMembership, 1}};
  run.exercised = {{ItemKind::kAction, "membership"}, {ItemKind::kAction, "backup"}};
  assess_certificate(certificate, {});
  EXPECT_THAT(certificate_markdown(certificate), HasSubstr("| Action membership | INVALID |"));
  EXPECT_THAT(certificate_summary(certificate, {}), testing::ContainsRegex("Also held +backup\n"));
}

TEST(CertificateReport, AnActionThatAFailureFollowsHasNotHeld) {
  using namespace testing_evidence;
  Certificate certificate = sample::certificate();
  certificate.inventory.items = {{{ItemKind::kAction, "reindex"}, true},
                                 {{ItemKind::kAction, "backup"}, true}};
  RunEvidence& run = certificate.cells[0].evidence;
  run = failing(violation("fill/view", {.variant = "index"}));
  run.findings.at(0).time = seconds(5);
  run.faults = {{"reindex", FaultEffect::kOther, 1, 1, seconds(4)},
                {"backup", FaultEffect::kOther, 1, 1, seconds(6)}};
  run.exercised = {{ItemKind::kAction, "reindex"}, {ItemKind::kAction, "backup"}};
  assess_certificate(certificate, {});
  EXPECT_THAT(certificate_markdown(certificate), HasSubstr("| Action reindex | UNKNOWN | 1 of 1"));
  const std::string screen = certificate_summary(certificate, {});
  EXPECT_THAT(screen, testing::ContainsRegex("Also held +backup\n"));
  EXPECT_THAT(screen, testing::Not(HasSubstr(" 0 failed")));
}

TEST(CertificateReport, AVacuousPageSaysWhyAboveItsGreenRows) {
  Certificate certificate = sample::certificate();
  certificate.cells[0].evidence.findings.clear();
  certificate.cells.push_back(
      {.id = "slow",
       .reason = "7 ok of 20",
       .evidence = {.completion = Status::kVacuous, .reason = "7 ok of 20"}});
  assess_certificate(certificate, {});
  const std::string page = certificate_html(certificate);
  EXPECT_THAT(page.substr(0, page.find("<table")),
              HasSubstr("Insufficient coverage in slow (7 ok of 20)"));
}

TEST(CertificateReport, TheSummaryLeadsWithTheFailureAndNotItsGuarantees) {
  const std::string text = certificate_summary(sample::certificate(), {});
  EXPECT_LE(std::ranges::count(text, '\n'), 12);
  EXPECT_THAT(text, testing::ContainsRegex(
                        "^INVALID: raft.*\n1 failure, in 1 of 1 run.*\nAn update was lost"));
  EXPECT_THAT(text, Not(HasSubstr("V4")));
}

TEST(CertificateReport, JunitNamesGuaranteesAsThePagesDoAndHasTheReasonInTheBody) {
  Certificate certificate = sample::certificate();
  const std::string xml = certificate_junit(certificate);
  EXPECT_THAT(xml, HasSubstr(R"x(classname="raft" name="No lost updates (V4)")x"));
  EXPECT_THAT(xml, HasSubstr(R"(name="test case counter seed 0")"));
  EXPECT_THAT(xml, HasSubstr(R"(message="witness of field-ownership">witness of field-ownership)"));
  EXPECT_THAT(xml, HasSubstr(R"(failures="3" errors="0")"));
  certificate.shard = "2/4";
  EXPECT_THAT(certificate_junit(certificate), HasSubstr(R"(classname="raft.shard 2/4")"));
}

TEST(CertificateReport, AKnownFailurePassesCiButTheCertificateStaysInvalid) {
  const Certificate made = sample::certificate({.entries = {{"field-ownership", "<ticket>"}}});
  EXPECT_EQ(made.verdict(), Status::kInvalid);
  EXPECT_THAT(certificate_junit(made), HasSubstr(R"(failures="0" errors="0" skipped="3")"));
  EXPECT_THAT(certificate_junit(made), HasSubstr("field-ownership: &lt;ticket&gt;</skipped>"));
  EXPECT_THAT(certificate_html(made), HasSubstr("&lt;ticket&gt;"));
  for (const auto render : {certificate_junit, certificate_html, certificate_markdown, details})
    EXPECT_THAT(render(made), HasSubstr("known: field-ownership"));
}

TEST(CertificateReport, ANegativeControlIsDetectedOnlyIfItViolatesItsOwnClause) {
  for (const auto render : {certificate_html, certificate_junit, certificate_markdown, details}) {
    Certificate certificate = sample::certificate();
    EXPECT_THAT(render(certificate), HasSubstr("detected, as expected"));
    EXPECT_THAT(render(certificate), Not(HasSubstr("NOT DETECTED")));

    certificate.cells.back().control_for = Guarantee::kUniqueVersions;
    EXPECT_THAT(render(certificate), HasSubstr("NOT DETECTED"));
    EXPECT_THAT(render(certificate), Not(HasSubstr("detected, as expected")));

    for (const Status status : {Status::kFailed, Status::kNotRun}) {
      certificate.cells.back().evidence = {.completion = status};
      assess_certificate(certificate, {});
      EXPECT_THAT(render(certificate), HasSubstr("did not run"));
      EXPECT_THAT(render(certificate), Not(testing::ContainsRegex("NOT DETECTED|not detected")));
    }
  }
}

TEST(CertificateFile, GivesTheSameCertificate) {
  Certificate made = sample::certificate();
  made.contract = "strong";
  made.cells[0].witness = "a \"witness\" with | and <tags>";
  made.settings = {{"raft.x", "<1>"}};
  made.store_version = "store 1.2";
  made.default_settings = {{"raft.y", "2"}};
  const Value value = certificate_to_value(made);
  const auto fits = validate_form(value, "certificate", value.to_json(), "certificate.json");
  EXPECT_TRUE(fits.ok()) << fits.error().message;
  auto read = certificate_from_value(value, "certificate.json");
  ASSERT_TRUE(read.ok()) << read.error().message;
  EXPECT_THAT(certificate_html(*read),
              testing::AllOf(HasSubstr("store 1.2"), HasSubstr("raft.y=2"),
                             HasSubstr("&lt;tags&gt;"), HasSubstr("raft.x=&lt;1&gt;")));
  EXPECT_THAT(certificate_markdown(*read),
              testing::AllOf(HasSubstr("## INVALID: raft"), HasSubstr("raft.x=\\<1\\>")));
  assess_certificate(*read, {});
  EXPECT_EQ(certificate_to_value(*read), value);
}

TEST(CertificateReport, ASuiteThatASignalEndedIsNoPass) {
  Certificate made = sample::certificate();
  made.budget.stop = {StopCause::kSignal, seconds(9)};
  assess_certificate(made, {});
  EXPECT_THAT(details(made), testing::StartsWith("INVALID"));
  made.cells[0].evidence.findings.clear();
  assess_certificate(made, {});
  EXPECT_EQ(made.verdict(), Status::kUnknown);
  EXPECT_THAT(details(made), testing::StartsWith("INTERRUPTED"));
  EXPECT_THAT(certificate_junit(made), HasSubstr(R"(<error type="unknown")"));
}

TEST(CertificateReport, AFailureSaysHowMuchOfTheSuiteRan) {
  Certificate made = sample::certificate();
  made.planned = {{made.cells[0].id}, {"other"}, {"third"}};
  assess_certificate(made, {});
  EXPECT_THAT(certificate_summary(made, {.width = 1000}), HasSubstr("Only 1 of 3 test cases ran."));
}

TEST(CertificateReport, FoldsWhatIsNotClaimedAndTheControls) {
  Certificate certificate = sample::certificate();
  certificate.assessment.actual.guarantees.front().status = Status::kNotClaimed;
  const std::string page = certificate_html(certificate);
  for (const char* text : {"NOT CLAIMED", ">control.local-reads<"}) {
    const size_t at = page.find(text);
    EXPECT_LT(page.find("</details>", at), page.find("<details", at)) << text;
  }
}

}  // namespace
}  // namespace assay::certificate_test
