// Random histories, written as other recorders might write them, keep their verdicts when they are
// mapped back.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>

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
  std::string f, key;
  Value old, value;  // a read's result, or what a change writes
  OpType type = OpType::kOk;
  int64_t sent = 0, answered = 0;  // distinct milliseconds
};

// Each call takes effect as it is sent, but some reads return any value.
std::vector<Call> draw_calls(Rng& rng) {
  std::vector<Call> calls(4 + rng.below(10));
  std::map<std::string, Value> state;
  const auto number = [&] { return Value(static_cast<int64_t>(rng.below(3))); };
  for (int i = 0; i < std::ssize(calls); ++i) {
    Call& call = calls[i];
    call = {.process = i, .f = one_of(rng, {"read", "read", "write", "cas"})};
    if (i < 2) call.f = i == 0 ? "write" : "read";
    call.key = one_of(rng, {"x", "y"});
    call.sent = int64_t{100} * (i + 1);
    call.answered = call.sent + 100 * static_cast<int64_t>(rng.below(3)) + i + 1;
    if (i >= 2) call.type = one_of(rng, {OpType::kOk, OpType::kOk, OpType::kInfo, OpType::kFail});
    Value& now = state[call.key];
    if (call.f == "read") {
      if (call.type == OpType::kOk) call.value = rng.chance(1, 4) ? number() : now;
      if (rng.chance(1, 8)) call.value = {};
      continue;
    }
    call.value = number();
    if (call.f == "cas") call.old = number();
    if (call.f == "cas" && call.type != OpType::kInfo)
      call.type = call.old == now ? OpType::kOk : OpType::kFail;
    if (call.type == OpType::kOk) now = call.value;
  }
  return calls;
}

Value argument_of(const Call& call) {
  if (call.f == "read") return {};
  return call.f == "cas" ? Value::pair(call.old, call.value) : call.value;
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
      return fmt::format(R"({{"process":{},"type":"{}","f":"{}","key":"{}","value":{}}})",
                         call.process, type, call.f, call.key, value.to_json());
    };
    lines[call.sent] = line("invoke", argument_of(call));
    lines[call.answered] =
        line(to_string(call.type), call.f == "read" ? call.value : argument_of(call));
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
        has_zero_values_(rng.chance(1, 2)) {}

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
      all.renames = {{"do-read", "read"}, {"do-write", "write"}, {"do-cas", "cas"}};
    return all;
  }

 private:
  // The first use of a role chooses its field, and adds it to the mapping.
  const std::string& path(const std::string& role, const std::string& suffix = "") {
    const auto [known, is_new] = paths_.try_emplace(role);
    if (!is_new) return known->second;
    const char* parent =
        container_ == Container::kCsv ? "" : one_of(rng_, {"", "", "req.", "Meta."});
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

  Record request_of(const Call& call) {
    Record record{{path("process"), fmt::format("client-{}", call.process)},
                  {path("f"), has_other_names_ ? "Do-" + call.f : call.f},
                  {path("key"), call.key}};
    if (call.f != "read" || has_zero_values_)
      record[path(has_output_ ? "input" : "value")] = call.f == "read" ? Value(0)
                                                      : has_old_       ? call.value
                                                                       : argument_of(call);
    if (has_old_ && call.f == "cas") record[path("old")] = call.old;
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
    if (call.f != "read") return record;
    const bool is_absent = call.type == OpType::kOk && call.value.is_null();
    const bool hides_absence = is_absent && absence_ != Absence::kNull;
    record[path(has_output_ ? "output" : "value")] = hides_absence ? Value(0) : call.value;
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
      if (!path.empty()) fields.push_back(path);
    std::string text = fmt::format("{}\n", fmt::join(fields, separator));
    for (auto [time, record] : records) {
      std::vector<std::string> cells;
      for (const std::string& field : fields) {
        const Value& cell = record[field];
        cells.push_back(cell.is_null()    ? ""
                        : cell.is_array() ? '"' + cell.to_json() + '"'
                                          : cell.to_json());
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
  const bool has_old_, has_output_, has_other_names_, has_zero_values_;
  std::map<std::string, std::string> paths_;                      // by role
  std::map<std::string, std::pair<const char*, int64_t>> units_;  // by role
  std::string mapping_;
};

// The verdict, or the refusal.
std::string result_of(const std::string& text, const Conventions& conventions) {
  const std::string path = fmt::format("{}random_form_{}", testing::TempDir(), ::getpid());
  std::ofstream(path) << text;
  const Result<Checked> checked = check_file(path, conventions, {.jobs = 1, .explains = false});
  std::filesystem::remove(path);
  return checked ? std::string(to_string(checked->verdict.word())) : checked.error().message;
}

TEST(RandomForms, GiveTheVerdictOfTheHistoryThatTheyHold) {
  const char* wanted = std::getenv("ASSAY_HISTORIES");
  const uint64_t seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 600;
  std::map<std::string, uint64_t> verdicts;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    Rng rng(seed);
    const std::vector<Call> calls = draw_calls(rng);
    const std::string expected = result_of(own_form(calls), {});
    Form form(rng);
    const std::string text = form.write(calls);
    ASSERT_EQ(result_of(text, form.conventions()), expected)
        << "seed " << seed << ", --map " << form.conventions().mapping << "\n"
        << text;
    ++verdicts[expected];
  }
  EXPECT_GT(verdicts["valid"], seeds / 4);
  EXPECT_GT(verdicts["invalid"], seeds / 4);
}

}  // namespace
}  // namespace assay::random_forms
