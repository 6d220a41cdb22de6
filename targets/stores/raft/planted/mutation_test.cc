// Every planted bug must break something that the correct store gets right. These scenarios
// show it for single bugs; `assay calibrate --backend sim` does so for all that it can simulate.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <future>
#include <map>
#include <string>

#include "targets/stores/kv/service/watcher.h"
#include "targets/stores/raft/disk/file_disk.h"
#include "targets/stores/raft/planted/catalog.h"
#include "targets/stores/raft/replica/replica.h"
#include "targets/stores/raft/sim/sim_disk.h"
#include "targets/testing/testing_wal.h"

namespace assay {
void PrintTo(const BugInfo& info, std::ostream* out) { *out << info.name; }
}  // namespace assay

namespace assay::raft::planted_test {
namespace {

// Each scenario returns whether the store behaved correctly.

// Revisions 2 and 3 write a and b; revision 4 deletes a.
kv::Service after_delete() {
  kv::Service service;
  service.apply(kv::PutRequest{"a", "1"});
  service.apply(kv::PutRequest{"b", "2"});
  service.apply(kv::DeleteRangeRequest{"a"});
  return service;
}

kv::Watcher watch_from(int64_t revision, const kv::Service& service) {
  kv::Watcher watcher({"a", "z", {revision}, true}, service.store());
  watcher.next(service.store());  // the "created" response
  return watcher;
}

bool watch_survives_compaction() {
  kv::Service service = after_delete();
  service.apply(kv::CompactionRequest{{4}});
  const auto too_old = watch_from(3, service).next(service.store());
  return too_old && too_old->canceled && watch_from(4, service).next(service.store());
}

bool watch_keeps_its_position() {
  const kv::Service service = after_delete();
  kv::Watcher watcher = watch_from(2, service);
  watcher.next(service.store());
  const auto progress = watcher.progress(service.store());
  return progress && progress->revision.value == 4 &&
         watch_from(9, service).next_revision().value == 9;
}

bool large_value_survives_snapshot() {
  const std::string value(70'000, 'x');
  kv::Service service;
  service.apply(kv::PutRequest{"a", value});
  SnapshotReader reader;
  reader.feed(SnapshotWriter({{LogIndex{1}, Term{1}}}, service.store()).next(1 << 20));
  return reader.complete() && reader.release().get("a")->value == value;
}

bool damaged_snapshot_is_refused() {
  kv::Service service;
  service.apply(kv::PutRequest{"a", "value"});
  std::string bytes = SnapshotWriter({{LogIndex{1}, Term{1}}}, service.store()).next(1 << 20);
  bytes.at(bytes.find("value")) = 'V';
  return !SnapshotReader().feed(bytes);
}

bool range_passes_deleted_key() {
  return after_delete().store().range("a", "z", {4}, 0).count == 1;
}

kv::TxnRequest put_if_unchanged(const std::map<std::string, int64_t>& revisions) {
  kv::TxnRequest txn{.success = {{kv::PutRequest{"a", "new"}}}};
  for (const auto& [key, revision] : revisions) {
    txn.compare.push_back({.target = kv::CompareTarget::kMod, .key = key, .number = revision});
  }
  return txn;
}

bool stale_guard_fails() {
  kv::Service service = after_delete();
  service.apply(put_if_unchanged({{"a", 2}, {"b", 3}}));
  return service.revision().value == 4;
}

// A cluster of one node, which leads.
struct SingleNode {
  SingleNode() {
    for (int i = 0; i < Config{}.election_ticks_max; ++i) replica->on_tick();
    settle();
  }
  std::unique_ptr<Replica> open() {
    std::string error;
    return Replica::open({.raft = {.id = NodeId{1}, .voters = {NodeId{1}}}}, env, error);
  }
  void settle() {
    replica->pump();
    disk.do_all();
  }

  SimDisk disk;
  TestEnv env{disk};
  std::unique_ptr<Replica> replica = open();
};

bool one_of_two_creates_wins() {
  SingleNode node;
  for (int i = 0; i < 2; ++i)
    node.replica->propose(put_if_unchanged({{"a", 0}}), [](const Answer&) {});
  node.settle();
  return node.replica->service().revision().value == 2;
}

bool corruption_prevents_startup() {
  SingleNode node;
  for (const char* value : {"first", "second"}) {
    node.replica->propose(kv::PutRequest{"a", value}, [](const Answer&) {});
    node.settle();
  }
  std::string& bytes = node.disk.files().begin()->second.bytes;
  bytes.at(bytes.find("first")) = 'F';
  return node.open() == nullptr;
}

bool empty_last_segment_is_dropped() {
  SingleNode node;
  std::string name = node.disk.files().begin()->first;
  name.replace(name.find("00000001"), 8, "00000002");
  node.disk.files()[name] = {};
  return node.open() != nullptr;
}

bool vote_waits_for_sync() {
  Core core({.id = NodeId{1}, .voters = {NodeId{1}, NodeId{2}, NodeId{3}}}, {});
  core.step({.type = MessageType::kVote, .from = NodeId{2}, .to = NodeId{1}, .term = Term{1}});
  const Ready ready = core.ready();
  return ready.messages.empty() && ready.after_sync.size() == 1;
}

void both_reply(Core& core, MessageType type, uint64_t index = 1) {
  for (const NodeId from : {NodeId{2}, NodeId{3}}) {
    core.step(
        {.type = type, .from = from, .to = NodeId{1}, .term = Term{1}, .index = LogIndex{index}});
  }
}

void elect(Core& core) {
  core.campaign();
  both_reply(core, MessageType::kPreVoteReply);
  both_reply(core, MessageType::kVoteReply);
  both_reply(core, MessageType::kAppendReply);
}

bool commit_frees_the_quota() {
  Core core(
      {.id = NodeId{1}, .voters = {NodeId{1}, NodeId{2}, NodeId{3}}, .uncommitted_bytes_max = 100},
      {});
  elect(core);
  const auto propose = [&](size_t bytes) {
    return core.propose(std::make_shared<const std::string>(bytes, 'x')).has_value();
  };
  EXPECT_TRUE(propose(50) && propose(50));
  core.ready();
  both_reply(core, MessageType::kAppendReply, 3);
  return propose(100);
}

bool read_needs_fresh_heartbeat() {
  Core core({.id = NodeId{1}, .voters = {NodeId{1}, NodeId{2}, NodeId{3}}}, {});
  elect(core);
  EXPECT_TRUE(core.read_index(ReadId{1}));
  core.ready();
  both_reply(core, MessageType::kHeartbeatReply);  // to a heartbeat sent before the read
  return core.ready().reads.empty();
}

bool disk_reports_error(DiskOp::Kind kind, int fd) {
  std::promise<std::string> error;
  auto reported = error.get_future();
  FileDisk disk("/proc/self/fd", [](const std::function<void()>& done) { done(); });
  disk.submit({{kind, std::to_string(fd), "x"}},
              [&](const std::string& text) { error.set_value(text); });
  return !reported.get().empty();
}

bool write_to_sealed_file_fails() {
  const int fd = ::memfd_create("sealed", MFD_ALLOW_SEALING);
  EXPECT_EQ(::fcntl(fd, F_ADD_SEALS, F_SEAL_GROW), 0);
  const bool failed = disk_reports_error(DiskOp::Kind::kAppend, fd);
  ::close(fd);
  return failed;
}

bool sync_of_pipe_fails() {
  int fds[2] = {-1, -1};
  EXPECT_EQ(::pipe(fds), 0);
  const bool failed = disk_reports_error(DiskOp::Kind::kSync, fds[1]);
  for (const int fd : fds) ::close(fd);
  return failed;
}

// Unless it is whole, the writer stops before the last byte.
void write_snapshot(SimDisk& disk, bool whole) {
  const std::string bytes =
      SnapshotWriter({{LogIndex{9}, Term{1}}}, after_delete().store()).next(1 << 20);
  TestEnv env(disk);
  SnapshotFile file(env, LogIndex{9}, "1");
  const size_t cut = bytes.size() - 1;
  file.append(bytes.substr(0, cut), {});
  if (whole) {
    file.append(bytes.substr(cut), {});
    file.finish({});
  }
  disk.do_all();
}

bool has_snapshot(SimDisk& disk) {
  SnapshotRecovery recovery;
  EXPECT_EQ(SnapshotRecovery::recover(disk, recovery), "");
  return recovery.head.last.index == LogIndex{9};
}

bool partial_snapshot_is_ignored() {
  SimDisk disk;
  write_snapshot(disk, false);
  return !has_snapshot(disk);
}

bool snapshot_survives_power_loss() {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    SimDisk disk;
    write_snapshot(disk, true);
    SimRandom random(seed, "power");
    disk.lose_power(random);
    if (!has_snapshot(disk)) return false;
  }
  return true;
}

bool log_reaches_back_to_snapshot() {
  SimDisk disk;
  TestEnv env(disk);
  Wal wal({.node = NodeId{1}, .segment_bytes = 1}, env, {}, [] {});
  const LogPosition snapshot{LogIndex{7}, Term{1}};
  for (uint64_t index = 1; index <= 11; ++index) {
    if (index == 11) wal.note_snapshot(snapshot, snapshot.index, {});
    wal.append({entry(index, 1, "x")});
    wal.flush();
    disk.do_all();
  }
  WalRecovery recovery;
  const std::string error = Wal::recover(disk, NodeId{1}, recovery, snapshot);
  if (error.empty()) return true;
  EXPECT_EQ(error, "the entries from 8 to 9 are missing");
  return false;
}

const std::map<std::string_view, bool (*)()> kScenarios = {
    {"part-snapshot-loaded", partial_snapshot_is_ignored},
    {"snapshot-not-synced", snapshot_survives_power_loss},
    {"log-dropped-too-far", log_reaches_back_to_snapshot},
    {"vote-before-sync", vote_waits_for_sync},
    {"old-heartbeat-confirms-read", read_needs_fresh_heartbeat},
    {"write-error-ignored", write_to_sealed_file_fails},
    {"sync-error-ignored", sync_of_pipe_fails},
    {"guard-checked-before-proposal", one_of_two_creates_wins},
    {"corruption-ends-log", corruption_prevents_startup},
    {"compaction-drops-delete-event", watch_survives_compaction},
    {"watch-skips-compacted", watch_survives_compaction},
    {"watch-rewinds-on-lagging-node", watch_keeps_its_position},
    {"watch-progress-ahead", watch_keeps_its_position},
    {"watch-repeats-after-backlog", watch_keeps_its_position},
    {"value-length-wraps", large_value_survives_snapshot},
    {"snapshot-truncates-values", large_value_survives_snapshot},
    {"guard-sees-deleted-key", stale_guard_fails},
    {"txn-checks-last-guard-only", stale_guard_fails},
    {"range-stops-at-deleted-key", range_passes_deleted_key},
    {"uncommitted-bytes-leak", commit_frees_the_quota},
    {"snapshot-checksum-ignored", damaged_snapshot_is_refused},
    {"empty-last-segment-fatal", empty_last_segment_is_dropped},
};

std::vector<BugInfo> bugs_with_scenarios() {
  std::vector<BugInfo> bugs;
  for (const auto& [name, scenario] : kScenarios) bugs.push_back({.name = name});
  return bugs;
}

class PlantedBug : public ::testing::TestWithParam<BugInfo> {};

TEST_P(PlantedBug, IsFound) {
  const auto scenario = kScenarios.at(GetParam().name);
  EXPECT_TRUE(scenario());
  const ScopedBug enabled(find_bug(GetParam().name));
  EXPECT_FALSE(scenario());
}

INSTANTIATE_TEST_SUITE_P(All, PlantedBug, ::testing::ValuesIn(bugs_with_scenarios()), [](const auto& info) {
  std::string name(info.param.name);
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
});

}  // namespace
}  // namespace assay::raft::planted_test
