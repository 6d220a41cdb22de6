// A generator that draws one operation at a time for whichever worker is free, and learns the
// outcome of each.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "workloads/gen/generator.h"

namespace assay {

class TrackedGenerator : public Generator {
 public:
  Next next(const Context& context) final {
    // What completes between two phases of a run is told to nobody.
    for (auto it = running_.begin(); it != running_.end();) {
      const Worker worker = (it++)->first;
      if (context.workers->is_free(worker))
        update(context, worker, complete(running_.at(worker), OpType::kInfo));
    }
    const Worker worker = context.idlest();
    if (worker == kNoWorker) return Next::pending();
    if (!drawn_) drawn_ = draw(context.now);
    Op op = *drawn_;
    op.time = context.now;
    op.process = context.workers->process(worker);
    return Next::ready(std::move(op), worker);
  }
  void taken(const Context&, const Next& next) final {
    running_[next.worker] = next.op;
    drawn_.reset();
  }
  void update(const Context& context, Worker worker, const Op& completion) final {
    if (const auto entry = running_.extract(worker))
      completed(entry.mapped(), completion, context.now);
  }

 private:
  // The operation counts as under way from here on.
  virtual Op draw(Nanos now) = 0;
  virtual void completed(const Op& invocation, const Op& completion, Nanos now) = 0;

  std::optional<Op> drawn_;
  std::map<Worker, Op> running_;
};

}  // namespace assay
