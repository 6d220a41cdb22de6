#include "workloads/api_call_maker.h"

#include <algorithm>
#include <utility>

#include "checkers/api/calls.h"
#include "checkers/base/formatting.h"

namespace assay {
namespace {

using namespace std::string_literals;

constexpr size_t kKeysPerPrefix = 10;
constexpr int64_t kTxnStepsMax = 128;   // etcd's default limit
constexpr int64_t kBulkKeysMax = 1100;  // stores often work in batches of 1,000
constexpr int kNestingMax = 2;
const KeyRange kWholePrefix{{}, KeyRange::Kind::kOpen};

// Neighbours in byte order, prefixes of each other, and keys that differ only past a length that
// fits one byte or ten bits.
std::vector<std::string> boundary_keys(bool binary) {
  std::vector<std::string> keys = {"", "A", "a", "a/", "a/b", "a0", "aa", "ab", "b", "b ", "z"};
  keys.insert(keys.end(),
              {std::string(256, 'k'), std::string(256, 'k') + "a", std::string(1024, 'k') + "a"});
  if (binary)
    keys.insert(keys.end(), {"\0"s, "a\0"s, "a\0\0"s, "a\0b"s, "a\x01", "a\x7f", "a\x80", "a\xff",
                             "a\xff\xff", "\xff"});
  return keys;
}

}  // namespace

ApiCallMaker::ApiCallMaker(Rng rng, ApiFeatures features, const KnownRevisions& revisions,
                           std::string name)
    : rng_(rng), features_(std::move(features)), revisions_(revisions), name_(std::move(name)) {
  std::vector<std::string> keys = boundary_keys(has(ApiFeature::kBinary));
  rng_.shuffle(keys);
  keys.resize(kKeysPerPrefix);
  for (const std::string& key : keys) keys_.emplace_back(text_of_bytes(key));
}

int64_t ApiCallMaker::near(int64_t number) {
  return std::max<int64_t>(0, rng_.chance(1, 2) ? number : number + rng_.between(-1, 1));
}

// The text itself, its successor, or a prefix of it.
Symbol ApiCallMaker::near(Symbol text) {
  std::string bytes = bytes_of_text(text.text());
  const uint64_t how = rng_.below(6);
  if (how == 0) bytes += has(ApiFeature::kBinary) ? '\0' : ' ';
  if (how == 1 && !bytes.empty()) bytes.pop_back();
  return Symbol(text_of_bytes(bytes));
}

Symbol ApiCallMaker::key() {
  if (bulk_keys_ > 0 && rng_.chance(1, 2))
    return Symbol(fmt::format("m{:04}", rng_.below(bulk_keys_)));
  return pick(keys_);
}

KeyRange ApiCallMaker::range() {
  using enum KeyRange::Kind;
  const uint64_t shape = rng_.below(10);
  if (shape < 3) return {shape == 0 ? near(key()) : key()};
  if (shape < 5) return kWholePrefix;
  if (shape < 6) return {near(key()), kOpen};
  Symbol first = near(key()), end = near(key());
  // An end at or before the start is allowed, and the range is then empty.
  if (end.text() < first.text() && !rng_.chance(1, 10)) std::swap(first, end);
  return {first, kUntilEnd, end};
}

// Mostly unique, so that an answer names the write that it came from.
Symbol ApiCallMaker::fresh_value() {
  std::string bytes = fmt::format("{}.{}", name_, ++values_);
  const uint64_t shape = rng_.below(40);
  if (shape < 3) return {};
  if (shape < 6) return some_entry(kWholePrefix).value;
  if (shape < 7) bytes.resize(pick<size_t>({127, 128, 255, 256, 1025}), 'v');
  if (shape >= 34 && has(ApiFeature::kBinary))
    bytes.insert(rng_.chance(1, 2) ? 0 : bytes.size(), 1, pick<char>({'\0', '\x80', '\xff'}));
  return Symbol(text_of_bytes(bytes));
}

std::vector<ApiEntry> ApiCallMaker::entries_in(const KeyRange& range) {
  return guess_.apply({ApiGet{range}}, 0).answer.entries;
}

ApiEntry ApiCallMaker::some_entry(const KeyRange& range) {
  const std::vector<ApiEntry> entries = entries_in(range);
  return entries.empty() ? ApiEntry{} : pick(entries);
}

int64_t ApiCallMaker::past_revision() {
  const int64_t oldest = std::clamp<int64_t>(revisions_.compacted, 0, revisions_.highest);
  const auto kept = std::ranges::lower_bound(write_revisions_, oldest);
  const uint64_t where = rng_.below(10);
  int64_t revision = rng_.between(oldest, revisions_.highest);
  if (where < 3) revision = oldest;
  if (where == 3) revision = revisions_.highest;
  if (where == 4) revision = revisions_.deletion;
  if (where > 6 && kept != write_revisions_.end())
    revision = kept[rng_.between(0, write_revisions_.end() - kept - 1)];
  return std::max<int64_t>(1, near(revision));
}

ApiCall ApiCallMaker::get() {
  ApiGet get{range()};
  const int64_t size = std::ssize(entries_in(get.range));
  if (rng_.chance(2, 5)) get.limit = pick<int64_t>({1, 2, near(size), near(size / 2)});
  get.keys_only = rng_.chance(1, 8);
  get.count_only = rng_.chance(1, 10);
  if (has(ApiFeature::kHistory) && rng_.chance(1, 3)) get.revision = past_revision();
  if (has(ApiFeature::kOrder) && rng_.chance(1, 3)) {
    const ApiField last = has(ApiFeature::kRevisions) ? ApiField::kVersion : ApiField::kValue;
    get.sort = static_cast<ApiField>(rng_.between(0, static_cast<int>(last)));
    get.descending = rng_.chance(1, 2);
  }
  while (has(ApiFeature::kFilters) && rng_.chance(1, 6)) {
    const ApiEntry entry = some_entry(get.range);
    const bool of_creation = rng_.chance(1, 2);
    RevisionBounds& bounds = of_creation ? get.created : get.modified;
    const int64_t bound = near(of_creation ? entry.created : entry.modified);
    (rng_.chance(1, 2) ? bounds.min : bounds.max) = bound;
  }
  return {get};
}

ApiCall ApiCallMaker::put() { return {ApiPut{key(), fresh_value(), rng_.chance(1, 2)}}; }

// Mostly of one key, or else few keys would grow old.
ApiCall ApiCallMaker::del() {
  return {ApiDelete{rng_.chance(3, 5) ? KeyRange{key()} : range(), rng_.chance(1, 2)}};
}

ApiComparison ApiCallMaker::comparison() {
  ApiComparison made{rng_.chance(3, 4) ? KeyRange{key()} : range()};
  made.relation = static_cast<ApiRelation>(rng_.below(4));
  if (has(ApiFeature::kRevisions)) made.field = static_cast<ApiField>(rng_.between(1, 4));
  const ApiEntry entry = rng_.chance(1, 8) ? ApiEntry{} : some_entry(made.range);
  if (made.field == ApiField::kValue) made.value = near(entry.value);
  if (made.field == ApiField::kCreated) made.number = near(entry.created);
  if (made.field == ApiField::kModified) made.number = near(entry.modified);
  if (made.field == ApiField::kVersion) made.number = near(entry.version);
  return made;
}

// Only reads if `written` is null.
std::vector<ApiCall> ApiCallMaker::branch(Written* written, int depth) {
  std::vector<ApiCall> steps;
  for (int64_t left = rng_.between(0, 4); left > 0; --left) {
    const uint64_t what = rng_.below(10);
    if (what == 0 && has(ApiFeature::kNested) && depth < kNestingMax) {
      steps.push_back({transaction(written, depth + 1)});
    } else if (what < 4 || written == nullptr) {
      steps.push_back(get());
      if (written != nullptr && !has(ApiFeature::kTxnHistory))
        std::get<ApiGet>(steps.back().body).revision = 0;
    } else if (what < 8) {
      const ApiCall step = put();
      const Symbol key = step.as<ApiPut>()->key;
      const auto deletes_it = [&](const KeyRange& range) { return range.contains(key.text()); };
      if (std::ranges::count(written->puts, key) > 0 ||
          std::ranges::any_of(written->deletes, deletes_it))
        continue;
      written->puts.push_back(key);
      steps.push_back(step);
    } else {
      const ApiCall step = del();
      const KeyRange& range = step.as<ApiDelete>()->range;
      const auto is_deleted = [&](Symbol key) { return range.contains(key.text()); };
      if (std::ranges::any_of(written->puts, is_deleted)) continue;
      written->deletes.push_back(range);
      steps.push_back(step);
    }
  }
  return steps;
}

ApiTxn ApiCallMaker::transaction(Written* written, int depth) {
  ApiTxn made;
  for (int left = pick<int>({0, 1, 1, 1, 1, 2, 2, 3}); left > 0; --left)
    made.comparisons.push_back(comparison());
  made.success = branch(written, depth);
  // Only one of the two outermost branches runs, so they may write the same keys.
  if (written != nullptr && depth == 0) *written = {};
  made.failure = branch(written, depth);
  return made;
}

ApiCall ApiCallMaker::txn(bool writes) {
  for (;;) {
    Written written;
    ApiCall call{transaction(writes ? &written : nullptr, 0)};
    const ApiTxn& made = *call.as<ApiTxn>();
    const bool has_steps = !made.success.empty() || !made.failure.empty();
    if (writes ? may_write(call)
               : has_steps || (has(ApiFeature::kCompareOnly) && !made.comparisons.empty()))
      return call;
  }
}

ApiCall ApiCallMaker::bulk_write() {
  if (bulk_keys_ >= kBulkKeysMax) {
    bulk_keys_ = 0;
    return {ApiDelete{{Symbol("m"), KeyRange::Kind::kUntilEnd, Symbol("n")}, rng_.chance(1, 4)}};
  }
  ApiTxn puts;
  const Symbol value(fmt::format("{}.{}", name_, ++values_));
  for (int64_t left = kTxnStepsMax - rng_.between(0, 1); left > 0; --left)
    puts.success.push_back({ApiPut{Symbol(fmt::format("m{:04}", bulk_keys_++)), value}});
  return {std::move(puts)};
}

WatchScope ApiCallMaker::watch_scope() {
  WatchScope scope{rng_.chance(1, 2) ? kWholePrefix : range()};
  // An empty range is no valid watch.
  if (!scope.range.contains(scope.range.key.text())) scope.range = {scope.range.key};
  if (rng_.chance(1, 4)) (rng_.chance(1, 2) ? scope.puts : scope.deletes) = false;
  return scope;
}

void ApiCallMaker::learn(const ApiCall& call, const ApiAnswer& answer, int64_t revision) {
  api::for_each_step(call, answer, [&](const ApiCall& step, const ApiAnswer&) {
    if (step.as<ApiPut>() != nullptr || step.as<ApiDelete>() != nullptr)
      guess_.apply(step, revision);
  });
  if (write_revisions_.empty() || revision > write_revisions_.back())
    write_revisions_.push_back(revision);
}

}  // namespace assay
