#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/history/vocabulary.h"
#include "targets/adapters/exec/description_schema.h"
#include "targets/adapters/exec/exec_target.h"

namespace assay {
namespace {

Result<std::unique_ptr<Target>> described_with(const std::string& client,
                                               const std::string& more_claims = "",
                                               const std::string& more = "") {
  const auto description = exec::parse_description(
      R"({"name": "s", "start": ["s"], "client": )" + client +
          R"(, "claims": {"read": "linearizable")" + more_claims + "}" + more + "}",
      "s.json");
  if (!description) return description.error();
  return exec::exec_target(*description).make({}, 1);
}

TEST(ClientProtocols, EachIsNamedInTheSchemaAndNeedsNoOption) {
  for (const exec::ClientProtocol& protocol : exec::client_protocols()) {
    EXPECT_THAT(std::string(exec::description_schema()), testing::HasSubstr(protocol.name));
    const auto target = described_with(R"({"protocol": ")" + protocol.name + "\"}");
    ASSERT_TRUE(target.ok()) << target.error().message;
    EXPECT_THAT((*target)->ops(), testing::IsSupersetOf({f::read, f::write, f::cas, f::delete_}));
    EXPECT_NE((*target)->client_kind(), ClientKind::kProgramPerWorker);
  }
}

TEST(ClientProtocols, OperationsThatNeedAClaimComeWithIt) {
  const auto serves = [](const char* client, const char* claims, Symbol op) {
    return std::ranges::count((*described_with(client, claims))->ops(), op) > 0;
  };
  EXPECT_FALSE(serves(R"({"protocol": "etcd-grpc"})", "", f::watch));
  EXPECT_TRUE(serves(R"({"protocol": "etcd-grpc"})", R"(, "watch": true)", f::watch));
  EXPECT_FALSE(serves(R"({"protocol": "mysql"})", "", f::list_txn));
  EXPECT_TRUE(serves(R"({"protocol": "mysql"})", R"(, "isolation": "serializable")", f::list_txn));
}

TEST(ClientProtocols, AMistakeNamesItsPlace) {
  const std::tuple<const char*, const char*, const char*> rows[] = {
      {"{}", "", R"(s.json:1:41: client: expected a "command" or a "protocol")"},
      {R"({"protocol": "http"})", "", "client.protocol: expected one of etcd-grpc, etcd-json,"},
      {R"({"protocol": "resp", "command": ["c"]})", "",
       "client.command: expected one of protocol,"},
      {R"({"protocol": "resp", "password": "x"})", "", "client.password: expected one of"},
      {R"({"command": ["c"], "user": "x"})", "",
       "client.user: expected one of command, concurrent"},
      {R"({"protocol": "resp", "wait": 99})", "", "s.json: client.wait: expected"},
      {R"({"protocol": "resp", "user": "{nope}"})", "", "client.user: "},
      {R"({"protocol": "postgres", "isolation": "x"})", "", "s.json: client.isolation: expected"},
      {R"({"protocol": "mysql", "key-isolation": "read-uncommitted"})", "",
       "client.key-isolation: expected"},
      {R"({"protocol": "postgres", "table": "a b"})", "", "s.json: client.table: expected"},
      {R"({"protocol": "postgres", "definite-at-commit": "40001, 40P01"})", "",
       "client.definite-at-commit: expected"},
      {R"({"protocol": "postgres", "definite-at-commit": "1213"})", "",
       "client.definite-at-commit: expected"},
      {R"({"protocol": "mysql", "definite-at-commit": "1213,2013"})", "",
       "client.definite-at-commit: expected"},
      {R"({"protocol": "mysql", "password-file": "/none"})", "", "found no readable file"},
      {R"({"protocol": "zookeeper", "cacert": "/none"})", "", "client.cacert: expected a PEM file"},
      {R"({"protocol": "mysql", "tls": true})", "", "s.json: client.cacert: expected a PEM file"},
      {R"({"protocol": "postgres", "tls": true})", "",
       "s.json: client.cacert: expected a PEM file"},
      {R"({"protocol": "etcd-grpc", "token": "x"})", "", "s.json: client.token: expected"},
      {R"({"protocol": "resp"})", R"(, "ops": ["read", "list"])",
       R"(ops.1: expected an operation of the protocol resp, found "list")"}};
  for (const auto& [client, more, message] : rows) {
    const auto target = described_with(client, "", more);
    ASSERT_FALSE(target.ok()) << client;
    EXPECT_EQ(target.error().fault, Fault::kInput) << client;
    EXPECT_THAT(target.error().message, testing::HasSubstr(message));
  }
}

}  // namespace
}  // namespace assay
