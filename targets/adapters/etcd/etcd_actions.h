// What an operator does to etcd: leadership transfer, defragmentation and backups.
#pragma once

#include "checkers/base/rng.h"
#include "targets/adapters/etcd/etcd_admin.h"

namespace assay {

// etcd and its tools refuse to run where a variable and an option
// say the same thing.
std::vector<std::string> without_etcd_variables(const std::vector<std::string>& command = {});

class EtcdActions : public CustomFaults {
 public:
  EtcdActions(std::shared_ptr<KvAccess> access, Nanos election_timeout, Rng rng, std::string server)
      : access_(std::move(access)),
        election_timeout_(election_timeout),
        rng_(rng),
        server_(std::move(server)) {}

  std::vector<OwnFault> faults() const override;
  // The layout and the node must outlive the request.
  FaultCommands fault_commands(const std::string& kind, const Layout& layout,
                               const NodeInfo& node) const override;

 private:
  struct Action {
    const char *kind, *summary, *victim;
    void (EtcdActions::*send)(const EtcdAdmin&, Callback<std::string>) const;
  };
  static const Action kActions[2];

  std::string tool(const char* name) const;
  FaultCommands backup_commands(const Layout& layout, const NodeInfo& node) const;
  void transfer(const EtcdAdmin& admin, Callback<std::string> done) const;
  void defragment(const EtcdAdmin& admin, Callback<std::string> done) const;

  const std::shared_ptr<KvAccess> access_;
  const Nanos election_timeout_;
  mutable Rng rng_;           // chooses successors
  const std::string server_;  // its program
};

}  // namespace assay
