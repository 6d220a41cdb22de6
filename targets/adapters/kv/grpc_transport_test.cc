#include "targets/adapters/kv/grpc_transport.h"

#include <gtest/gtest.h>

#include <boost/asio/ip/tcp.hpp>

#include "targets/adapters/kv/etcd_messages.h"
#include "targets/adapters/kv/kv_client.h"
#include "targets/testing/testing_loop.h"

namespace assay {
namespace {

using namespace std::string_literals;

TEST(EtcdMessages, AGuardOfZeroIsSentAlthoughItIsTheDefault) {
  const KvCall call =
      kv_call_of({.f = f::delete_, .key = Symbol("k"), .expected = Token(int64_t{0})}, {});
  EXPECT_EQ(etcd_grpc_method(call.target), "/etcdserverpb.KV/Txn");
  EXPECT_EQ(encode_etcd_request(call.target, call.body),
            "\x0a\x07\x10\x02\x1a\x01k\x30\x00"  // compare: MOD of k is 0
            "\x12\x05\x1a\x03\x0a\x01k"          // success: delete k
            "\x1a\x05\x0a\x03\x0a\x01k"s);       // failure: read k
}

TEST(EtcdMessages, AResponseReadsLikeTheGateways) {
  EXPECT_EQ(
      decode_etcd_response("/v3/kv/range",
                           "\x0a\x02\x18\x07"
                           "\x12\x08\x0a\x01k\x18\x05\x2a\x01\x31"
                           "\x28\x01"),  // an unknown field, which is skipped
      R"({"header":{"revision":"7"},"kvs":[{"key":"aw==","mod_revision":"5","value":"MQ=="}]})");
  EXPECT_EQ(decode_etcd_response("/v3/kv/range", "\x0a\x05\x18"), std::nullopt);
}

TEST(GrpcTransport, OnlyARequestThatWasNotSentOrWasRejectedFails) {
  const std::tuple<GrpcResult, OpType, std::string_view> rows[] = {
      {{false, 0, "cannot connect"}, OpType::kFail, "refused"},
      {{true, 14, "etcdserver: no leader"}, OpType::kFail, "unavailable"},
      {{true, 3, "etcdserver: request is too large"}, OpType::kFail, "invalid"},
      {{true, 14, "etcdserver: request timed out"}, OpType::kInfo, "timeout"},
      {{true, 14, "Socket closed"}, OpType::kInfo, "reset"},
      {{true, 14, "failed to connect to all addresses"}, OpType::kInfo, "reset"},
      {{true, 13, "Received RST_STREAM with error code 2"}, OpType::kInfo, "internal"},
      {{true, 0, ""}, OpType::kInfo, "malformed"},
      {{true, 0, "", "\xff"}, OpType::kInfo, "malformed"}};
  for (const auto& [result, type, cls] : rows) {
    const Op done = kv_completion_of({.f = f::write, .key = Symbol("k"), .value = 1},
                                     gateway_reply_of("/v3/kv/put", result));
    EXPECT_EQ(done.type, type) << result.message;
    EXPECT_EQ(done.error.value_or(OpError{}).cls.text(), cls) << result.message;
  }
}

TEST(GrpcTransport, NothingIsSentToAServerThatClosesTheConnectionBeforeItIsUp) {
  using boost::asio::ip::tcp;
  TestingLoop loop;
  tcp::acceptor server(loop.context(), {boost::asio::ip::address_v4::loopback(), 0});
  server.async_accept([](const auto&, const tcp::socket&) {});
  const auto transport =
      etcd_grpc_transport(loop.context(), {"127.0.0.1", server.local_endpoint().port()});
  std::optional<HttpReply::Fate> fate;
  transport->stream("POST", "/v3/kv/put", "{}", nullptr,
                    [&](const HttpReply& reply) { fate = reply.fate; });
  ASSERT_TRUE(loop.run_until([&] { return fate.has_value(); }));
  EXPECT_EQ(fate, HttpReply::Fate::kNotSent);
  // The loop can end while a call waits for a server that never speaks.
  transport->stream("POST", "/v3/kv/put", "{}", nullptr, [](const HttpReply&) { FAIL(); });
}

}  // namespace
}  // namespace assay
