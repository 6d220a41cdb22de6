#include "targets/adapters/etcd/etcd_membership.h"

#include "checkers/base/formatting.h"

namespace assay {
namespace {

std::string request_about(const EtcdListedMember& member) {
  return fmt::format(R"({{"ID":{}}})", Value(member.id).to_json());
}

}  // namespace

void EtcdMembership::list(const Contact& contact, Callback<MemberList> done) {
  admin_of(contact).list([done = std::move(done)](const Result<EtcdMemberList>& listed) {
    if (!listed) return done(listed.error());
    MemberList members;
    for (const auto& [node, member] : *listed)
      (member.is_learner ? members.non_voters : members.voters).insert(node);
    done(members);
  });
}

void EtcdMembership::remove(const Contact& contact, const NodeInfo& member, Callback<void> done) {
  const EtcdAdmin admin = admin_of(contact);
  admin.list([admin, node = member.index, done = std::move(done)](const auto& listed) {
    if (!listed) return done(listed.error());
    if (!listed->contains(node)) return done({});
    admin.post("/v3/cluster/member/remove", request_about(listed->at(node)), done);
  });
}

void EtcdMembership::add(const Contact& contact, const NodeInfo& member, Callback<void> done) {
  const EtcdAdmin admin = admin_of(contact);
  const auto finish = [this, done = std::move(done)](const Result<void>& added) {
    if (added && joins_.alternate) joins_.as_learner = !joins_.as_learner;
    done(added);
  };
  const std::string request = fmt::format(R"({{"peerURLs":["{}"],"isLearner":{}}})",
                                          etcd_peer_url(member), joins_.as_learner);
  admin.list([admin, node = member.index, request, finish](const auto& listed) {
    if (!listed) return finish(listed.error());
    if (listed->contains(node)) return finish({});  // by a request whose answer was lost
    admin.post("/v3/cluster/member/add", request, finish);
  });
}

void EtcdMembership::promote(const Contact& contact, const NodeInfo& member, Callback<void> done) {
  const EtcdAdmin admin = admin_of(contact);
  admin.list([admin, node = member.index, done = std::move(done)](const auto& listed) {
    if (!listed) return done(listed.error());
    if (!listed->contains(node) || !listed->at(node).is_learner)
      return done(environment_error("it is not listed as a learner"));
    admin.post("/v3/cluster/member/promote", request_about(listed->at(node)), done);
  });
}

}  // namespace assay
