// Redis's usual backup: an RDB file that redis-cli fetches from any node.
#pragma once

#include "targets/api/abilities.h"

namespace assay {

class RedisBackup : public CustomFaults {
 public:
  explicit RedisBackup(const std::string& server);

  std::vector<OwnFault> faults() const override;
  FaultCommands fault_commands(const std::string& kind, const Layout& layout,
                               const NodeInfo& node) const override;

 private:
  std::string client_;  // redis-cli beside redis-server, or likewise for Valkey; may be empty
};

}  // namespace assay
