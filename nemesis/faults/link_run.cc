#include "nemesis/faults/link_run.h"

#include "checkers/history/vocabulary.h"
#include "nemesis/faults/partition.h"
#include "nemesis/schedule/schedule.h"
#include "nemesis/victims.h"

namespace assay {
namespace {

class LinkRun : public NemesisRun {
 public:
  LinkRun(Cluster& cluster, NemesisOptions options, LinkActions actions)
      : cluster_(cluster), options_(std::move(options)), actions_(std::move(actions)) {}

  Gen schedule() override { return fault_schedule(actions_.kind, options_.shapes, options_); }
  FaultPattern pattern() const override { return {options_.shapes, options_.duration}; }

  void invoke(const Op& op, std::function<void(Op)> done) override {
    if (op.f == stop_of(actions_.kind))
      return actions_.restore(
          [op, done](const Result<Effect>& seen) { done(fault_stopped(op, seen)); });
    // A sequence gives the links itself.
    const std::string shape(op.value.text_or("shape", actions_.default_shape));
    const Aim aim = op.value["links"].is_array() ? Aim{0, shape}
                                                 : take_aim(shape, cluster_, options_.reach, rng_);
    const bool led = cluster_.leader(aim.group) >= 0;
    const auto links = links_of_fault(op, aim, cluster_, rng_);
    actions_.strike(op, links,
                    [this, op, shape = aim.shape, led, links, done](const Result<Effect>& seen) {
                      done(fault_started(op, cluster_, receivers_of(links), links,
                                         aimed(shape, led, seen), actions_.links_name));
                    });
  }

 private:
  Cluster& cluster_;
  const NemesisOptions options_;
  const LinkActions actions_;
  Rng rng_ = options_.rng.stream("groups");
};

}  // namespace

std::unique_ptr<NemesisRun> run_link_fault(Cluster& cluster, NemesisOptions options,
                                           const std::vector<std::string_view>& deck,
                                           LinkActions actions) {
  if (options.shapes.empty()) options.shapes = {deck.begin(), deck.end()};
  return std::make_unique<LinkRun>(cluster, std::move(options), std::move(actions));
}

}  // namespace assay
