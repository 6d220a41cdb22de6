#include "workloads/own_workload.h"

#include <algorithm>
#include <deque>
#include <map>

#include "workloads/gen/combinators.h"
#include "workloads/intents.h"
#include "workloads/keyed_run.h"

namespace assay {
namespace {

// Each is drawn for one worker, from what that worker has seen.
class DependentOperations final : public Generator {
 public:
  DependentOperations(const OwnWorkloadDesign& design, Symbol key, Rng rng)
      : design_(design), key_(key), rng_(rng) {}

  Next next(const Context& context) override {
    const Worker worker = context.idlest();
    if (worker == kNoWorker) return Next::pending();
    Client& client = clients_[worker];
    if (!client.drawn) {
      const auto drawn = design_.draw({key_, ++index_, rng_, client.earlier});
      client.drawn = drawn ? drawn->front() : design_.look(key_);
    }
    client.drawn->process = context.workers->process(worker);
    client.drawn->time = context.now;
    return Next::ready(*client.drawn, worker);
  }
  void taken(const Context&, const Next& next) override {
    Client& client = clients_[next.worker];
    client.open = std::exchange(client.drawn, std::nullopt);
  }
  void update(const Context&, Worker worker, const Op& completion) override {
    constexpr size_t kEarlierMax = 100;
    Client& client = clients_[worker];
    const std::optional<Op> open = std::exchange(client.open, std::nullopt);
    if (!open || completion.type == OpType::kFail) return;
    if (client.earlier.size() == kEarlierMax) client.earlier.erase(client.earlier.begin());
    client.earlier.push_back({*open, completion});
  }

 private:
  struct Client {
    std::optional<Op> drawn, open;
    std::vector<CompletedCall> earlier;
  };
  const OwnWorkloadDesign& design_;
  const Symbol key_;
  Rng rng_;
  int64_t index_ = 0;
  std::map<Worker, Client> clients_;
};

Gen drawn_operations(const OwnWorkloadDesign& design, Symbol key, Rng rng) {
  if (design.program && design.program->traits().sees_earlier)
    return std::make_unique<DependentOperations>(design, key, rng);
  return gen::each([&design, key, rng, left = std::deque<Op>(), index = int64_t{1}](
                       const Context&, Worker) mutable {
    if (left.empty()) {
      const auto drawn = design.draw({key, index, rng});
      if (!drawn) return design.look(key);  // the program's failure ends the run
      left.assign(drawn->begin(), drawn->end());
    }
    Op op = std::move(left.front());
    left.pop_front();
    ++index;
    return op;
  });
}

}  // namespace

Op OwnWorkload::look_at(Symbol key) const {
  Op op = design_.look(key);
  op.key = key;
  return op;
}

Value OwnWorkload::header() const {
  Value::Object own{{Symbol("name"), design_.name}}, members = design_.header;
  if (!design_.checker.empty()) own.emplace_back(Symbol("checker"), design_.checker);
  members.emplace_back(Symbol(kOwnWorkload), Value::object(std::move(own)));
  members.emplace_back(Symbol("null_read"), "value");
  return Value::object(std::move(members));
}

Result<std::unique_ptr<WorkloadRun>> OwnWorkload::start(const WorkloadOptions& options) const {
  const auto last_look = [this](Symbol key) {
    Op op = look_at(key);
    put_extra(op, "final?", true);  // as the checkers of Jepsen's workloads know it
    return op;
  };
  return KeyedRun::start(
      *this, options, [this](Symbol key, Rng rng) { return drawn_operations(design_, key, rng); },
      {.whole = design_.keeps_keys, .last_look = last_look});
}

}  // namespace assay
