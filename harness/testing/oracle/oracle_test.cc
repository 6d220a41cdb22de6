// Certifies model stores, and compares each certificate with what the model knows about itself.
// See docs/internals/measurements.md.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/suite/certify/certify.h"
#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"

namespace assay::oracle {
namespace {

bool passes_knowing_all_but(const std::string& fingerprint, Certificate certificate) {
  KnownFailures known;
  for (const auto& failure : certificate.assessment.failures)
    if (failure.entry.fingerprint != fingerprint)
      known.entries.emplace_back().symptoms = {failure.entry.fingerprint};
  assess_certificate(certificate, known);
  return certificate.assessment.apart_from_known.verdict == Status::kValid;
}

void compare_with_model(Design (*draw)(uint64_t), uint64_t first, uint64_t last) {
  Property correct{"a correct store is valid"}, shown{"a flaw that showed is not valid"},
      unreached{"a flaw that no fault reached is not valid"},
      unlisted{"known failures hide no symptom that they do not list"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design = draw(seed);
    Truth truth;
    const auto certificate = certify_model(design, seed, truth);
    std::string context = fmt::format("seed {} ({})", seed, to_string(design));
    ASSERT_TRUE(certificate.ok()) << context << ": " << certificate.error().message;
    const Conclusion& conclusion = certificate->assessment.actual;
    context += fmt::format(" is {}: {}", to_string(conclusion.verdict), conclusion.reason);
    bool passes = conclusion.verdict == Status::kValid;
    for (const GuaranteeResult& row : conclusion.guarantees) {
      if (row.status != Status::kValid || !truth.broken.contains(row.guarantee)) continue;
      passes = true;
      context += fmt::format("; {} is broken but valid", info_of(row.guarantee).id);
    }
    if (const auto& failures = certificate->assessment.failures; failures.size() > 1)
      for (const auto& failure : failures)
        unlisted.expect(!passes_knowing_all_but(failure.entry.fingerprint, *certificate), context);
    if (!design.flaw) {
      correct.expect(passes, context);
    } else if (!truth.broken.empty()) {
      shown.expect(!passes, context);
    } else if (design.flaw->trigger == FlawTrigger::kRestart && !truth.restart_reached) {
      unreached.expect(!passes, context);
    }
  }
  for (const Property& property : {correct, shown, unlisted}) property.report(last - first);
  if (draw == draw_design) unreached.report(last - first);  // only its profiles spare the leader
}

TEST(VerdictOracle, CertificatesAgreeWithTheModel) {
  const auto [first, last] = seeds_to_run(200);
  compare_with_model(draw_design, first, last);
}

TEST(VerdictOracle, ChangingClustersAgreeWithTheModel) {
  const auto [first, last] = seeds_to_run(100);
  compare_with_model(draw_changing_design, first, last);
}

// A node of a shard is struck by its name, and in the others a majority restarts under the fault.
TEST(VerdictOracle, AFaultLastsUntilACorrectStoreHasTakenOver) {
  for (const uint64_t seed : {109, 113, 187}) {
    Truth truth;
    const auto certificate = certify_model(draw_changing_design(seed), seed, truth);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    EXPECT_EQ(certificate->verdict(), Status::kValid)
        << "seed " << seed << ": " << certificate->assessment.actual.reason;
  }
}

TEST(VerdictOracle, ABrokenClientNeitherBlamesNorPassesAStore) {
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    const Design design{.shape = Shape::kQuorum,
                        .data = Data::kKeys,
                        .durability = Durability::kSync,
                        .broken_client = true};
    Truth truth;
    const auto certificate = certify_model(
        design, seed, truth,
        {.cases = {R"({"name": "calm", "workload": "register", "nemesis": "none", "rate": 300})"}});
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    EXPECT_EQ(std::ranges::find(certificate->cells, "calm", &CertificateCell::id)->status(),
              Status::kUnknown);
    EXPECT_EQ(certificate->verdict(), Status::kUnknown) << certificate->assessment.actual.reason;
  }
}

TEST(VerdictOracle, APrimaryThatStaysDownHasLostNothing) {
  const auto [first, last] = seeds_to_run(6);
  Asked asked;
  for (const std::string workload : {"register", "churn", "set", "counter", "bank"})
    asked.cases.push_back(fmt::format(R"({{"name": "{0}", "workload": "{0}", "rate": 600,
        "nemesis": "partition:leader,kill:leader", "episodes": "partition+kill", "sequences": "none"}})",
                                      workload));
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design{.shape = Shape::kPrimary,
                        .data = Data::kKeys,
                        .durability = Durability::kSync,
                        .stale_reads = true,
                        .status = seed % 2 == 0,
                        .conflicts = {.flaw = ConflictBug::kStaysDown}};
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    EXPECT_EQ(certificate->verdict(), Status::kBlocked)
        << "seed " << seed << ": " << certificate->assessment.actual.reason;
  }
}

TEST(VerdictOracle, AJoinThatHangsIsBlockedAndOneThatMeetsElectionsIsNot) {
  const auto [first, last] = seeds_to_run(12);
  const Asked asked{
      .cases = {R"({"name": "joins", "workload": "register", "nemesis": "membership,partition,kill",
      "episodes": "membership", "sequences": "none"})"}};
  std::set<uint64_t> seeds{202, 443, 497};  // all nodes vote just as the members are first listed
  for (uint64_t seed = first; seed <= last; ++seed) seeds.insert(seed);
  for (const uint64_t seed : seeds) {
    Design design = draw_changing_design(seed);
    design.flaw.reset();
    design.sides.clear();
    design.joins_hang = seed % 3 == 0;
    if (design.joins_hang)
      design = {.shape = design.shape,
                .data = Data::kKeys,
                .durability = Durability::kSync,
                .status = true,
                .joins_hang = true};
    design.changes_members = true;
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    EXPECT_EQ(certificate->verdict(), design.joins_hang ? Status::kBlocked : Status::kValid)
        << "a join is judged truly: seed " << seed << " " << to_string(design) << ": "
        << certificate->assessment.actual.reason;
  }
}

TEST(VerdictOracle, ASlowStoreIsBlockedOnlyByALoadThatDoesNotFitIt) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    const Design design{.shape = Shape::kQuorum,
                        .data = Data::kKeys,
                        .durability = Durability::kSync,
                        .status = true,
                        .quirks = {.service_time = milliseconds(20)}};
    Asked asked;
    for (const bool fits : {true, false})
      asked.cases.push_back(fmt::format(
          R"({{"name": "{0}", "workload": "register", "rate": 300, "concurrency": 60, "fit_rate": {0}}})",
          fits));
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    const auto fitted = std::ranges::find(certificate->cells, "true", &CertificateCell::id);
    EXPECT_EQ(fitted->status(), Status::kValid) << fitted->reason;
    EXPECT_EQ(std::ranges::find(certificate->cells, "false", &CertificateCell::id)->status(),
              Status::kBlocked);
  }
}

TEST(VerdictOracle, EpisodesBlameNoCorrectStoreAndHideNoFlaw) {
  const auto [first, last] = seeds_to_run(60);
  Property correct{"episodes pass a correct store"},
      shown{"a flaw that showed in episodes is not valid"};
  const Asked asked{.cases = {R"({"name": "episodes", "workload": "register", "episodes": "all",
      "nemesis": "partition,pause,kill,power-loss,restart,delay", "sequences": "none", "min_faults": 16})"}};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Design design = draw_design(seed);
    design.schedule = Schedule::kPaced;
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    std::string context = fmt::format("seed {} ({})", seed, to_string(design));
    ASSERT_TRUE(certificate.ok()) << context << ": " << certificate.error().message;
    const Conclusion& conclusion = certificate->assessment.actual;
    context += fmt::format(" is {}: {}", to_string(conclusion.verdict), conclusion.reason);
    if (!design.flaw) correct.expect(conclusion.verdict == Status::kValid, context);
    if (!truth.broken.empty()) shown.expect(conclusion.verdict != Status::kValid, context);
  }
  for (const Property& property : {correct, shown}) property.report(last - first);
}

TEST(VerdictOracle, TheFillFindsEachBugOfACopyAndNoOther) {
  const auto [first, last] = seeds_to_run(40);
  Property correct{"a fill passes a correct store"}, flawed{"a bug of a copy is found, and named"};
  // In the order of CopyBug.
  const char* const fingerprints[] = {
      "",          "lost-write", "restore/backup/torn", "restore/backup/", "restore/backup/lost",
      "view/view", "view/view"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Design design = draw_design_with_copies(seed);
    const bool soaks = seed % 5 == 0 && design.copies.flaw == CopyBug::kNone;
    // A quota starves the first run. A soak is not repeated, so that outage would stay unchecked.
    design.quirks.cpu_quota &= !soaks;
    const std::string filled = fmt::format(
        R"({{"name": "filled", "workload": "register", "fill": 400, "with_actions": true, "episodes": "all", "sequences": "none", "min_faults": 4{}}})",
        soaks ? R"(, "soak": "100s")" : "");
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, {.cases = {filled}});
    std::string context = fmt::format("seed {} ({})", seed, to_string(design));
    ASSERT_TRUE(certificate.ok()) << context << ": " << certificate.error().message;
    context += fmt::format(" is {}: {}", to_string(certificate->verdict()),
                           certificate->assessment.actual.reason);
    const auto is_it = [&](const FailureGroup& group) {
      return group.entry.fingerprint.starts_with(
          fingerprints[static_cast<size_t>(design.copies.flaw)]);
    };
    if (design.copies.flaw == CopyBug::kNone) {
      correct.expect(certificate->verdict() == Status::kValid, context);
    } else {
      flawed.expect(std::ranges::any_of(certificate->assessment.failures, is_it), context);
    }
  }
  for (const Property& property : {correct, flawed}) property.report(last - first);
}

TEST(VerdictOracle, AViewOrImportThatFailsMostRequestsIsBlocked) {
  const auto [first, last] = seeds_to_run(1);
  const Asked asked{.cases = {R"({"name": "filled", "workload": "register", "fill": 400})"}};
  for (uint64_t seed = first; seed <= last; ++seed) {
    for (const CopyBug bug : {CopyBug::kNone, CopyBug::kViewTrickles, CopyBug::kImportTrickles}) {
      const Design design{.shape = Shape::kQuorum,
                          .data = Data::kKeys,
                          .durability = Durability::kSync,
                          .status = true,
                          .quirks = {.refusal_percent = 3},
                          .copies = {.loads = true, .has_view = true, .flaw = bug}};
      Truth truth;
      const auto certificate = certify_model(design, seed, truth, asked);
      ASSERT_TRUE(certificate.ok()) << certificate.error().message;
      EXPECT_EQ(certificate->verdict(), bug == CopyBug::kNone ? Status::kValid : Status::kBlocked)
          << "seed " << seed << " " << to_string(design) << ": "
          << certificate->assessment.actual.reason;
    }
  }
}

TEST(VerdictOracle, ABackupForTheLeaderCountsOnlyIfItRanThere) {
  const auto [first, last] = seeds_to_run(10);
  const Asked asked{.cases = {R"({"name": "backups", "workload": "register", "fill": 100,
      "nemesis": "backup,kill:leader", "episodes": "kill+backup", "sequences": "none", "min_faults": 8})"}};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Rng rng(seed);
    Design design;
    do {
      design = draw_design_with_copies(rng.next());
    } while (design.copies.flaw != CopyBug::kNone || design.copies.backup_time == Nanos{} ||
             design.elects() || !design.status || design.replicas() == 1 ||
             design.nodes() > design.replicas());
    design.copies.only_first_has_data = true;
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    EXPECT_EQ(certificate->verdict(), Status::kValid)
        << "a backup for the leader counts only if it ran there: seed " << seed << " "
        << to_string(design) << ": " << certificate->assessment.actual.reason;
  }
}

TEST(VerdictOracle, AnElectionJustAfterAHealExplainsAFailedAction) {
  const auto [first, last] = seeds_to_run(4);
  std::vector<FinishedRun> runs;
  Asked asked{.cases = {R"({"name": "actions", "workload": "register", "min_faults": 20,
      "nemesis": "compact,partition:leader,pause:leader", "sequences": "none"})"}};
  asked.runs = &runs;
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design{.shape = Shape::kQuorum,
                        .data = Data::kKeys,
                        .durability = Durability::kSync,
                        .status = true,
                        .quirks = {.late_elections = true}};
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    EXPECT_EQ(certificate->verdict(), Status::kValid)
        << "a late election explains a failed action: seed " << seed << ": "
        << certificate->assessment.actual.reason;
  }
  EXPECT_TRUE(std::ranges::any_of(runs, [](const FinishedRun& run) {
    const Verdict* actions = run.verdict.find("actions");
    return actions != nullptr && !actions->counts.empty();
  })) << "no action has failed";
}

TEST(VerdictOracle, ABackupIsNotBlamedForANodeThatNeverJoined) {
  const auto [first, last] = seeds_to_run(3);
  const Asked asked{.cases = {R"({"name": "backups", "workload": "register", "fill": 100,
      "nemesis": "backup,membership,kill", "episodes": "backup,membership", "sequences": "none",
      "min_faults": 8})"}};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design{.shape = Shape::kQuorum,
                        .data = Data::kKeys,
                        .durability = Durability::kSync,
                        .status = false,  // so nothing shows that the replicas differ
                        .never_joins = true,
                        .changes_members = true,
                        .copies = {.backup_time = milliseconds(200)}};
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    EXPECT_EQ(certificate->verdict(), Status::kUnknown)
        << "no backup is restored under an unhealed fault: seed " << seed << ": "
        << certificate->assessment.actual.reason;
  }
}

// Generated test cases start from the same members as in the quick profile.
Asked draw_request(uint64_t seed) {
  const auto quick = std::ranges::find_if(
      profile_files(), [](const auto& file) { return file.first == "quick.json"; });
  Asked asked{R"(, "cover": )" + (*parse_json(quick->second, "quick"))["cover"].to_json()};
  Rng rng = Rng(seed).stream("request");
  if (rng.chance(7, 8))
    asked.members += fmt::format(R"(, "target_time": "{}s")", rng.between(1, 40));
  if (rng.chance(1, 4)) asked.max_time = seconds(rng.between(10, 70));
  if (rng.chance(3, 4)) asked.known.entries = {{"crash: code 2", "ticket"}};
  return asked;
}

TEST(VerdictOracle, AFlawOfOneRequiredItemNeverPasses) {
  const auto [first, last] = seeds_to_run(100);
  Property flawed{"a flaw that needs one required item never passes"},
      correct{"generated cases pass a correct store, unless --max-time ends them"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design = draw_design_with_items(seed);
    const Asked asked = draw_request(seed);
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    std::string context = fmt::format("seed {} ({})", seed, to_string(design));
    ASSERT_TRUE(certificate.ok()) << context << ": " << certificate.error().message;
    const Conclusion& rest = certificate->assessment.apart_from_known;
    context += fmt::format(" is {}: {}", to_string(rest.verdict), rest.reason);
    if (design.item_flaw != ItemFlaw::kNone) {
      flawed.expect(rest.verdict != Status::kValid, context);
    } else {
      correct.expect(rest.verdict <= (asked.max_time == kNever ? Status::kValid : Status::kUnknown),
                     context);
    }
  }
  for (const Property& property : {flawed, correct}) property.report(last - first);
}

}  // namespace
}  // namespace assay::oracle
