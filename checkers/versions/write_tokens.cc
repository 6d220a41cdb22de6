#include "checkers/versions/write_tokens.h"

#include <algorithm>
#include <unordered_map>
#include <vector>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/history/vocabulary.h"

namespace assay::revisions {
namespace {

bool shows_value_and_token(const KeyEvent& event) {
  return event.ok() && !event.value.is_null() && !event.revision.none() &&
         event.revision != Token(int64_t{0});
}

// For each token that no write was acknowledged with, the read that returned it first.
std::vector<const KeyEvent*> reads_of_unacknowledged_tokens(const KeyTrack& track) {
  std::unordered_map<Token, const KeyEvent*, TokenHasher> sources;
  for (const KeyEvent& event : track.events) {
    if (!shows_value_and_token(event)) continue;
    const KeyEvent*& source = sources.try_emplace(event.revision, &event).first->second;
    if (event.accepted() || (!source->accepted() && event.ret < source->ret)) source = &event;
  }
  std::vector<const KeyEvent*> reads;
  for (const auto& [token, source] : sources)
    if (!source->accepted()) reads.push_back(source);
  std::ranges::sort(reads, {}, &KeyEvent::ret);
  return reads;
}

struct WritesOfValue {
  std::vector<const KeyEvent*> possible;  // all that did not fail, by invocation
  std::vector<Position> tokenless;        // the invocations of those that returned no token
  std::vector<const KeyEvent*> matched;   // a read for each of the first few of `tokenless`
  Position first_failed = kOpen;

  void add(const KeyEvent& write) {
    if (!write.may_have_happened()) {
      first_failed = std::min(first_failed, write.call);
      return;
    }
    possible.push_back(&write);
    if (!shows_value_and_token(write)) tokenless.push_back(write.call);
  }
};

// Evidence that the key held something else between two states; or null.
const KeyEvent* state_between(const History& history, const KeyTrack& track, const KeyEvent& first,
                              const KeyEvent& second) {
  const auto precedes = [&](const KeyEvent& a, const KeyEvent& b) {
    const int64_t low = number_of(a.revision).value_or(0), high = number_of(b.revision).value_or(0);
    if (history.header().token_orderable && low > 0 && high > 0) return low < high;
    return a.ret < b.call && b.latest;
  };
  const auto found = std::ranges::find_if(track.events, [&](const KeyEvent& event) {
    return event.accepted() && event.value != first.value &&
           ((precedes(first, event) && precedes(event, second)) ||
            (precedes(second, event) && precedes(event, first)));
  });
  return found == track.events.end() ? nullptr : &*found;
}

ExtraToken explain_extra_token(const History& history, const KeyTrack& track,
                               const WritesOfValue& writes, const KeyEvent& read) {
  const auto begun = std::ranges::lower_bound(writes.possible, read.ret, {}, &KeyEvent::call) -
                     writes.possible.begin();
  const KeyEvent& write = *writes.possible[begun - 1];
  const KeyEvent& other = shows_value_and_token(write) ? write : *writes.matched.back();
  Finding finding{.anomaly = "write with two version tokens",
                  .events = {write, read},
                  .assumes_failures = writes.first_failed < read.ret,
                  .variant = kTwoTokens};
  if (&other != &write) finding.events.push_back(other);
  const std::string value = read.value.to_json();
  if (begun > 1 || finding.assumes_failures ||
      read.value == history.header().initial_of(track.key)) {
    finding.headline = fmt::format(
        "{} read {} at revision {}, but every write of that value failed or has another revision",
        who(history[read.id]), value, token_text(read.revision));
    return {std::move(finding)};
  }
  finding.headline =
      fmt::format("{} wrote {} once, but it has revisions {} and {}", who(history[write.id]), value,
                  token_text(other.revision), token_text(read.revision));
  const KeyEvent* between = state_between(history, track, other, read);
  if (between == nullptr) {
    finding.headline +=
        ": either the write was applied twice, or its token changed without a write";
    return {std::move(finding)};
  }
  finding.anomaly = "write applied twice";
  finding.headline += ", with another change between them: the write was applied twice";
  finding.events.push_back(*between);
  return {std::move(finding), true};
}

}  // namespace

bool tokens_identify_writes(const History& history) {
  return claimed::guarded_write.stated(history.header().raw) == true &&
         !claimed::own_revisions(history.header().raw) && !changes_in_other_words(history);
}

// A write can explain any read that returns after its invocation, so matching both in order is
// exact.
std::optional<ExtraToken> find_extra_token(const History& history, const KeyTrack& track) {
  const std::vector<const KeyEvent*> reads = reads_of_unacknowledged_tokens(track);
  if (reads.empty()) return std::nullopt;
  std::unordered_map<Value, WritesOfValue, ValueHasher> by_value;
  by_value[history.header().initial_of(track.key)].tokenless.push_back(0);
  for (const KeyEvent* read : reads) by_value[read->value];
  for (const KeyEvent& event : track.events) {
    if (event.did != Did::kWrite) continue;
    if (const auto at = by_value.find(event.value); at != by_value.end()) at->second.add(event);
  }
  for (const KeyEvent* read : reads) {
    WritesOfValue& writes = by_value[read->value];
    const size_t next = writes.matched.size();
    if (next < writes.tokenless.size() && writes.tokenless[next] < read->ret) {
      writes.matched.push_back(read);
    } else if (!writes.possible.empty() && writes.possible.front()->call < read->ret) {
      // Without any such write it is a dirty read, which has its own checker.
      return explain_extra_token(history, track, writes, *read);
    }
  }
  return std::nullopt;
}

}  // namespace assay::revisions
