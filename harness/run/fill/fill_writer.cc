#include "harness/run/fill/fill_writer.h"

#include <algorithm>

#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

class FillWriter : public std::enable_shared_from_this<FillWriter> {
 public:
  FillWriter(FillStore& store, WriteRequest request, std::function<void(std::string)> done)
      : store_(store), request_(std::move(request)), done_(std::move(done)) {}

  void tick() {
    pump();
    if (store_.clients().is_idle() && !has_work()) return done_(left_.empty() ? "" : error_);
    store_.after(kFillRetryPause / 4, [self = shared_from_this()] { self->tick(); });
  }

 private:
  bool has_work() const {
    const bool has_time = store_.now() < request_.end && !request_.is_over();
    return store_.now() < progress_ + store_.patience(request_.timeout) &&
           (!left_.empty() || (store_.size() < request_.size && (has_time || store_.size() == 0)));
  }

  // Where time decides the size, keys must not be written faster than they can be read back.
  FillKey widest() const {
    return request_.end == kNever || store_.serves(f::list) ? store_.batch_size(FillChange::kWrite)
                                                            : 1;
  }

  void pump() {
    while (has_work()) {
      const auto node = store_.ready_node();
      if (!node) return;
      if (left_.empty()) {
        left_.push_back({store_.ledger().size(), kFillBlock});
        store_.ledger().add_keys(kFillBlock);
      }
      FillRange& next = left_.front();
      const FillRange keys{next.first, std::min(next.count, batch_)};
      next = {keys.end(), next.count - keys.count};
      if (next.count == 0) left_.pop_front();
      store_.change(
          FillChange::kWrite, keys, *node,
          [self = shared_from_this(), keys, begin = store_.now()](const FillAnswer& answer) {
            self->take(keys, answer, self->store_.now() - begin);
            self->pump();
          });
    }
  }

  // A store may limit its batches, or need too long for a large one.
  void take(FillRange keys, const FillAnswer& answer, Nanos took) {
    if (answer.outcome == RequestOutcome::kFailed || took > store_.plan().spec.op_timeout / 4) {
      batch_ = std::max(1, batch_ / 2);
    } else if (answer.ok()) {
      batch_ = std::min(batch_ + 1, widest());
    }
    if (answer.ok()) return void(progress_ = store_.now());
    left_.push_back(keys);
    if (answer.outcome == RequestOutcome::kFailed || error_ == kNoAnswer) error_ = answer.text;
  }

  static constexpr const char* kNoAnswer = "no answer";

  FillStore& store_;
  const WriteRequest request_;
  const std::function<void(std::string)> done_;
  std::deque<FillRange> left_;
  FillKey batch_ = 1;
  Nanos progress_ = store_.now();
  std::string error_ = kNoAnswer;
};

}  // namespace

void write_fill(FillStore& store, WriteRequest request, std::function<void(std::string)> done) {
  store.after({}, [writer = std::make_shared<FillWriter>(store, std::move(request),
                                                         std::move(done))] { writer->tick(); });
}

}  // namespace assay
