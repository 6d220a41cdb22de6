#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/planning/unmatched_names.h"
#include "targets/api/target.h"

namespace assay {
namespace {

std::map<Guarantee, Status> expected_of(std::string_view target) {
  std::map<Guarantee, Status> expected;
  const TargetInfo* info = find_target(target);
  if (info == nullptr) return expected;
  for (const auto& [ids, status] : {std::pair{&info->expected.invalid, Status::kInvalid},
                                    std::pair{&info->expected.valid, Status::kValid},
                                    std::pair{&info->expected.blocked, Status::kBlocked}})
    for (const std::string& id : *ids)
      if (const auto guarantee = parse_guarantee(id)) expected[*guarantee] = status;
  return expected;
}

}  // namespace

Certificate make_certificate(const CertifyRequest& request, const Suite& suite,
                             std::vector<CertificateCell> cells, const KnownFailures& known, CertificateBudget budget) {
  Certificate certificate{.target = request.target,
                          .settings = request.settings,
                          .profile = request.profile.name,
                          .contract = request.contract,
                          .simulated = request.backend == BackendKind::kSim,
                          .seed = request.seed,
                          .shard = request.shards > 1 ? fmt::format("{}/{}", request.shard, request.shards) : "",
                          .inventory = suite.inventory,
                          .expected = expected_of(request.target),
                          .obligations = suite.obligations,
                          .untestable = suite.untestable,
                          .cells = std::move(cells),
                          .planned = planned_cases(request, suite),
                          .budget = std::move(budget),
                          .label = request.label, .unmatched_names = unmatched_names(suite, known)};
  if (!request.cases.empty()) certificate.profile += fmt::format(" (only {})", fmt::join(request.cases, ", "));
  RequirementResults of_runs;
  for (const CertificateCell& cell : certificate.cells)
    for (const CertificateCell* attempt : cell.attempts())
      if (attempt->status() != Status::kFailed && !attempt->evidence.purpose.beyond_claims &&
          !attempt->evidence.purpose.tracer_crashes)
        of_runs.insert(of_runs.end(), attempt->requirements.begin(), attempt->requirements.end());
  certificate.requirements = combine_requirements(request.requirements, of_runs);
  assess_certificate(certificate, known);
  return certificate;
}

std::string design_table(const std::vector<Certificate>& certificates, int& wrong) {
  std::string head = "| design |", rule = "|---|", rows;
  for (const GuaranteeInfo& info : all_guarantees()) {
    head += fmt::format(" {} |", info.id);
    rule += "---|";
  }
  for (const Certificate& certificate : certificates) {
    rows += "| " + certificate.target + " |";
    const std::vector<GuaranteeResult>& results = certificate.assessment.actual.guarantees;
    for (const GuaranteeInfo& info : all_guarantees()) {
      const auto found = std::ranges::find(results, info.guarantee, &GuaranteeResult::guarantee);
      const GuaranteeResult row = found == results.end() ? GuaranteeResult{.status = Status::kNotClaimed} : *found;
      const auto expected = certificate.expected.find(info.guarantee);
      const bool is_known = expected != certificate.expected.end();
      const bool differs = is_known && expected->second != row.status;
      wrong += differs;
      rows += fmt::format(" {} / {}{}{} |", is_known ? to_string(expected->second) : "-", to_string(row.status),
                          differs ? " **!**" : "", row.status < Status::kUnknown ? "" : " (" + row.check + ")");
    }
    rows += "\n";
  }
  return "expected / actual (checker)\n" + head + "\n" + rule + "\n" + rows;
}

}  // namespace assay
