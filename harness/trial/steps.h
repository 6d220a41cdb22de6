// Steps: the situations of a trial, one function each, and what is said of them.
#pragma once

#include <string>

#include "harness/trial/rig.h"
#include "harness/trial/trial.h"

namespace assay::trial {

// How a completion is told: "ok 1", "info (timeout: …)" (trial_text.cc).
std::string words(const Op& op);

class Steps : public Rig {
 public:
  Steps(Plan& plan, const RunFolder& folder, Console& console);

  void try_all();
  TrialResult take_result();

 private:
  // What the client answers while all is well (answer_steps.cc).
  void absent_key();
  void write_then_read();
  void odd_values();
  void wide_integers();
  void cas();
  void guarded_write();
  // The optional operations (operation_steps.cc).
  void no_op_write();
  void deletion();
  void listing();
  void bulk_load();
  void views();
  void transaction();
  void multi_step_transactions();
  void multi_step_transaction(Symbol what);
  void api_calls();
  void leasing();
  void log_calls();
  void queue_calls();
  // Repeats a successful operation until its result is the awaited one, or the time is up.
  Op ask_until(const Op& op, const std::function<bool(const Value&)>& is_it, Nanos span);
  void watching();
  void compaction(int64_t revision);
  void node_status();
  void node_hash();
  // Several sessions, and the cost (session_steps.cc).
  void concurrent_sessions();
  void stuck_session();
  void client_cost();
  // Records a wrong step unless the operation is ok.
  bool succeeded(const std::string& name, const Op& done);
  void expect(const std::string& name, const Value& wanted, const Value& found, const std::string& fix);
  // The change that faults interrupt (probe_steps.cc).
  void choose_own_probe();
  bool finds_own_probe(const std::string& workload);
  bool can_change() const { return own_probe_ || serves(f::write); }
  void prepare_key(const std::string& key);
  Op change_of(const std::string& key) const;
  Op look_at(const std::string& key) const;
  bool shows_change(const std::string& key, Nanos span);
  // What it answers under faults (fault_steps.cc).
  void client_under_faults();
  void answer_lost();
  void stands_still();
  void killed_in_the_middle();
  void connection_refused();
  void started_again();
  const NodeInfo& victim_of(const OwnFault& fault);
  void action(const OwnFault& action);
  void own_faults();
  void listed_workloads();
  void try_workload(const std::string& step);
  std::optional<History> record_alone(const std::string& step);  // none: a step has failed
  void membership();
  void leadership();

  // What certainly did nothing must be said to have failed.
  void mismatched(const std::string& name, const Op& done, Symbol cls);
  struct LostResponse {
    Op done;
    bool timed_out = false;  // by our deadline
    bool took_effect = false;
    bool was_repeated = false;  // as its key shows
    int connections = 0;
  };
  void lose_each_response(const std::string& step, Symbol what);
  // Nothing if there was no such response, or a step has been recorded.
  std::optional<LostResponse> lose_response(const std::string& step, Symbol what, int passed);
  void judge_lost(const std::string& step, const LostResponse& lost);
  void judge_ok(const std::string& step, const Op& done, const char* although, const char* fix);
  bool routes() const;
  bool retries() const;

  void add(const std::string& name, Grade grade, std::string seen, std::string mend = "");
  void note_error(const std::string& situation, const Op& completion, bool ours = false);
  // Whatever the situation, a client that breaks its protocol is named first.
  bool lied(const std::string& name, const Op& op);
  // The completion, of an operation with this argument.
  const Op& asked(const Op& completion, const Value& argument);
  void report_crash(const Crash& crash);
  void give_up() { hopeless_ = true; }

  struct OwnProbe {
    Op change;
    Value unchanged;  // what a look at a new key returns
    std::string changed_key;
  };
  std::optional<OwnProbe> own_probe_;  // for a store without reads and writes
  Value asked_value_;
  bool hopeless_ = false;
  bool fails_over_ = false;  // the server is killed as a response is lost
  bool reads_before_writing_ = false;  // so a write to a silent server may definitely fail
};

}  // namespace assay::trial
