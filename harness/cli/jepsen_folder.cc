#include "harness/cli/jepsen_folder.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/models/registry.h"
#include "checkers/txn/isolation.h"

namespace assay {
namespace {

std::string_view validity_word(JepsenValidity validity) {
  constexpr std::string_view kWords[] = {"valid", "unknown", "invalid"};
  return kWords[static_cast<size_t>(validity)];
}

bool is_model_name(const std::string& name) {
  return (", " + model_names() + ",").find(", " + name + ",") != std::string::npos;
}

}  // namespace

JepsenFolder::JepsenFolder(const std::string& folder, std::string history, Conventions conventions)
    : run_(read_jepsen_run(folder)),
      history_(std::move(history)),
      conventions_(std::move(conventions)) {
  const auto from_log = [&](const std::string& option) {
    settings_.push_back(option + ", from jepsen.log");
  };
  take_ending(folder);
  if (!conventions_.model && conventions_.program == nullptr && conventions_.checkers.empty()) {
    const bool asks_the_same = !conventions_.key && conventions_.consistency_models.empty();
    conventions_.original = {
        .failed =
            asks_the_same && run_.verdict && run_.verdict->workload == JepsenValidity::kInvalid,
        .second_model = run_.second_model,
        .foreign_model = run_.foreign_model,
        .passed = run_.verdict && run_.verdict->workload == JepsenValidity::kValid,
        .is_unnamed = !run_.names_its_check,
        .hides_level = conventions_.consistency_models.empty() && conventions_.anomalies.empty() &&
                       run_.consistency_models.empty()};
  }
  conventions_.initial_is_unknown =
      !conventions_.initial && (run_.hides_initial || (!conventions_.unfinished.empty() &&
                                                       run_.model.empty() && !run_.initial));
  if (conventions_.consistency_models.empty())
    conventions_.default_consistency_models = run_.consistency_models;
  if (!conventions_.model && is_model_name(run_.model)) {
    conventions_.model = run_.model;
    settings_.push_back(fmt::format("--model {}, from {}", run_.model, run_.model_source));
  }
  if (!conventions_.original.second_model.empty())
    settings_.push_back(fmt::format("--model {} too, from results.edn", run_.second_model));
  if (!conventions_.independent && run_.has_independent_keys) conventions_.independent = true;
  if (!conventions_.initial && run_.initial) {
    conventions_.initial = run_.initial;
    from_log("--initial " + run_.initial->to_json());
  }
  if (!conventions_.total_amount && run_.total_amount) {
    conventions_.total_amount = run_.total_amount;
    from_log(fmt::format("--total-amount {}", *run_.total_amount));
  }
  if (!conventions_.negative_balances && run_.negative_balances) {
    conventions_.negative_balances = true;
    from_log("--allow-negative-balances");
  }
}

void JepsenFolder::take_ending(const std::string& folder) {
  std::error_code ignored;
  conventions_.has_no_operations = std::filesystem::file_size(history_, ignored) == 0;
  if (run_.verdict) return;
  const std::optional<JepsenLog> log = read_jepsen_log(folder);
  if (!log) return;
  std::string& why = conventions_.unfinished = log->ending.cause();
  // Jepsen writes the other files once the last operation has completed.
  const bool has_only_log =
      std::filesystem::path(history_).filename().string().starts_with("jepsen.log");
  if (!has_only_log || log->ending.ran_to_its_end()) return;
  if (log->has_operations && !log->ending.has_begun()) return;  // an excerpt
  conventions_.is_truncated = true;
  conventions_.has_no_operations = !log->has_operations;
  if (const std::string& error = log->ending.last_error(); why.empty())
    why =
        "jepsen.log ends before the test did" + (error.empty() ? "" : "; its last error: " + error);
  if (!log->has_operations) why = "no operation ran; " + why;
}

std::vector<std::string> JepsenFolder::settings(const History& history) const {
  std::vector<std::string> all = settings_;
  // Maelstrom prints them for every workload.
  if (const auto& models = conventions_.default_consistency_models;
      !models.empty() && txn_model_of(history))
    all.push_back(fmt::format("--consistency-models {}, from jepsen.log", fmt::join(models, ",")));
  return all;
}

std::string JepsenFolder::recorded_verdict() const {
  if (!run_.verdict) return "";
  const auto& [overall, workload, side_failures] = *run_.verdict;
  if (workload == overall) return std::string(validity_word(overall));
  return fmt::format("{} ({}; workload {})", validity_word(overall), fmt::join(side_failures, ", "),
                     validity_word(workload));
}

std::optional<bool> JepsenFolder::agrees_with(Word word) const {
  if (!run_.verdict) return std::nullopt;
  const auto& [overall, workload, side_failures] = *run_.verdict;
  switch (word) {
    case Word::kValid:
      return workload == JepsenValidity::kValid;
    case Word::kInvalid:
      return workload == JepsenValidity::kInvalid;
    case Word::kVacuous:  // Jepsen has no such verdict: it says unknown, or its stats fail
      return workload == JepsenValidity::kUnknown || std::ranges::count(side_failures, "stats") > 0;
    default:
      return workload == JepsenValidity::kUnknown;
  }
}

Value JepsenFolder::to_value(const History& history, Word word) const {
  const std::vector<std::string> chosen = settings(history);
  Value::Object members = {{Symbol("history"), history_},
                           {Symbol("settings"), Value::array({chosen.begin(), chosen.end()})}};
  if (!conventions_.unfinished.empty())
    members.emplace_back(Symbol("unfinished"), conventions_.unfinished);
  if (run_.verdict) {
    const std::vector<std::string>& others = run_.verdict->side_failures;
    members.insert(members.end(),
                   {{Symbol("verdict"), validity_word(run_.verdict->overall)},
                    {Symbol("workload_verdict"), validity_word(run_.verdict->workload)},
                    {Symbol("other_failed_checkers"), Value::array({others.begin(), others.end()})},
                    {Symbol("agrees"), agrees_with(word) == true}});
  }
  return Value::object(std::move(members));
}

}  // namespace assay
