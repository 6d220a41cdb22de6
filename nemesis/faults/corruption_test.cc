#include <gtest/gtest.h>

#include "checkers/testing/test_history.h"
#include "nemesis/registry.h"
#include "nemesis/testing/testing_cluster.h"

namespace assay {
namespace {

TEST(Corruption, AVariantAimsOneFaultAtAnOlderLog) {
  const Nemesis& nemesis = corruption_nemesis();
  NemesisOptions options{Rng(1)};
  options.site.damage = {{"snap", {Damage::kFlip}, false}};
  EXPECT_TRUE(nemesis.variants(options.site).empty());
  options.site.damage.push_back({"wal", {Damage::kFlip, Damage::kZero}, true});
  EXPECT_EQ(nemesis.variants(options.site).at(0).at("age"), "older");

  FakeCluster cluster(3);
  const auto run = nemesis.start(cluster, options);
  const auto sent = [&](const std::string& set) {
    cluster.down.clear();
    cluster.faults.clear();
    run->invoke(op_of(R"(nemesis info start-corruption {"shape":"n1","set":)" + set + "}"),
                [](const Op&) {});
    return cluster.faults[{"corruption", 0}];
  };
  const auto first = sent(R"({"age":"older"})"), second = sent(R"({"age":"older"})");
  EXPECT_EQ(first.at("age"), "older");
  EXPECT_EQ(first.at("files") + second.at("files"), "walwal");
  EXPECT_NE(first.at("damage"), second.at("damage"));
  EXPECT_EQ(sent("null").at("age"), "newest");
  EXPECT_TRUE(sent(R"({"damage":"missing"})").empty()) << "it is not claimed";

  options.site.simulated = true;
  EXPECT_TRUE(nemesis.variants(options.site).empty());
  EXPECT_FALSE(nemesis.fits(options.site, {{"age", "older"}}).ok());
}

}  // namespace
}  // namespace assay
