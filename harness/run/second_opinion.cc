#include "harness/run/second_opinion.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/cluster/demand.h"
#include "checkers/cluster/requests.h"
#include "checkers/cluster/stuck_client.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/vocabulary.h"
#include "harness/run/repeated_read.h"

namespace assay {
namespace {

// So many are no accident, even if the store serves one request in ten.
constexpr int kNewAnswers = 5, kOldFailures = 3;
constexpr int kOutagesPerInquiry = 3;  // then a rare kind of request is waited for no longer

bool is_failure(const Op& completion) {
  return client_request(completion, {}, {}).outcome == RequestOutcome::kFailed;
}

}  // namespace

bool SecondOpinion::ends_session(Worker worker, const NodeInfo& node, const Op& completion) {
  workers_.insert(worker);
  if (due_.erase(worker) > 0) return true;
  Inquiry& inquiry = inquiries_[node.index];
  if (inquiry.step == Step::kAsksNew && inquiry.worker == worker) {
    take_new_answer(inquiry, node, completion);
  } else if (is_failure(completion)) {
    take_old_failure(worker, node, completion);
  } else {
    failing_since_.erase({node.index, request_kind(completion)});
    if (inquiry.kind == request_kind(completion)) give_up(inquiry);
  }
  if (inquiry.step != Step::kIdle && loop_.now() > inquiry.began + outage_max_ * kOutagesPerInquiry)
    give_up(inquiry);
  return due_.erase(worker) > 0;
}

std::unique_ptr<Client> SecondOpinion::client_for(Worker worker, const NodeInfo& node) {
  Inquiry& inquiry = inquiries_[node.index];
  return inquiry.worker == worker ? std::move(inquiry.program) : nullptr;
}

bool SecondOpinion::is_deciding() const {
  return std::ranges::any_of(inquiries_, [this](const auto& of_node) {
    const Inquiry& one = of_node.second;
    return (one.step == Step::kAsksOld || (one.step == Step::kAsksNew && one.answers > 0)) &&
           loop_.now() <= one.began + outage_max_ * kOutagesPerInquiry;
  });
}

void SecondOpinion::note_completion(Worker worker, const NodeInfo& node, bool is_held,
                                    const Op& completion) {
  if (demand::is_write(completion) || completion.f == f::watch || is_queue_call(completion.f))
    return;
  const Inquiry& inquiry = inquiries_[node.index];
  if (inquiry.step == Step::kAsksNew && inquiry.worker == worker) return;  // not the old program
  const std::pair path(node.index, is_held);
  if (!is_failure(completion)) return void(failed_reads_.erase(path));
  FailedRead& read = failed_reads_[path];
  read = {worker, completion, read.count == 0 ? loop_.now() : read.since, read.count + 1};
}

void SecondOpinion::repeat_failed_reads(const Open& open, Nanos timeout,
                                        const std::function<void()>& done) {
  std::erase_if(failed_reads_, [](const auto& one) { return one.second.count < kOldFailures; });
  if (failed_reads_.empty()) {
    if (has_stuck_reader_) replace_programs();
    return done();
  }
  const auto entry = failed_reads_.extract(failed_reads_.begin());
  const FailedRead& read = entry.mapped();
  const Symbol kind = request_kind(read.completion);
  const Nanos since = std::max(read.since, new_failed_at_[{entry.key().first, kind}]);
  Op request = read.completion;
  request.type = OpType::kInvoke;
  request.error.reset();
  const auto through = [=, alive = std::weak_ptr(alive_)](Program program) {
    return [=](ClientPrograms::Opened opened) {
      if (!alive.expired()) open(read.worker, program, std::move(opened));
    };
  };
  const auto after_old = [=, this, alive = std::weak_ptr(alive_)](bool is_served) {
    if (alive.expired()) return;
    if (!is_served) blame_client(read.completion, kind, since);
    has_stuck_reader_ |= !is_served;
    repeat_failed_reads(open, timeout, done);
  };
  repeat_read(
      loop_, {through(Program::kNew), request, timeout, kNewAnswers, 2},
      [=, &loop = loop_, alive = std::weak_ptr(alive_)](bool is_served) {
        if (alive.expired()) return;
        // Then the store is at fault, whatever the other programs do.
        if (!is_served) return done();
        repeat_read(loop, {through(Program::kOld), request, timeout, 1, kOldFailures}, after_old);
      });
}

void SecondOpinion::note_fault() {
  for (auto& [index, inquiry] : inquiries_)
    if (inquiry.step == Step::kAsksOld) give_up(inquiry);
}

void SecondOpinion::begin(const NodeInfo& node, Symbol kind) {
  Inquiry& inquiry = inquiries_[node.index] = {Step::kStarting, kind, loop_.now()};
  next_start_ = loop_.now() + outage_max_ / 2;  // or their starts would starve the store
  programs_.open_new_program(
      loop_, node,
      [this, alive = std::weak_ptr(alive_), &inquiry,
       began = inquiry.began](Result<std::unique_ptr<Client>> opened) {
        if (alive.expired() || inquiry.step != Step::kStarting || inquiry.began != began) return;
        if (!opened) return give_up(inquiry);
        inquiry.program = std::move(*opened);
      });
}

void SecondOpinion::give_up(Inquiry& inquiry) {
  if (inquiry.step == Step::kAsksNew) due_.insert(inquiry.worker);
  inquiry = {.began = inquiry.began};
}

void SecondOpinion::take_new_answer(Inquiry& inquiry, const NodeInfo& node, const Op& completion) {
  const bool is_of_kind = request_kind(completion) == inquiry.kind;
  if (is_failure(completion) && (is_of_kind || completion.type == OpType::kInfo)) {
    // A healthy store refuses a request now and then. After an unknown outcome the session is gone.
    if (completion.type == OpType::kFail && !std::exchange(inquiry.was_refused, true)) return;
    if (inquiry.answers == 0) new_failed_at_[{node.index, inquiry.kind}] = inquiry.began;
    return give_up(inquiry);
  }
  if (!is_of_kind || ++inquiry.answers < kNewAnswers) return;
  inquiry.step = Step::kAsksOld;
  inquiry.answers = 0;
  due_.insert(inquiry.worker);
}

// One failure must be of the same worker, because the others may be working on other keys.
void SecondOpinion::take_old_failure(Worker worker, const NodeInfo& node, const Op& completion) {
  Inquiry& inquiry = inquiries_[node.index];
  const Symbol kind = request_kind(completion);
  const Nanos now = loop_.now();
  const Nanos since = failing_since_.try_emplace({node.index, kind}, now).first->second;
  if (inquiry.step == Step::kIdle) {
    // A new program may get stuck as the old one did, so it is replaced for as long as both fail.
    if (now - std::max(since, inquiry.began) > patience_ && now >= next_start_) begin(node, kind);
  } else if (inquiry.step == Step::kStarting && inquiry.program && kind == inquiry.kind) {
    inquiry.step = Step::kAsksNew;
    inquiry.worker = worker;
    due_.insert(worker);
  } else if (inquiry.step == Step::kAsksOld) {
    inquiry.has_failed_again |= worker == inquiry.worker;
    if (++inquiry.answers >= kOldFailures && inquiry.has_failed_again) conclude(node, completion);
  }
}

void SecondOpinion::conclude(const NodeInfo& node, const Op& completion) {
  const Service service{node.index, inquiries_[node.index].kind};
  // The first failures may have been of other kinds.
  Nanos since = loop_.now();
  for (const auto& [other, time] : failing_since_)
    if (other.first == node.index) since = std::min(since, std::max(time, new_failed_at_[other]));
  blame_client(completion, service.second, std::max(since, new_failed_at_[service]));
  for (auto& [index, inquiry] : inquiries_) give_up(inquiry);
  failing_since_.clear();
  failed_reads_.clear();
  replace_programs();
}

void SecondOpinion::blame_client(const Op& completion, Symbol kind, Nanos since) {
  const OpError error = completion.error.value_or(OpError{});
  const StuckClient stuck{
      std::string(completion.node.text()), std::string(kind.text()),
      fmt::format("{}{}{:.200}", error.cls.text(), error.text.empty() ? "" : ": ", error.text),
      loop_.now() - since};
  recorder_.observe(Symbol(kStuckClientLine), PlainForm().write(stuck));
}

void SecondOpinion::replace_programs() {
  programs_.renew();
  due_ = workers_;
}

}  // namespace assay
