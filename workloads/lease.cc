// lease: clients on all nodes grant leases, attach keys, renew early or just in time, and then
// revoke them or let them expire. They read the keys all along, and keep using a lease for a moment
// after it has ended. Each lease has its own prefix.
#include <algorithm>
#include <memory>

#include "checkers/base/formatting.h"
#include "checkers/base/settings_reader.h"
#include "checkers/history/api_call.h"
#include "workloads/gen/combinators.h"
#include "workloads/keyed_run.h"
#include "workloads/registry.h"
#include "workloads/tracked_generator.h"

namespace assay {
namespace {

constexpr size_t kLeasesAtOnce = 16;
constexpr int kKeysPerLease = 3;
constexpr int kCallsAfterTheEnd = 6;
constexpr Nanos kLeaseLifeMax = seconds(60);  // of one whose end is never seen

Op lease_op(Symbol f, Symbol prefix, Value value) {
  Op op;
  op.f = f;
  op.key = prefix;
  op.value = std::move(value);
  return op;
}

Op read_of_lease(Symbol prefix) {
  return lease_op(f::api_read, prefix, to_value(ApiCall{ApiGet{{{}, KeyRange::Kind::kOpen}}}));
}

class LeaseLoad final : public TrackedGenerator {
 public:
  LeaseLoad(Rng rng, Nanos ttl) : rng_(rng), ttl_(ttl), leases_(kLeasesAtOnce) {}

  std::vector<Op> final_reads() const {
    std::vector<Op> reads;
    for (const Lease& lease : leases_)
      if (!lease.prefix.empty()) reads.push_back(read_of_lease(lease.prefix));
    return reads;
  }

 private:
  struct Lease {
    Symbol prefix;  // empty: the place is free
    Symbol id;      // empty: the grant is under way
    Nanos ttl, granted;
    Nanos next_step = kNever;  // a renewal, or the revocation
    int renewals_left = 0;
    bool revokes = false;
    int keys_requested = 0;
    std::vector<Symbol> attached;  // acknowledged, and not detached
    bool detaches = false;
    bool ended = false;
    int calls_left = kCallsAfterTheEnd;
  };

  Op draw(Nanos now) override {
    const auto due = std::ranges::min_element(leases_, {}, &Lease::next_step);
    if (due->next_step <= now) return step(*due, now);
    Lease& lease = leases_[rng_.below(leases_.size())];
    if (lease.prefix.empty() || lease.calls_left == 0 || now > lease.granted + kLeaseLifeMax)
      return grant(lease, now);
    if (lease.id.empty()) return read_of_lease(lease.prefix);
    if (lease.ended) {
      --lease.calls_left;
      const uint64_t what = rng_.below(4);
      if (what == 0) return about(lease, f::lease_renew);
      if (what == 1) return attach(lease);
    } else if (lease.attached.size() < kKeysPerLease && lease.keys_requested < 2 * kKeysPerLease) {
      return attach(lease);
    } else if (lease.attached.size() > 1 && std::exchange(lease.detaches, false)) {
      const Symbol key = lease.attached.back();
      lease.attached.pop_back();
      return lease_op(f::api_write, lease.prefix, to_value(ApiCall{ApiPut{key, Symbol("kept")}}));
    }
    return read_of_lease(lease.prefix);
  }

  Op grant(Lease& lease, Nanos now) {
    lease = {.prefix = Symbol(fmt::format("lease/{}/", ++granted_)), .granted = now};
    const int64_t ttl_ms = to_ms(ttl_) * rng_.between(1, 2);
    return lease_op(f::lease_grant, lease.prefix, Value::object({{Symbol("ttl_ms"), ttl_ms}}));
  }
  static Op about(const Lease& lease, Symbol f) {
    return lease_op(f, lease.prefix, Value::object({{Symbol("id"), lease.id}}));
  }
  static Op attach(Lease& lease) {
    const Symbol key(std::to_string(++lease.keys_requested));
    return lease_op(f::api_write, lease.prefix,
                    to_value(ApiCall{ApiPut{key, Symbol("leased"), false, lease.id}}));
  }

  Op step(Lease& lease, Nanos now) {
    if (lease.renewals_left == 0) {
      lease.next_step = kNever;
      return about(lease, f::lease_revoke);
    }
    --lease.renewals_left;
    schedule(lease, now);
    return about(lease, f::lease_renew);
  }

  // A quarter of the steps race with the expiry.
  void schedule(Lease& lease, Nanos now) {
    const int64_t percent = rng_.chance(1, 4) ? rng_.between(90, 130) : rng_.between(5, 50);
    const bool has_step = lease.renewals_left > 0 || lease.revokes;
    lease.next_step = has_step ? now + lease.ttl / 100 * percent : kNever;
  }

  void completed(const Op& invocation, const Op& completion, Nanos now) override {
    const auto found = std::ranges::find(leases_, invocation.key, &Lease::prefix);
    if (found == leases_.end()) return;
    Lease& lease = *found;
    const bool ok = completion.type == OpType::kOk;
    if (invocation.f == f::lease_grant) return take_grant(lease, completion, now);
    if (completion.error && completion.error->cls.text() == api_error::kNoLease) lease.ended = true;
    if (!ok) return;
    if (invocation.f == f::lease_revoke) lease.ended = true;
    if (invocation.f == f::api_write && !invocation.value["lease"].is_null())
      lease.attached.push_back(invocation.value["key"].as_symbol());
    // After a whole time to live, a read cannot have overtaken the first put.
    if (invocation.f == f::api_read && !lease.id.empty() && now > lease.granted + lease.ttl) {
      const auto entries = api_answer_in(completion.value).value_or(ApiAnswer{}).entries;
      lease.ended |= std::ranges::count(entries, Symbol("leased"), &ApiEntry::value) == 0;
    }
  }

  void take_grant(Lease& lease, const Op& completion, Nanos now) {
    if (completion.type != OpType::kOk) {
      lease = {};
      return;
    }
    lease.id = Symbol(completion.value.text_or("id", ""));
    lease.ttl = milliseconds(std::min(completion.value.int_or("ttl_ms", 0), to_ms(kLeaseLifeMax)));
    lease.renewals_left = static_cast<int>(rng_.chance(1, 4) ? 8 : rng_.between(0, 2));
    lease.revokes = rng_.chance(1, 2);
    lease.detaches = rng_.chance(1, 2);
    schedule(lease, now);
  }

  Rng rng_;
  const Nanos ttl_;
  std::vector<Lease> leases_;
  int64_t granted_ = 0;
};

class LeaseRun final : public WorkloadRun {
 public:
  LeaseRun(const Workload& workload, const WorkloadOptions& options, Nanos ttl)
      : workload_(workload), options_(options), load_(options.rng.stream("leases"), ttl) {}

  Gen load() override { return gen::on_workers(0, options_.concurrency, gen::borrow(load_)); }
  Gen final_reads() override {
    return final_operations(options_, [this] { return load_.final_reads(); });
  }
  std::vector<Symbol> ops() const override { return workload_.ops(); }
  bool guarded() const override { return false; }

 private:
  const Workload& workload_;
  const WorkloadOptions options_;
  LeaseLoad load_;
};

class LeaseWorkload final : public Workload {
 public:
  std::string_view name() const override { return "lease"; }
  std::string_view summary() const override {
    return "grant, renew and revoke leases with attached keys, and let them expire";
  }
  std::vector<Symbol> ops() const override {
    return {f::lease_grant, f::lease_renew, f::lease_revoke, f::api_read, f::api_write};
  }
  std::vector<std::string> invariants() const override { return {"lease"}; }
  // Leases follow the clock, so a higher rate makes no more of them.
  Value header() const override {
    return Value::object({{Symbol("thresholds"), Value::object({{Symbol("ok_per_f"), 3}})}});
  }
  std::vector<SettingInfo> options() const override {
    return {{"ttl", "1s", "leases are requested for this time to live, or for twice as long"}};
  }
  Result<std::unique_ptr<WorkloadRun>> start(const WorkloadOptions& options) const override {
    SettingsReader settings(name(), options.settings, this->options());
    const Nanos ttl = settings.duration("ttl");
    if (ttl < milliseconds(10) || ttl > seconds(10)) settings.expected("ttl", "10ms to 10s");
    return settings.unless_mistaken<std::unique_ptr<WorkloadRun>>(
        std::make_unique<LeaseRun>(*this, options, ttl));
  }
};

}  // namespace

const Workload& lease_workload() {
  static const LeaseWorkload workload;
  return workload;
}

}  // namespace assay
