// A model store's lists, view and backups, all made from the record of what it has committed. It
// uses no code of the checkers.
#pragma once

#include <map>
#include <set>

#include "checkers/base/rng.h"
#include "checkers/history/op.h"
#include "harness/testing/oracle/design.h"
#include "targets/api/loop.h"

namespace assay::oracle {

class ModelCopies {
 public:
  ModelCopies(const Copies& design, Loop& loop, Rng rng)
      : design_(design), loop_(loop), rng_(rng) {}

  void commit(const Op& op);
  void note_request(const Op& op) { has_final_reads_ |= op.extra["phase"] == Value("final"); }
  int64_t size() const { return std::ssize(keys_); }
  bool has_lost(std::string_view key) const;
  bool has_returned(std::string_view key) const;
  Value rows(const Op& list_or_view) const;

  // As it ends. It has taken Copies::backup_time.
  void back_up(int number);
  // Forgets all keys, and returns the writes that bring those of the backup back.
  std::vector<Op> restore(int number);

 private:
  using Versions = std::map<Nanos, Value>;

  const Copies design_;
  Loop& loop_;
  Rng rng_;
  std::map<std::string, Versions, std::less<>> keys_;
  std::vector<std::string> workload_keys_;  // oldest first
  std::map<int, std::vector<Op>> backups_;
  std::set<std::string> swapped_;  // by their last change
  bool has_final_reads_ = false, has_forgotten_ = false, is_restored_ = false;
};

}  // namespace assay::oracle
