#include "harness/run/fill/exercise.h"

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

struct ExerciseStep {
  Symbol f;
  FillChange how;
  FillRange keys;  // within the lane, whose first key is left to the aging load
};

// Each way of changing a key is the last one of some key, and a deleted key is created again.
std::vector<ExerciseStep> exercise_steps(const FillStore& store) {
  using enum FillChange;
  std::vector<ExerciseStep> steps{
      {f::write, kWrite, {1}}, {f::cas, kCas, {1}},        {f::write, kWrite, {2}},
      {f::cas, kCas, {2}},     {f::delete_, kDelete, {2}}, {f::delete_, kDelete, {3}},
      {f::write, kWrite, {3}}, {f::load, kWrite, {4, 2}},  {f::txn, kTransaction, {6, 2}}};
  std::erase_if(steps, [&](const ExerciseStep& step) { return !store.serves(step.f); });
  return steps;
}

class FillExercise : public std::enable_shared_from_this<FillExercise> {
 public:
  FillExercise(FillStore& store, size_t lanes, Nanos timeout, std::function<void(CopyCheck)> done)
      : store_(store), open_(lanes), timeout_(timeout), done_(std::move(done)) {}

  void take_step(ExerciseLane lane, size_t index, Nanos began) {
    if (index == steps_.size() || result_.flaw != CopyFlaw::kNone) {
      if (--open_ == 0) done_(result_);
      return;
    }
    const ExerciseStep& step = steps_[index];
    const FillRange keys{lane.first + step.keys.first, step.keys.count};
    if (store_.is_busy(keys)) return retry(lane, index, began);
    store_.change(step.how, keys, lane.node,
                  [=, self = shared_from_this()](const FillAnswer& answer) {
                    self->take_answer(lane, index, began, answer);
                  });
  }

 private:
  void retry(ExerciseLane lane, size_t index, Nanos began) {
    store_.after(kFillRetryPause / 2,
                 [=, self = shared_from_this()] { self->take_step(lane, index, began); });
  }

  void take_answer(ExerciseLane lane, size_t index, Nanos began, const FillAnswer& answer) {
    const FillKey key = lane.first + steps_[index].keys.first;
    // A change of unknown outcome explains a mismatch.
    if (answer.ok() || (answer.mismatched && store_.ledger().versions(key).size() > 1)) {
      lane.failures.add_success(store_.now());
      if (!lane.failures.lasts()) return take_step(lane, index + 1, store_.now());
      return retry(lane, index, lane.failures.since());
    }
    if (answer.outcome == RequestOutcome::kFailed) lane.failures.add_failure();
    if (const Nanos waited = store_.now() - began;
        result_.flaw == CopyFlaw::kNone && waited >= store_.patience(timeout_))
      result_ = {.flaw = CopyFlaw::kRefused,
                 .text = fmt::format(
                     "{} served {} {} of the key {} for {} ({})", store_.node_name(lane.node),
                     lane.failures.lasts() ? "hardly any" : "no", steps_[index].f.text(),
                     store_.key_name(key), format_duration(waited), answer.text),
                 .since = waited};
    if (answer.outcome == RequestOutcome::kRedirected)
      lane.node = (lane.node + 1) % store_.plan().client_node_count();
    if (!answer.mismatched || store_.may_lag({})) return retry(lane, index, began);
    store_.read({lane.node}, {key}, [=, self = shared_from_this()](const FillAnswer& read) {
      self->compare(lane.node, key, read);
      self->retry(lane, index, began);
    });
  }

  // Any other mismatch may mean that a write was dropped.
  void compare(int node, FillKey key, const FillAnswer& read) {
    if (!read.ok() || store_.ledger().is_current(key, read.versions.front())) return;
    const KeyMismatch wrong = store_.mismatch(key, read.versions.front(), read.text);
    result_ = {
        .flaw = read.versions.front() == kForeignVersion ? CopyFlaw::kUnwritten : CopyFlaw::kLost,
        .text = store_.source_name({node}) + " returned " + wrong.text,
        .mismatches = {wrong}};
  }

  FillStore& store_;
  size_t open_;
  const Nanos timeout_;
  const std::function<void(CopyCheck)> done_;
  const std::vector<ExerciseStep> steps_ = exercise_steps(store_);
  CopyCheck result_;
};

}  // namespace

void exercise_fill(FillStore& store, const std::vector<ExerciseLane>& lanes, Nanos timeout,
                   std::function<void(CopyCheck)> done) {
  if (lanes.empty()) return done({});
  const auto exercise =
      std::make_shared<FillExercise>(store, lanes.size(), timeout, std::move(done));
  for (const ExerciseLane& lane : lanes) exercise->take_step(lane, 0, store.now());
}

}  // namespace assay
