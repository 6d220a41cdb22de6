#include "checkers/claims/claims.h"
#include "harness/trial/steps.h"

namespace assay::trial {

void Steps::absent_key() {
  const std::string name = "read of a missing key";
  const char* unanswered = "check that the client sends its whole request, and reads no more than the response";
  Op read = ask_until_ok(client_, op_of(f::read, "try-absent"), seconds(2));
  if (read.type != OpType::kOk && !stopped()) {
    say("the first read still gets " + words(read) + (read.type == OpType::kInfo ? std::string(": ") + unanswered : ""));
    read = ask_until_ok(client_, op_of(f::read, "try-absent"));
  }
  note_error(name, read);
  if (lied(name, asked(read, {}))) return give_up();
  if (read.type != OpType::kOk) {
    add(name, Grade::kWrong, "expected ok null, got " + words(read),
        read.type == OpType::kInfo ? unanswered : "report a missing key as ok with the value null");
    return give_up();
  }
  if (read.value.is_null()) return add(name, Grade::kFine, "ok null");
  add(name, Grade::kWrong, "expected ok null, got " + words(read),
      "return null for a missing key");
}

void Steps::write_then_read() {
  const std::string name = "a write, then a read";
  if (!serves(f::write)) return add(name, Grade::kNotTried, "writes are not supported");
  const Op write = ask_until_ok(client_, op_of(f::write, "try-kept", 1));
  note_error(name, write);
  if (lied(name, asked(write, 1))) return give_up();
  if (write.type != OpType::kOk) {
    add(name, Grade::kWrong, "no write succeeded: " + words(write),
        "see client.log and node.log in " + folder_.node_path(node().name));
    return give_up();
  }
  if (shows(client_, "try-kept", 1, patience_of_reads())) return add(name, Grade::kFine, "ok 1");
  add(name, Grade::kWrong, "wrote 1, read " + words(ask(client_, op_of(f::read, "try-kept"))),
      "a read must return the written value unchanged");
  give_up();
}

void Steps::odd_values() {
  const std::string name = "unusual values";
  if (!serves(f::write)) return add(name, Grade::kNotTried, "writes are not supported");
  const std::vector<Value> values = {"",
                                     " ",
                                     "a\"b\\c\n\t/",
                                     "\u00fc\u20ac\U0001F600",
                                     0,
                                     -1,
                                     1.5,
                                     true,
                                     Value::array({}),
                                     Value::array({1, Value::array({nullptr, "x"})}),
                                     Value::object({{Symbol("k"), Value::object({})}}),
                                     std::string(10'000, 'x')};
  int number = 0;
  for (const Value& value : values) {
    const std::string key = "try/odd key \u00fc%20" + std::to_string(++number);
    const Op write = ask(client_, op_of(f::write, key, value));
    std::string shown = value.to_json();
    if (shown.size() > 40) shown = "a string of 10,000 bytes";
    if (write.type != OpType::kOk) {
      note_error(name, write);
      if (lied(name, asked(write, value))) return;
      return add(name, Grade::kWeak, "a write of " + shown + ": " + words(write),
                 "some workloads write only small integers, but others need arbitrary JSON values");
    }
    if (shows(client_, key, value, patience_of_reads())) continue;
    const Op read = ask(client_, op_of(f::read, key));
    std::string back = words(read);
    if (back.size() > 60) back = back.substr(0, 60) + "\u2026";
    return add(name, Grade::kWrong, "wrote " + shown + ", read " + back,
               "store values as JSON text and return them unchanged");
  }
  add(name, Grade::kFine, std::to_string(values.size()) + " were read back unchanged");
}

// JavaScript, Lua and jq round these. No workload writes them, so that is a limit and not a mistake.
void Steps::wide_integers() {
  const std::string name = "64-bit integers";
  if (!serves(f::write)) return;
  for (const int64_t value : {int64_t{1} << 53, INT64_MAX, INT64_MIN}) {
    const Op write = ask(client_, op_of(f::write, "try-wide", value));
    if (write.type == OpType::kOk && shows(client_, "try-wide", value, patience_of_reads())) continue;
    return add(name, Grade::kNotTried,
               std::to_string(value) + " does not come back unchanged. No workload needs that, but "
                                       "version tokens of this size must be strings");
  }
  add(name, Grade::kFine, "read back unchanged");
}

void Steps::cas() {
  const std::string name = "compare-and-set";
  if (!serves(f::cas)) return add(name, Grade::kNotTried, "cas is not supported");
  if (ask_until_ok(client_, op_of(f::write, "try-cas", 1)).type != OpType::kOk)
    return add(name, Grade::kNotTried, "the preceding write did not succeed");
  const Value match = Value::pair(1, 2), miss = Value::pair(7, 8);
  const Op done = ask(client_, op_of(f::cas, "try-cas", match));
  note_error(name + " that matches", done);
  if (lied(name + " that matches", asked(done, match))) return;
  if (done.type != OpType::kOk || !shows(client_, "try-cas", 2, patience_of_reads())) {
    add(name + " that matches", Grade::kWrong, "the value was 1, cas [1,2]: " + words(done),
        "if the current value equals the first argument, write the second and return ok");
  } else {
    add(name + " that matches", Grade::kFine, "ok, and a read finds the new value");
  }
  const Op refused = ask(client_, op_of(f::cas, "try-cas", miss));
  note_error(name + " that does not match", refused);
  if (lied(name + " that does not match", asked(refused, miss))) return;
  mismatched(name + " that does not match", refused, kMismatch);
}

void Steps::mismatched(const std::string& name, const Op& done, Symbol cls) {
  if (done.type == OpType::kOk)
    return add(name, Grade::kWrong, "ok, although the comparison should have failed",
               "return ok only if the comparison matched and the value was set");
  if (done.type == OpType::kInfo)
    return add(name, Grade::kWeak, words(done) + ": a mismatch is a definite failure",
               "the store rejected the operation: return fail with the class " +
                   std::string(cls.text()) +
                   ". Each info result retires a process and can hide lost updates");
  if (!done.error || done.error->cls != cls)
    return add(name, Grade::kWeak, words(done), "use the error class " + std::string(cls.text()));
  add(name, Grade::kFine, words(done));
}

void Steps::guarded_write() {
  const std::string name = "conditional write";
  if (!plan_.target->claims().guarded_write || !serves(f::write))
    return add(name, Grade::kNotTried, "conditional writes are not claimed");
  ask_until_ok(client_, op_of(f::write, "try-guard", 1));
  // A token that is read before the write is seen would be an old one.
  const Op read = read_until(client_, "try-guard", 1, patience_of_reads());
  if (read.type != OpType::kOk || read.value != Value(1))
    return add(name, Grade::kWrong, "wrote 1, read " + words(read),
               "a read must return the written value");
  if (read.revision.none())
    return add(name, Grade::kWrong, "a read returned no revision",
               "return the key's revision with each read, or do not claim guarded_write");
  Op write = op_of(f::write, "try-guard", 2);
  write.expected = read.revision;
  const Op first = ask(client_, write);
  note_error(name, first);
  if (first.type != OpType::kOk)
    return add(name, Grade::kWrong, "with the token that was just read: " + words(first),
               "write if the given version token equals the key's current token");
  write.value = 3;
  const Op second = ask(client_, write);
  note_error("conditional write with a stale token", second);
  add(name, Grade::kFine, "ok");
  mismatched("conditional write with a stale token", second, kConflict);
}

}  // namespace assay::trial
