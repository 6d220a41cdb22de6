// readable: some node returns each key that the final reads ask for. The checkers of values see
// only the reads that succeeded, so to them an unreadable key is no lost write. A key that a node
// rejects for good while it returns others is lost or corrupt; anything less may be an outage.
#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/cluster/audit.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/shortfall.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/rules.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/anomalies.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

class Readable : public Checker {
 public:
  std::string_view name() const override { return "readable"; }
  std::string_view summary() const override {
    return "some node returns each key that the final reads ask for";
  }
  bool applies(const History& history) const override {
    if (!records_recovery_check(history.header())) return false;
    for (size_t id = history.size(); id-- > 0;)
      if (phase_of(history[id]) == "final") return !is_queue_call(history[id].f());
    return false;
  }
  Verdict check(const History& history, const Budget&) const override {
    const FinalReadAudit finals(history);
    if (finals.keys == 0)
      return {.name = "readable", .safety = Safety::kVacuous, .reason = "no final read completed"};
    std::set<std::string_view> unread;
    for (const Unserved& one : finals.unread)
      if (!one.served_elsewhere) unread.insert(one.kind.text());
    const std::string asked = counted(finals.keys, "key", "keys");
    Verdict verdict{.name = "readable",
                    .progress = Progress::kOk,
                    .reason = fmt::format("the final reads of {} were answered", asked),
                    .counts = {{"keys", finals.keys}, {"unreadable keys", unread.size()}}};
    if (unread.empty()) return verdict;
    const std::string text = fmt::format("no node returned {} of {} in the final reads, such as {}",
                                         unread.size(), asked, *unread.begin());
    const std::optional<Operation> rejected = rejected_read(history, finals);
    report_unmet(history,
                 apart_from_crashed_peers(history, cluster_timeline(history), {}, finals.end),
                 {.what = text,
                  .begin = finals.progress,
                  .end = finals.end,
                  .headroom = rejected ? Headroom::kCpuAndDisk : Headroom::kUnproven},
                 audit_time_of(history.header()), verdict);
    if (rejected && verdict.progress == Progress::kBlocked) {
      const std::string why =
          fmt::format("{}; {} returned other keys, and kept rejecting {} ({}: {:.200})", text,
                      rejected->node().text(), final_read_subject(*rejected).text(),
                      rejected->error_class().text(), rejected->error_text());
      const size_t id = rejected->id();
      return {.name = "readable",
              .safety = Safety::kInvalid,
              .reason = why,
              .counts = verdict.counts,
              .witness = Witness{{id}, {why}},
              .anomalies = {anomaly_of(history, {&id, 1}, anomaly_variant::kLostWrite)}};
    }
    // Otherwise the store is down, whatever became of its data.
    if (finals.ok > 0)
      for (Anomaly& anomaly : verdict.anomalies) anomaly.variant = anomaly_variant::kRead;
    return verdict;
  }
};

}  // namespace

const Checker& readable_checker() {
  static const Readable checker;
  return checker;
}

}  // namespace assay
