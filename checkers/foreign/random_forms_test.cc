// Random histories, written as other recorders might write them, keep their verdicts when they are
// mapped back.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iomanip>
#include <map>
#include <sstream>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/foreign/checking.h"

namespace assay::random_forms {
namespace {

template <typename T>
T one_of(Rng& rng, std::initializer_list<T> choices) {
  return choices.begin()[rng.below(choices.size())];
}

struct Call {
  int process = 0;
  std::string f, key;  // a transaction has no key
  Value argument, result;
  OpType type = OpType::kOk;
  int64_t sent = 0, answered = 0;  // distinct milliseconds

  bool has_result() const { return f == "read" || f == "dequeue" || f == "txn"; }
  const Value& final_value() const {
    return has_result() && type == OpType::kOk ? result : argument;
  }
};

// Each call takes effect as it is sent, but some answers are wrong. The first call of a history
// changes something, and the second observes.
class Store {
 public:
  explicit Store(Rng& rng) : rng_(rng) {}

  void serve_register(Call& call) {
    call.f = call.process == 0   ? "write"
             : call.process == 1 ? "read"
                                 : one_of(rng_, {"read", "read", "write", "cas"});
    call.key = one_of(rng_, {"x", "y"});
    Value& now = state_[call.key];
    const auto number = [&] { return Value(static_cast<int64_t>(rng_.below(3))); };
    if (call.f == "read") {
      call.result = rng_.chance(1, 8) ? Value() : rng_.chance(1, 4) ? number() : now;
      return;
    }
    const Value old = number(), next = number();
    call.argument = call.f == "cas" ? Value::pair(old, next) : next;
    if (call.f == "cas" && call.type != OpType::kInfo)
      call.type = old == now ? OpType::kOk : OpType::kFail;
    if (call.type == OpType::kOk) now = next;
  }

  void serve_queue(Call& call) {
    const bool enqueues = call.process < 2 ? call.process == 0 : rng_.chance(1, 2);
    call.f = enqueues ? "enqueue" : "dequeue";
    call.key = "q";
    if (enqueues) call.argument = ++last_value_;
    if (call.type != OpType::kOk) return;
    if (enqueues) return queue_.push_back(call.argument);
    if (queue_.empty() || rng_.chance(1, 3)) return;
    call.result = queue_.front();
    if (!rng_.chance(1, 3)) queue_.erase(queue_.begin());
  }

  void serve_lists(Call& call) { transact(call, "append"); }
  void serve_rw_registers(Call& call) { transact(call, "w"); }

 private:
  void transact(Call& call, const std::string& change) {
    call.f = "txn";
    std::map<std::string, Value> state = state_;
    Value::Array asked, done;
    for (uint64_t steps = 1 + rng_.below(3); steps > 0; --steps) {
      const char* key = one_of(rng_, {"x", "y"});
      Value& now = state[key];
      if (call.process < 2 ? call.process == 1 : rng_.chance(1, 2)) {
        asked.push_back(Value::array({"r", key, Value()}));
        done.push_back(Value::array({"r", key, rng_.chance(1, 3) ? Value() : now}));
        continue;
      }
      asked.push_back(Value::array({change, key, ++last_value_}));
      done.push_back(asked.back());
      Value::Array list = now.is_array() ? now.as_array() : Value::Array();
      list.emplace_back(last_value_);
      now = change == "w" ? list.back() : Value::array(list);
    }
    call.argument = Value::array(asked);
    call.result = Value::array(done);
    if (call.type == OpType::kOk) state_ = state;
  }

  Rng& rng_;
  std::map<std::string, Value> state_;
  Value::Array queue_;
  int64_t last_value_ = 0;
};

struct Family {
  const char* name;
  void (Store::*serve)(Call&);
  std::optional<std::string> model;  // where it is not inferred
};

void PrintTo(const Family& family, std::ostream* out) { *out << family.name; }

std::vector<Call> draw_calls(Rng& rng, const Family& family) {
  std::vector<Call> calls(4 + rng.below(10));
  Store store(rng);
  for (int i = 0; i < std::ssize(calls); ++i) {
    Call& call = calls[i];
    call = {.process = i, .sent = int64_t{100} * (i + 1)};
    call.answered = call.sent + 100 * static_cast<int64_t>(rng.below(3)) + i + 1;
    if (i >= 2) call.type = one_of(rng, {OpType::kOk, OpType::kOk, OpType::kInfo, OpType::kFail});
    (store.*family.serve)(call);
  }
  return calls;
}

std::string joined_in_order(const std::map<int64_t, std::string>& lines) {
  std::string text;
  for (const auto& [time, line] : lines) text += line + "\n";
  return text;
}

std::string own_form(const std::vector<Call>& calls) {
  std::map<int64_t, std::string> lines;
  for (const Call& call : calls) {
    const auto line = [&](std::string_view type, const Value& value) {
      const std::string key = call.key.empty() ? "" : fmt::format(R"("key":"{}",)", call.key);
      return fmt::format(R"({{"process":{},"type":"{}","f":"{}",{}"value":{}}})", call.process,
                         type, call.f, key, value.to_json());
    };
    lines[call.sent] = line("invoke", call.argument);
    lines[call.answered] = line(to_string(call.type), call.final_value());
  }
  return joined_in_order(lines);
}

enum class Container : uint8_t { kLines, kArray, kWrapped, kCsv };
enum class Timing : uint8_t { kReturn, kDuration, kEvents };
enum class Outcome : uint8_t { kWords, kCodes, kFlags };
enum class Absence : uint8_t { kNull, kFlag, kWord };

using Record = std::map<std::string, Value>;  // by path

class Form {
 public:
  explicit Form(Rng& rng)
      : rng_(rng),
        container_(static_cast<Container>(rng.below(4))),
        timing_(static_cast<Timing>(rng.below(3))),
        outcome_(static_cast<Outcome>(rng.below(3))),
        absence_(static_cast<Absence>(rng.below(3))),
        has_old_(rng.chance(1, 2)),
        has_output_(rng.chance(1, 2)),
        has_other_names_(rng.chance(1, 2)),
        has_zero_values_(rng.chance(1, 2)),
        has_step_objects_(rng.chance(1, 2)) {}

  std::string write(const std::vector<Call>& calls) {
    std::map<int64_t, Record> records;
    for (const Call& call : calls) {
      Record request = request_of(call), reply = reply_of(call);
      if (timing_ == Timing::kEvents) {
        request[path("invoke", ":req")] = "req";
        reply[path("invoke")] = "rsp";
        request[path("id")] = reply[path("id")] = 70 + call.process;
        set_time(request, "time", call.sent);
        set_time(reply, "time", call.answered);
        records[call.sent] = request;
        records[call.answered] = reply;
        continue;
      }
      reply.merge(request);
      set_time(reply, "call", call.sent);
      if (timing_ == Timing::kReturn) set_time(reply, "return", call.answered);
      if (timing_ == Timing::kDuration) set_time(reply, "duration", call.answered - call.sent);
      records[call.answered] = reply;
    }
    return container_ == Container::kCsv ? as_table(records) : as_json(records);
  }

  Conventions conventions() const {
    Conventions all{.failed_cas_observes = true, .mapping = mapping_};
    if (has_other_names_)
      for (const std::string name : {"read", "write", "cas", "txn", "enqueue", "dequeue"})
        all.renames.emplace_back("do-" + name, name);
    return all;
  }

 private:
  // The first use of a role chooses its field, and adds it to the mapping.
  const std::string& path(const std::string& role, const std::string& suffix = "") {
    const auto [known, is_new] = paths_.try_emplace(role);
    if (!is_new) return known->second;
    const bool is_flat = container_ == Container::kCsv || role.starts_with("step.");
    const char* parent = is_flat ? "" : one_of(rng_, {"", "", "req.", "Meta."});
    known->second =
        fmt::format("{}{}{}", parent, one_of(rng_, {"col", "Field", "x_"}), paths_.size());
    mapping_ += fmt::format("{}={}{},", role, known->second, suffix);
    return known->second;
  }

  void set_time(Record& record, const std::string& role, int64_t milliseconds) {
    using Unit = std::pair<const char*, int64_t>;
    const Unit any =
        one_of(rng_, {Unit{":ms", 1}, Unit{":us", 1'000}, Unit{":ns", 1'000'000}, Unit{":s", 0}});
    const auto [name, factor] = units_.try_emplace(role, any).first->second;
    record[path(role, name)] = factor == 0 ? Value(static_cast<double>(milliseconds) / 1000)
                                           : Value(milliseconds * factor);
  }

  Value in_form(const Call& call, const Value& value) {
    if (call.f != "txn" || !has_step_objects_) return value;
    Value::Array steps;
    for (const Value& step : value.as_array()) {
      Value::Object members;
      for (const char* role : {"step.f", "step.key", "step.value"})
        members.emplace_back(Symbol(path(role)), step.as_array()[members.size()]);
      steps.push_back(Value::object(members));
    }
    return Value::array(steps);
  }

  Record request_of(const Call& call) {
    Record record{{path("process"), fmt::format("client-{}", call.process)},
                  {path("f"), has_other_names_ ? "Do-" + call.f : call.f}};
    if (!call.key.empty()) record[path("key")] = call.key;
    Value argument = in_form(call, call.argument);
    if (has_old_ && call.f == "cas") {
      record[path("old")] = call.argument.as_array()[0];
      argument = call.argument.as_array()[1];
    }
    if (argument.is_null() && has_zero_values_) argument = 0;
    if (!argument.is_null()) record[path(has_output_ ? "input" : "value")] = argument;
    return record;
  }

  Record reply_of(const Call& call) {
    Record record;
    const std::string type(to_string(call.type));
    if (outcome_ == Outcome::kWords) record[path("type")] = type;
    if (outcome_ == Outcome::kCodes) {
      const std::string& code = path("ok", ":200");
      if (paths_.try_emplace("codes").second)
        mapping_ += fmt::format("fail={0}:409,info={0}:504,", code);
      record[code] = call.type == OpType::kOk ? 200 : call.type == OpType::kFail ? 409 : 504;
    }
    if (outcome_ == Outcome::kFlags)
      for (const char* flag : {"fail", "info"})
        if (type == flag || has_zero_values_) record[path(flag)] = type == flag;
    if (!call.has_result()) return record;
    const bool is_absent = call.type == OpType::kOk && call.result.is_null();
    const bool hides_absence = is_absent && absence_ != Absence::kNull;
    record[path(has_output_ ? "output" : "value")] =
        hides_absence ? Value(0) : in_form(call, call.final_value());
    if (call.f == "txn") return record;
    if (absence_ == Absence::kFlag) record[path("absent", ":false")] = !is_absent;
    if (absence_ == Absence::kWord && is_absent) record[path("absent", ":no_key")] = "NO_KEY";
    return record;
  }

  std::string as_json(const std::map<int64_t, Record>& records) {
    std::vector<std::string> lines;
    for (const auto& [time, record] : records) {
      std::map<std::string, Value::Object> by_parent;
      for (const auto& [path, value] : record) {
        const size_t name = path.find('.') + 1;  // 0 without a dot
        Value::Object& members = by_parent[path.substr(0, name)];
        members.emplace(members.begin() + rng_.below(members.size() + 1), Symbol(path.substr(name)),
                        value);
      }
      Value::Object top = by_parent[""];
      for (const auto& [parent, members] : by_parent)
        if (!parent.empty())
          top.emplace_back(Symbol(parent.substr(0, parent.size() - 1)), Value::object(members));
      lines.push_back(Value::object(top).to_json());
    }
    if (container_ == Container::kLines) return fmt::format("{}\n", fmt::join(lines, "\n"));
    std::string list = fmt::format("[{}]", fmt::join(lines, ",\n"));
    if (container_ == Container::kArray) return list;
    mapping_ += "records=log";
    return R"({"seed":1,"log":)" + list + "}";
  }

  std::string as_table(const std::map<int64_t, Record>& records) {
    const char* separator = one_of(rng_, {",", ";", "\t"});
    std::vector<std::string> fields;
    for (const auto& [role, path] : paths_)
      if (!path.empty() && !role.starts_with("step.")) fields.push_back(path);
    std::string text = fmt::format("{}\n", fmt::join(fields, separator));
    for (auto [time, record] : records) {
      std::vector<std::string> cells;
      for (const std::string& field : fields) {
        const Value& cell = record[field];
        std::ostringstream written;
        if (cell.is_array())
          written << std::quoted(cell.to_json(), '"', '"');
        else if (!cell.is_null())
          written << cell.to_json();
        cells.push_back(written.str());
      }
      text += fmt::format("{}\n", fmt::join(cells, separator));
    }
    return text;
  }

  Rng& rng_;
  const Container container_;
  const Timing timing_;
  const Outcome outcome_;
  const Absence absence_;
  const bool has_old_, has_output_, has_other_names_, has_zero_values_, has_step_objects_;
  std::map<std::string, std::string> paths_;                      // by role
  std::map<std::string, std::pair<const char*, int64_t>> units_;  // by role
  std::string mapping_;
};

// The verdict, or the refusal.
std::string result_of(const std::string& text, Conventions conventions, const Family& family) {
  conventions.model = family.model;
  const std::string path = fmt::format("{}random_form_{}", testing::TempDir(), ::getpid());
  std::ofstream(path) << text;
  const Result<Checked> checked = check_file(path, conventions, {.jobs = 1, .explains = false});
  std::filesystem::remove(path);
  return checked ? std::string(to_string(checked->verdict.word())) : checked.error().message;
}

class RandomForms : public testing::TestWithParam<Family> {};

TEST_P(RandomForms, GiveTheVerdictOfTheHistoryThatTheyHold) {
  const char* wanted = std::getenv("ASSAY_HISTORIES");
  const uint64_t seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 600;
  std::map<std::string, uint64_t> verdicts;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    Rng rng(seed);
    const std::vector<Call> calls = draw_calls(rng, GetParam());
    const std::string expected = result_of(own_form(calls), {}, GetParam());
    Form form(rng);
    const std::string text = form.write(calls);
    ASSERT_EQ(result_of(text, form.conventions(), GetParam()), expected)
        << "seed " << seed << ", --map " << form.conventions().mapping << "\n"
        << text;
    ++verdicts[expected];
  }
  EXPECT_GT(verdicts["valid"], seeds / 6);
  EXPECT_GT(verdicts["invalid"], seeds / 6);
}

INSTANTIATE_TEST_SUITE_P(Of, RandomForms,
                         testing::Values(Family{"Registers", &Store::serve_register, {}},
                                         Family{"Queues", &Store::serve_queue, "fifo-queue"},
                                         Family{"Lists", &Store::serve_lists, {}},
                                         Family{"RwRegisters", &Store::serve_rw_registers,
                                                "rw-register"}),
                         [](const auto& family) { return family.param.name; });

}  // namespace
}  // namespace assay::random_forms
