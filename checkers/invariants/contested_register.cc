#include "checkers/invariants/contested_register.h"

#include <algorithm>
#include <span>

#include "checkers/base/formatting.h"
#include "checkers/invariants/seen_deletes.h"
#include "checkers/witness/anomalies.h"

namespace assay {
namespace {

std::span<const KeyEvent* const> events_at(const auto& map, const Value& key) {
  const auto found = map.find(key);
  return found == map.end() ? std::span<const KeyEvent* const>() : found->second;
}

const KeyEvent* first_before(std::span<const KeyEvent* const> writes, const KeyEvent& read) {
  const auto found =
      std::ranges::find_if(writes, [&](const KeyEvent* write) { return write->ret < read.call; });
  return found == writes.end() ? nullptr : *found;
}

std::string held(const Value& value) {
  return value.is_null() ? "no value" : fmt::format("{:.60}", value.to_json());
}

}  // namespace

ContestedRegister::ContestedRegister(const History& history, const Witnesses& witnesses,
                                     const KeyTrack& track, const std::vector<KeyEvent>& finals)
    : history_(history),
      witnesses_(witnesses),
      track_(track),
      initial_(history.header().initial_of(track.key)) {
  for (const KeyEvent& event : track.events) {
    const Operation op = history[event.id];
    if (event.did == Did::kRead && event.ok()) reads_[event.value].push_back(&event);
    if (event.did != Did::kWrite || !event.may_have_happened()) continue;
    sources_[event.value].push_back(&event);
    // A node that answered no final read may be the only one that has its writes.
    const auto is_of_its_node = [&](const KeyEvent& read) {
      return op.node().empty() || history[read.id].node() == op.node();
    };
    if (!event.ok()) continue;
    if (std::ranges::none_of(finals, is_of_its_node)) {
      has_unread_writer_ = true;
      continue;
    }
    binding_.push_back(&event);
    if (const Value place = witnesses.place_of(op); !place.is_null())
      binding_by_place_[place].push_back(&event);
    if (op.f() == f::cas && !event.guarded())
      binding_by_expected_[op.argument().as_array()[0]].push_back(&event);
  }
}

const KeyEvent* ContestedRegister::write_after(const KeyEvent& sighting,
                                               const KeyEvent& read) const {
  const auto writes = events_at(binding_by_place_, witnesses_.place_of(history_[sighting.id]));
  const KeyEvent* write = first_before(
      {std::ranges::upper_bound(writes, sighting.ret, {}, &KeyEvent::call), writes.end()}, read);
  const bool may_forget = write != nullptr && sighting.did == Did::kRead &&
                          witnesses_.may_forget_between(history_[sighting.id], history_[write->id]);
  return may_forget ? nullptr : write;
}

std::optional<ContestedRegister::Successor> ContestedRegister::successor_of(
    const KeyEvent& write, const KeyEvent& read) const {
  if (const KeyEvent* next = write.ok() ? write_after(write, read) : nullptr)
    return {{next, &write}};
  // Only a value with one source says which write was seen.
  if (write.value == initial_ || sources_.at(write.value).size() > 1) return std::nullopt;
  if (const KeyEvent* cas = first_before(events_at(binding_by_expected_, write.value), read))
    return {{cas, cas}};
  for (const KeyEvent* sighting : events_at(reads_, write.value))
    if (const KeyEvent* next = write_after(*sighting, read)) return {{next, sighting}};
  return std::nullopt;
}

std::optional<Finding> ContestedRegister::judge_absence(const KeyEvent& read,
                                                        const Events& deletes) const {
  for (const auto& [write, sightings] : writes_after_all(deletes, track_, history_, witnesses_)) {
    // Both lists point into the track, in its order.
    if (write->ret > read.call || !std::ranges::binary_search(binding_, write)) continue;
    Finding finding = outlived(read, {write, write}, std::ranges::max(deletes, {}, &KeyEvent::ret));
    for (const KeyEvent* sighting : sightings) finding.events.push_back(*sighting);
    return finding;
  }
  return std::nullopt;
}

std::optional<Finding> ContestedRegister::judge(const KeyEvent& read) const {
  Events sources;
  std::ranges::copy_if(events_at(sources_, read.value), std::back_inserter(sources),
                       [&](const KeyEvent* source) { return source->call < read.ret; });
  if (read.value.is_null() && !sources.empty()) return judge_absence(read, sources);
  std::optional<Finding> finding;
  for (auto source = sources.rbegin(); source != sources.rend(); ++source) {
    const std::optional<Successor> successor = successor_of(**source, read);
    if (!successor) return std::nullopt;
    if (!finding) finding = outlived(read, *successor, *source);
  }
  if (read.value == initial_) {
    const KeyEvent* write = first_before(binding_, read);
    if (write == nullptr) return std::nullopt;
    if (!finding) finding = outlived(read, {write, write}, nullptr);
  }
  return finding.value_or(Finding{
      .anomaly = "unexpected value",
      .headline = fmt::format("the final read by {} found {}, which no write can have produced",
                              who(history_[read.id]), held(read.value)),
      .events = {read},
      .variant = anomaly_variant::kUnwrittenValue});
}

Finding ContestedRegister::outlived(const KeyEvent& read, const Successor& successor,
                                    const KeyEvent* source) const {
  const KeyEvent& write = *successor.write;
  Finding finding{
      .anomaly = write.deletes() ? "undone deletion" : "lost acknowledged write",
      .headline = fmt::format("every final read has {}, although {} by {} was acknowledged, {}",
                              held(read.value),
                              write.deletes() ? "the delete" : "the write of " + held(write.value),
                              who(history_[write.id]),
                              source == nullptr   ? "and no write can have replaced it"
                              : source->deletes() ? "and had seen every delete of the key"
                                                  : "and had seen that value"),
      .events = {write, read},
      .variant = write.deletes() ? anomaly_variant::kUndoneDeletion : anomaly_variant::kOutlived};
  if (source != nullptr) finding.events.push_back(*source);
  if (successor.sighting != source && successor.sighting != &write)
    finding.events.push_back(*successor.sighting);
  return finding;
}

}  // namespace assay
