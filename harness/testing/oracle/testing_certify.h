// Gives a model store a whole certificate, in this process and in virtual time.
#pragma once

#include <functional>

#include "harness/suite/executing/attempt.h"
#include "harness/testing/oracle/model_target.h"
#include "results/assessment/certificate.h"

namespace assay::oracle {

struct FinishedRun {
  Verdict verdict;
  Nanos duration;
  bool was_interrupted = false;
  std::string test_case;
  TestSpec spec;  // as it ran
};

// The suite dies during one of its runs, and is then resumed.
struct Death {
  int run = 1;
  int history_percent = 100;  // that was stored; the verdict follows only the whole
};

// What the user adds to the profile and the command line.
struct Asked {
  std::string members;
  Nanos max_time = kNever;
  KnownFailures known;
  std::vector<std::string> cases;                   // they come first
  bool replace_basic = false;                       // the test case that every profile has
  std::vector<FinishedRun>* runs = nullptr;         // receives them, in order
  std::function<bool(const TestCase&)> is_vacuous;  // whatever its history shows
  std::function<bool(const TestCase&)> is_invalid;  // likewise
  std::optional<Death> death;
  bool explores = false;
};

// Truth::signal_at is Ctrl-C, or else the end of `max_time` if there is one.
Result<Certificate> certify_model(const Design& design, uint64_t seed, Truth& truth,
                                  const Asked& asked = {});

}  // namespace assay::oracle
