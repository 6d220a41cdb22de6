#include "harness/run/company.h"

#include <algorithm>
#include <utility>

#include "workloads/gen/combinators.h"

namespace assay {
namespace {

constexpr int kCreditMax = 4;  // what busy workers have missed is not made up for
constexpr Nanos kCompanyPoll = milliseconds(20);

}  // namespace

class Company::Following final : public Generator {
 public:
  Following(Company& company, size_t workload, Gen load)
      : company_(company),
        credit_(company.credits_[workload]),
        tallies_(company.tallies_[workload - 1]),
        load_(std::move(load)) {}

  Next next(const Context& context) override {
    if (company_.has_load_ended_) return Next::done();
    return credit_ > 0 ? load_->next(context) : Next::pending();
  }
  void taken(const Context& context, const Next& next) override {
    --credit_;
    tallies_.sent(next.worker, next.op);
    load_->taken(context, next);
  }
  void update(const Context& context, Worker worker, const Op& completion) override {
    tallies_.ended(worker, completion, context.now);
    load_->update(context, worker, completion);
  }

 private:
  const Company& company_;
  int& credit_;
  Tallies& tallies_;
  Gen load_;
};

Company::Company(const Plan& plan) : credits_(1 + plan.beside.size()) {
  for (const Plan& other : plan.beside)
    tallies_.emplace_back(other.nodes_of_workers(other.concurrency), other.concurrency,
                          static_cast<int>(plan.layout.nodes.size()), plan.layout.topology());
}

Gen Company::meet(Point point) {
  const auto have_all_come = [this, point, has_come = false](Nanos) mutable {
    if (!std::exchange(has_come, true)) ++arrived_[point];
    return arrived_[point] == credits_.size();
  };
  return gen::until(have_all_come, gen::cycle([] { return gen::sleep(kCompanyPoll); }));
}

void Company::note_request() {
  for (int& credit : credits_) credit = std::min(credit + 1, kCreditMax);
}

Gen Company::following(size_t workload, Gen load) {
  return std::make_unique<Following>(*this, workload, std::move(load));
}

}  // namespace assay
