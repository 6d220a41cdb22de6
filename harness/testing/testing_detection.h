// Plants errors in a history of a workload, under each claim for reads and with or without the
// optional fields of answers. No error may pass. See docs/internals/measurements.md.
#pragma once

#include <gtest/gtest.h>

#include <fstream>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/history/header_member.h"
#include "checkers/history/history_io.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/fact_table.h"
#include "checkers/planted/planted_errors.h"
#include "checkers/testing/test_history.h"
#include "harness/plan/plan.h"
#include "harness/run/live_run.h"
#include "results/testing/temp_folder.h"
#include "targets/api/target.h"
#include "workloads/own_workload.h"

namespace assay::testing_detection {

// Each lacks what the one before it lacks.
enum class Fields : uint8_t { kAll, kNoAt, kOpaqueTokens, kNoTokens };

inline Value with_member(const Value& object, const char* name, Value value) {
  HistoryHeader holder;
  holder.raw = object;
  set_header_member(holder, name, std::move(value));
  return holder.raw;
}

inline HistoryHeader header_for(const Plan& plan, ReadLevel read, Fields fields) {
  Value raw = plan.header();
  const Workload& workload = *plan.workload;
  const bool has_tokens = plan.target->claims().guarded_write && fields != Fields::kNoTokens;
  raw = with_member(raw, "claims",
                    with_member(with_member(raw["claims"], "read", choice_name(read)),
                                "guarded-write", has_tokens));
  if (fields >= Fields::kOpaqueTokens) raw = with_member(raw, "token", "opaque");
  const FactScope scope{plan.load->ops(), workload.has_own_calls(), workload.guarded(), false, read,
                        has_tokens};
  const std::vector<std::string> extra = checkers_for(scope, workload.invariants()).extra;
  raw = with_member(raw, "extra_checkers", Value::array({extra.begin(), extra.end()}));
  for (const OwnWorkloadDesign& stock : stock_workloads(Replicas::kLagging))
    if (workload.has_own_calls() && stock.name == workload.name() &&
        !sees_acknowledged_writes(read))
      raw = with_member(raw, "model", Value::object(stock.header)["model"]);
  return history_of("", raw.to_json()).header();
}

inline History variant_of(const History& history, const HistoryHeader& header, Fields fields) {
  HistoryBuilder builder;
  builder.set_header(header);
  history.for_each_line([&](Op line) {
    if (fields >= Fields::kNoAt) line.at = {};
    if (fields == Fields::kNoTokens) line.revision = line.expected = {};
    if (fields == Fields::kNoTokens && line.error) line.error->current = {};
    if (fields == Fields::kNoTokens && line.f == f::list && line.type == OpType::kOk) {
      Value::Array rows = line.value.as_array();
      for (Value& row : rows) row = Value::array({row.as_array()[0], row.as_array()[1], Value()});
      line.value = Value::array(std::move(rows));
    }
    EXPECT_TRUE(builder.add(line));
  });
  return builder.build();
}

inline Fields fewest_fields(const Plan& plan) {
  const std::vector<Symbol> ops = plan.load->ops();
  const auto uses = [&](const char* op) { return std::ranges::count(ops, Symbol(op)) > 0; };
  if (!plan.target->claims().guarded_write || uses("api-read") || uses("watch"))
    return Fields::kAll;
  return plan.workload->guarded() ? Fields::kOpaqueTokens : Fields::kNoTokens;
}

inline void keep(const History& history, const std::string& path) {
  std::string text = history.header().raw.to_json() + "\n";
  history.for_each_line([&](const Op& line) { append_line(text, line); });
  std::ofstream(path) << text;
}

class Detection : public testing::Test {
 protected:
  void plant_in(const History& history, const std::string& name) {
    ASSERT_EQ(is_detected(history, {}, {}), false)
        << name << ": " << check_history(history, {}, {})->reason;
    const std::vector<PlantedError> errors = plant_errors(history, Rng(seed_).stream(name));
    EXPECT_FALSE(errors.empty()) << name;
    for (const PlantedError& error : errors) {
      kinds_.insert(error.kind);
      EXPECT_EQ(is_detected(history, error, {}), true)
          << name << ": " << to_string(error.kind) << " at index " << error.lines.begin()->first;
      if (const char* kept = std::getenv("ASSAY_ORACLE_OUT"))
        keep(*with_error(history, error),
             fmt::format("{}/{}.{}.jsonl", kept, name, to_string(error.kind)));
    }
  }

  // False if the target cannot run the workload.
  bool test(std::string_view target, std::string_view workload) {
    TestSpec spec;
    spec.target = target;
    spec.workload = workload;
    spec.backend = BackendKind::kSim;
    spec.nodes = 3;
    spec.seed = seed_;
    spec.rate = 60;
    spec.time_limit = seconds(5);
    spec.nemesis = std::vector{FaultSpec{"partition"}};
    spec.fault_duration = spec.nemesis_interval = seconds(2);
    if (workload.ends_with(
            "-timeout")) {  // these locks break on purpose under faults and such holders
      spec.nemesis.emplace();
      spec.set = {{spec.workload + ".slow", "0"},
                  {spec.workload + ".dies", "0"},
                  {spec.workload + ".ttl", "1m"}};
    }
    auto plan = make_plan(spec);
    if (!plan) return false;
    const TempFolder scratch;
    Console console({.verbosity = -1});
    const auto folder = RunFolder::create(scratch.path(), {.test_case = "run"}, 0);
    EXPECT_FALSE(LiveRun(*plan, *folder, console).record().failure) << workload;
    const auto history = read_history(folder->history_path());
    using enum ReadLevel;
    for (const ReadLevel read : {kLinearizable, kReadAfterWrite, kSequential, kStale})
      for (const Fields fields :
           {Fields::kAll, Fields::kNoAt, Fields::kOpaqueTokens, Fields::kNoTokens})
        if (fields <= fewest_fields(*plan))
          plant_in(variant_of(*history, header_for(*plan, read, fields), fields),
                   fmt::format("{}.{}.{}.{}.{}", seed_, target, workload, choice_name(read),
                               static_cast<int>(fields)));
    return true;
  }

  uint64_t seed_ = 1;
  std::set<PlantedKind> kinds_;
};

}  // namespace assay::testing_detection
