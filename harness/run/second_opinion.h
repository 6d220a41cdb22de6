// Before a store is blamed for an outage, one worker of a failing node asks through a newly started
// client program, and then through the old one again. If only the old one fails, that goes into the
// history, and all programs are replaced. Once the load has ended, failed reads are repeated in the
// same way. On the Loop's thread.
#pragma once

#include <map>
#include <set>

#include "harness/run/recorder.h"
#include "targets/api/target.h"
#include "workloads/gen/generator.h"

namespace assay {

class SecondOpinion {
 public:
  // The references must outlive it. It asks once requests have failed for `outage_max`.
  SecondOpinion(Loop& loop, ClientPrograms& programs, Recorder& recorder, Nanos outage_max)
      : loop_(loop), programs_(programs), recorder_(recorder), outage_max_(outage_max) {}

  // Takes each completion of the usual client. True: the worker is to open another client.
  bool ends_session(Worker worker, const NodeInfo& node, const Op& completion);
  std::unique_ptr<Client> client_for(Worker worker, const NodeInfo& node);  // null: the usual one
  // A new program has been served, so a further fault or the run's end would leave the cause open.
  bool is_deciding() const;
  void note_fault();  // after which the old program may fail for another reason
  // Without faults, it asks sooner.
  void set_calm(bool is_calm) { patience_ = is_calm ? outage_max_ / 3 : outage_max_; }

  enum class Program : uint8_t { kOld, kNew };
  using Open = std::function<void(Worker, Program, ClientPrograms::Opened)>;
  // Takes each completion of the workload, also of a client that is held to its node.
  void note_completion(Worker worker, const NodeInfo& node, bool is_held, const Op& completion);
  // Asks about the reads that were still failing at the end.
  void repeat_failed_reads(const Open& open, Nanos timeout, const std::function<void()>& done);

 private:
  enum class Step : uint8_t { kIdle, kStarting, kAsksNew, kAsksOld };
  struct Inquiry {
    Step step = Step::kIdle;
    Symbol kind;
    Nanos began;
    std::unique_ptr<Client> program;  // until the worker takes it
    Worker worker = kNoWorker;
    int answers = 0;                // in this step
    bool was_refused = false;       // the new program, once
    bool has_failed_again = false;  // that worker, in the old program
  };
  struct FailedRead {
    Worker worker = kNoWorker;
    Op completion;  // the last
    Nanos since;
    int count = 0;
  };
  using Service = std::pair<int, Symbol>;  // a node and a kind of request

  void begin(const NodeInfo& node, Symbol kind);
  void give_up(Inquiry& inquiry);
  void take_new_answer(Inquiry& inquiry, const NodeInfo& node, const Op& completion);
  void take_old_failure(Worker worker, const NodeInfo& node, const Op& completion);
  void conclude(const NodeInfo& node, const Op& completion);
  void blame_client(const Op& completion, Symbol kind, Nanos since);
  void replace_programs();

  Loop& loop_;
  ClientPrograms& programs_;
  Recorder& recorder_;
  const Nanos outage_max_;
  Nanos patience_ = outage_max_;
  std::map<std::pair<int, bool>, FailedRead> failed_reads_;  // by node, and whether it was held
  std::map<int, Inquiry> inquiries_;                         // by node
  bool has_stuck_reader_ = false;
  Nanos next_start_;
  std::map<Service, Nanos> failing_since_;
  std::map<Service, Nanos> new_failed_at_;  // when the last program that failed too was started
  std::set<Worker> workers_, due_;          // all so far, and those whose session is to end
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
};

}  // namespace assay
