#include "workloads/final_operations.h"

#include <algorithm>
#include <deque>
#include <map>

#include "checkers/cluster/demand.h"
#include "checkers/timeline/cluster_view.h"
#include "workloads/gen/combinators.h"
#include "workloads/intents.h"

namespace assay {
namespace {

class FinalOperations final : public Generator {
 public:
  FinalOperations(const WorkloadOptions& options, int readers, OperationSource operations,
                  size_t by_all)
      : wait_{options.audit_timeout},
        latest_(options.audit_latest),
        replicas_(options.replicas),
        operations_(std::move(operations)),
        by_all_(by_all) {
    for (Worker worker = 0; worker < readers; ++worker)
      readers_.push_back({node_of_worker(worker, options.group_size,
                                         std::max(1, static_cast<int>(options.nodes.size())))});
  }

  Next next(const Context& context) override {
    if (began_ == kNever) begin(context.now);
    Nanos wake = wait_.end(began_, progress_);
    if (context.now >= wake) return Next::done();
    if (is_idle()) ask_differing_replicas(context.now);
    if (is_idle()) return Next::done();
    for (Worker worker = 0; worker < std::ssize(readers_); ++worker) {
      const Reader& reader = readers_[worker];
      if (reader.left.empty() || !context.workers->is_free(worker)) continue;
      wake = std::min(wake, reader.resume);
      if (context.now < reader.resume) continue;
      Op op = questions_[reader.left.front()].op;
      op.process = context.workers->process(worker);
      op.time = context.now;
      return Next::ready(std::move(op), worker);
    }
    return Next::pending(wake);
  }

  void taken(const Context&, const Next& next) override { readers_[next.worker].waits = true; }

  void update(const Context& context, Worker worker, const Op& done) override {
    Reader& reader = readers_[worker];
    if (!std::exchange(reader.waits, false)) return;
    const size_t index = reader.left.front();
    reader.left.pop_front();
    std::map<int, Value>& answers = questions_[index].answers;
    if (done.type == OpType::kOk) {
      const auto [last, is_first] = answers.try_emplace(reader.node);
      const Value state = state_in(done);
      if (std::exchange(last->second, state) != state || is_first) progress_ = context.now;
      if (is_first) extend(context.now);
    } else if (!demand::was_redirected(done) || answers.empty()) {
      reader.left.push_back(index);  // last, so that one bad key hides nothing of the others
      reader.resume = context.now + kRetryPause;
    }
  }

 private:
  static constexpr Nanos kRetryPause = milliseconds(100);
  static constexpr Nanos kRereadPause = milliseconds(250);

  static constexpr int kChangingTimeouts = 10;  // for answers that change, but come no closer

  struct Question {
    Op op;
    std::map<int, Value> answers;  // the latest, by node
  };
  struct Reader {
    int node = 0;
    std::deque<size_t> left;
    Nanos resume;
    bool waits = false;  // for the answer to the first of them
  };

  void begin(Nanos now) {
    began_ = now;
    wait_.latest = now + wait_.timeout * kChangingTimeouts;
    std::map<int, std::vector<Reader*>> by_node;
    for (Reader& reader : readers_) by_node[reader.node].push_back(&reader);
    for (Op& op : operations_()) {
      const size_t index = questions_.size();
      for (const auto& [node, readers] : by_node)
        for (size_t i = 0; i < readers.size(); ++i)
          if (index < by_all_ || index % readers.size() == i) readers[i]->left.push_back(index);
      put_extra(op, "phase", Value("final"));
      questions_.push_back({std::move(op)});
    }
  }

  void extend(Nanos now) {
    wait_.latest =
        std::max(wait_.latest, std::min(latest_, now + wait_.timeout * kChangingTimeouts));
  }

  bool is_idle() const {
    return std::ranges::all_of(readers_, [](const Reader& reader) { return reader.left.empty(); });
  }

  // What the convergence checker compares.
  Value state_in(const Op& done) const {
    if (replicas_ == Replicas::kCurrent || (done.f != f::read && done.f != f::list)) return {};
    if (replicas_ == Replicas::kLagging) return Value::pair(done.value, done.revision.to_value());
    if (done.f == f::read || !done.value.is_array()) return done.value;
    Value::Array rows = done.value.as_array();
    for (Value& row : rows)
      if (row.is_array() && row.as_array().size() > 2)
        row = Value::pair(row.as_array()[0], row.as_array()[1]);
    return Value::array(std::move(rows));
  }

  void ask_differing_replicas(Nanos now) {
    size_t differing = 0;
    for (size_t index = 0; index < questions_.size(); ++index) {
      const std::map<int, Value>& answers = questions_[index].answers;
      const auto differs = [&](const auto& one) { return one.second != answers.begin()->second; };
      if (std::ranges::none_of(answers, differs)) continue;
      ++differing;
      for (const auto& [node, answer] : answers) {
        Reader& reader = *std::ranges::find(readers_, node, &Reader::node);
        reader.left.push_back(index);
        reader.resume = now + kRereadPause;
      }
    }
    if (differing < std::exchange(fewest_differing_, std::min(fewest_differing_, differing)))
      extend(now);
  }

  ProgressWait wait_;
  const Nanos latest_;
  const Replicas replicas_;
  const OperationSource operations_;
  const size_t by_all_;
  size_t fewest_differing_ = SIZE_MAX;
  std::vector<Question> questions_;
  std::vector<Reader> readers_;  // by worker
  Nanos began_ = kNever, progress_;
};

}  // namespace

Gen final_operations(const WorkloadOptions& options, OperationSource operations, size_t by_all) {
  const int nodes = static_cast<int>(options.nodes.size());
  const Worker readers = std::min(options.concurrency, std::max(options.group_size, nodes));
  return gen::on_workers(
      0, readers,
      std::make_unique<FinalOperations>(options, readers, std::move(operations), by_all));
}

}  // namespace assay
