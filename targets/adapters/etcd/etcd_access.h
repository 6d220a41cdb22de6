// The settings that say where the members of an etcd cluster are and how to get in.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "targets/adapters/kv/kv_connection.h"
#include "targets/adapters/protocols/credentials.h"

namespace assay {

inline constexpr const char* kEtcdEndpointsExample = "10.0.0.1:2379,https://db2:2379";
inline constexpr const char* kEtcdPasswordVariable = "ASSAY_ETCD_PASSWORD";

struct EtcdEndpoint {
  NodeInfo node;
  std::shared_ptr<KvAccess> access;
};

// The option "protocol" of the built-in targets, and its value.
SettingInfo etcd_protocol_option();
KvProtocol read_etcd_protocol(SettingsReader& reader);
std::string describe_etcd_protocol(KvProtocol protocol);  // Target::protocol

Result<Credentials> read_etcd_credentials(const std::string& owner, const TargetSettings& settings);
std::shared_ptr<KvAccess> etcd_access_to(const std::string& host, const Credentials& credentials,
                                         KvProtocol protocol);

// Of `etcd-endpoints`. Resolves host names and reads the certificates and the password. Blocks.
Result<std::vector<EtcdEndpoint>> read_etcd_endpoints(const TargetSettings& settings,
                                                      KvProtocol protocol);

// Fails, naming the setting to change, if the member denies access to the unused key `key`. A
// member that is merely unavailable passes. Changes no data.
void check_etcd_access(Loop& loop, const EtcdEndpoint& member, const std::string& key,
                       Callback<void> done);

}  // namespace assay
