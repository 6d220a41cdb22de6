// Membership changes through etcd's cluster API. Members are recognized by their peer URLs.
#pragma once

#include <string>
#include <string_view>

#include "targets/adapters/kv/kv_connection.h"
#include "targets/api/membership.h"

namespace assay {

// Implements the requests; the target supplies the start command.
class EtcdMembership : public Membership {
 public:
  explicit EtcdMembership(std::shared_ptr<KvAccess> access) : access_(std::move(access)) {}
  void list(const Contact& contact, Callback<std::set<int>> done) override;
  void remove(const Contact& contact, const NodeInfo& member, Callback<void> done) override;
  void add(const Contact& contact, const NodeInfo& member, Callback<void> done) override;

 protected:
  const std::shared_ptr<KvAccess> access_;  // to every member
};

std::string etcd_peer_url(const NodeInfo& node);

// Node index -> member ID, from the body of a member list.
Result<std::map<int, std::string>> etcd_member_ids(std::string_view body, const Layout& layout);

}  // namespace assay
