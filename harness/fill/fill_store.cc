#include "harness/fill/fill_store.h"

#include <algorithm>

#include "checkers/cluster/demand.h"
#include "checkers/history/claims.h"
#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

constexpr int64_t kVersionFactor =
    100'000'000;  // a value is its version, and then its key's number
constexpr int64_t kBatchBytesMax = 64 << 10;

// Neighbouring blocks lie far apart, and so in different shards or files.
std::string block_prefix(FillKey key) {
  const FillKey block = key / kFillBlock;
  return fmt::format("{}-{}/", static_cast<char>('a' + block * 7 % 26), block);
}

}  // namespace

FillStore::FillStore(Loop& loop, const Plan& plan)
    : loop_(loop),
      plan_(plan),
      reads_are_fresh_(sees_acknowledged_writes(plan.target->claims().read)),
      // The padding leaves room for a longer number than these.
      padding_(plan.fill.value_bytes + 12, Rng(plan.seed).stream("fill")),
      clients_(std::make_unique<FillClients>(loop, plan)),
      rests_until_(plan.client_nodes.size()) {}

bool FillStore::serves(Symbol op) const { return std::ranges::count(ops_, op) > 0; }

void FillStore::after(Nanos delay, std::function<void()> step) {
  loop_.at(now() + delay, [this, step = std::move(step)] {
    if (!stopped_) step();
  });
}

void FillStore::stop() {
  stopped_ = true;
  clients_->stop();
}

void FillStore::reconnect() {
  clients_ = std::make_unique<FillClients>(loop_, plan_);
  if (stopped_) clients_->stop();
}

std::string FillStore::key_name(FillKey key) {
  return fmt::format("{}{:02}", block_prefix(key), key % kFillBlock);
}

Value FillStore::value_of(FillKey key, FillVersion version) const {
  if (version == kAbsentVersion) return {};
  const Value number = version * kVersionFactor + key;
  return plan_.fill.is_padded ? padding_.encode({}, number) : number;
}

FillVersion FillStore::version_in(FillKey key, const Value& stored, FillAnswer& answer) const {
  if (stored.is_null()) return kAbsentVersion;
  const Value value = (plan_.fill.is_padded ? padding_.decode({}, stored) : stored).normalized();
  if (value.is_int() && value.as_int() % kVersionFactor == key &&
      stored.is_array() == plan_.fill.is_padded)
    if (const int64_t version = value.as_int() / kVersionFactor;
        version > 0 && version <= ledger_[key].issued)
      return static_cast<FillVersion>(version);
  if (answer.text.empty()) answer.text = fmt::format("{:.120}", value.to_json());
  return kForeignVersion;
}

FillKey FillStore::batch_size(FillChange how) const {
  if (!serves(f::txn) && (how == FillChange::kDelete || !serves(f::load))) return 1;
  return static_cast<FillKey>(
      std::min<int64_t>(kFillBlock, kBatchBytesMax / plan_.fill.value_bytes));
}

bool FillStore::is_busy(FillRange keys) const {
  return std::ranges::any_of(busy_, [&](const FillRange& other) {
    return other.first < keys.end() && keys.first < other.end();
  });
}

std::optional<int> FillStore::ready_node() {
  for (int tried = 0; tried < plan_.client_node_count(); ++tried) {
    turn_ = (turn_ + 1) % plan_.client_node_count();
    if (clients_->has_room(turn_) && now() >= rests_until_[turn_]) return turn_;
  }
  return std::nullopt;
}

void FillStore::send(FillRange keys, int node, Op op,
                     std::function<void(const Op&, FillAnswer)> done) {
  busy_.push_back(keys);
  clients_->send(
      node, std::move(op), [this, keys, node, done = std::move(done)](const Op& completion) {
        busy_.erase(std::ranges::find(busy_, keys));
        if (completion.type == OpType::kOk) return done(completion, {RequestOutcome::kServed});
        const bool redirected = demand::was_redirected(completion);
        rests_until_[node] = now() + kFillRetryPause * (redirected ? 10 : 1);
        const OpError error = completion.error.value_or(OpError{});
        done(completion, {redirected ? RequestOutcome::kRedirected : RequestOutcome::kFailed,
                          error.cls, fmt::format("{}: {:.200}", error.cls.text(), error.text)});
      });
}

void FillStore::change(FillChange how, FillRange keys, int node, Done done) {
  const bool deletes = how == FillChange::kDelete;
  Op op{.f = deletes ? f::delete_ : f::write};
  if (keys.count > 1) op.f = !deletes && serves(f::load) ? f::load : f::txn;
  std::vector<FillVersion> versions;
  Value::Array rows;
  for (FillKey key = keys.first; key < keys.end(); ++key) {
    op.value = value_of(key, versions.emplace_back(deletes ? kAbsentVersion : ledger_.issue(key)));
    op.key = Symbol(key_name(key));
    rows.push_back(op.f == f::txn ? Value::array({"w", op.key, op.value})
                                  : Value::pair(op.key, op.value));
  }
  if (keys.count > 1) op = {.f = op.f, .value = Value::array(std::move(rows))};
  if (op.f == f::txn) op.extra = Value::object({{Symbol("guards"), Value::array({})}});
  send(keys, node, op,
       [this, keys, versions, begin = now(), done = std::move(done)](const Op& completion,
                                                                     const FillAnswer& answer) {
         // An import may fail halfway.
         const bool imported = completion.f == f::load &&
                               (!completion.error || completion.error->cls != Symbol("refused"));
         changes_ += answer.ok();
         if (imported && answer.outcome == RequestOutcome::kFailed && failed_loads_++ == 0)
           load_error_ = answer.text;
         if (imported && answer.ok()) loaded_ += keys.count;
         if (completion.type != OpType::kFail || imported)
           for (FillKey i = 0; i < keys.count; ++i)
             ledger_.add(keys.first + i, versions[i], {begin, answer.ok() ? now() : kNever});
         done(answer);
       });
}

// A row that repeats a key, or has none of this block, spoils the place of one.
void FillStore::read_rows(FillRange keys, const Value& rows, FillAnswer& answer) const {
  const std::string prefix = block_prefix(keys.first);
  answer.versions.assign(keys.count, kAbsentVersion);
  for (const Value& row : rows.as_array()) {
    const std::string_view name = row.as_array()[0].as_text();
    const FillKey slot = name.size() == prefix.size() + 2
                             ? (name[prefix.size()] - '0') * 10 + name.back() - '0'
                             : -1;
    const bool is_ours = slot >= 0 && slot < keys.count && name == key_name(keys.first + slot);
    if (is_ours && answer.versions[slot] == kAbsentVersion) {
      answer.versions[slot] = version_in(keys.first + slot, row.as_array()[1], answer);
      continue;
    }
    answer.versions[is_ours ? slot : 0] = kForeignVersion;
    if (answer.text.empty())
      answer.text = fmt::format("an extra row {:.60}", row.as_array()[0].to_json());
  }
}

void FillStore::read(const FillSource& source, FillRange keys, Done done) {
  Op op{.f = source.lists ? f::list : f::read,
        .key = Symbol(source.lists ? block_prefix(keys.first) : key_name(keys.first))};
  if (source.view != nullptr) op = {.f = f::list_view, .key = op.key, .value = source.view->name};
  send(keys, source.node, op,
       [this, keys, done = std::move(done)](const Op& completion, FillAnswer answer) {
         if (answer.ok() && completion.f == f::read)
           answer.versions = {version_in(keys.first, completion.value, answer)};
         if (answer.ok() && completion.f != f::read) read_rows(keys, completion.value, answer);
         done(answer);
       });
}

bool FillStore::may_lag(const FillSource& source) const {
  return !reads_are_fresh_ || (source.view != nullptr && !source.view->synchronous);
}

std::string FillStore::source_name(const FillSource& source) const {
  const std::string& node = plan_.layout.nodes[plan_.client_nodes[source.node]].name;
  if (source.view != nullptr) return fmt::format("the view {} on {}", source.view->name, node);
  return fmt::format("the {} on {}", source.lists ? "list" : "read", node);
}

std::string FillStore::finding(FillKey key, FillVersion found, const std::string& foreign) {
  if (found == kForeignVersion) return fmt::format("{} for the key {}", foreign, key_name(key));
  return found == kAbsentVersion ? "no key " + key_name(key)
                                 : fmt::format("version {} of the key {}", found, key_name(key));
}

std::string FillStore::mismatch(FillKey key, FillVersion found, const std::string& foreign) const {
  const FillLedger::Entry& entry = ledger_[key];
  if (found == kForeignVersion || entry.acknowledged == kNever)
    return finding(key, found, foreign) + ", which no successful or indeterminate write produced";
  return fmt::format(
      "{}, although its last change {} and was acknowledged {} earlier", finding(key, found),
      entry.version == kAbsentVersion ? "deleted it"
                                      : fmt::format("wrote version {}", entry.version),
      format_duration(now() - entry.acknowledged));
}

}  // namespace assay
