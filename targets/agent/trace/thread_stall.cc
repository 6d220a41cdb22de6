// While it is in force, the tracer stalls threads of the daemon, also after a restart.
#include <sstream>

#include "targets/agent/node_fault.h"
#include "targets/agent/trace/tracer_link.h"

namespace assay::agent {
namespace {

class ThreadStallFault final : public NodeFault {
 public:
  explicit ThreadStallFault(const FaultContext& context)
      : tracer_(context.tracer), node_(context.node) {}

  std::string kind() const override { return "thread-stall"; }
  Result<void> probe(bool*) override { return probe_tracer(TracerUse::kStalls); }
  Facility facility() const override { return {"breakpoints", "ptrace"}; }

  void prepare(const Settings& given, Done<Environment> done) override {
    Settings settings = given;
    is_prepared_ = true;
    tracer_.use_for(TracerUse::kStalls);
    tracer_.ask({{"do", "instrument"}, {"files", settings["files"]}, {"at", settings["at"]}},
                [done](const auto& reply) { reply ? done(Environment()) : done(reply.error()); });
  }

  // The code may run only under a later fault, so the end says whether it took effect.
  void begin(const Settings& given, const std::string&, Done<FaultSeen> done) override {
    if (!is_prepared_) return done(environment_error("the daemon was not prepared for stalls"));
    Settings settings = given;
    const auto time = [&](const char* name) {
      return std::max(1LL, std::atoll(settings[name].c_str()));
    };
    std::vector<std::string> covered;
    std::istringstream lines(settings["covered"]);
    for (std::string line; std::getline(lines, line);) covered.push_back(line);
    tracer_.ask({{"do", "stall"},
                 {"min", time("min_ns")},
                 {"max", time("max_ns")},
                 {"seed", std::hash<std::string>()(settings["run_seed"] + node_)},
                 {"covered", covered}},
                [done](const Result<nlohmann::json>& sites) {
                  sites ? done(FaultSeen{.installed = true, .evidence = *sites})
                        : done(sites.error());
                });
  }

  void end(Done<FaultSeen> done) override {
    if (!is_prepared_) return done(FaultSeen{.installed = true});
    tracer_.ask({{"do", "unstall"}}, [done](const Result<nlohmann::json>& stalls) {
      if (!stalls) return done(stalls.error());
      done(FaultSeen{
          .installed = true, .bit = *stalls > 0, .evidence = "stalls: " + stalls->dump()});
    });
  }

  Result<void> heal() override {
    end([](const auto&) {});
    return {};
  }

 private:
  TracerLink& tracer_;
  const std::string node_;
  bool is_prepared_ = false;
};

}  // namespace

std::unique_ptr<NodeFault> make_thread_stall(const FaultContext& context) {
  return std::make_unique<ThreadStallFault>(context);
}

}  // namespace assay::agent
