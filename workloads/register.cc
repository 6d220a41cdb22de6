// register: reads, blind writes and compare-and-set over many keys, with few values, so that a cas
// often hits. Half of each key's workers only read.
//
// Source: jepsen.tests.linearizable-register.
#include <array>

#include "checkers/base/settings_reader.h"
#include "workloads/gen/combinators.h"
#include "workloads/keyed_run.h"
#include "workloads/record_mix.h"
#include "workloads/registry.h"

namespace assay {
namespace {

constexpr int kValues = 5;  // 0 to 4

Gen reads() {
  Op op;
  op.f = f::read;
  return gen::always(std::move(op));
}

Gen writes(Rng rng) {
  return gen::each([rng](const Context&, Worker) mutable {
    Op op;
    op.f = f::write;
    op.value = Value(static_cast<int64_t>(rng.below(kValues)));
    return op;
  });
}

// The 25 arguments are made once: a pair is a small allocation otherwise.
using Pairs = std::array<std::array<Value, kValues>, kValues>;
const Pairs& pairs() {
  static const Pairs all = [] {
    Pairs made;
    for (int a = 0; a < kValues; ++a) {
      for (int b = 0; b < kValues; ++b) made[a][b] = Value::pair(a, b);
    }
    return made;
  }();
  return all;
}

Gen cases(Rng rng) {
  return gen::each([rng](const Context&, Worker) mutable {
    Op op;
    op.f = f::cas;
    const uint64_t from = rng.below(kValues);
    op.value = pairs()[from][rng.below(kValues)];
    return op;
  });
}

Gen one_key(int group_size, bool with_cas, Rng rng) {
  const int readers = readers_of_group(group_size);
  // A group of one has no worker that only reads.
  const int read_weight = readers == 0 ? 3 : 0;
  return gen::reserve(gen::reserved(readers, reads()),
                      gen::mix(rng.stream("mix"), gen::weighted(read_weight, reads()),
                               gen::weighted(1, writes(rng.stream("write"))),
                               gen::weighted(with_cas ? 2 : 0, cases(rng.stream("cas")))));
}

class Register final : public Workload {
 public:
  std::string_view name() const override { return "register"; }
  std::string_view summary() const override {
    return "reads, writes and compare-and-set of values 0-4 over many keys";
  }
  std::vector<Symbol> ops() const override { return {f::read, f::write, f::cas}; }
  std::vector<std::string> invariants() const override { return {"linearizable"}; }
  bool has_plain_registers() const override { return true; }
  Value header() const override { return cas_register_header(); }
  std::vector<SettingInfo> options() const override {
    return {{"cas", "true", "include compare-and-set (off for a target that lacks it)", false, {"false"}},
            {"distribution", "groups",
             "groups: clients contend in groups, on one key after another; uniform or zipfian: "
             "a benchmark of plain reads and writes over --keys (default 1000)"},
            {"reads", "50", "percentage of reads, with a uniform or zipfian distribution"}};
  }
  Result<std::unique_ptr<WorkloadRun>> start(const WorkloadOptions& options) const override {
    SettingsReader settings(name(), options.settings, this->options());
    const bool with_cas = settings.one_of("cas", {"true", "false"}) == "true";
    const std::string distribution = settings.one_of("distribution", {"groups", "uniform", "zipfian"});
    const RecordMix mix{distribution == "zipfian" ? KeyDistribution::kZipfian : KeyDistribution::kUniform,
                        settings.number("reads", 0, 100)};
    if (distribution == "groups" && mix.read_percent != RecordMix{}.read_percent)
      settings.expected("distribution", "uniform or zipfian with register.reads");
    const bool insists_on_cas = with_cas && options.settings.contains("cas");
    if (insists_on_cas && mix.read_percent != RecordMix{}.read_percent)
      settings.expected("cas", "false with register.reads");
    if (settings.mistake()) return *settings.mistake();

    if (distribution != "groups" && !insists_on_cas) return start_record_mix(options, mix);
    KeyedShape shape;
    if (!with_cas) shape.unused_ops = {f::cas};
    const auto make = [group_size = options.group_size, with_cas](Symbol, Rng rng) {
      return one_key(group_size, with_cas, rng);
    };
    return KeyedRun::start(*this, options, make, std::move(shape));
  }
};

}  // namespace

const Workload& register_workload() {
  static const Register workload;
  return workload;
}

}  // namespace assay
