// Described stores that name a protocol instead of a client program, against real servers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class ProtocolClients : public testing::Test {
 protected:
  Ended in_scratch(std::vector<std::string> arguments) const {
    Launch launch = assay(std::move(arguments));
    launch.folder = scratch_.path();
    return e2e::run(launch);
  }
  void expect_valid(std::vector<std::string> arguments) const {
    const Ended ended = in_scratch(std::move(arguments));
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  }
  void write(const std::string& name, const std::string& text) const {
    std::ofstream(scratch_.path() + "/" + name) << text;
  }
  std::string history() const {
    return text_of_file(scratch_.path() + "/results/runs/latest/history.jsonl");
  }

  const std::string examples_ = source_dir() + "/targets/adapters/examples/protocols/";
  ScratchFolder scratch_;
};

TEST_F(ProtocolClients, EtcdWithoutItsGatewayConforms) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  expect_valid({"try", examples_ + "etcd-grpc.json"});
}

TEST_F(ProtocolClients, WatchesAreCheckedWithoutList) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  write("s.json", text_of_file(examples_ + "etcd-grpc.json")
                      .insert(1, R"("ops": ["read", "write", "delete", "watch"],)"));
  expect_valid({"run", "--target", "./s.json", "--nodes", "3", "--workload", "watch", "--nemesis",
                "none", "--time-limit", "4s", "--set", "watch.span=500ms"});
  EXPECT_EQ(history().find(R"("f":"list")"), std::string::npos);
  EXPECT_NE(history().find(R"("events":[[)"), std::string::npos);
}

// Redis stands in for Valkey, which Debian 12 lacks.
TEST_F(ProtocolClients, ALeaderOnlyStoreConformsAndMostRequestsReachItsLeader) {
  ASSAY_SKIP_IF(prerequisites::missing_program("redis-server"));
  std::string description = text_of_file(examples_ + "valkey.json");
  description.replace(description.find("valkey-server"), 6, "redis");
  description.replace(description.find("main 2000"), 9, "main 9000");  // for a busy machine
  write("s.json", description);
  expect_valid({"try", "./s.json"});
  expect_valid({"run", "--target", "./s.json", "--nodes", "3", "--nemesis", "none", "--rate", "300",
                "--time-limit", "4s"});
  int sent = 0, refused = 0;
  std::istringstream lines(history());
  for (std::string line; std::getline(lines, line);) {
    if (line.find(R"("phase":"final")") != std::string::npos) break;
    sent += line.find(R"("type":"invoke")") != std::string::npos;
    refused += line.find("not-leader") != std::string::npos;
  }
  EXPECT_GT(refused, 0);
  EXPECT_LT(refused, sent / 5);
}

TEST_F(ProtocolClients, RespLogsInOverTlsAndNamesWhatIsWrong) {
  for (const char* program : {"redis-server", "openssl"}) {
    ASSAY_SKIP_IF(prerequisites::missing_program(program));
  }
  const Ended made = e2e::run(
      {.argv = {"/bin/sh", "-c",
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db "
                "-addext subjectAltName=DNS:db -keyout db.key -out db.pem"},
       .folder = scratch_.path()});
  ASSERT_EQ(made.code, 0) << made.err;
  write("right", "hunter2\n");
  write("wrong", "hunter3\n");
  write("s.json", R"({"name": "s", "nodes_max": 1, "ready": {"within": "3s"},
    "options": {"password": {"default": "right"}, "host": {"default": "db"}},
    "start": ["redis-server", "--bind", "{address}", "--port", "0", "--tls-port", "{client_port}",
              "--set-proc-title", "no", "--requirepass", "hunter2", "--tls-cert-file", "{bin}/db.pem",
              "--tls-key-file", "{bin}/db.key", "--tls-ca-cert-file", "{bin}/db.pem"],
    "client": {"protocol": "resp", "password-file": "{bin}/{option:password}", "server-name": "{option:host}",
               "cacert": "{bin}/db.pem", "cert": "{bin}/db.pem", "key": "{bin}/db.key"},
    "claims": {"read": "linearizable"}})");
  expect_valid({"try", "./s.json"});
  EXPECT_THAT(in_scratch({"try", "./s.json", "--set", "s.password=wrong"}).err,
              testing::HasSubstr("cannot log in: WRONGPASS"));
  EXPECT_THAT(in_scratch({"try", "./s.json", "--set", "s.host=other"}).err,
              testing::HasSubstr("hostname mismatch"));
}

}  // namespace
}  // namespace assay::e2e
