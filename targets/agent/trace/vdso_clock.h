// VdsoClock: shifts the wall clock of traced processes, however they were built.
//
// Programs look up the kernel's clock functions in the vDSO as they start. At exec, stubs that add
// an offset go into its unused end, and its symbols are pointed at them. The kernel still compares
// absolute deadlines with the true time, so those are translated.
#pragma once

#include "targets/agent/trace/tracer.h"

namespace assay::agent {

class VdsoClock final : public Instrument {
 public:
  // `seen` gets the offset when a process first reads its clock after set_offset().
  VdsoClock(const Tracer& tracer, std::function<void(Nanos)> seen)
      : tracer_(tracer), seen_(std::move(seen)) {}

  void set_offset(Nanos offset);

  bool executed(TracedProcess& process) override;
  void forked(TracedProcess& child) override { publish(child); }
  std::optional<Hit> trapped(TracedProcess& process, uint64_t address) override;
  std::optional<ChangedArgument> calls(TracedProcess& process, pid_t thread) override;
  bool has_injected(const TracedProcess& process, uint64_t address) const override;

 private:
  void publish(const TracedProcess& process) const;

  const Tracer& tracer_;
  std::function<void(Nanos)> seen_;
  Nanos offset_;
  bool awaits_reader_ = false;
};

// Returns the address of the stubs.
Result<uint64_t> install_clock_stubs(const TracedProcess& process);

// For a process that is about to execute: from now on its tracer sees the system calls that take a
// time of the wall clock. Without a tracer they fail. False, with errno, if seccomp is refused.
bool trap_wall_clock_deadlines();

}  // namespace assay::agent
