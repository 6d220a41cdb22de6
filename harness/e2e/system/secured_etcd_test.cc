// etcd-endpoints against a real etcd that requires TLS, a client certificate and a login.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/test_sshd.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class SecuredEtcd : public testing::Test {
 protected:
  using Changes = std::map<std::string, std::string>;

  void SetUp() override {
    for (const char* program : {"etcd", "openssl", "curl"}) {
      ASSAY_SKIP_IF(prerequisites::missing_program(program));
    }
    etcd_ = std::make_unique<Program>(
        Launch{.argv = {"/bin/sh", source_dir() + "/harness/e2e/secured_etcd.sh", port_},
               .folder = scratch_.path()});
    ASSERT_TRUE(etcd_->wait_for([](const Ended& so_far) { return so_far.out == "ready\n"; },
                                std::chrono::seconds(60)))
        << text_of_file(scratch_.path() + "/etcd.log");
  }

  Ended run_with(Changes settings) const {
    settings.insert({{"endpoints", "127.0.0.1:" + port_},
                     {"cacert", "ca.pem"},
                     {"cert", "client.pem"},
                     {"key", "client.key"},
                     {"user", "tester"},
                     {"password-file", "password"}});
    Launch launch = assay({"run", "--target", "etcd-endpoints", "--workload", "watch",
                           "--time-limit", "8s", "--seed", "1"});
    for (const auto& [name, value] : settings) {
      if (value.empty()) continue;
      launch.argv.insert(launch.argv.end(),
                         {"--set", fmt::format("etcd-endpoints.{}={}", name, value)});
    }
    launch.folder = scratch_.path();
    return e2e::run(launch);
  }

  const std::string port_ = std::to_string(free_port());
  ScratchFolder scratch_;
  std::unique_ptr<Program> etcd_;
};

TEST_F(SecuredEtcd, ARunOutlastsItsTokenAndStoresNoSecret) {
  const Ended ended = run_with({});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  std::string all = ended.out + ended.err;
  for (const auto& file :
       std::filesystem::recursive_directory_iterator(scratch_.path() + "/results")) {
    if (file.is_regular_file()) all += text_of_file(file.path());
  }
  EXPECT_NE(all.find(R"("events":[[)"), std::string::npos);
  for (const char* absent : {"hunter2", "eyJhbGci" /* starts a JWT */, "invalid auth token"})
    EXPECT_EQ(all.find(absent), std::string::npos) << absent;
}

TEST_F(SecuredEtcd, GrpcGetsInTooAndNamesMistakes) {
  const Ended ended = run_with({{"protocol", "grpc"}});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::pair<Changes, const char*> cases[] = {
      {{{"cacert", ""}, {"cert", ""}, {"key", ""}}, "the server requires TLS"},
      {{{"cacert", "stranger.pem"}}, "cannot verify the server's certificate"},
      {{{"endpoints", "localhost:" + port_}}, "hostname mismatch"},
      {{{"cert", ""}, {"key", ""}}, "requires a client certificate"},
      {{{"password-file", "ca.pem"}}, "invalid user ID or password"},
      {{{"user", "guest"}}, "needs readwrite permission"},
  };
  for (auto [changes, message] : cases) {
    changes["protocol"] = "grpc";
    EXPECT_THAT(run_with(changes).err, testing::HasSubstr(message));
  }
}

TEST_F(SecuredEtcd, EachMistakeIsNamed) {
  const std::pair<Changes, const char*> cases[] = {
      {{{"cacert", ""}, {"cert", ""}, {"key", ""}}, "the server requires TLS"},
      {{{"cacert", "stranger.pem"}}, "cannot verify the server's certificate"},
      {{{"endpoints", "localhost:" + port_}}, "hostname mismatch"},
      {{{"cert", ""}, {"key", ""}}, "requires a client certificate"},
      {{{"cert", "stranger.pem"}, {"key", "stranger.key"}}, "rejected the client certificate"},
      {{{"cert", "server.pem"}, {"key", "server.key"}}, "Common Name"},
      {{{"user", ""}, {"password-file", ""}}, "authentication is required"},
      {{{"password-file", "ca.pem"}}, "invalid user ID or password"},
      {{{"user", "guest"}}, "needs readwrite permission"},
  };
  for (const auto& [changes, message] : cases) {
    const Ended ended = run_with(changes);
    EXPECT_EQ(ended.code, 255) << message;
    EXPECT_THAT(ended.err, testing::HasSubstr(message));
  }
  EXPECT_EQ(run_with({{"key", "stranger.key"}}).code, 254);
}

}  // namespace
}  // namespace assay::e2e
