// The junit.xml of a certificate. It follows the verdict apart from known failures.
#include <map>

#include "checkers/base/formatting.h"
#include "results/assessment/certificate.h"
#include "results/report/certificate_lines.h"
#include "results/report/markup.h"

namespace assay {
namespace {

class CertificateJunit {
 public:
  explicit CertificateJunit(const Certificate& certificate)
      : certificate_(certificate),
        assessment_(certificate.assessment),
        classname_(certificate.target +
                   (certificate.shard.empty() ? "" : ".shard " + certificate.shard)) {
    for (const FailureGroup& group : assessment_.failures) {
      if (group.status != FailureStatus::kKnown) continue;
      known_.entries.push_back(group.entry);
      known_text_ += fmt::format("; {}: {}", group.entry.fingerprint, group.entry.reason);
    }
  }

  std::string render() {
    for (size_t i = 0; i < assessment_.actual.guarantees.size(); ++i)
      add_guarantee(assessment_.actual.guarantees[i], assessment_.apart_from_known.guarantees[i]);
    for (const CertificateCell& cell : certificate_.cells) add_test_case(cell);
    for (const std::string& id : certificate_.budget.left_out)
      add("test case " + id, skipped("left out for time"), "");
    for (const RequirementResult& result : certificate_.requirements)
      add("require " + result.requirement.text,
          result.met() ? "" : problem("failure", "missed", result.line(), ""), "");
    // Failed runs and missed negative controls belong to no guarantee.
    const std::string output = fmt::format(
        "{}: {}\n{}{}", report::headline_word(certificate_), assessment_.actual.reason,
        failures_text(assessment_.failures), fmt::join(report::coverage_lines(certificate_), "\n"));
    const Conclusion& rest = assessment_.apart_from_known;
    add("certificate", outcome(rest.verdict, certificate_.verdict(), rest.reason, output), output);
    return fmt::format(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"assay certificate\" "
        "tests=\"{}\" "
        "failures=\"{}\" errors=\"{}\" skipped=\"{}\">\n{}</testsuite>\n",
        tests_, elements_["failure"], elements_["error"], elements_["skipped"], cases_);
  }

 private:
  void add_guarantee(const GuaranteeResult& actual, const GuaranteeResult& rest) {
    if (rest.status == Status::kNotClaimed) return;
    add(report::row_label(rest),
        rest.accepted ? skipped(rest.reason) : outcome(rest.status, actual.status, rest.reason, ""),
        "");
  }

  void add_test_case(const CertificateCell& cell) {
    std::string output;
    for (const report::AttemptRow& row : report::attempt_rows({&cell, 1}))
      output += report::attempt_line(row);
    for (const std::string& name : fingerprints(cell.evidence.findings))
      output += "fingerprint: " + name + "\n";
    output += cell.rerun;
    const Status rest = report::is_missed_control(cell)
                            ? Status::kVacuous
                            : counted_in_suite(cell.full_evidence(), known_).outcome();
    std::string result;
    if (rest == Status::kNotRun) {
      result = skipped("not run");
    } else if (cell.evidence.purpose.beyond_claims && cell.status() != Status::kValid &&
               rest <= Status::kUnknown) {
      result = skipped("beyond the store's claims: " + report::attempt_note(cell));
    } else if (!report::attempt_passed(cell)) {
      result = outcome(rest, cell.status(), report::attempt_note(cell), output);
    }
    add(fmt::format("test case {} seed {}", cell.id, cell.seed), result, output);
  }

  std::string outcome(Status rest, Status actual, const std::string& reason,
                      const std::string& output) {
    if (rest == Status::kValid)
      return actual == Status::kValid ? "" : skipped(known_text_.empty() ? reason : known_text_);
    return problem(is_violation(rest) ? "failure" : "error", to_string(rest), reason, output);
  }

  // GitLab shows an element's body, not its message.
  std::string problem(const char* element, std::string_view type, const std::string& reason,
                      const std::string& output) {
    ++elements_[element];
    return fmt::format("\n    <{0} type=\"{1}\" message=\"{2}\">{2}\n{3}</{0}>\n  ", element, type,
                       report::escape(reason), report::escape(output));
  }

  std::string skipped(const std::string& why) {
    ++elements_["skipped"];
    return fmt::format(R"(<skipped message="{0}">{0}</skipped>)", report::escape(why));
  }

  void add(const std::string& name, const std::string& result, const std::string& output) {
    ++tests_;
    cases_ += fmt::format(
        "  <testcase classname=\"{}\" name=\"{}\">{}{}</testcase>\n", report::escape(classname_),
        report::escape(name), result,
        output.empty() ? "" : "<system-out>" + report::escape(output) + "</system-out>");
  }

  const Certificate& certificate_;
  const Assessment& assessment_;
  const std::string classname_;
  KnownFailures known_;
  std::string known_text_ = "known failure";
  int tests_ = 0;
  std::map<std::string, int> elements_;
  std::string cases_;
};

}  // namespace

std::string certificate_junit(const Certificate& certificate) {
  return CertificateJunit(certificate).render();
}

}  // namespace assay
