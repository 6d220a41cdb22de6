// limit, once, time_limit, until.
#include <algorithm>

#include "workloads/gen/combinators.h"

namespace assay::gen {
namespace {

class Limit final : public Generator {
 public:
  Limit(int64_t operations, Gen gen) : left_(operations), gen_(std::move(gen)) {}

  Next next(const Context& context) override {
    return left_ > 0 ? gen_->next(context) : Next::done();
  }
  void taken(const Context& context, const Next& next) override {
    --left_;
    gen_->taken(context, next);
  }
  void update(const Context& context, Worker worker, const Op& completion) override {
    gen_->update(context, worker, completion);
  }

 private:
  int64_t left_;
  Gen gen_;
};

class TimeLimit final : public Generator {
 public:
  TimeLimit(Nanos span, Gen gen) : span_(span), gen_(std::move(gen)) {}

  Next next(const Context& context) override {
    if (end_ == kNever) end_ = context.now + span_;
    Next next = context.now >= end_ ? Next::done() : gen_->next(context);
    if (next.kind == Next::Kind::kDone) return next;
    if (next.kind == Next::Kind::kOp && next.op.time >= end_) next = Next::pending(next.wake);
    next.wake = std::min(next.wake, end_);
    return next;
  }
  void taken(const Context& context, const Next& next) override { gen_->taken(context, next); }
  void update(const Context& context, Worker worker, const Op& completion) override {
    gen_->update(context, worker, completion);
  }

 private:
  Nanos span_;
  Gen gen_;
  Nanos end_ = kNever;
};

class Until final : public Generator {
 public:
  Until(std::function<bool(Nanos)> is_so, Gen gen)
      : is_so_(std::move(is_so)), gen_(std::move(gen)) {}

  Next next(const Context& context) override {
    return is_so_(context.now) ? Next::done() : gen_->next(context);
  }
  void taken(const Context& context, const Next& next) override { gen_->taken(context, next); }
  void update(const Context& context, Worker worker, const Op& completion) override {
    gen_->update(context, worker, completion);
  }

 private:
  std::function<bool(Nanos)> is_so_;
  Gen gen_;
};

}  // namespace

Gen limit(int64_t operations, Gen gen) {
  return std::make_unique<Limit>(operations, std::move(gen));
}
Gen once(Gen gen) { return limit(1, std::move(gen)); }
Gen time_limit(Nanos span, Gen gen) { return std::make_unique<TimeLimit>(span, std::move(gen)); }
Gen until(std::function<bool(Nanos)> is_so, Gen gen) {
  return std::make_unique<Until>(std::move(is_so), std::move(gen));
}

}  // namespace assay::gen
