#include "targets/adapters/exec/running_cluster.h"

#include <random>

#include "checkers/base/formatting.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/vocabulary.h"

namespace assay::exec {
namespace {

constexpr std::string_view kOwnKeys = "assay/";

using RenameKey = std::function<Symbol(std::string_view)>;

// Renames a key, or the keys in one column of an array of rows.
Value renamed(const Value& value, size_t column, const RenameKey& rename) {
  if (value.is_string()) return rename(value.as_text());
  if (!value.is_array()) return value;
  Value::Array rows = value.as_array();
  for (Value& row : rows) {
    if (!row.is_array() || row.as_array().size() <= column) continue;
    Value::Array cells = row.as_array();
    if (cells[column].is_string()) cells[column] = rename(cells[column].as_text());
    row = Value::array(std::move(cells));
  }
  return Value::array(std::move(rows));
}

// An own workload may have taken the name of a later operation.
Op with_renamed_keys(Op op, bool is_own, const RenameKey& rename) {
  const auto in_member = [&rename](Value& object, std::string_view name, size_t column) {
    if (object[name].is_null()) return;
    Value::Object members = object.as_object();
    for (auto& member : members)
      if (member.first.text() == name) member.second = renamed(member.second, column, rename);
    object = Value::object(std::move(members));
  };
  if (!op.key.empty() || op.f == f::list) op.key = rename(op.key.text());
  const bool has_rows = is_fill_call(op.f) && op.value.is_array() && !is_own;
  if (op.f == f::list || has_rows) op.value = renamed(op.value, 0, rename);
  if (op.f == f::txn || is_multi_step(op.f)) op.value = renamed(op.value, 1, rename);
  if (op.f == f::watch) {
    in_member(op.value, "prefix", 0);
    in_member(op.value, "events", 1);
  }
  in_member(op.extra, "guards", 0);
  in_member(op.extra, "revisions", 0);
  if (op.error) in_member(op.error->extra, "key", 0);
  return op;
}

class KeyPrefixClient : public Client {
 public:
  KeyPrefixClient(std::unique_ptr<Client> inner, std::string prefix)
      : inner_(std::move(inner)), prefix_(std::move(prefix)) {}

  void invoke(const Op& op, std::function<void(Op)> done) override {
    const auto add = [this](std::string_view key) { return Symbol(prefix_ + std::string(key)); };
    const bool is_own = declares_change(op.extra).has_value();
    // A workload program has drawn its key with a fresh prefix.
    if (is_own && op.key.text().starts_with(kOwnKeys)) return inner_->invoke(op, std::move(done));
    inner_->invoke(with_renamed_keys(op, is_own, add), [is_own, prefix = prefix_,
                                                        done = std::move(done)](Op completion) {
      done(with_renamed_keys(std::move(completion), is_own, [&prefix](std::string_view key) {
        return Symbol(key.substr(key.starts_with(prefix) ? prefix.size() : 0));
      }));
    });
  }
  bool usable() const override { return inner_->usable(); }

 private:
  std::unique_ptr<Client> inner_;
  std::string prefix_;
};

}  // namespace

std::string fresh_prefix() {
  std::random_device random;
  return fmt::format("{}{:08x}{:08x}/", kOwnKeys, random(), random());
}

std::unique_ptr<Client> with_key_prefix(std::unique_ptr<Client> client, std::string prefix) {
  return std::make_unique<KeyPrefixClient>(std::move(client), std::move(prefix));
}

}  // namespace assay::exec
