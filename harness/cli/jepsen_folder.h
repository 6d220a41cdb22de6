// A Jepsen run folder as the argument of `assay check`: the options that it supplies, and how the
// verdict that it recorded compares with ours.
#pragma once

#include <string>
#include <vector>

#include "checkers/foreign/checking.h"
#include "checkers/formats/jepsen_run.h"

namespace assay {

class JepsenFolder {
 public:
  // `history` is the file in it to check. The user's conventions come before the folder's.
  JepsenFolder(const std::string& folder, std::string history, Conventions conventions);

  const Conventions& conventions() const { return conventions_; }
  const std::vector<std::string>& warnings() const { return run_.warnings; }
  // What came from the folder, and from where: "--model g-set, from the workload in jepsen.log".
  std::vector<std::string> settings(const History& history) const;
  // "valid", or "invalid (stats; workload valid)"; empty if there is none.
  std::string recorded_verdict() const;
  std::optional<bool> agrees_with(Word word) const;  // nothing: there is no recorded verdict

  Value to_value(const History& history, Word word) const;

 private:
  void take_ending(const std::string& folder);

  JepsenRun run_;
  std::string history_;
  Conventions conventions_;
  std::vector<std::string> settings_;
};

}  // namespace assay
