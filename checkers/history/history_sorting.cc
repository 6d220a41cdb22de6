// Sorts the lines of a History where they lie. The values stay in their side tables, so this takes
// a fraction of the time of building the history again.
#include <algorithm>
#include <map>

#include "checkers/history/history_store.h"

namespace assay {
namespace {

// The lines that are not a client's, paired in their new order. Each has its new position for an
// index.
Result<History> other_lines(const History& history, const std::vector<Position>& new_positions) {
  std::map<Position, const Op*> lines;
  for (const NemesisOp& op : history.nemesis()) {
    lines[new_positions[op.invoke_position]] = &op.invocation;
    if (op.return_position != kOpen) lines[new_positions[op.return_position]] = &op.completion;
  }
  for (const Observation& seen : history.observations())
    lines[new_positions[seen.position]] = &seen.op;
  HistoryBuilder builder;
  for (const auto& [position, original] : lines) {
    Op line = *original;
    line.index = position;
    if (auto added = builder.add(line); !added) return added.error();
  }
  return builder.build();
}

template <class Column>
void copy_cell(const Column& from, size_t from_row, Column& to, size_t to_row) {
  if (!from) return;
  if (!to) to = std::make_unique<typename Column::element_type[]>(kChunkSize);
  to[to_row] = from[from_row];
}

}  // namespace

void History::Store::permute_records(const std::vector<uint32_t>& ids) {
  if (std::is_sorted(ids.begin(), ids.end())) return;
  const auto old_chunks = std::exchange(chunks, {});
  const auto old_rares = std::exchange(rares, {});
  for (uint32_t id = 0; id < ids.size(); ++id) {
    const size_t row = id % kChunkSize, old_row = ids[id] % kChunkSize;
    if (row == 0) chunks.push_back(std::make_unique<Chunk>());
    const Chunk& from = *old_chunks[ids[id] >> kChunkBits];
    Chunk& to = *chunks.back();
    to.records[row] = from.records[old_row];
    for (size_t column = 0; column < kColumns; ++column)
      copy_cell(from.columns[column], old_row, to.columns[column], row);
    copy_cell(from.scheduled_delay, old_row, to.scheduled_delay, row);
    if (to.records[row].has_rare) rares[id] = old_rares.at(ids[id]);
  }
}

Result<void> History::sort_lines(const std::vector<Position>& order) {
  Store& store = *store_;
  std::vector<Position> new_positions(store.events, kOpen);
  for (Position position = 0; position < order.size(); ++position)
    new_positions[order[position]] = position;
  const Result<History> others = other_lines(*this, new_positions);
  if (!others) return others.error();

  store.nemesis = others->nemesis();
  for (NemesisOp& op : store.nemesis) {
    op.invoke_position = static_cast<Position>(op.invocation.index);
    if (op.return_position != kOpen)
      op.return_position = static_cast<Position>(op.completion.index);
  }
  store.observations = others->observations();
  for (Observation& seen : store.observations) seen.position = static_cast<Position>(seen.op.index);

  Store places;
  places.place_runs.reserve(std::min(order.size(), 2 * store.place_runs.size()));
  for (const Position position : order) {
    if (const auto place = store.place_of(position)) places.note_place(*place);
    ++places.events;
  }
  store.place_runs = std::move(places.place_runs);
  store.events = places.events;
  store.index_runs.clear();
  store.times_decrease = false;
  store.end_time = others->end_time();

  constexpr uint32_t kNoInvocation = UINT32_MAX;
  std::vector<uint32_t> ids(order.size(), kNoInvocation);
  for (uint32_t id = 0; id < store.operations; ++id) {
    Record& record = store.record(id);
    record.invoke_position = new_positions[record.invoke_position];
    ids[record.invoke_position] = id;
    if (record.return_position != kOpen)
      record.return_position = new_positions[record.return_position];
    const bool is_open = record.return_position == kOpen;
    if (is_open) {
      record.result_kind = SlotKind::kNull;
      record.result = 0;
    }
    store.end_time =
        std::max(store.end_time, is_open ? (*this)[id].invoke_time() : (*this)[id].return_time());
  }
  std::erase(ids, kNoInvocation);
  store.permute_records(ids);
  return {};
}

void History::set_process(size_t id, Process process) {
  Record& record = store_->record(id);
  record.process = static_cast<uint32_t>(std::min<int64_t>(process.id, kWide32));
  if (record.process != kWide32) return;
  record.has_rare = true;
  store_->rares[static_cast<uint32_t>(id)].process = process.id;
}

}  // namespace assay
