#include "harness/testing/oracle/model_client.h"

#include "checkers/base/formatting.h"
#include "checkers/claims/routing.h"

namespace assay::oracle {
namespace {

constexpr Nanos kLatency = microseconds(300);
constexpr Nanos kPatience = milliseconds(300);  // with one node

bool is_refusal(const Op& answer) {
  const std::string_view error = answer.error ? answer.error->cls.text() : "";
  return error == "refused" || error == "unavailable" || error == "not-leader";
}

class ModelClient final : public Client {
 public:
  ModelClient(const Design& design, Loop& loop, ModelCluster& store, ClientMemory& memory,
              Session session)
      : design_(design), loop_(loop), store_(store), memory_(memory), session_(session) {}

  void invoke(const Op& op, std::function<void(Op)> done) override {
    memory_.first_request = std::min(memory_.first_request, loop_.now());
    call_ = std::make_shared<Call>(Call{op, std::move(done)});
    call_->op.index = ++memory_.requests;
    if (design_.broken_client && op.f == f::cas) {
      if (++memory_.exits % 8 != 0)
        end(complete(op, OpType::kInfo, {.cls = Symbol("client-ended")}));
    } else if (!is_stuck(op)) {
      send(session_.node);
    } else if (clients().stuck == Stuck::kFailsChanges) {
      end(refusal(op, "unavailable"));
    }
  }

 private:
  struct Call {
    Op op;
    std::function<void(Op)> done;
    int attempts = 0;
    bool is_uncertain = false;  // an earlier attempt got no answer
  };

  Clients clients() const { return design_.clients.value_or(Clients{}); }
  bool routes() const { return clients().route && !session_.is_held; }

  bool is_stuck(const Op& op) const {
    if (!session_.is_first_program || loop_.now() < memory_.first_request + seconds(3))
      return false;
    return clients().stuck == Stuck::kHangs ||
           (clients().stuck == Stuck::kFailsChanges && !is_lookup(op)) ||
           (clients().stuck == Stuck::kHangsForOneNode && session_.node == design_.nodes() - 1);
  }

  int entries() const { return design_.routers > 0 ? design_.routers : design_.nodes(); }
  int after(int node) const { return node + 1 < design_.nodes() ? node + 1 : node + 1 - entries(); }

  // Unless the call has ended, or has gone on to another attempt.
  void later(Nanos delay, std::function<void()> step) {
    loop_.at(loop_.now() + delay,
             [call = std::weak_ptr(call_), attempt = call_->attempts, step = std::move(step)] {
               if (!call.expired() && call.lock()->attempts == attempt) step();
             });
  }

  void end(const Op& answer) {
    later(kLatency, [this, answer] { std::exchange(call_, nullptr)->done(answer); });
  }

  void send(int node) {
    for (int skipped = 1; routes() && skipped < entries(); ++skipped)
      if (memory_.shunned_until[node] > loop_.now()) node = after(node);
    const Reply reply = [this, node, call = std::weak_ptr(call_),
                         attempt = ++call_->attempts](const Op& answer) {
      if (!call.expired() && call_->attempts == attempt)
        later(kLatency, [=, this] { take(node, answer); });
    };
    loop_.at(loop_.now() + kLatency, [op = call_->op, reply, &store = store_, node] {
      sim::Machine* machine = store.ready_machine(node);
      if (machine == nullptr) return reply(refusal(op, "refused"));
      machine->in_process(machine->process(), [=, &store] { store.request(node, op, reply); });
    });
    if (routes()) later(kPatience, [this, node] { give_up_on(node); });
  }

  void give_up_on(int node) {
    memory_.shunned_until[node] = loop_.now() + seconds(1);
    if (!is_lookup(call_->op) && clients().retries == Retries::kNever) return;
    call_->is_uncertain = true;
    send(after(node));
  }

  void take(int node, const Op& answer) {
    if (routes() && is_refusal(answer) && call_->attempts < entries()) return send(after(node));
    Op done = store_.deliver(node, call_->op, answer);
    if (is_refusal(done) && call_->is_uncertain && !is_lookup(done)) done.type = OpType::kInfo;
    if (clients().route) note_served_by({.node = Symbol(fmt::format("n{}", node + 1))}, done);
    std::exchange(call_, nullptr)->done(done);
  }

  const Design& design_;
  Loop& loop_;
  ModelCluster& store_;
  ClientMemory& memory_;
  const Session session_;
  std::shared_ptr<Call> call_;
};

}  // namespace

std::unique_ptr<Client> make_model_client(const Design& design, Loop& loop, ModelCluster& store,
                                          ClientMemory& memory, Session session) {
  return std::make_unique<ModelClient>(design, loop, store, memory, session);
}

}  // namespace assay::oracle
