// Sends the requests of etcd's JSON gateway over gRPC, and replies as the gateway would. The body
// of a watch may have a second message, on a line of its own.
#pragma once

#include <memory>

#include "targets/adapters/kv/grpc_call.h"
#include "targets/stores/kv/http/http_transport.h"

namespace assay {

std::unique_ptr<HttpTransport> etcd_grpc_transport(boost::asio::io_context& io, GrpcServer server);

// The reply to a request for `path` that has ended so.
HttpReply gateway_reply_of(std::string_view path, const GrpcResult& result);

}  // namespace assay
