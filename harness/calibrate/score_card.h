// The score card of a calibration: which planted bugs a profile found, and how fast.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "results/assessment/tally.h"

namespace assay {

// An entry of `assay-raft-planted --list-bugs`.
struct PlantedBug {
  std::string name;
  std::string bug_class;
  Value row;
  std::string summary;
};

// A test case that was invalid or blocked.
struct Detection {
  std::string test_case;
  std::string verdict;
  std::string witness;
  std::string run_folder;  // relative to the calibration's folder
  Nanos after;             // since the start of the suite
  std::vector<std::string> checkers;
  bool client_visible = false;  // client operations alone showed it
};

// Fills in `checkers` and `client_visible` from the run's verdict.
void attribute_detection(const Verdict& run, Detection& detection);

// What the suite made of one build of the store.
struct StoreScore {
  PlantedBug bug;
  std::vector<Detection> detections;  // earliest first
  FailureTally tally;                 // of its test cases
};

struct ScoreCard {
  std::string profile;
  uint64_t seed = 0;
  std::string host;
  std::vector<StoreScore> bugs;
  StoreScore correct_store;  // its detections are false alarms; no test cases if it was not run
  size_t pending = 0;        // stores that have not been tested yet
  bool simulated = false;
  std::vector<std::string> not_simulated;  // bugs in code that the simulator replaces
  bool likely = false;                     // each bug met only its likely runs
};

Value score_card_to_value(const ScoreCard& card);
std::string score_card_markdown(const ScoreCard& card);

}  // namespace assay
