#include "checkers/foreign/checking.h"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <thread>

#include "checkers/base/formatting.h"
#include "checkers/check_model.h"
#include "checkers/history/changed_lines.h"
#include "checkers/history/header_member.h"
#include "checkers/history/history_io.h"
#include "checkers/history/own_calls.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/history/unfinished.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/program/workload_program.h"
#include "checkers/txn/isolation.h"
#include "checkers/foreign/convergent_model.h"
#include "checkers/foreign/input_keys.h"
#include "checkers/foreign/rechecks.h"
#include "checkers/foreign/sequential_claim.h"
#include "checkers/foreign/type_mismatch.h"
#include "checkers/foreign/unused_fields.h"

namespace assay {
namespace {

using Clock = std::chrono::steady_clock;

Nanos since(Clock::time_point start) {
  return Nanos{std::chrono::duration_cast<std::chrono::nanoseconds>(Clock::now() - start).count()};
}

bool has_only_transactions(const History& history) {
  return history.size() > 0 && std::ranges::all_of(history.operation_names(),
                                                   [](Symbol name) { return name == f::txn; });
}

void apply(const Conventions& conventions, History& history) {
  HistoryHeader& header = history.mutable_header();
  const auto set_names = [&](std::string_view member, const std::vector<std::string>& names) {
    if (!names.empty()) set_header_member(header, member, Value::array({names.begin(), names.end()}));
  };
  if (conventions.model) header.model = *conventions.model;
  if (!conventions.unfinished.empty()) set_header_member(header, kUnfinished, conventions.unfinished);
  if (conventions.is_truncated) set_header_member(header, kTruncated, true);
  if (conventions.program != nullptr && !needs_workload_program(header.raw)) {
    header.checkers = {"workload"};
    set_header_member(header, "extra_checkers", Value::array({}));
    set_header_member(header, kOwnWorkload, Value::object({}));
  }
  if (conventions.initial) header.initial = *conventions.initial;
  if (conventions.failed_cas_observes)
    header.failed_cas_observes = *conventions.failed_cas_observes;
  if (conventions.null_read_is_value) header.null_read_is_value = *conventions.null_read_is_value;
  if (txn_model_of(history) || (header.model.empty() && has_only_transactions(history)))
    set_names("consistency_models", conventions.default_consistency_models);
  set_names("consistency_models", conventions.consistency_models);
  set_names("anomalies", conventions.anomalies);
  if (conventions.total_amount) set_header_member(header, "total", *conventions.total_amount);
  if (conventions.negative_balances) set_header_member(header, "negative_balances", true);
}

// Names the file, where the error does not yet say which line of it.
Error about_file(const History& history, const Error& error) {
  if (error.message.starts_with(history.source() + ":")) return error;
  return {history.source() + ": " + error.message, error.fault};
}

// Initial values of keys that do not occur. What no model can judge is left to the checkers.
Result<void> warn_of_initials(History& history) {
  if (!history.header().initial.is_object() || invariant_model_of(history) || txn_model_of(history))
    return {};
  const auto model = general_model_of(history);
  if (!model || (*model && !can_judge(history, **model))) return {};
  const auto missing = initials_of_nothing(history, *model);
  if (!missing) return missing.error();
  for (Symbol name : *missing)
    history.warn("the initial value of \"" + std::string(name.text()) +
                 "\" is not used: no operation has that key");
  return {};
}

Result<void> options_fit_transactions(const History& history, const Conventions& conventions) {
  const std::optional<TxnModel> model = txn_model_of(history);
  if (!model && !conventions.consistency_models.empty())
    return input_error("--consistency-models: expected the model list-append or rw-register, found another");
  if (!model && !conventions.anomalies.empty())
    return input_error("--anomalies: expected the model list-append or rw-register, found another");
  if (model && conventions.key)
    return input_error("--key: expected a model that is checked key by key, found " + std::string(to_string(*model)));
  return {};
}

ReadFor reader_of(WorkloadProgram* program) {
  if (program == nullptr) return ReadFor::kBuiltInModel;
  return program->traits().sees_results ? ReadFor::kProgramWithWholeCalls : ReadFor::kProgram;
}

// `earlier` is a reading of the same file, which may have been a pipe.
Result<History> read_as_asked(const std::string& path, const Conventions& conventions,
                              const Budget& budget, const History* earlier = nullptr) {
  if (conventions.has_no_operations) return History();
  const ReadOptions options{.memory_bytes_max = budget.memory_bytes,
                            .format = conventions.format,
                            .independent = conventions.independent,
                            .order = conventions.order.value_or(EventOrder::kLines),
                            .renumbers = conventions.order == EventOrder::kLines,
                            .renames = conventions.renames,
                            .read_for = reader_of(conventions.program),
                            .mapping = conventions.mapping,
                            .jobs = budget.jobs};
  if (std::error_code ignored; earlier == nullptr || (path != "-" && std::filesystem::is_regular_file(path, ignored)))
    return read_history(path, options);
  if (const auto& notes = earlier->header().reading; notes && notes->text)
    return parse_history(*notes->text, earlier->source(), options);
  return Error{.message = "a long pipe cannot be read again", .over_memory_limit = true};
}

Result<History> history_to_check(const std::string& path, const Conventions& conventions,
                                 const Budget& budget, const History* earlier = nullptr) {
  auto history = read_as_asked(path, conventions, budget, earlier);
  if (!history) return history;
  apply(conventions, *history);
  if (auto fit = options_fit_transactions(*history, conventions); !fit) return fit.error();
  if (auto claim = claim_sequential_reads(conventions.checkers, *history); !claim) return claim.error();
  if (auto claim = claim_convergence(*history); !claim) return claim.error();
  use_model_names(*history);
  if (conventions.key_field && conventions.program != nullptr &&
      (conventions.program->traits().partitions ||
       (conventions.program->traits().shares_keys && conventions.key_field != "none")))
    return input_error(
        "--key-field: expected a model of one key, found one that partitions the history itself");
  if (conventions.key_field) history = keyed_by_field(*history, *conventions.key_field);
  if (!history) return history;
  if (auto meant = warn_of_initials(*history); !meant) return about_file(*history, meant.error());
  return conventions.key ? only_key(*history, Symbol(*conventions.key)) : std::move(history);
}

// The doubts refer to all arguments.
std::vector<Doubt> doubts_about(const History& history, Safety safety, const std::string& path,
                                const Conventions& conventions, const Budget& budget) {
  if (safety != Safety::kValid && safety != Safety::kInvalid) return {};
  std::string lenient;  // entries that have been tried, for a history that needs several to be valid
  const auto check_with = [&](const std::string& entries, const Rereading& rereading) {
    Conventions other = conventions;
    other.mapping += entries + "\n" + rereading.entry;
    if (rereading.order) other.order = rereading.order;
    if (rereading.independent) other.independent = rereading.independent;
    return try_reading(history_to_check(path, other, budget, &history), budget, other.checkers);
  };
  const auto check_again = [&]() -> CheckAgain { return std::bind_front(check_with, lenient); };
  std::vector<Doubt> doubts;
  if (history.header().reading) {
    const FailureWords& words = history.header().reading->failure_words;
    // A read of nothing can only spoil a history, and an unknown outcome only mend it.
    if (auto doubt = doubt_about(safety == Safety::kValid ? words.absent : words.unknown, check_again()))
      doubts.push_back(std::move(*doubt));
    if (safety == Safety::kInvalid)
      for (const std::string& entry : words.unknown.entries) lenient += "\n" + entry;
    if (safety == Safety::kInvalid && !conventions.failed_cas_observes)
      for (const std::string& entry : words.errors) {
        doubts.push_back({fmt::format("--map {:.80?}", entry), "--failed-cas observe",
                          std::bind_front(check_again(), Rereading{entry})});
        lenient += "\n" + entry;
      }
    std::ranges::move(doubts_about_fields(history, safety, check_again()), std::back_inserter(doubts));
    if (auto doubt = doubt_about_pairs(history, safety, check_again())) doubts.push_back(std::move(*doubt));
  }
  if (!conventions.key_field)
    std::ranges::move(doubts_about_input_keys(history, safety, budget), std::back_inserter(doubts));
  return doubts;
}

Budget memory_and_jobs(const CheckLimits& limits) {
  Budget budget;
  budget.memory_bytes = limits.memory_bytes ? limits.memory_bytes : most_of_memory();
  budget.jobs = limits.jobs ? limits.jobs
                            : std::max(1, static_cast<int>(std::thread::hardware_concurrency()));
  return budget;
}

std::function<bool()> exhausted_from(Clock::time_point start, Nanos time, const CheckLimits& limits) {
  return [start, time, &limits] {
    return since(start) >= time || (limits.interrupted && limits.interrupted->load());
  };
}

}  // namespace

// At the default rate, a check may take as long as its run.
Nanos CheckLimits::time_for(int64_t operations) const {
  return time_grows ? std::max(time, milliseconds(operations)) : time;
}

uint64_t most_of_memory() {
  const auto pages = static_cast<uint64_t>(::sysconf(_SC_PHYS_PAGES));
  return pages * static_cast<uint64_t>(::sysconf(_SC_PAGESIZE)) / 10 * 8;
}

Result<uint64_t> parse_size(const std::string& text) {
  double number = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number, std::chars_format::fixed);
  std::string unit;
  for (const char c : std::string_view(stop, end)) unit += static_cast<char>(std::toupper(c));
  if (unit.starts_with(' ')) unit.erase(0, 1);
  if (unit.ends_with('B')) unit.resize(unit.size() - (unit.size() == 3 && unit[1] == 'I' ? 2 : 1));
  const std::pair<std::string_view, int> units[] = {
      {"", 0}, {"K", 10}, {"M", 20}, {"G", 30}, {"T", 40}};
  for (const auto& [name, shift] : units) {
    const double bytes = std::ldexp(number, shift);
    const bool is_whole = shift > 0 || bytes == std::floor(bytes);
    if (error == std::errc() && unit == name && is_whole && bytes >= 1 && bytes < 0x1p63)
      return static_cast<uint64_t>(bytes);
  }
  return input_error("--memory: expected a size such as 8G or 512M, found \"" + text + "\"");
}

Result<Checked> check_file(const std::string& path, const Conventions& conventions,
                           const CheckLimits& limits) {
  Checked checked;
  const auto start = Clock::now();
  Budget budget = memory_and_jobs(limits);
  budget.program = conventions.program;
  budget.explains = limits.explains;
  auto history = history_to_check(path, conventions, budget);
  if (!history) return history.error();
  checked.history = std::move(*history);
  checked.read_time = since(start);
  const Nanos time = limits.time_for(static_cast<int64_t>(checked.history.size()));
  if (limits.has_read) limits.has_read(time);

  const auto read = Clock::now();
  budget.exhausted = exhausted_from(limits.time_includes_reading ? start : read, time, limits);
  const bool order_in_doubt = checked.history.times_decrease() && !conventions.order;
  const bool model_in_doubt =
      conventions.initial_is_unknown || !conventions.original.foreign_model.empty() ||
      (!conventions.original.failed &&
       (conventions.original.is_unnamed ||
        (conventions.original.hides_level && txn_model_of(checked.history))));
  const auto doubts = [&](Safety safety) { return doubts_about(checked.history, safety, path, conventions, budget); };
  Clock::time_point deciding;
  budget.on_phase = [&](CheckPhase phase) {
    if (phase == CheckPhase::kDeciding) return void(deciding = Clock::now());
    checked.decide_time = since(deciding);
    if (phase == CheckPhase::kRefuted && !order_in_doubt && !model_in_doubt && limits.refuted &&
        doubts(Safety::kInvalid).empty())
      limits.refuted();
  };
  Proof* proof = conventions.prove ? &checked.proof : nullptr;
  auto verdict = check_history(checked.history, conventions.checkers, budget, proof);
  if (!verdict) return about_file(checked.history, verdict.error());
  checked.verdict = std::move(*verdict);
  if (conventions.program != nullptr && conventions.program->failure()) return *conventions.program->failure();
  if (auto sure = settle(doubts(checked.verdict.safety), checked.verdict); !sure)
    return about_file(checked.history, sure.error());
  if (conventions.program != nullptr) {  // the conventions below are those of built-in models
    if (order_in_doubt) confirm_in_time_order(checked.history, conventions.checkers, budget, checked.verdict);
    if (const auto& failure = conventions.program->failure()) return *failure;
    checked.check_time = since(read);
    return checked;
  }
  if (checked.verdict.safety != Safety::kInvalid) {
    const Result<bool> replaced =
        confirm_absent_keys(checked.history, conventions.checkers, budget, checked.verdict);
    if (!replaced) return about_file(checked.history, replaced.error());
    if (*replaced) checked.proof = {};
  }
  if (order_in_doubt)
    confirm_in_time_order(checked.history, conventions.checkers, budget, checked.verdict);
  if (checked.verdict.safety == Safety::kInvalid && checked.history.header().workload.empty()) {
    if (limits.refuted && !model_in_doubt) limits.refuted();
    if (conventions.initial_is_unknown) {
      confirm_for_any_initial(checked.history, conventions.checkers, budget, checked.verdict);
      checked.proof = {};  // the initial value may have changed
    }
  }
  confirm_sessions(checked.history, checked.verdict);
  confirm_guessed_model(conventions.original, checked.history, budget, checked.verdict);
  if (checked.verdict.safety == Safety::kInvalid && checked.history.header().workload.empty()) {
    // Advice must not take much longer than the check did.
    const Nanos advice_ends = since(read) * 2 + seconds(1);
    Budget advice = budget;
    advice.exhausted = [&] { return budget.exhausted() || since(read) > advice_ends; };
    if (conventions.checkers.empty() && conventions.anomalies.empty())
      name_weaker_levels(checked.history, advice, checked.verdict);
    name_clearing_options(checked.history, conventions.checkers, advice, checked.verdict);
    name_type_mismatches(checked.history, checked.verdict);
  }
  if (proof && proof->model.empty()) {  // no checker that was asked for finds orders
    auto orders = prove(checked.history, budget);
    if (!orders) return about_file(checked.history, orders.error());
    *proof = std::move(*orders);
  }
  if (conventions.key) checked.proof.only_key = Symbol(*conventions.key);
  checked.check_time = since(read);
  return checked;
}

}  // namespace assay
