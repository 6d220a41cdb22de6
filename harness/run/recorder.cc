#include "harness/run/recorder.h"

namespace assay {

Recorder::Recorder(Loop& loop, HistoryWriter& writer, std::function<void(Error)> on_error,
                   Nanos flush_delay)
    : loop_(loop), writer_(writer), on_error_(std::move(on_error)), flush_delay_(flush_delay) {}

void Recorder::record(Op& line) {
  if (closed_) return;
  line.index = next_index_++;
  line.time = std::max(last_, loop_.now());
  last_ = line.time;
  if (line.process == kNemesis) line.type = OpType::kInfo;
  auto added = writer_.add(line);
  if (!added && !failed_) {
    failed_ = true;
    loop_.post([this, error = added.error()] { on_error_(error); });
  }
  flush_soon();
  if (follow_) follow_(line);
}

void Recorder::observe(Symbol f, Value value) {
  Op line;
  line.process = kObserver;
  line.type = OpType::kInfo;
  line.f = f;
  line.value = std::move(value);
  record(line);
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
