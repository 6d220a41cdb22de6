#include "targets/adapters/kv/kv_connection.h"

#include <gtest/gtest.h>

#include "checkers/testing/test_history.h"
#include "targets/adapters/kv/kv_client.h"
#include "targets/stores/kv/http/http_server.h"
#include "targets/testing/testing_loop.h"

namespace assay {
namespace {

TEST(GatewayErrors, MeanTheSameInEveryVersionAndInStreams) {
  for (const char* body : {
           R"({"error":"etcdserver: no leader","message":"etcdserver: no leader","code":14})",
           R"({"error":{"grpc_code":14,"http_code":503,"message":"etcdserver: no leader"}})",
           R"({"code":14, "message":"etcdserver: no leader"})",
           R"({"error":{"code":14,"message":"etcdserver: no leader"}})",
       }) {
    const Op done =
        kv_completion_of(Op{.f = Symbol("write"), .key = Symbol("k"), .value = Value(1)},
                         {HttpReply::Fate::kAnswered, 503, body});
    EXPECT_EQ(done.type, OpType::kFail) << body;
    EXPECT_TRUE(done.error && done.error->cls.text() == "unavailable") << body;
  }
  EXPECT_FALSE(parse_gateway_error(R"({"code":4294967299,"message":"not code 3"})"));
}

class KvLogin : public testing::Test {
 protected:
  void send(KvConnection& connection, KvConnection::OnPiece on_piece = nullptr) {
    connection.request("POST", "/", "{}", std::move(on_piece),
                       [this](HttpReply reply) { replies_.push_back(std::move(reply)); });
  }
  HttpReply exchange(KvConnection::OnPiece on_piece = nullptr) {
    KvConnection connection(loop_, node_, access_);
    replies_.clear();
    send(connection, std::move(on_piece));
    EXPECT_TRUE(loop_.run_until([&] { return !replies_.empty(); }));
    return replies_.at(0);
  }
  void serve(const HttpRequest& request, Responder& respond) {
    if (request.target != "/v3/auth/authenticate") return respond(answers_.at(requests_++));
    ++logins_;
    EXPECT_EQ(request.body, R"({"name":"u","password":"a\"b"})");
    respond(login_);
  }

  const HttpResponse expired_{.status = 401,
                              .body = R"({"code":16,"message":"etcdserver: invalid auth token"})"};
  HttpResponse login_{.body = R"({"token":"t.1"})"};
  std::vector<HttpResponse> answers_;
  std::vector<HttpReply> replies_;
  int logins_ = 0;
  int requests_ = 0;
  TestingLoop loop_;
  HttpServer server_{loop_.context(), [this](const HttpRequest& request, Responder respond) {
                       serve(request, respond);
                     }};
  NodeInfo node_{.address = "127.0.0.1", .client_port = *server_.listen("127.0.0.1", 0)};
  std::shared_ptr<KvAccess> access_ =
      std::make_shared<KvAccess>(KvAccess{.user = "u", .password = "a\"b"});
};

TEST_F(KvLogin, IsSharedAndOutlivesTheConnectionThatStartedIt) {
  answers_.resize(2);
  send(*std::make_unique<KvConnection>(loop_, node_, access_));
  EXPECT_EQ(exchange().status, 200);
  EXPECT_EQ(exchange().status, 200);
  EXPECT_EQ(logins_, 1);
  EXPECT_EQ(requests_, 2);
}

TEST_F(KvLogin, OnlyARejectedTokenCausesAResendAndOnlyOne) {
  answers_ = {expired_,
              {},
              expired_,
              expired_,
              {.status = 503, .body = R"({"code":14,"message":"etcdserver: request timed out"})"}};
  EXPECT_EQ(exchange().status, 200);
  EXPECT_EQ(exchange().status, 401);
  EXPECT_EQ(exchange().status, 503);
  EXPECT_EQ(logins_, 3);
}

TEST_F(KvLogin, AWatchWithAnExpiredTokenStartsAgain) {
  answers_ = {{.body = R"({"result":{"created":true,"canceled":true,"cancel_reason":"rpc error: )"
                       "code = Unauthenticated desc = etcdserver: invalid auth token\"}}\n"},
              {.body = "events\n"}};
  std::string seen;
  exchange([&](std::string_view piece) { seen += piece; });
  EXPECT_EQ(seen, "events\n");
  EXPECT_EQ(logins_, 2);
}

TEST_F(KvLogin, AFailedLoginSendsNothingAndQuotesNoEcho) {
  login_ = {.status = 400, .body = R"({"code":3,"message":"bad password a\"b"})"};
  const HttpReply reply = exchange();
  EXPECT_EQ(reply.fate, HttpReply::Fate::kNotSent);
  EXPECT_EQ(reply.error, R"(cannot log in as "u": HTTP status 400 without a token)");
  EXPECT_EQ(requests_, 0);
}

}  // namespace
}  // namespace assay
