// CodeSites: breakpoints in the store's functions. The first hit of a function gives code coverage.
// With stalls, breakpoints are also set around its locks, and are set again after each hit.
//
// What is known about a file outlives its processes, so a SIGKILL loses nothing.
#pragma once

#include <set>

#include "checkers/history/code_events.h"
#include "targets/agent/code/program_code.h"
#include "targets/agent/trace/stall_policy.h"
#include "targets/agent/trace/tracer.h"

namespace assay::agent {

struct InstrumentedFile {
  struct Site {
    const CodeFunction* function;
    bool is_set = false;
    bool was_hit = false;
    bool stalls = false;
    SiteHistory history = {};
  };

  ProgramCode code;
  std::map<uint64_t, Site> sites;  // by address
  bool has_run = false;            // with breakpoints
};

class CodeSites final : public Instrument {
 public:
  CodeSites(PollLoop& loop, const Tracer& tracer, std::function<void(const ThreadStall&)> stalled)
      : loop_(loop), tracer_(tracer), stalled_(std::move(stalled)) {}

  // Both come before the first process, and take patterns as matches_any() does. Without any, the
  // files are the programs that the daemon's own process executes, and all sites stall.
  void choose_files(const std::string& patterns) { file_patterns_ = patterns; }
  void enable_stalls(const std::string& patterns);

  StallPolicy& policy() { return policy_.value(); }
  void note_covered(const std::set<std::string>& functions);  // they stall less often
  std::string describe() const;                               // what can stall, or why nothing can
  void set_rested_breakpoints();                              // as far as the policy allows
  CodeCoverage coverage() const;
  // Of all programs and libraries that have run; null if some ran untraced.
  const std::set<std::string>* file_names() const {
    return saw_all_files_ ? &file_names_ : nullptr;
  }

  bool executed(TracedProcess& process) override;
  std::optional<Hit> trapped(TracedProcess& process, uint64_t address) override;

 private:
  InstrumentedFile* load(const std::string& path, const std::string& location);
  InstrumentedFile* program_of(const TracedProcess& process);
  void instrument(TracedProcess& process);
  bool is_aimed_at(const CodeFunction& function) const;
  void set_breakpoint(InstrumentedFile& file, uint64_t address, bool is_set) const;
  void tick();
  Nanos hit(InstrumentedFile& file, uint64_t address);

  PollLoop& loop_;
  const Tracer& tracer_;
  std::function<void(const ThreadStall&)> stalled_;
  std::string file_patterns_, aim_;
  std::optional<StallPolicy> policy_;
  std::multimap<double, std::pair<InstrumentedFile*, uint64_t>> rested_;  // sites, the rarest first
  std::set<std::string> covered_;
  // By device, inode and time of change; null if it has no functions.
  std::map<std::tuple<uint64_t, uint64_t, int64_t>, std::unique_ptr<InstrumentedFile>> files_;
  std::string obstacle_;
  std::set<std::string> file_names_;
  bool saw_all_files_ = true;
};

}  // namespace assay::agent
