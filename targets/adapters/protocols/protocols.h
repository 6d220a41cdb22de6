// The protocols of client_protocols(), each with the client that a shipped target uses.
#pragma once

#include "targets/adapters/exec/client_protocol.h"
#include "targets/adapters/kv/kv_connection.h"
#include "targets/adapters/protocols/credentials.h"

namespace assay {

exec::ClientProtocol etcd_client_protocol(std::string name, KvProtocol protocol);
exec::ClientProtocol resp_client_protocol();

// The name that a node's certificate must have.
std::string tls_host_of(const exec::ProtocolContext& context, const Credentials& credentials,
                        const NodeInfo& node);

}  // namespace assay
