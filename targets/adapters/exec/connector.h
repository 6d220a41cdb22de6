// Connector: how a described store is reached, through client programs or through a client that is
// built into Assay. Its methods are those of Target with the same names.
#pragma once

#include "targets/api/target.h"

namespace assay::exec {

class Connector {
 public:
  virtual ~Connector() = default;
  virtual std::string protocol() const = 0;
  virtual bool routes() const { return false; }  // as the claim "routing"
  virtual ClientKind client_kind() const { return ClientKind::kInDriver; }
  virtual Nanos client_thread_cpu(Loop&) const { return {}; }
  virtual ClientPrograms* programs() { return nullptr; }
  virtual Result<void> fits(int /*nodes*/) const { return {}; }  // as in Daemons
  // Files that its behavior depends on, besides those that the description names.
  virtual std::vector<std::string> files() const { return {}; }

  virtual void begin(const Layout& layout, Nanos op_timeout, int clients) = 0;
  virtual void end() {}
  virtual void try_clients(Loop& loop, Callback<void> done) {
    loop.post([done = std::move(done)] { done({}); });
  }
  virtual void open_client(Loop& loop, const NodeInfo& node,
                           Callback<std::unique_ptr<Client>> done) = 0;
  // `done` may never run; the caller has a timeout.
  virtual void status(Loop& loop, const NodeInfo& node, Callback<Value> done) = 0;
  // Target::chain with one entry.
  virtual void hash(Loop& loop, const NodeInfo&, Callback<Value> done) {
    loop.post([done = std::move(done)] { done(Value()); });
  }
};

}  // namespace assay::exec
