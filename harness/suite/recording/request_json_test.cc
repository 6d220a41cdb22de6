#include <gtest/gtest.h>

#include "checkers/base/json_text.h"
#include "harness/suite/recording/records.h"
#include "results/files/schema.h"
#include "targets/digest/sha256.h"

namespace assay {
namespace {

std::string misfit_of_request(const std::string& text) {
  const auto valid = validate(*parse_json(text, "s"), request_schema().text, text, "s");
  return valid ? "" : valid.error().message;
}

TEST(RequestJson, IsWrittenAsItWasRead) {
  const std::string head =
      R"({"format":"assay-certify","version":1,"target":"raft","settings":{"raft.x":"1"},)"
      R"("profile":"quick","contract":"weak","seed":3,"shard":1,"shards":2,"time_limit":0,)";
  for (const char* rest :
       {R"("profile_hash":"HASH","rules":3,"timing":{},"unavailable_faults":{}})",
        R"("backend":"sim","label":"v2","cases":["a"],"no_trace":true,)"
        R"("net":"proxy","hosts":"h.json","nodes":5,"profile_hash":"HASH",)"
        R"("require":["failover<2s"],"rules":9,)"
        R"("allow_untested":["power-loss"],"timing":{"op-timeout":"2s"},)"
        R"("unavailable_faults":{"freeze":"needs root"}})"}) {
    std::string text = head + rest;
    text.replace(text.find("HASH"), 4, hash_text(""));
    EXPECT_EQ(misfit_of_request(text), "");
    const CertifyRequest request = request_from_value(*parse_json(text, "s"));
    EXPECT_EQ(request_to_value(request).to_json(), text);
  }
}

TEST(RequestJson, AMisfitIsNamed) {
  const std::string head = R"({"format":"assay-certify","version":1,"target":"raft",)"
                           R"("profile":"quick","contract":"weak","seed":3,"shard":1,)";
  EXPECT_EQ(misfit_of_request(head + R"("shards":1})"), "");
  EXPECT_EQ(misfit_of_request(head + R"("shards":1,"no_pack":true,"unpacked":["a"]})"), "");
  EXPECT_EQ(misfit_of_request(head + R"("shards":0})"),
            "s:1:119: shards: expected at least 1, found 0");
  EXPECT_EQ(misfit_of_request(head + R"("shards":1,"parts":1})"),
            R"(s:1:121: unknown field "parts")");
}

}  // namespace
}  // namespace assay
