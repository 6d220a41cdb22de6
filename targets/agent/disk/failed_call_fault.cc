// Fails one kind of call (failed_calls.h).
//
// Settings of a begin: "plan" as for the disk program's `arm`, "wait_ms" (for the call), and
// "settle_ms" (for the daemon to stop of it).
#include <nlohmann/json.hpp>

#include "targets/agent/disk/disk_fault.h"

namespace assay::agent {
namespace {

class FailedCallFault : public DiskFault {
 public:
  using DiskFault::DiskFault;

  std::string kind() const override { return "disk-error-point"; }

  void begin(const Settings& settings, const std::string& daemon, Done<FaultSeen> done) override {
    if (skipped()) return done(FaultSeen{.installed = true, .evidence = "nothing was injected"});
    if (const auto told = ask("calls arm " + settings.at("plan")); !told) return done(told.error());
    const auto is_down = [this, daemon] { return context_.daemons.leader(daemon) == 0; };
    const auto has_failed = [this, is_down] {
      const auto point = ask("calls reached");
      return !point || !point->empty() || is_down();
    };
    const Nanos settle = milliseconds(std::stoll(settings.at("settle_ms")));
    context_.loop.until(has_failed, milliseconds(std::stoll(settings.at("wait_ms"))),
                        [this, is_down, settle, done](bool) {
                          context_.loop.until(is_down, settle, [this, done](bool stopped) {
                            done(outcome(stopped));
                          });
                        });
  }

  void look(Done<FaultSeen> done) override { done(report()); }

  void end(Done<FaultSeen> done) override {
    const auto point = ask("calls heal");
    point ? done(FaultSeen{.installed = true, .bit = !point->empty()}) : done(point.error());
  }

  Result<void> heal() override {
    if (is_prepared()) std::ignore = ask("calls heal");
    return {};
  }

 private:
  std::string first_command(const Settings& /*settings*/) const override { return "track calls"; }

  Result<FaultSeen> report() const {
    const auto passed = ask("calls passed");
    if (!passed) return passed.error();
    return FaultSeen{
        .installed = true,
        .passed = nlohmann::json::parse(*passed).get<std::map<std::string, int64_t>>()};
  }

  Result<FaultSeen> outcome(bool stopped) const {
    const auto point = ask("calls reached");
    auto seen = point ? report() : point.error();
    if (!seen) return seen;
    seen->bit = !point->empty();
    seen->point = *point;
    seen->evidence =
        !seen->bit
            ? "the store made no such call in {folder}/data"
            : "failed " + *point + (stopped ? ", and the store stopped" : ", and the store ran on");
    return seen;
  }
};

}  // namespace

std::unique_ptr<NodeFault> make_disk_error_point(const FaultContext& context) {
  return std::make_unique<FailedCallFault>(context);
}

}  // namespace assay::agent
