// log: there is one sequence of records that explains all appends and polls of a log.
//
//   - Each record has one offset, and each offset one record. Offsets may have gaps.
//   - A record that is read was appended before, and not refused.
//   - A poll returns neighbours of the sequence, beginning with the first at or after its offset.
//   - An append gets a higher offset than every record that was known before it began. In the kafka
//     form, as in Jepsen, that holds only among the sends of one process.
//   - With linearizable reads, a poll is empty only if no such record was known before it began.
//
// A record that one rule has blamed is left out of the later ones, which check all the others.
// Apart from sorting and searching the offsets, the time is linear. log_test.cc has the brute-force
// oracle.
#include <algorithm>
#include <unordered_map>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/history/unfinished.h"
#include "checkers/history/vocabulary.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/judging/registry.h"
#include "checkers/messaging/log_events.h"
#include "checkers/witness/words.h"

namespace assay::messaging {
namespace {

using namespace message_variant;

struct LogTotals {
  bool has_final_polls = false;
  int64_t acknowledged = 0, read = 0, polls = 0;
  int64_t unchecked = 0;    // acknowledged, and returned by no poll or no final one
  int64_t unreachable = 0;  // acknowledged, and asked for in vain
  std::string first_unchecked, first_unreachable;
};

class LogCheck {
 public:
  LogCheck(const History& history, const Logs& logs, const LogEvents& log)
      : history_(history), logs_(logs), log_(log), facts_(log.records.size()) {
    std::ranges::copy_if(log.polls, std::back_inserter(final_polls_), &Poll::is_final);
    for (const Poll& poll : final_polls_)
      for (const Placement& seen : log.results_of(poll)) {
        facts_[seen.record].is_kept = true;
        final_reach_ = std::max(final_reach_, seen.offset);
      }
  }

  MessageFindings run(LogTotals& totals) && {
    for (const auto step :
         {&LogCheck::place_records, &LogCheck::order_records, &LogCheck::check_final_polls,
          &LogCheck::check_polls, &LogCheck::check_passed_records, &LogCheck::check_append_order,
          &LogCheck::check_empty_polls}) {
      (this->*step)();
      std::erase_if(order_,
                    [&](const Placement& placed) { return facts_[placed.record].is_blamed; });
    }
    add_to(totals);
    return std::move(found_);
  }

 private:
  void add_to(LogTotals& totals) const {
    totals.polls += std::ssize(log_.polls);
    const bool is_stuck = every_node_waits();
    const auto in_log = [&](uint32_t record) {
      return fmt::format("{} of {}", named(record), log_.key.text());
    };
    for (uint32_t record = 0; record < facts_.size(); ++record) {
      totals.acknowledged += is_acknowledged(record);
      totals.read += facts_[record].reader != kNoOperation;
      // Where records were lost, further missing ones are the same violation.
      if (!is_acknowledged(record) || facts_[record].is_blamed || found_.has(kLost)) continue;
      // An earlier read of a record shows nothing about the faults that followed.
      const bool is_unchecked =
          totals.has_final_polls ? !facts_[record].is_kept : is_unread(record);
      if (is_unchecked && totals.unchecked++ == 0) totals.first_unchecked = in_log(record);
      if (is_stuck && is_unreachable(record) && totals.unreachable++ == 0)
        totals.first_unreachable = in_log(record);
    }
  }

  struct Facts {
    int64_t offset = kNoOffset;
    uint32_t first = kNoOperation;   // the first operation to return its offset
    uint32_t last = kNoOperation;    // the last of them to begin
    uint32_t reader = kNoOperation;  // the first poll of them
    Position known = kOpen;          // when `first` returned
    bool is_kept = false;            // a final poll returned it
    bool is_blamed = false;          // it is lost, or shares its offset
  };

  bool is_acknowledged(uint32_t record) const { return log_.records[record].is_acknowledged; }
  bool is_unread(uint32_t record) const {
    return is_acknowledged(record) && facts_[record].reader == kNoOperation;
  }
  std::string named(uint32_t record) const {
    return fmt::format("record {} at offset {}", message_text(log_.records[record].value),
                       facts_[record].offset);
  }
  Finding found(std::string_view variant, std::string anomaly, std::string headline,
                std::vector<uint32_t> operations) const {
    return message_finding(history_, variant, std::move(anomaly), std::move(headline),
                           std::move(operations));
  }
  Finding lost(uint32_t record, const std::string& how, std::vector<uint32_t> operations) const {
    const uint32_t append = log_.records[record].append;
    operations.push_back(append);
    return found(
        kLost, "lost record",
        fmt::format("{} was acknowledged to {}, but {}", named(record), who(history_[append]), how),
        std::move(operations));
  }

  void note(uint32_t record, int64_t offset, const Operation& op) {
    Facts& facts = facts_[record];
    const auto id = static_cast<uint32_t>(op.id());
    facts.offset = offset;
    if (facts.last == kNoOperation || id > facts.last) facts.last = id;
    if (op.return_position() >= facts.known) return;
    facts.known = op.return_position();
    facts.first = id;
  }

  void place_records() {
    for (uint32_t record = 0; record < facts_.size(); ++record) {
      const LogRecord& appended = log_.records[record];
      if (appended.acknowledged_at != kNoOffset)
        note(record, appended.acknowledged_at, history_[appended.append]);
    }
    for (const Poll& poll : log_.polls)
      for (const Placement& seen : log_.results_of(poll))
        if (auto finding = place(seen, history_[poll.id])) found_.add(std::move(*finding));
  }

  std::optional<Finding> place(const Placement& seen, const Operation& poll) {
    const LogRecord& record = log_.records[seen.record];
    const auto id = static_cast<uint32_t>(poll.id());
    const auto reading = [&](std::string_view rest) {
      return fmt::format("{} read {} at offset {}, {}", who(poll), message_text(record.value),
                         seen.offset, rest);
    };
    if (record.append == kNoOperation ||
        history_[record.append].invoke_position() > poll.return_position())
      return found(kUnwritten, "unwritten record", reading("which no client had appended"),
                   {id, record.append});
    if (history_[record.append].type() == OpType::kFail)
      return found(kAborted, "aborted record", reading("although its append failed"),
                   {id, record.append});
    Facts& facts = facts_[seen.record];
    if (facts.offset != kNoOffset && facts.offset != seen.offset)
      return found(kDuplicate, "duplicate record",
                   reading(fmt::format("but it was appended once and has offset {}", facts.offset)),
                   {id, facts.first});
    note(seen.record, seen.offset, poll);
    if (facts.reader == kNoOperation) facts.reader = id;
    return std::nullopt;
  }

  void order_records() {
    for (uint32_t record = 0; record < facts_.size(); ++record)
      if (facts_[record].offset != kNoOffset) order_.push_back({facts_[record].offset, record});
    std::ranges::stable_sort(order_, {}, &Placement::offset);
    for (size_t rank = 1; rank < order_.size(); ++rank) {
      if (order_[rank - 1].offset != order_[rank].offset) continue;
      const uint32_t a = order_[rank - 1].record, b = order_[rank].record;
      Finding finding = collision(a, b);
      // A log that has lost records gives their offsets to others.
      if (finding.variant != kOffsetReused || !found_.has(kLost)) found_.add(std::move(finding));
      facts_[a].is_blamed = facts_[b].is_blamed = true;
    }
  }

  // Whether an acknowledged record gave way to another for good.
  bool was_replaced(uint32_t old, uint32_t by) const {
    return is_acknowledged(old) && facts_[by].reader != kNoOperation &&
           (is_unread(old) || history_[facts_[old].last].return_position() < facts_[by].known);
  }

  Finding collision(uint32_t a, uint32_t b) const {
    if (was_replaced(b, a)) std::swap(a, b);
    const Facts &one = facts_[a], &other = facts_[b];
    const std::string second = message_text(log_.records[b].value);
    if (was_replaced(a, b))
      return lost(a, fmt::format("{} read {} there", who(history_[other.reader]), second),
                  {other.reader, log_.records[b].append});
    if (one.reader != kNoOperation && other.reader != kNoOperation &&
        history_[one.reader].node() != history_[other.reader].node())
      return found(kDivergence, "replica divergence",
                   fmt::format("{} read {}, but {} read {} there", who(history_[one.reader]),
                               named(a), who(history_[other.reader]), second),
                   {one.reader, other.reader});
    return found(
        kOffsetReused, "two records at one offset",
        fmt::format("{} was given {}, and {} was given {} at the same offset",
                    who(history_[one.first]), named(a), who(history_[other.first]), second),
        {one.first, other.first});
  }

  // A record that was read once is lost too, if the final polls pass it and none returns it.
  void check_final_polls() {
    if (final_polls_.empty()) return;
    std::vector<Placement> absent;
    for (const Placement& placed : order_)
      if (is_acknowledged(placed.record) && !facts_[placed.record].is_kept &&
          facts_[placed.record].last < final_polls_.front().id)
        absent.push_back(placed);
    for (const Poll& poll : final_polls_) {
      auto next = std::ranges::lower_bound(absent, poll.from, {}, &Placement::offset);
      for (const Placement& seen : log_.results_of(poll))
        for (; next != absent.end() && next->offset < seen.offset; ++next) {
          if (std::exchange(facts_[next->record].is_blamed, true)) continue;
          found_.add(lost(
              next->record,
              fmt::format("no final poll returned it{}: {}",
                          absent.size() > 1 ? fmt::format(" or {} more", absent.size() - 1) : "",
                          skip_text(poll, seen.offset)),
              {facts_[next->record].reader, poll.id}));
        }
    }
  }

  std::string skip_text(const Poll& poll, int64_t went_to) const {
    return fmt::format("{} skipped it and went on to offset {}", who(history_[poll.id]), went_to);
  }

  Finding skipped(uint32_t record, const Poll& poll, int64_t went_to) const {
    const std::string skip = skip_text(poll, went_to);
    if (is_unread(record)) return lost(record, "nobody read it: " + skip, {poll.id, poll.previous});
    return found(kSkipped, "skipped record",
                 fmt::format("{} was given {}, but {}", who(history_[facts_[record].first]),
                             named(record), skip),
                 {facts_[record].first, facts_[record].reader, poll.id, poll.previous});
  }

  void check_polls() {
    for (const Poll& poll : log_.polls) {
      int64_t least = poll.from;  // of the next record
      auto expected = std::ranges::lower_bound(order_, least, {}, &Placement::offset);
      for (const Placement& seen : log_.results_of(poll)) {
        if (seen.offset < least) {
          found_.add(
              found(kReordered, "reordered records",
                    fmt::format("{} expected offset {} or later, but read record {} at offset {}",
                                who(history_[poll.id]), least,
                                message_text(log_.records[seen.record].value), seen.offset),
                    {poll.id, poll.previous}));
          continue;
        }
        if (expected != order_.end() && expected->offset < seen.offset) {
          expected = std::ranges::lower_bound(order_, seen.offset, {}, &Placement::offset);
          if (least != kNoOffset)
            found_.add(skipped(std::prev(expected)->record, poll, seen.offset));
        }
        if (expected != order_.end() && expected->offset == seen.offset) {
          // Only a duplicate, aborted or unwritten record can stand in another's place here.
          if (expected->record != seen.record)
            found_.add(skipped(expected->record, poll, seen.offset));
          ++expected;
        }
        least = seen.offset == INT64_MAX ? seen.offset : seen.offset + 1;
      }
    }
  }

  // A kafka history does not say where a consumer began, but together they must not pass a record.
  void check_passed_records() {
    if (logs_.form != LogForm::kKafka || is_truncated(history_.header())) return;
    std::optional<uint32_t> unread;
    for (const Placement& placed : order_) {
      const uint32_t reader = facts_[placed.record].reader;
      if (unread && reader != kNoOperation)
        return found_.add(lost(*unread,
                               fmt::format("nobody read it, although {} read offset {}",
                                           who(history_[reader]), placed.offset),
                               {reader}));
      if (!unread && is_unread(placed.record)) unread = placed.record;
    }
  }

  void check_append_order() {
    // For each process, or for all as one: of the records with higher offsets, the first known.
    std::unordered_map<int64_t, uint32_t> earliest;
    const bool by_process = logs_.form == LogForm::kKafka;
    for (auto placed = order_.rbegin(); placed != order_.rend(); ++placed) {
      if (by_process && !is_acknowledged(placed->record)) continue;
      const Operation append = history_[log_.records[placed->record].append];
      uint32_t& later =
          earliest.try_emplace(by_process ? append.process().id : 0, placed->record).first->second;
      if (facts_[later].known < append.invoke_position())
        return found_.add(found(kReordered, "reordered records",
                                fmt::format("{} appended {} after {} was already in the log",
                                            who(append), named(placed->record), named(later)),
                                {facts_[later].first, log_.records[placed->record].append,
                                 facts_[placed->record].first}));
      if (facts_[placed->record].known < facts_[later].known) later = placed->record;
    }
  }

  // From when on a poll must find it.
  Position visible_from(uint32_t record, bool linearizable) const {
    if (linearizable) return facts_[record].known;
    const uint32_t append = log_.records[record].append;
    return append != kNoOperation && history_[append].type() == OpType::kOk
               ? history_[append].return_position()
               : kOpen;
  }

  void check_empty_polls() {
    if (!sees_acknowledged_writes(claimed::read(history_.header().raw))) return;
    const bool linearizable = claimed::linearizable_reads(history_.header());
    std::vector<uint32_t> earliest(order_.size());  // of the records from each rank on
    for (size_t rank = order_.size(); rank-- > 0;) {
      earliest[rank] = order_[rank].record;
      if (rank + 1 < order_.size() && visible_from(earliest[rank + 1], linearizable) <
                                          visible_from(earliest[rank], linearizable))
        earliest[rank] = earliest[rank + 1];
    }
    for (const Poll& poll : log_.polls) {
      if (poll.count > 0) continue;
      const auto next = std::ranges::lower_bound(order_, poll.from, {}, &Placement::offset);
      if (next == order_.end()) continue;
      const uint32_t record = earliest[next - order_.begin()];
      if (visible_from(record, linearizable) > history_[poll.id].invoke_position()) continue;
      const std::string nothing = fmt::format("{} later found nothing from offset {} on",
                                              who(history_[poll.id]), poll.from);
      if (is_unreachable(record)) {
        found_.add(lost(record, nothing, {poll.id}));
      } else {
        found_.add(found(kStale, "stale poll",
                         fmt::format("{} was given {}, but {}", who(history_[facts_[record].first]),
                                     named(record), nothing),
                         {facts_[record].first, poll.id}));
      }
    }
  }

  // Whether the final polls were still waiting for an acknowledged record when the history ended.
  bool is_unreachable(uint32_t record) const {
    const Facts& facts = facts_[record];
    if (final_polls_.empty() || !is_acknowledged(record) || facts.offset <= final_reach_)
      return false;
    const Poll& last = final_polls_.back();
    return last.count == 0 && last.from <= facts.offset &&
           history_[last.id].invoke_position() > facts.known;
  }

  // A node whose last poll returned records may have more, while another one lags.
  bool every_node_waits() const {
    std::unordered_map<Symbol, bool> waits;
    for (const Poll& poll : final_polls_) waits[history_[poll.id].node()] = poll.count == 0;
    return std::ranges::all_of(waits, [](const auto& node) { return node.second; });
  }

  const History& history_;
  const Logs& logs_;
  const LogEvents& log_;
  std::vector<Facts> facts_;      // by record
  std::vector<Placement> order_;  // by offset
  MessageFindings found_;
  std::vector<Poll> final_polls_;
  int64_t final_reach_ = kNoOffset;  // the highest offset that they returned
};

bool is_unread_since_rewind(const LogEvents& log) {
  return log.rewind != kNoOperation && !log.polls.empty() && log.polls.back().id < log.rewind;
}

void describe_logs(const History& history, const LogTotals& totals, Verdict& verdict) {
  verdict.counts.insert(verdict.counts.end(), {{"records acknowledged", totals.acknowledged},
                                               {"records read", totals.read},
                                               {"polls", totals.polls}});
  if (log_form_of(history) == LogForm::kAssay && !claimed::read.stated(history.header().raw))
    verdict.facts.emplace_back(
        fact::kConvention,
        R"(polls are linearizable; a header with "claims":{"read":"stale"} lets them lag)");
}

void conclude_logs(const History& history, const Logs& logs, const LogTotals& totals,
                   Verdict& verdict) {
  if (log_form_of(history) == LogForm::kAssay && !totals.has_final_polls)
    verdict.facts.emplace_back(
        fact::kConvention,
        R"(no poll has "phase":"final", so a record that was read once counts as kept)");
  const auto records_were = [](int64_t count) {
    return counted(count, "acknowledged record was", "acknowledged records were");
  };
  if (totals.unreachable > 0 && ended_early(history).empty()) {
    const std::string missing = records_were(totals.unreachable) + " missing in the end";
    verdict.progress = Progress::kBlocked;
    verdict.reason =
        fmt::format("{}: the final polls asked in vain for {}", missing, totals.first_unreachable);
    verdict.facts.emplace_back(fact::kMissing, missing);
    verdict.facts.emplace_back(
        fact::kRemedy, "check the store's logs for whether its nodes lost them or still lag");
  } else if (totals.read == 0 && logs.polled_after_append) {
    nothing_judged(
        records_were(totals.acknowledged) + " returned by no poll", "records that were read",
        "check whether the store lost them, and which logs the polls asked for", verdict);
  } else if (totals.read == 0) {
    nothing_judged("no poll returned a record", "records that were read", "poll after the appends",
                   verdict);
  } else if (totals.unchecked > 0) {
    verdict.safety = Safety::kUnknown;
    verdict.reason =
        fmt::format("{} not checked, because no {}poll returned {}", records_were(totals.unchecked),
                    totals.has_final_polls ? "final " : "", totals.first_unchecked);
    verdict.facts.emplace_back(
        fact::kRemedy,
        "after the last append, poll each log from its start to its end on each node");
  } else if (const auto log = std::ranges::find_if(logs.logs, is_unread_since_rewind);
             log != logs.logs.end()) {
    verdict.safety = Safety::kUnknown;
    verdict.reason = fmt::format(
        "after a consumer went back to the beginning of {}, no poll returned its records again",
        log->key.text());
    verdict.facts.emplace_back(fact::kRemedy,
                               "check whether the store lost them, or poll for longer");
  } else if (logs.transactions > 0) {
    verdict.safety = Safety::kUnknown;
    verdict.reason = fmt::format(
        "each log is consistent, but Assay has no model for the atomicity and isolation of {}",
        counted(logs.transactions, "transaction", "transactions"));
    verdict.facts.emplace_back(fact::kRemedy, "check those with a program: `--model ./FILE`");
  } else {
    verdict.reason = fmt::format("all readers saw one sequence of {}, and none was lost",
                                 counted(totals.read, "record", "records"));
  }
}

class LogChecker : public Checker {
 public:
  std::string_view name() const override { return "log"; }
  std::string_view summary() const override {
    return "a log has each acknowledged record once, in order, and at one offset for all readers";
  }
  bool applies(const History& history) const override {
    return invariant_model_of(history) == InvariantModel::kLog ||
           log_form_of(history) == LogForm::kAssay;
  }
  Result<void> accepts(const History& history) const override { return validate_logs(history); }

  Verdict check(const History& history, const Budget& budget) const override {
    Verdict verdict{.name = "log"};
    budget.on_phase(CheckPhase::kDeciding);
    const Logs logs = std::move(*read_logs(history));
    Findings findings(history, verdict, "log");
    LogTotals totals{.has_final_polls = logs.has_final_polls};
    for (const LogEvents& log : logs.logs) {
      if (is_out_of_time(budget, verdict)) break;
      LogCheck(history, logs, log).run(totals).report(history, log.key, findings, verdict);
    }
    budget.on_phase(findings.size() > 0 ? CheckPhase::kRefuted : CheckPhase::kDecided);
    findings.conclude();
    verdict.counts = {{"logs", std::ssize(logs.logs)}};
    describe_logs(history, totals, verdict);
    conclude_beside_violations(verdict,
                               [&](Verdict& rest) { conclude_logs(history, logs, totals, rest); });
    return verdict;
  }

  bool refutes(const History& prefix, const Budget& budget) const override {
    return log_form_of(prefix) == LogForm::kAssay &&
           check(prefix, budget).safety == Safety::kInvalid;
  }
};

}  // namespace
}  // namespace assay::messaging

namespace assay {

const Checker& log_checker() {
  static const messaging::LogChecker checker;
  return checker;
}

}  // namespace assay
