// How far a Jepsen or Maelstrom test got, according to its jepsen.log.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace assay {

class JepsenEnding {
 public:
  void note(std::string_view line);  // in order; lines of operations may be left out

  bool has_begun() const { return has_begun_; }
  bool ran_to_its_end() const { return ran_to_its_end_; }  // the analysis may still have failed
  // The crash or the signal that ended it; empty if the log shows neither.
  std::string cause() const;
  const std::string& last_error() const { return last_error_; }

 private:
  bool has_begun_ = false, ran_to_its_end_ = false, was_signalled_ = false;
  std::optional<std::string> exception_;
  std::string last_error_;
};

}  // namespace assay
