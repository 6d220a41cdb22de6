#include "harness/run/recorder.h"

#include <utility>

namespace assay {

Recorder::Recorder(Loop& loop, HistoryWriter& writer, std::function<void(Error)> on_error,
                   Nanos flush_delay)
    : loop_(loop), writer_(writer), on_error_(std::move(on_error)), flush_delay_(flush_delay) {}

void Recorder::record(Op& line) { write(line, loop_.now()); }

std::vector<Op> Recorder::release() { return std::exchange(held_, std::nullopt).value_or(std::vector<Op>()); }

void Recorder::restart(Nanos origin) {
  origin_ = last_ = origin;
  next_index_ = 0;
}

void Recorder::write(Op& line, Nanos time) {
  if (closed_) return;
  line.index = next_index_++;
  last_ = std::max(last_, time);
  line.time = last_ - origin_;
  const Nanos scheduled = line.scheduled;
  if (scheduled >= origin_) line.scheduled -= origin_;
  if (line.process == kNemesis) line.type = OpType::kInfo;
  auto added = writer_.add(line);
  if (!added && !failed_) {
    failed_ = true;
    loop_.post([this, error = added.error()] { on_error_(error); });
  }
  flush_soon();
  if (follow_) follow_(line);
  line.time = last_;  // the caller keeps to the loop's clock
  line.scheduled = scheduled;
  if (tap_) tap_(line);
}

void Recorder::observe(Symbol f, Value value, Nanos time) {
  Op line;
  line.process = kObserver;
  line.type = OpType::kInfo;
  line.f = f;
  line.value = std::move(value);
  line.time = std::min(time, loop_.now());
  held_ ? held_->push_back(std::move(line)) : write(line, line.time);
}

void Recorder::flush() {
  if (closed_) return;
  auto flushed = writer_.flush();
  if (!flushed && !failed_) {
    failed_ = true;
    loop_.post([this, error = flushed.error()] { on_error_(error); });
  }
}

void Recorder::flush_soon() {
  if (flush_pending_) return;
  flush_pending_ = true;
  loop_.at(last_ + flush_delay_, [this] {
    flush_pending_ = false;
    flush();
  });
}

}  // namespace assay
