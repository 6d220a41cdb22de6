#include "targets/adapters/etcd/etcd_endpoints.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace assay {
namespace {

using testing::HasSubstr;

Result<std::unique_ptr<Target>> made_with(const std::string& endpoints,
                                          const std::string& serializable = "false") {
  return etcd_endpoints_target().make(
      {{"endpoints", endpoints}, {"serializable-reads", serializable}}, 1);
}

TEST(EtcdEndpoints, ItsNodesAreTheAddresses) {
  const auto target = made_with("10.0.0.1:2379,[fd00::2]:12379");
  ASSERT_TRUE(target.ok()) << target.error().message;
  EXPECT_FALSE((*target)->daemons());
  const auto nodes = (*target)->existing_cluster()->running_nodes();
  ASSERT_EQ(nodes.size(), 2u);
  EXPECT_EQ(nodes[0].name, "n1");
  EXPECT_EQ(nodes[0].address, "10.0.0.1");
  EXPECT_EQ(nodes[0].client_port, 2379);
  EXPECT_EQ(nodes[1].index, 1);
  EXPECT_EQ(nodes[1].address, "fd00::2");
  EXPECT_EQ(nodes[1].client_port, 12379);
}

TEST(EtcdEndpoints, AddressesThatMakeNoSenseAreTheUsersFault) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "1 to 64 addresses"},
      {"10.0.0.256:2379", "expected addresses"},
      {"[localhost]:2379", "expected addresses"},
      {"unix://10.0.0.1:2379", "expected addresses"},
      {"10.0.0.1", "expected addresses"},
      {"10.0.0.1:", "expected addresses"},
      {"10.0.0.1:0", "expected addresses"},
      {"10.0.0.1:65536", "expected addresses"},
      {"fd00::2:2379", "expected addresses"},
      {"10.0.0.1:2379,,10.0.0.2:2379", "expected addresses"},
      {"10.0.0.1:2379,10.0.0.1:2379", "each address once"},
  };
  for (const auto& [endpoints, what] : cases) {
    const auto target = made_with(endpoints);
    ASSERT_FALSE(target.ok()) << endpoints;
    EXPECT_EQ(target.error().fault, Fault::kInput);
    EXPECT_THAT(target.error().message, HasSubstr("etcd-endpoints.endpoints: expected"));
    EXPECT_THAT(target.error().message, HasSubstr(what));
  }
  EXPECT_FALSE(made_with("10.0.0.1:2379", "yes").ok());
}

TEST(EtcdEndpoints, AcceptsUrlsAndHostNames) {
  const auto target = made_with("http://localhost:2379/,https://[::1]:2379");
  ASSERT_TRUE(target.ok()) << target.error().message;
  EXPECT_EQ((*target)->existing_cluster()->running_nodes().at(0).address, "127.0.0.1");
  EXPECT_EQ((*target)->existing_cluster()->running_nodes().at(1).address, "::1");
}

TEST(EtcdEndpoints, RefusesBadCredentialsWithoutQuotingASecret) {
  const std::pair<TargetSettings, const char*> cases[] = {
      {{{"user", "root:hunter2"}}, "user: expected a name alone"},
      {{{"endpoints", "https://root:hunter2,@127.0.0.1:1"}}, "endpoints: expected addresses alone"},
      {{{"user", "root"}, {"password-file", "hunter2"}}, "found no readable file"},
      {{{"user", "root"}, {"password-file", "/dev/null"}}, "found an empty"},
      {{{"password-file", "hunter2"}}, "user: expected a name"},
      {{{"key", "-----BEGIN hunter2"}}, "key: expected a path"},
      {{{"cacert", "/dev/null"}}, "etcd-endpoints.cacert: expected a PEM file"},
      {{{"cert", "/absent"}}, "No such file"},
      {{{"cacert", "ca.pem"}, {"endpoints", "http://127.0.0.1:1"}}, "expected https://"},
  };
  for (auto [settings, what] : cases) {
    settings.emplace(settings.begin(), "endpoints", "127.0.0.1:1");
    const auto target = etcd_endpoints_target().make(settings, 1);
    ASSERT_FALSE(target.ok()) << what;
    EXPECT_EQ(target.error().fault, Fault::kInput);
    EXPECT_THAT(target.error().message, HasSubstr(what));
    EXPECT_THAT(target.error().message, testing::Not(HasSubstr("hunter2")));
  }
}

}  // namespace
}  // namespace assay
