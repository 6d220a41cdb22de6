#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/claims/claims.h"
#include "checkers/history/history.h"
#include "nemesis/fault_site.h"
#include "nemesis/faults/own.h"
#include "nemesis/registry.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

TEST(DeclaredTraits, EqualTheTableForOldHistories) {
  for (const char* kind :
       {"partition",  "pause",      "kill",         "delay",      "loss",       "rate",
        "reset",      "disconnect", "stall",        "power-loss", "disk-error", "disk-full",
        "disk-delay", "freeze",     "crash-loop",   "starve",     "clock",      "upgrade",
        "membership", "messages",   "memory-limit", "corruption"}) {
    ASSERT_NE(find_nemesis(kind), nullptr) << kind;
    EXPECT_EQ(find_nemesis(kind)->traits(), traits_of(HistoryHeader{}, kind)) << kind;
  }
}

TEST(DeclaredTraits, NameAnEffectAndSurviveTheHeader) {
  for (const Nemesis* nemesis : all_nemeses()) {
    const FaultTraits traits = nemesis->traits();
    EXPECT_NE(traits.effect, FaultEffect::kOther) << nemesis->kind();
    EXPECT_EQ(traits_from_value(traits_to_value(traits)), traits) << nemesis->kind();
  }
}

TEST(DeclaredTraits, EveryEffectHasAStandardFault) {
  for (int i = 1; i <= static_cast<int>(FaultEffect::kThreadStall); ++i) {
    const auto effect = static_cast<FaultEffect>(i);
    EXPECT_EQ(standard_nemesis(effect).traits(), custom_traits(effect)) << to_string(effect);
  }
  EXPECT_EQ(standard_nemesis(FaultEffect::kCrash).kind(), "kill");
}

std::vector<std::string_view> faults_beyond(const Claims& claims) {
  std::vector<std::string_view> kinds;
  for (const Nemesis* nemesis : all_nemeses())
    if (!nemesis->beyond(claims, {}).empty()) kinds.push_back(nemesis->kind());
  return kinds;
}

TEST(FaultsBeyondClaims, FollowFromDurability) {
  using Kinds = std::vector<std::string_view>;
  EXPECT_EQ(faults_beyond({.durable = Durability::kSync}), Kinds{});
  EXPECT_EQ(faults_beyond({.durable = Durability::kProcess}),
            (Kinds{"power-loss", "disk-delay", "power-loss-point"}));
  EXPECT_EQ(faults_beyond({.durable = Durability::kNone}),
            (Kinds{"kill", "power-loss", "disk-error", "disk-full", "disk-delay", "crash-loop",
                   "memory-limit", "upgrade", "corruption", "disk-error-point", "crash-point",
                   "power-loss-point", "restart"}));
}

TEST(FaultsBeyondClaims, PosixNamesNeedTheirOwnClaim) {
  const Nemesis& power_loss = power_loss_nemesis();
  EXPECT_NE(power_loss.beyond({}, {{"names", "posix"}}), "");
  EXPECT_EQ(power_loss.beyond({}, {{"names", "journal"}}), "");
  EXPECT_EQ(power_loss.beyond({.posix_names = true}, {{"names", "posix"}}), "");
}

FaultSettings adapted(const Nemesis& nemesis, const FaultSite& site, FaultSettings settings) {
  nemesis.adapt(site, settings);
  return settings;
}

TEST(FaultOptions, AdaptToTheSite) {
  const FaultSite no_sync{.durable = Durability::kProcess};
  EXPECT_EQ(adapted(disk_error_nemesis(), {}, {}), FaultSettings{});
  EXPECT_EQ(adapted(disk_error_nemesis(), no_sync, {}).at("call"), "write");
  EXPECT_EQ(adapted(disk_error_nemesis(), no_sync, {{"call", "read"}}).at("call"), "read");
  EXPECT_EQ(adapted(delay_nemesis(), {}, {{"reorder", "true"}}).size(), 1U);
  EXPECT_EQ(adapted(delay_nemesis(), {.proxies = true}, {{"reorder", "true"}}).size(), 0U);
}

TEST(FaultSelection, ACustomFaultComesBeforeABuiltInOneOfItsName) {
  std::vector<std::shared_ptr<Nemesis>> custom;
  custom.push_back(own_nemesis({.kind = "freeze"}));
  EXPECT_EQ(find_nemesis("freeze", custom), custom[0].get());
  EXPECT_EQ(find_nemesis("clock", custom), find_nemesis("clock"));
}

}  // namespace
}  // namespace assay
