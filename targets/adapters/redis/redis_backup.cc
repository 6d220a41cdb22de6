#include "targets/adapters/redis/redis_backup.h"

#include "targets/adapters/look_up.h"
#include "targets/adapters/operator_action.h"

namespace assay {

RedisBackup::RedisBackup(const std::string& server) {
  if (server.ends_with("-server")) client_ = look_up(server.substr(0, server.rfind('-')) + "-cli");
}

std::vector<OwnFault> RedisBackup::faults() const {
  if (client_.empty()) return {};
  OwnFault action = operator_action("backup", "redis-cli --rdb");
  action.backup = {.point_in_time = true, .fresh = false};
  return {action};
}

FaultCommands RedisBackup::fault_commands(const std::string& /*kind*/, const Layout& layout,
                                          const NodeInfo& node) const {
  const std::string file = backup_folder(node, layout.backup) + "/dump.rdb";
  // With appendonly, the server ignores dump.rdb. An append-only file may begin with an RDB.
  const CommandSpec restore{.argv = {"cp", file, "data/appendonly.aof"}, .cwd = node.folder};
  return {.begin = {.argv = {client_, "-h", node.address, "-p", std::to_string(node.client_port),
                             "--rdb", file},
                    .cwd = node.folder,
                    .deadline = seconds(20)},
          .may_exit = false,
          .is_action = true,
          .restore = {restore}};
}

}  // namespace assay
