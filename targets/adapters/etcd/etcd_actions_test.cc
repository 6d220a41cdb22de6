#include "targets/adapters/etcd/etcd_actions.h"

#include <gmock/gmock.h>

#include "targets/stores/kv/http/http_server.h"
#include "targets/testing/testing_loop.h"

namespace assay {
namespace {

class EtcdActionRequests : public testing::Test {
 protected:
  std::string outcome(const std::string& kind) {
    std::string said;
    actions_.fault_commands(kind, layout_, layout_.nodes[0])
        .request(loop_, [&](const Result<std::string>& seen) {
          said = seen ? *seen : "failed: " + seen.error().message;
        });
    EXPECT_TRUE(loop_.run_until([&] { return !said.empty(); }));
    return said;
  }
  void serve(const HttpRequest& request, Responder respond) {
    if (request.target == "/v3/cluster/member/list")
      return respond({.body = R"({"members":[{"ID":"11","peerURLs":["http://127.0.0.1:1"]},
        {"ID":"12","peerURLs":["http://127.0.0.1:2"],"isLearner":true})" +
                              third_ + "]}"});
    last_request_ = std::string(request.target) + " " + std::string(request.body);
    answer_ ? respond(*answer_) : unanswered_.push_back(std::move(respond));
  }

  std::string third_ = R"(,{"ID":"13","peerURLs":["http://127.0.0.1:3"]})";
  std::optional<HttpResponse> answer_ = HttpResponse{.body = "{}"};
  std::string last_request_;
  TestingLoop loop_;
  HttpServer server_{loop_.context(), [this](const HttpRequest& request, Responder respond) {
                       serve(request, std::move(respond));
                     }};
  std::vector<Responder> unanswered_;
  Layout layout_{.nodes = {{0, "n1", "127.0.0.1", *server_.listen("127.0.0.1", 0), 1},
                           {1, "n2", "127.0.0.1", 0, 2},
                           {2, "n3", "127.0.0.1", 0, 3}}};
  EtcdActions actions_{nullptr, milliseconds(100), Rng(1), "no-such-etcd"};
};

TEST_F(EtcdActionRequests, ATransferGoesOnlyToAnotherVoter) {
  for (int i = 0; i < 8; ++i) EXPECT_EQ(outcome("transfer"), "handed over to n3");
  EXPECT_EQ(last_request_, R"(/v3/maintenance/transfer-leadership {"targetID":"13"})");
  third_.clear();
  EXPECT_EQ(outcome("transfer"), "failed: there is no other voter");
}

TEST_F(EtcdActionRequests, ARefusalOrSilenceIsAFailure) {
  EXPECT_EQ(outcome("defragment"), "defragmented");
  answer_ = {.status = 412, .body = R"({"code":9,"message":"etcdserver: not leader"})"};
  EXPECT_EQ(outcome("transfer"), "failed: etcdserver: not leader");
  answer_.reset();
  EXPECT_THAT(outcome("transfer"), testing::StartsWith("failed: no answer"));
}

}  // namespace
}  // namespace assay
