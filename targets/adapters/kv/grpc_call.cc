#include "targets/adapters/kv/grpc_call.h"

#include <grpc/byte_buffer_reader.h>
#include <grpc/grpc.h>
#include <grpc/grpc_security.h>
#include <pthread.h>
#if __has_include(<grpc/credentials.h>)  // newer releases split it from grpc_security.h
#include <grpc/credentials.h>
#endif

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <cstdlib>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <thread>
#include <utility>
#include <vector>

#include "checkers/base/error.h"
#include "targets/api/layout.h"

namespace assay {
namespace {

using GrpcChannel = std::shared_ptr<grpc_channel>;
using GrpcEvent = std::function<void()>;  // what a tag of the completion queue points to

// A wait for a connection cannot be cancelled, so it is renewed at this interval.
constexpr int64_t kConnectPollMs = 200;

std::string pem_text(const std::string& path) {
  std::ostringstream text;
  if (!path.empty()) text << std::ifstream(path).rdbuf();
  return text.str();
}

grpc_channel_credentials* channel_credentials(const std::optional<TlsFiles>& tls) {
  if (!tls) return grpc_insecure_credentials_create();
  const std::string roots = pem_text(tls->cacert), key = pem_text(tls->key);
  const std::string chain = pem_text(tls->cert);
  grpc_ssl_pem_key_cert_pair pair{key.c_str(), chain.c_str()};
  return grpc_ssl_credentials_create(tls->cacert.empty() ? nullptr : roots.c_str(),
                                     tls->cert.empty() ? nullptr : &pair, nullptr, nullptr);
}

GrpcChannel new_channel(const GrpcServer& server) {
  constexpr std::pair<const char*, int> kSettings[] = {
      {GRPC_ARG_ENABLE_RETRIES, 0},  // "transparent" ones too
      {GRPC_ARG_ENABLE_HTTP_PROXY, 0},
      {GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1},  // a new channel must not inherit a backoff
      {GRPC_ARG_MINIMAL_STACK, 1},
      {GRPC_ARG_ENABLE_CHANNELZ, 0},
      {GRPC_ARG_MAX_RECEIVE_MESSAGE_LENGTH, 256 << 20},
      // A fixed window needs no pings, for which a server may close the connection.
      {GRPC_ARG_HTTP2_BDP_PROBE, 0},
      {GRPC_ARG_HTTP2_STREAM_LOOKAHEAD_BYTES, 4 << 20}};
  std::vector<grpc_arg> list;
  for (const auto& [key, value] : kSettings)
    list.push_back({GRPC_ARG_INTEGER, const_cast<char*>(key), {.integer = value}});
  if (server.tls)
    list.push_back({GRPC_ARG_STRING,
                    const_cast<char*>(GRPC_SSL_TARGET_NAME_OVERRIDE_ARG),
                    {.string = const_cast<char*>(server.host.c_str())}});
  const grpc_channel_args arguments{list.size(), list.data()};
  const bool is_ipv6 = server.address.find(':') != std::string::npos;
  const std::string target = (is_ipv6 ? "ipv6:" : "ipv4:") + endpoint(server.address, server.port);
  grpc_channel_credentials* credentials = channel_credentials(server.tls);
  GrpcChannel channel(grpc_channel_create(target.c_str(), credentials, &arguments),
                      grpc_channel_destroy);
  grpc_channel_credentials_release(credentials);
  return channel;
}

// gRPC logs to the terminal, and only this variable silences every release of it. Stores and client
// programs must not inherit it.
void init_grpc_silently() {
  constexpr const char* kVerbosity = "GRPC_VERBOSITY";
  const bool chosen = std::getenv(kVerbosity) != nullptr;
  if (!chosen) ::setenv(kVerbosity, "NONE", 0);
  grpc_init();
  if (!chosen) ::unsetenv(kVerbosity);
}

// Owns the channels, and the thread that passes gRPC's events to the io_context.
class GrpcService : public boost::asio::io_context::service {
 public:
  static inline boost::asio::io_context::id id;

  explicit GrpcService(boost::asio::io_context& io) : service(io) {
    init_grpc_silently();
    queue = grpc_completion_queue_create_for_next(nullptr);
    poller = std::thread([this] { poll(); });
  }
  ~GrpcService() override { grpc_completion_queue_destroy(queue); }

  grpc_completion_queue* queue;
  std::thread poller;
  std::map<std::string, GrpcChannel> channels;  // by address and port
  std::set<grpc_call*> calls;

 private:
  void poll() {
    while (true) {
      const grpc_event event =
          grpc_completion_queue_next(queue, gpr_inf_future(GPR_CLOCK_MONOTONIC), nullptr);
      if (event.type == GRPC_QUEUE_SHUTDOWN) return;
      std::unique_ptr<GrpcEvent> handler(static_cast<GrpcEvent*>(event.tag));
      boost::asio::post(get_io_context(), [handler = std::move(handler)] { (*handler)(); });
    }
  }

  void shutdown() override {
    if (!poller.joinable()) return;  // Boost 1.83 calls this twice
    for (grpc_call* call : calls) grpc_call_cancel(call, nullptr);
    channels.clear();
    grpc_completion_queue_shutdown(queue);
    poller.join();
  }
};

std::string_view slice_text(const grpc_slice& slice) {
  return {reinterpret_cast<const char*>(GRPC_SLICE_START_PTR(slice)), GRPC_SLICE_LENGTH(slice)};
}

// Kept alive by its handle and by the events that it waits for.
class GrpcCallState : public std::enable_shared_from_this<GrpcCallState> {
 public:
  GrpcCallState(GrpcService& service, GrpcRequest request)
      : service_(service), request_(std::move(request)), is_stream_(request_.on_message) {}
  GrpcCallState(const GrpcCallState&) = delete;
  GrpcCallState& operator=(const GrpcCallState&) = delete;
  ~GrpcCallState() {
    service_.calls.erase(call_);
    if (call_ != nullptr) grpc_call_unref(call_);
    for (grpc_byte_buffer* buffer : sent_) grpc_byte_buffer_destroy(buffer);
    if (received_ != nullptr) grpc_byte_buffer_destroy(received_);
    for (const grpc_slice& slice : {details_, token_.value}) grpc_slice_unref(slice);
    grpc_metadata_array_destroy(&headers_);
    grpc_metadata_array_destroy(&trailers_);
  }

  void start(const GrpcServer& server) {
    const std::string key = endpoint(server.address, server.port);
    GrpcChannel& shared = service_.channels[key];
    if (!shared) shared = new_channel(server);
    channel_ = shared;
    await_connection(key);
  }

  void cancel() {
    request_.on_message = nullptr;
    if (std::exchange(request_.done, nullptr) && call_ != nullptr) grpc_call_cancel(call_, nullptr);
  }

 private:
  GrpcEvent unless_cancelled(GrpcEvent next) {
    return [self = shared_from_this(), next = std::move(next)] {
      if (self->request_.done) next();
    };
  }

  void await_connection(const std::string& key) {
    const auto state = grpc_channel_check_connectivity_state(channel_.get(), 1);
    if (state == GRPC_CHANNEL_READY) return send();
    if (state == GRPC_CHANNEL_IDLE || state == GRPC_CHANNEL_CONNECTING) {
      const gpr_timespec until = gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                                              gpr_time_from_millis(kConnectPollMs, GPR_TIMESPAN));
      return grpc_channel_watch_connectivity_state(
          channel_.get(), state, until, service_.queue,
          new GrpcEvent(unless_cancelled([this, key] { await_connection(key); })));
    }
    // The channel would now back off. The next call gets a new one, which connects at once.
    if (service_.channels[key] == channel_) service_.channels.erase(key);
    boost::asio::post(service_.get_io_context(),
                      unless_cancelled([this] { finish({.message = "cannot connect"}); }));
  }

  void send() {
    const grpc_slice method = grpc_slice_from_copied_string(request_.method.c_str());
    call_ =
        grpc_channel_create_call(channel_.get(), nullptr, GRPC_PROPAGATE_DEFAULTS, service_.queue,
                                 method, nullptr, gpr_inf_future(GPR_CLOCK_MONOTONIC), nullptr);
    grpc_slice_unref(method);
    service_.calls.insert(call_);
    token_.key = grpc_slice_from_static_string("token");
    token_.value = grpc_slice_from_copied_string(request_.token.c_str());
    std::vector<grpc_op> ops(2);
    ops[0].op = GRPC_OP_SEND_INITIAL_METADATA;
    ops[0].data.send_initial_metadata.count = request_.token.empty() ? 0 : 1;
    ops[0].data.send_initial_metadata.metadata = &token_;
    ops[1].op = GRPC_OP_RECV_INITIAL_METADATA;
    ops[1].data.recv_initial_metadata.recv_initial_metadata = &headers_;
    ops.insert(ops.end(), {send_op(request_.message), receive_op()});
    if (is_stream_) return run(ops, [this] { take_streamed(); });
    ops.insert(ops.end(), {{.op = GRPC_OP_SEND_CLOSE_FROM_CLIENT}, status_op()});
    run(ops, [this] { ended(); });
  }

  void take_streamed() {
    const auto message = take_message();
    if (!message) return run({status_op()}, [this] { ended(); });
    if (const auto second = std::exchange(request_.second_message, std::nullopt))
      run({send_op(*second)}, [] {});
    run({receive_op()}, [this] { take_streamed(); });
    const auto on_message = request_.on_message;  // it may cancel the call
    on_message(*message);
  }

  void ended() { finish({true, code_, std::string(slice_text(details_)), take_message()}); }
  void finish(GrpcResult result) { std::exchange(request_.done, nullptr)(std::move(result)); }

  void run(const std::vector<grpc_op>& ops, GrpcEvent next) {
    const grpc_call_error error = grpc_call_start_batch(
        call_, ops.data(), ops.size(), new GrpcEvent(unless_cancelled(std::move(next))), nullptr);
    ASSAY_CHECK(error == GRPC_CALL_OK, "%s", grpc_call_error_to_string(error));
  }

  grpc_op send_op(const std::string& message) {
    grpc_slice slice = grpc_slice_from_copied_buffer(message.data(), message.size());
    grpc_op op{.op = GRPC_OP_SEND_MESSAGE};
    op.data.send_message.send_message = sent_.emplace_back(grpc_raw_byte_buffer_create(&slice, 1));
    grpc_slice_unref(slice);
    return op;
  }
  grpc_op receive_op() {
    grpc_op op{.op = GRPC_OP_RECV_MESSAGE};
    op.data.recv_message.recv_message = &received_;
    return op;
  }
  grpc_op status_op() {
    grpc_op op{.op = GRPC_OP_RECV_STATUS_ON_CLIENT};
    op.data.recv_status_on_client = {&trailers_, &code_, &details_, nullptr};
    return op;
  }

  std::optional<std::string> take_message() {
    if (received_ == nullptr) return std::nullopt;
    std::string bytes;
    grpc_byte_buffer_reader reader;
    grpc_byte_buffer_reader_init(&reader, received_);
    for (grpc_slice* slice = nullptr; grpc_byte_buffer_reader_peek(&reader, &slice) != 0;)
      bytes += slice_text(*slice);
    grpc_byte_buffer_reader_destroy(&reader);
    grpc_byte_buffer_destroy(std::exchange(received_, nullptr));
    return bytes;
  }

  GrpcService& service_;
  GrpcRequest request_;  // without `done` once it has ended or is cancelled
  const bool is_stream_;
  GrpcChannel channel_;
  grpc_call* call_ = nullptr;
  // The library reads and writes these until the event of their batch.
  std::vector<grpc_byte_buffer*> sent_;
  grpc_byte_buffer* received_ = nullptr;
  grpc_metadata token_{};
  grpc_metadata_array headers_{}, trailers_{};
  grpc_status_code code_ = GRPC_STATUS_UNKNOWN;
  grpc_slice details_{};
};

struct GrpcCallHandle : GrpcCall {
  ~GrpcCallHandle() override { state->cancel(); }
  std::shared_ptr<GrpcCallState> state;
};

}  // namespace

std::unique_ptr<GrpcCall> start_grpc_call(boost::asio::io_context& io, const GrpcServer& server,
                                          GrpcRequest request) {
  auto handle = std::make_unique<GrpcCallHandle>();
  handle->state = std::make_shared<GrpcCallState>(boost::asio::use_service<GrpcService>(io),
                                                  std::move(request));
  handle->state->start(server);
  return handle;
}

Nanos grpc_thread_cpu(boost::asio::io_context& io) {
  if (!boost::asio::has_service<GrpcService>(io)) return {};
  clockid_t clock{};
  timespec used{};
  std::thread& poller = boost::asio::use_service<GrpcService>(io).poller;
  if (::pthread_getcpuclockid(poller.native_handle(), &clock) == 0) ::clock_gettime(clock, &used);
  return seconds(used.tv_sec) + Nanos{used.tv_nsec};
}

}  // namespace assay
