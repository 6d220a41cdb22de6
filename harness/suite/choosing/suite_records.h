// Records: what a suite has begun, and what came of it. It keeps running totals, so that choosing
// the next run costs little however many came before it. No I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/suite/suite.h"
#include "results/assessment/ledger.h"

namespace assay {

// An attempt with a violation or a harness failure.
struct Trouble {
  PlannedRun run;  // with the spec that ran
  RunEvidence evidence;
};

class Records {
 public:
  explicit Records(KnownFailures known) : known_(std::move(known)) {}

  // A run that has begun is running until it ends or is stopped.
  void begin(PlannedRun run);
  void stop(const std::string& id);
  void end(CertificateCell record);
  // After what earlier sessions left. What stopped a run or broke the harness may be gone now.
  void resume();

  const CertificateCell* find(const std::string& id) const;  // nullptr unless it has run
  const PlannedRun* begun(const std::string& id) const;
  const std::set<std::string>& running() const { return running_; }
  bool was_stopped(const std::string& id) const { return stopped_.contains(id); }
  bool is_taken(const std::string& id) const;  // it has run, runs, or was stopped
  const std::vector<std::string>& ids(RunSource source) const { return ids_[source]; }  // begun

  int harness_failures(const std::string& id) const;
  bool has_new_failure() const { return has_new_failure_; }
  // No run of the target has sent a request, and one has failed so often.
  int failed_starts() const;
  // The first few of each kind, in the order in which they ended.
  const std::vector<Trouble>& troubles() const { return troubles_; }
  const std::vector<Failure>& failures() const;  // the new ones of the latest runs
  const CoveredSpaces& spaces() const { return spaces_; }
  const ItemSet& tested() const { return tested_; }  // by runs that count and left nothing open

  // How long a run should take, by its plan and by how long the others have taken.
  Nanos expected(const PlannedRun& run) const;
  Nanos cluster_time() const { return cluster_time_; }
  Nanos diagnosis_time() const;     // the part of it, with what the running reruns should take
  Nanos cpu_time(RunSource) const;  // likewise
  int64_t best_rate() const { return best_rate_; }  // of operations that the store has served

  std::vector<CertificateCell> take_all() { return ledger_.take_all(); }

 private:
  void add_to_totals(const PlannedRun& run, const CertificateCell& record);
  void note_trouble(const PlannedRun& run, const RunEvidence& evidence);

  KnownFailures known_;
  Ledger ledger_;
  std::map<std::string, PlannedRun> begun_;
  mutable std::map<RunSource, std::vector<std::string>> ids_;
  std::set<std::string> running_, stopped_;
  std::map<std::string, int> harness_failures_;
  bool has_started_ = false, has_new_failure_ = false;
  std::vector<Trouble> troubles_;
  std::map<std::string, int> trouble_kinds_;
  std::vector<RunEvidence> latest_;
  mutable std::optional<std::vector<Failure>> failures_;
  CoveredSpaces spaces_;
  ItemSet tested_;
  Nanos cluster_time_, diagnosis_time_, planned_time_;
  std::map<RunSource, Nanos> cpu_times_;
  int64_t best_rate_ = 0;
};

}  // namespace assay
