// Translates between the JSON of etcd's gateway and the messages of its gRPC API (etcd_api.proto),
// so that one client serves both. Pure; on one thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace assay {

// `path` is the gateway's, such as /v3/kv/range. One that has no method aborts, and so does a
// request that does not fit: both come from Assay itself.
std::string etcd_grpc_method(std::string_view path);
std::string encode_etcd_request(std::string_view path, std::string_view json);
// Nothing if the bytes are not a response of that method.
std::optional<std::string> decode_etcd_response(std::string_view path, std::string_view bytes);

// etcd_api.proto, embedded by the build.
const std::vector<std::pair<std::string_view, std::string_view>>& etcd_api_files();

}  // namespace assay
