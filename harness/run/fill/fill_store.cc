#include "harness/run/fill/fill_store.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/cluster/demand.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

constexpr int64_t kVersionFactor =
    100'000'000;  // a value is its version, and then its key's number
constexpr int64_t kBatchBytesMax = 64 << 10;

// Neighbouring blocks lie far apart, and so in different shards or files.
std::string block_prefix(FillKey key) {
  const FillKey block = (key - kFirstFillKey) / kFillBlock;
  return fmt::format("{}-{}/", static_cast<char>('a' + block * 7 % 26), block);
}

}  // namespace

FillStore::FillStore(Loop& loop, const ClusterPlan& plan, Recorder& recorder)
    : loop_(loop),
      plan_(plan),
      recorder_(recorder),
      reads_are_fresh_(sees_acknowledged_writes(plan.target->claims().read)),
      // The padding leaves room for a longer number than these.
      padding_(plan.fill.value_bytes + 12, Rng(plan.seed).stream("fill")),
      clients_(std::make_unique<FillClients>(loop, plan, sessions_)),
      adopted_(kSampledPlaces),
      rests_until_(plan.client_nodes.size()) {
  ledger_.add_keys(kFirstFillKey);
}

bool FillStore::serves(Symbol op) const { return std::ranges::count(ops_, op) > 0; }

void FillStore::after(Nanos delay, std::function<void()> step) {
  loop_.at(now() + delay, [this, step = std::move(step)] {
    if (!stopped_) step();
  });
}

void FillStore::stop() {
  stopped_ = true;
  clients_->stop();
  if (last_words_) std::exchange(last_words_, nullptr)();
}

void FillStore::reconnect() {
  clients_ = std::make_unique<FillClients>(loop_, plan_, sessions_);
  if (stopped_) clients_->stop();
}

void FillStore::adopt(FillKey place, Symbol key, KeySize size) {
  if (place >= adopted_end()) adopted_.resize(place + 1);
  adopted_[place] = {key, size};
  ledger_.begin_anew(place);
}

FillVersion FillStore::version_of(FillKey place, const Value& stored) {
  if (stored.is_null()) return kAbsentVersion;
  const auto [known, is_new] = adopted_[place].versions.try_emplace(stored.normalized());
  if (is_new) known->second = ledger_.issue(place);
  return known->second;
}

std::string FillStore::key_name(FillKey key) const {
  if (key < kFirstFillKey) return key < adopted_end() ? std::string(adopted_[key].name.text()) : "";
  return fmt::format("{}{:02}", block_prefix(key), key % kFillBlock);
}

Value FillStore::value_of(FillKey key, FillVersion version) const {
  if (version == kAbsentVersion) return {};
  if (key < kFirstFillKey)
    for (const auto& [value, number] : adopted_[key].versions)
      if (number == version) return value;
  const Value number = version * kVersionFactor + key;
  return plan_.fill.is_padded ? padding_.encode({}, number) : number;
}

FillVersion FillStore::version_in(FillKey key, const Value& stored, FillAnswer& answer) const {
  if (stored.is_null()) return kAbsentVersion;
  const bool is_padded = plan_.fill.is_padded && key >= kFirstFillKey;
  const Value value = (is_padded ? padding_.decode({}, stored) : stored).normalized();
  if (key < kFirstFillKey && adopted_[key].versions.contains(value))
    return adopted_[key].versions.at(value);
  if (key >= kFirstFillKey && value.is_int() && value.as_int() % kVersionFactor == key &&
      stored.is_array() == is_padded)
    if (const int64_t version = value.as_int() / kVersionFactor;
        version > 0 && version <= ledger_[key].issued)
      return static_cast<FillVersion>(version);
  if (answer.text.empty()) answer.text = fmt::format("{:.120}", value.to_json());
  return kForeignVersion;
}

FillKey FillStore::batch_size(FillChange how) const {
  if (!serves(f::txn) && (how != FillChange::kWrite || !serves(f::load))) return 1;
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
        const OpError error = completion.error.value_or(OpError{});
        FillAnswer answer{RequestOutcome::kFailed, error.cls,
                          fmt::format("{}: {:.200}", error.cls.text(), error.text)};
        answer.mismatched = completion.f == f::cas && client_request(completion, {}, {}).declined;
        if (demand::was_redirected(completion)) {
          answer.outcome = RequestOutcome::kRedirected;
          rests_until_[node] = now() + kFillRetryPause * 10;
        } else if (!answer.mismatched) {
          rests_until_[node] = now() + kFillRetryPause;
          const Symbol key = completion.key.empty() ? Symbol(key_name(keys.first)) : completion.key;
          recorder_.observe(Symbol(kFillErrorLine),
                            to_value(FillError{completion.f, completion.node, key, error.cls,
                                               fmt::format("{:.200}", error.text)}));
        }
        done(completion, answer);
      });
}

void FillStore::change(FillChange how, FillRange keys, int node, Done done) {
  const bool deletes = how == FillChange::kDelete;
  Op op{.f = deletes ? f::delete_ : f::write};
  if (keys.count > 1) op.f = how == FillChange::kWrite && serves(f::load) ? f::load : f::txn;
  std::vector<FillVersion> versions;
  Value::Array rows;
  for (FillKey key = keys.first; key < keys.end(); ++key) {
    op.value = value_of(key, versions.emplace_back(deletes ? kAbsentVersion : ledger_.issue(key)));
    op.key = Symbol(key_name(key));
    rows.push_back(op.f == f::txn ? Value::array({"w", op.key, op.value})
                                  : Value::pair(op.key, op.value));
  }
  if (keys.count > 1) op = {.f = op.f, .value = Value::array(std::move(rows))};
  if (how == FillChange::kCas && ledger_[keys.first].version != kAbsentVersion)
    op = {.f = f::cas,
          .key = op.key,
          .value = Value::pair(value_of(keys.first, ledger_[keys.first].version), op.value)};
  if (op.f == f::txn) op.extra = Value::object({{Symbol("guards"), Value::array({})}});
  send(keys, node, op,
       [this, keys, versions, begin = now(), done = std::move(done)](const Op& completion,
                                                                     const FillAnswer& answer) {
         // An import may fail halfway.
         const bool imported = completion.f == f::load &&
                               (!completion.error || completion.error->cls != Symbol("refused"));
         changes_ += answer.ok();
         if (imported && answer.ok()) loaded_ += keys.count;
         if (completion.type != OpType::kFail || imported)
           for (FillKey i = 0; i < keys.count; ++i)
             ledger_.add(keys.first + i, versions[i], {begin, answer.ok() ? now() : kNever});
         done(answer);
       });
}

// A row that has no key of this block spoils the place of one. A workload's key is listed alone,
// and may be the prefix of others.
void FillStore::read_rows(FillRange keys, const Value& rows, FillAnswer& answer) const {
  const bool is_block = keys.first >= kFirstFillKey;
  answer.versions.assign(keys.count, kAbsentVersion);
  for (const Value& row : rows.as_array()) {
    const std::string_view name = row.as_array()[0].as_text();
    const FillKey slot =
        is_block && name.size() > 2 ? (name[name.size() - 2] - '0') * 10 + name.back() - '0' : 0;
    if (slot >= 0 && slot < keys.count && name == key_name(keys.first + slot)) {
      const FillVersion version = version_in(keys.first + slot, row.as_array()[1], answer);
      FillVersion& found = answer.versions[slot];
      if (found != kForeignVersion)
        found = found == kAbsentVersion || version == kForeignVersion ? version : kRepeatedVersion;
    } else if (is_block) {
      answer.versions[0] = kForeignVersion;
      if (answer.text.empty())
        answer.text = fmt::format("an extra row {:.60}", row.as_array()[0].to_json());
    }
  }
}

// Under which of these versions the index has the key.
void FillStore::look_up(const FillSource& source, FillKey key, std::vector<FillVersion> left,
                        FillVersion found, Done done) {
  const FillVersion version = left.back();
  left.pop_back();
  send({key}, source.node, look_up_value(source.view->name, value_of(key, version)),
       [=, this, done = std::move(done)](const Op& completion, FillAnswer answer) mutable {
         if (!answer.ok()) return done(answer);
         for (const Value& row : completion.value.as_array())
           if (row.as_array()[0].as_text() == key_name(key))
             found = found == kAbsentVersion ? version : kRepeatedVersion;
         answer.versions = {found};
         left.empty() ? done(answer) : look_up(source, key, left, found, done);
       });
}

void FillStore::read(const FillSource& source, FillRange keys, Done done) {
  if (source.by_value()) {
    constexpr FillVersion kRecentVersions = 8;  // under which a stale row is looked for
    std::set<FillVersion> versions;
    for (const FillVersion possible : ledger_.versions(keys.first)) versions.insert(possible);
    for (FillVersion age = 0; age < kRecentVersions; ++age)
      versions.insert(std::max(1, ledger_[keys.first].issued - age));
    versions.erase(kAbsentVersion);
    return look_up(source, keys.first, {versions.begin(), versions.end()}, kAbsentVersion,
                   std::move(done));
  }
  Op op{.f = source.lists ? f::list : f::read,
        .key = Symbol(keys.count > 1 ? block_prefix(keys.first) : key_name(keys.first))};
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

const std::string& FillStore::node_name(int node) const {
  return plan_.layout.nodes[plan_.client_nodes[node]].name;
}

std::string FillStore::source_name(const FillSource& source) const {
  const std::string& node = node_name(source.node);
  if (source.view != nullptr) return fmt::format("the view {} on {}", source.view->name, node);
  return fmt::format("the {} on {}", source.lists ? "list" : "read", node);
}

std::string FillStore::version_name(FillKey key, FillVersion version) const {
  if (version == kAbsentVersion) return "nothing";
  if (version == kRepeatedVersion) return "two rows";
  if (key < kFirstFillKey) return fmt::format("the value {:.60}", value_of(key, version).to_json());
  return fmt::format("version {}", version);
}

std::string FillStore::finding(FillKey key, FillVersion found, const std::string& foreign) const {
  if (found == kAbsentVersion) return "no key " + key_name(key);
  return fmt::format("{} {} the key {}",
                     found == kForeignVersion ? foreign : version_name(key, found),
                     found < 0 ? "for" : "of", key_name(key));
}

KeyMismatch FillStore::mismatch(FillKey key, FillVersion found, const std::string& foreign) const {
  const FillLedger::Entry& entry = ledger_[key];
  std::string why = "which no successful or indeterminate write produced";
  if (found != kForeignVersion && entry.acknowledged != kNever)
    why = fmt::format("although its last change {} and was acknowledged {} earlier",
                      entry.version == kAbsentVersion ? "deleted it"
                                                      : "wrote " + version_name(key, entry.version),
                      format_duration(now() - entry.acknowledged));
  return mismatch(key, found, foreign, ledger_.versions(key), why);
}

KeyMismatch FillStore::mismatch(FillKey key, FillVersion found, const std::string& foreign,
                                std::span<const FillVersion> expected,
                                const std::string& why) const {
  // A workload's values may be cut off in a sentence, so their numbers tell them apart.
  const auto name = [&](FillVersion version) {
    return version > 0 && key < kFirstFillKey
               ? fmt::format("{} (version {})", version_name(key, version), version)
               : version_name(key, version);
  };
  KeyMismatch wrong{.key = key_name(key),
                    .found = found == kForeignVersion ? foreign : name(found),
                    .text = finding(key, found, foreign) + ", " + why};
  std::ranges::transform(expected, std::back_inserter(wrong.expected), name);
  return wrong;
}

}  // namespace assay
