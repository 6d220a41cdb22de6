// Checking a recorded history: what `assay check` and the end of every run share.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/history/history.h"
#include "checkers/history/history_io.h"
#include "checkers/linearizable/proof.h"
#include "checkers/foreign/original_check.h"

namespace assay {

// What `assay check` may say over the history's own header.
struct Conventions {
  std::optional<std::string> model;
  std::optional<Value> initial;
  std::optional<bool> failed_cas_observes;
  std::optional<bool> null_read_is_value;
  std::optional<std::string> key;     // only this one
  std::optional<std::string> key_field;  // for a program: see input_keys.h
  std::vector<std::string> checkers;  // empty: the header's, else all that apply
  HistoryFormat format = HistoryFormat::kGuess;
  std::optional<bool> independent;    // are values [key value]? as in ReadOptions
  std::optional<EventOrder> order;    // none: lines, but unknown if the times give another verdict
  std::vector<std::pair<std::string, std::string>> renames;  // as in ReadOptions
  std::string mapping;                                       // as in ReadOptions
  std::vector<std::string> consistency_models;  // of transactions
  std::vector<std::string> default_consistency_models;  // the same, but no error for other histories
  std::vector<std::string> anomalies;           // prohibited beside those of the models
  bool initial_is_unknown = false;    // so a violation that depends on it is not proven
  bool has_no_operations = false;     // so the file is not read
  std::string unfinished;             // both as in checkers/history/unfinished.h
  bool is_truncated = false;
  OriginalCheck original;             // where the user names no model
  std::optional<int64_t> total_amount;  // of a bank
  bool negative_balances = false;       // a bank allows them
  bool prove = false;                 // keep the orders behind what is valid
  WorkloadProgram* program = nullptr;  // in place of a model; its failure is an error
};

struct CheckLimits {
  Nanos time = seconds(60);
  bool time_grows = true;  // `time` is then only the minimum: see time_for()
  bool time_includes_reading = false;
  uint64_t memory_bytes = 0;  // 0: 80 % of RAM
  int jobs = 0;               // 0: as many as CPUs
  bool explains = true;       // as in Budget
  const std::atomic<bool>* interrupted = nullptr;
  std::function<void(Nanos)> has_read;  // called before checking, with the time allowed for it
  std::function<void()> refuted;   // called once the history is known to be invalid

  Nanos time_for(int64_t operations) const;
};

struct Checked {
  History history;
  Verdict verdict;
  Proof proof;  // where one was asked for
  Nanos read_time;
  Nanos check_time;
  std::optional<Nanos> decide_time;  // the part of check_time between the model's CheckPhases
};

// Reads the file ("-": standard input) and checks it. Errors are those of the file (254).
Result<Checked> check_file(const std::string& path, const Conventions& conventions,
                           const CheckLimits& limits);

// 80 % of the memory of this machine.
uint64_t most_of_memory();

// "8G", "1.5 GB", "512MiB", "100000": bytes. Units are powers of 1,024, in any letter case.
Result<uint64_t> parse_size(const std::string& text);

}  // namespace assay
