// Workloads of a store's own operations (docs/own-workloads.md): Jepsen's stock ones, and programs.
#pragma once

#include <functional>
#include <span>

#include "checkers/history/own_calls.h"
#include "checkers/program/workload_program.h"
#include "workloads/workload.h"

namespace assay {

struct CompletedCall {
  Op invocation, completion;
};

struct DrawRequest {
  Symbol key;
  int64_t index;  // among the key's operations; the first has 1
  Rng& rng;
  std::span<const CompletedCall> earlier;  // of the client that will send it, on this key
};

struct OwnWorkloadDesign {
  std::string name, summary;
  std::vector<Symbol> ops;  // that clients get
  // Some of a key's operations, from the requested one on. Only one, if it depends on `earlier`.
  std::function<Result<std::vector<Op>>(const DrawRequest&)> draw;
  std::function<Op(Symbol key)> look;  // for final reads and probes
  bool keeps_keys = false;             // instead of retiring them
  bool reads_show_changes = false;     // so its check notices a lost write and a stale read
  std::string checker;                 // empty: the program checks
  Value::Object header;                // what that checker needs
  std::shared_ptr<WorkloadProgram> program;
  Nanos key_life = {};  // the longest time to live, which the final reads wait for
};

class OwnWorkload final : public Workload {
 public:
  explicit OwnWorkload(OwnWorkloadDesign design) : design_(std::move(design)) {}

  const OwnWorkloadDesign& design() const { return design_; }
  Op look_at(Symbol key) const;

  std::string_view name() const override { return design_.name; }
  std::string_view summary() const override { return design_.summary; }
  std::vector<Symbol> ops() const override { return design_.ops; }
  std::vector<std::string> invariants() const override { return {"workload"}; }
  bool has_own_calls() const override { return true; }
  Value header() const override;
  bool contends(const std::map<std::string, std::string>&) const override { return false; }
  Result<std::unique_ptr<WorkloadRun>> start(const WorkloadOptions& options) const override;

 private:
  OwnWorkloadDesign design_;
};

std::vector<OwnWorkloadDesign> stock_workloads(Replicas replicas = Replicas::kCurrent);

// One of the calls observes. The program is not asked before the first operation is drawn.
OwnWorkloadDesign program_workload(const std::string& name, const std::vector<OwnCall>& calls,
                                   const std::shared_ptr<WorkloadProgram>& program);

}  // namespace assay
