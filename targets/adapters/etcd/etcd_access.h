// The settings of `etcd-endpoints` that say where its members are and how to get in.
//
// Settings are stored and printed, so none holds a secret, and no error quotes one that might.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "targets/adapters/kv/kv_connection.h"

namespace assay {

inline constexpr const char* kEtcdEndpointsExample = "10.0.0.1:2379,https://db2:2379";
inline constexpr const char* kEtcdPasswordVariable = "ASSAY_ETCD_PASSWORD";

struct EtcdEndpoint {
  NodeInfo node;
  std::shared_ptr<KvAccess> access;
};

// Resolves host names and reads the certificates and the password. Blocks.
Result<std::vector<EtcdEndpoint>> read_etcd_endpoints(const TargetSettings& settings);

// Fails, naming the setting to change, if the member denies access to the unused key `key`. A
// member that is merely unavailable passes. Changes no data.
void check_etcd_access(Loop& loop, const EtcdEndpoint& member, const std::string& key,
                       Callback<void> done);

}  // namespace assay
