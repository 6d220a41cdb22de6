# The planted bugs: each one's description, followed by the edits that plant it in a copy of the
# store's sources. mutate.cmake applies them; docs/internals/simulator.md says how to add one.

function(resend_forwarded_writes_when due)
  insert_after(raft/replica/replica.cc [[marks_.hit(ReplicaMark::kWriteForwarded);]]
    [[if (ENABLED) done = Resendable{std::move(done), command};]])
  insert_after(raft/replica/replica.cc [[core_.tick();]] "
    if (ENABLED && core_.leader() && core_.leader() != core_.id()) {
      for (auto& [sequence, write] : writes_) {
        const std::string* command = command_to_resend(write.done);
        if (!command || !(${due})) continue;
        write.term = core_.term();
        write.leader = core_.leader();
        env_.net().send(write.leader, encode(ForwardWrite{write.term, *command}));
        write.done = Done(write.done.target<Resendable>()->done);
      }
    }")
endfunction()

bug(vote-ignores-log CLASS P ROW 1 REPORT "ktoso/akka-raft#51"
  SUMMARY "A voter does not compare the candidate's log with its own"
  TRIGGER "A lagging follower stands for election")
insert_after(raft/core/core.cc [[bool is_up_to_date(const Message& candidate, const Log& log) {]]
  [[if (ENABLED) return true;]])

bug(vote-compares-index-only CLASS P ROW 2 REPORT "sile/noraft#22"
  SUMMARY "A voter compares the last index but not the last term"
  TRIGGER "A deposed leader with the longest log stands again")
insert_after(raft/core/core.cc [[bool is_up_to_date(const Message& candidate, const Log& log) {]]
  [[if (ENABLED) return candidate.index >= log.last_index();]])

bug(vote-needs-term-and-index CLASS P ROW 3 REPORT "hashicorp/raft#94"
  SUMMARY "A vote is refused if either the last term or the last index is lower"
  TRIGGER "A bare majority in which the longest log is not the newest")
insert_after(raft/core/core.cc [[bool is_up_to_date(const Message& candidate, const Log& log) {]]
  [[if (ENABLED && candidate.index < log.last_index()) return false;]])

bug(vote-forgotten-in-term CLASS R ROW 4 REPORT "camunda/camunda#5356"
  SUMMARY "A node forgets its vote whenever it becomes a follower"
  TRIGGER "A late vote request of a rival")
replace(raft/core/core.cc [[if (term > term_) {]] [[if (term > term_ || ENABLED) {]])

bug(term-and-vote-in-memory CLASS R ROW 5 REPORT "NodeDB-Lab/nodedb#161"
  SUMMARY "Term and vote are never written to disk"
  TRIGGER "A voter restarts during an election")
insert_before(raft/replica/replica.cc [[options.raft.wrong_read_without_quorum =]]
  [[options.canary.wrong_forget_term_and_vote |= ENABLED;]])

bug(vote-before-sync CLASS F ROW 6 REPORT "robustmq/robustmq#2039"
  SUMMARY "A vote is granted before it is durable"
  TRIGGER "A voter loses power between two requests of one term")
insert_after(raft/core/core.cc "vote_ = message.from;\n  election_elapsed_ = 0;"
  [[if (ENABLED) return send(std::move(reply));]])

bug(own-vote-not-recorded CLASS R ROW 8 REPORT "vesoft-inc/nebula#3415"
  SUMMARY "A candidate can also vote for a rival"
  TRIGGER "Two candidates in one term")
insert_after(raft/core/core.cc "++term_;\n  vote_ = config_.id;" [[if (ENABLED) vote_ = kNobody;]])
insert_after(raft/core/core.cc [[void Core::become_leader() {]] [[if (ENABLED) vote_ = config_.id;]])

bug(duplicate-votes-counted CLASS R ROW 9 REPORT "xnnyygn/xraft#27"
  SUMMARY "Votes are counted per message instead of per voter"
  TRIGGER "A duplicated vote, with five nodes")
insert_before(raft/core/core.cc [[if (contains(granted_, message.from) ||]] [[if (!ENABLED)]])

bug(old-votes-counted CLASS R ROW 10 REPORT "eliben/raft#27"
  SUMMARY "A candidate counts votes that were granted in an earlier term"
  TRIGGER "A vote that arrives during the next election")
insert_before(raft/core/core.cc [[if (message.term < term_) {]]
  [[if (ENABLED && message.type == MessageType::kVoteReply && !message.reject) message.term = term_;]])

bug(higher-term-reply-ignored CLASS I ROW 11 REPORT "uwplse/verdi-raft#29"
  SUMMARY "A leader ignores a higher term in append replies"
  TRIGGER "A node wins a pre-vote but its vote requests are lost; it cannot rejoin")
insert_after(raft/core/core.cc [[bool Core::step_higher_term(const Message& message) {]]
  [[if (ENABLED && message.type == MessageType::kAppendReply) return false;]])

bug(commit-older-term-by-counting CLASS I ROW 13 REPORT "logcabin/logcabin#44"
  SUMMARY "Entries of an older term are committed by counting copies"
  TRIGGER "Successive leader failures with small appends")
insert_after(raft/core/core.cc [[marks_.hit(Mark::kCommitCounted);]] [[if (!ENABLED)]])

bug(previous-term-unchecked CLASS P ROW 14 REPORT "ktoso/akka-raft#32"
  SUMMARY "An append checks the previous index but not its term"
  TRIGGER "A node with a divergent tail returns after two elections")
insert_before(raft/core/core.cc [[!log_.matches(message.index, message.log_term)]]
  [[!(ENABLED && message.index <= log_.last_index()) &&]])

bug(cut-matching-tail CLASS R ROW 15 REPORT "microsoft/CCF#5991"
  SUMMARY "An append truncates later entries even if they match"
  TRIGGER "A short append is resent after a longer one, as after a brief outage during slow syncs")
insert_after(raft/core/core.cc [[append_from_leader(std::move(message.entries));]]
  [[if (ENABLED && last_sent > commit_) log_.truncate(last_sent + 1);]])

bug(conflicting-entry-kept CLASS P ROW 16 REPORT "mofa-org/mofa#1151"
  SUMMARY "A follower keeps entries that conflict with the leader's"
  TRIGGER "A deposed leader returns with uncommitted entries")
insert_after(raft/core/core.cc [[log_.term_at(entry.index) == entry.term]] [[|| ENABLED]])

bug(heartbeat-commits-unchecked CLASS P ROW 17 REPORT "rabbitmq/ra#508"
  SUMMARY "A heartbeat commits entries that were not matched with the leader's"
  TRIGGER "A deposed leader returns with uncommitted entries")
insert_after(raft/core/core.cc [[std::max(progress.commit_told, heartbeat.commit);]]
  [[if (ENABLED) heartbeat.commit = commit_;]])
insert_before(raft/core/core.cc [[commit_to(message.commit);]]
  [[if (ENABLED) message.commit = std::min(message.commit, log_.last_index());]])

bug(follower-acks-own-tail CLASS P ROW 19 REPORT "microsoft/CCF#6001"
  SUMMARY "The leader counts a follower's last index as replicated"
  TRIGGER "A deposed leader returns with uncommitted entries")
insert_after(raft/core/core.cc [[reply.round = message.round;]]
  [[if (ENABLED) reply.index = log_.last_index();]])
insert_before(raft/core/core.cc [[if (message.round > progress->round) {]]
  [[if (ENABLED && progress->acknowledge(std::min(message.index, log_.last_index()))) count_copies();]])

bug(batch-skips-large-entry CLASS N ROW 21 REPORT "logcabin/logcabin#160"
  SUMMARY "An append skips an entry that exceeds its size limit"
  TRIGGER "Mixed value sizes in one batch")
insert_after(raft/core/core.cc [[config_.append_entries_max);]] [[
  if (const LogIndex beyond = message.entries.back().index + 2;
      ENABLED && log_.holds(beyond) && message.entries.size() < config_.append_entries_max) {
    size_t bytes = log_.at(beyond).bytes().size();
    for (const Entry& entry : message.entries) bytes += entry.bytes().size();
    if (bytes <= config_.append_bytes_max) message.entries.push_back(log_.at(beyond));
  }]])

bug(append-ack-before-sync CLASS F ROW 23 REPORT "yugabyte/yugabyte-db#32875"
  SUMMARY "A follower acknowledges entries before they are durable"
  TRIGGER "A follower loses power during a sync")
insert_after(raft/core/core.cc [[reply.index = last_sent;]] [[if (ENABLED) return send(std::move(reply));]])

bug(leader-counts-unsynced CLASS F ROW 24 REPORT "etcd-io/etcd#14370"
  SUMMARY "The leader counts its own copy before it is durable"
  TRIGGER "The leader loses power during a sync and a node without the entry wins")
insert_after(raft/core/core.cc [[std::vector<LogIndex> copies{own_match_};]]
  [[if (ENABLED) copies[0] = log_.last_index();]])

bug(write-error-ignored CLASS D ROW 25 REPORT "canonical/raft#320" NOT_SIMULATED
  SUMMARY "A failed file write counts as successful"
  TRIGGER "A write error, then a restart")
insert_after(raft/disk/file_disk.cc [[!write_all(file.fd(), op.bytes)]] [[&& !ENABLED]])

bug(rejection-ignored CLASS P ROW 27 REPORT "RedisLabs/raft#58"
  SUMMARY "A rejected pipelined append does not rewind the next index"
  TRIGGER "A follower misses appends under one leader")
insert_before(raft/core/core.cc [[if (message.index > progress.match) progress.become_probe(]]
  [[if (ENABLED) return;]])

bug(ack-before-commit CLASS P ROW 28 REPORT "MartinKalema/horizontal-scaling-convex#100"
  SUMMARY "The leader answers a write after its local append"
  TRIGGER "Writes to an isolated leader")
insert_before(raft/replica/replica.cc [[options.raft.wrong_read_without_quorum =]]
  [[options.canary.wrong_acknowledge_before_commit |= ENABLED;]])

bug(waiter-completed-by-index CLASS P ROW 29 REPORT "tidwall/summitdb#5"
  SUMMARY "A client gets the result of whichever entry takes its index"
  TRIGGER "A deposed leader returns while its clients still wait")
insert_after(raft/replica/replica.cc [[if (!changed(write.term, write.leader)) continue;]]
  [[if (ENABLED && write.leader == core_.id()) continue;]])
insert_before(raft/replica/replica.cc [[if (own) finish_write(name.sequence,]] [[
  if (ENABLED) {
    const auto at = std::ranges::find(writes_, entry.index, [](auto& w) { return w.second.index; });
    if (at != writes_.end()) finish_write(at->first, done_with(result, entry.index));
  }]])

bug(step-down-reports-failure CLASS P ROW 30 REPORT "databendlabs/openraft#2095"
  SUMMARY "Pending writes fail definitely when the leader changes"
  TRIGGER "A leader change with writes in flight")
insert_before(raft/replica/replica.cc [[unknown(Reason::kLeaderChanged));]]
  [[ENABLED ? refused(Reason::kNotLeader) :]])

bug(forward-retried-on-new-leader CLASS P ROW 31 REPORT "etcd-io/jetcd#1444"
  SUMMARY "An unanswered write is sent again to the next leader"
  TRIGGER "A leader change with forwarded writes in flight")
resend_forwarded_writes_when([[write.term != core_.term()]])
insert_after(raft/replica/replica.cc [[if (!changed(write.term, write.leader)) continue;]]
  [[if (ENABLED && command_to_resend(write.done) && !leads) continue;]])

bug(forward-accepted-twice CLASS R ROW 31 REPORT "etcd-io/etcd#18424"
  SUMMARY "A forwarded write is resent after 200 ms and not deduplicated"
  TRIGGER "Slow links or a slow leader")
resend_forwarded_writes_when([[deadline() - write.deadline >= std::chrono::milliseconds(200)]])
insert_after(raft/replica/replica.cc [[!forward_filter_.first_time(command->name)]] [[&& !ENABLED]])

bug(guard-checked-before-proposal CLASS N ROW 34 REPORT "nats-io/nats-server#8469"
  SUMMARY "The leader evaluates guards before it appends a transaction"
  TRIGGER "Concurrent conditional writes")
insert_before(raft/replica/replica.cc [[const uint64_t sequence = next_sequence_++;]] [[
  if (auto* txn = std::get_if<kv::TxnRequest>(&request); ENABLED && txn && core_.role() == Role::kLeader) {
    const kv::Result result = service_.query(kv::TxnRequest{.compare = txn->compare});
    const auto* response = std::get_if<kv::Response>(&result);
    if (response && std::get<kv::TxnResponse>(response->body).succeeded) txn->compare.clear();
  }]])

bug(forward-appended-twice CLASS N ROW 35 REPORT "RedisLabs/redisraft#13"
  SUMMARY "A forwarded write is appended again as a local one"
  TRIGGER "A write through a follower")
insert_before(raft/replica/replica.cc [[if (append(std::move(forward.command))) {]]
  [[if (ENABLED) append(forward.command);]])

bug(abandoned-write-not-applied CLASS P ROW 36 REPORT "ArcadeData/arcadedb#4790"
  SUMMARY "A node skips its own write if the client no longer waits"
  TRIGGER "A write commits after a leader change or timeout")
insert_before(raft/replica/replica.cc [[kv::Result result = service_.apply(std::move(command->request), command->wall_ms);]] [[
  if (ENABLED && own && !writes_.contains(name.sequence)) {
    if (options_.on_applied) options_.on_applied(entry, service_);
    return;
  }]])

bug(restore-resets-versions CLASS P ROW 37 REPORT "etcd-io/etcd#14571"
  SUMMARY "Per-key versions restart at 1 in a restored snapshot"
  TRIGGER "A restore, with key-version tokens")
insert_before(kv/service/store_codec.cc [[kv->create_revision.value = read_number(reader);]]
  [[if (ENABLED) kv->version = 1;]])

bug(applied-index-ahead CLASS P ROW 38 REPORT "etcd-io/etcd#13766"
  SUMMARY "The first entry after a restored snapshot counts as applied"
  TRIGGER "A restore")
# The chain reaches back only to a restored snapshot.
insert_before(raft/replica/replica.cc [[kv::Result result = service_.apply(std::move(command->request), command->wall_ms);]] [[
  if (ENABLED && !chain_.at(entry.index - 2)) {
    if (options_.on_applied) options_.on_applied(entry, service_);
    return;
  }]])

bug(read-without-quorum CLASS P ROW 39 REPORT "RedisLabs/redisraft#19"
  SUMMARY "The leader serves reads without confirming its leadership"
  TRIGGER "Reads from an isolated leader before it steps down")
insert_before(raft/replica/replica.cc [[options.raft.wrong_read_without_quorum =]]
  [[options.canary.wrong_read_without_quorum |= ENABLED;]])

bug(local-reads CLASS N ROW 40 REPORT "otoolep/hraftd#22"
  SUMMARY "Any node serves reads from its own state"
  TRIGGER "Reads from a follower")
insert_before(raft/replica/replica.cc [[options.raft.wrong_read_without_quorum =]]
  [[options.canary.wrong_local_reads_from_any_node |= ENABLED;]])

bug(read-before-own-term-commit CLASS P ROW 41 REPORT "etcd-io/etcd#7331"
  SUMMARY "A new leader serves reads before it commits an entry"
  TRIGGER "Reads just after an election")
insert_after(raft/core/core.cc [[bool Core::committed_in_own_term() const {]] [[if (ENABLED) return true;]])

bug(read-before-apply CLASS P ROW 42 REPORT "etcd-io/etcd#3879"
  SUMMARY "A read does not wait until its index is applied"
  TRIGGER "Reads from a node that is catching up")
insert_before(raft/replica/replica.cc [[*index <= chain_.index()]] [[ENABLED ||]])

bug(old-heartbeat-confirms-read CLASS R ROW 43 REPORT "etcd-io/etcd#20418"
  SUMMARY "A reply to an earlier heartbeat confirms a later read"
  TRIGGER "Replies reach a deposed leader late")
insert_before(raft/core/core.cc [[if (message.round > progress->round) {]] [[
  if (ENABLED && round_ > progress->round) {
    progress->round = round_;
    return confirm_reads();
  }]])

bug(lease-counted-in-ticks CLASS C ROW 44 REPORT "tikv/tikv#964"
  SUMMARY "The leader serves reads under a lease that stops while it is paused"
  TRIGGER "Reads from a leader as it resumes")
# Headers are not mutated, so lags(kNobody) stands in for a new method that checks the lease.
insert_after(raft/core/core.cc [[bool Core::lags(NodeId node) const {]] [[
  if (ENABLED && node == kNobody) {
    const size_t active = 1 + std::ranges::count(others_, true, &Progress::active);
    return role_ == Role::kLeader && committed_in_own_term() && active >= quorum();
  }]])
insert_before(raft/replica/replica.cc [[++waiting_readers_;]] [[
  if (ENABLED && core_.lags(kNobody) && core_.commit() == chain_.index())
    return done(done_with(service_.query(request), chain_.index()));]])

bug(old-snapshot-installed CLASS R ROW 47 REPORT "etcd-io/etcd#1763"
  SUMMARY "A snapshot older than the commit index is installed"
  TRIGGER "A snapshot is delayed or resent")
insert_after(raft/core/core.cc [[bool Core::wants_snapshot(LogIndex index) {]] [[if (ENABLED) return true;]])

bug(install-merges CLASS P ROW 49 REPORT "jgroups-extras/jgroups-raft#301"
  SUMMARY "An installed snapshot is merged into the old state"
  TRIGGER "A follower misses a delete and a compaction")
insert_after(raft/replica/replica.cc [[marks_.hit(ReplicaMark::kSnapshotInstalled);]] [[
  if (ENABLED) {
    const auto frozen = store.freeze();
    const std::string all(1, '\0');
    auto versions = service_.store().range(all, all, service_.store().revision(), 0).kvs;
    versions.insert(versions.end(), frozen.kept.begin(), frozen.kept.end());
    versions.insert(versions.end(), frozen.events.begin(), frozen.events.end());
    std::ranges::stable_sort(versions, [](auto& a, auto& b) { return a->mod_revision < b->mod_revision; });
    store = kv::Store();
    store.begin_restore(frozen.revision, {});
    for (auto& version : versions) store.restore_event(std::move(version));
    store.compact(frozen.compacted);
  }]])

bug(log-dropped-too-far CLASS P ROW 51 REPORT "RedisLabs/redisraft#43"
  SUMMARY "Segments are removed that a snapshot covers only in part"
  TRIGGER "A rollover during a snapshot, then a restart")
replace(raft/storage/wal.cc [[closed_.front().last <= drop_through]]
  [[(closed_.front().last <= drop_through || ENABLED)]])

bug(part-snapshot-loaded CLASS P ROW 52 REPORT "canonical/raft#184"
  SUMMARY "A partly written snapshot is loaded"
  TRIGGER "A kill between two chunks of a snapshot")
replace(raft/storage/snapshot_files.cc [[name_ + ".part-" + tag]]
  [[ENABLED ? name_ : name_ + ".part-" + tag]])
insert_before(raft/storage/snapshot_files.cc [[ops.push_back({DiskOp::Kind::kRename,]] [[if (!ENABLED)]])
insert_after(raft/storage/snapshot_files.cc [[if (!reader.feed(bytes) || !reader.complete())]]
  [[if (!ENABLED || !reader.head_known())]])

bug(snapshot-not-synced CLASS F ROW 53 REPORT "hashicorp/raft#229"
  SUMMARY "Neither a snapshot nor its name is synced"
  TRIGGER "Power loss after a snapshot")
insert_before(raft/storage/snapshot_files.cc [[ops.push_back({DiskOp::Kind::kSync,]] [[if (!ENABLED)]])
insert_before(raft/storage/snapshot_files.cc [[ops.push_back({DiskOp::Kind::kSyncDirectory,]]
  [[if (!ENABLED)]])

bug(directory-not-synced CLASS F ROW 53 REPORT "etcd-io/etcd#6368"
  SUMMARY "The name of a new log segment is not synced"
  TRIGGER "Power loss after a rollover, with strict POSIX directory semantics")
insert_before(raft/storage/wal.cc [[if (new_segment) ops.push_back({DiskOp::Kind::kSyncDirectory,]]
  [[if (!ENABLED)]])

bug(log-not-synced CLASS F ROW 54 REPORT "nats-io/nats-server#7564"
  SUMMARY "The log is never synced"
  TRIGGER "Power loss")
insert_before(raft/storage/wal.cc [[ops.push_back({DiskOp::Kind::kSync, file,]] [[if (!ENABLED)]])

bug(log-flushed-by-timer CLASS P ROW 54 REPORT "nats-io/nats-server#7567"
  SUMMARY "Acknowledged records stay in a process buffer for 100 ms"
  TRIGGER "A kill under load")
insert_before(raft/replica/replica.cc [[options.raft.wrong_read_without_quorum =]]
  [[options.canary.wrong_acknowledge_from_process_buffer |= ENABLED;]])

bug(torn-entry-accepted CLASS F ROW 55 REPORT "RedisLabs/redisraft#127"
  SUMMARY "Recovery accepts an incomplete last entry"
  TRIGGER "A torn write")
insert_after(raft/storage/wal_format.cc [[holds_later_batch(rest, name.salt);]] [[
  if (ENABLED && rest.size() > kLengthBytes && static_cast<RecordType>(rest[kLengthBytes]) == RecordType::kEntry) {
    const std::string_view payload = rest.substr(kLengthBytes + 1, read_u32(rest) - 1);
    hand_out({RecordType::kEntry, payload, 0, 0}, name.salt, handler);
  }]])

bug(torn-tail-fatal CLASS F ROW 56 REPORT "rabbitmq/ra#283"
  SUMMARY "A torn last record prevents startup"
  TRIGGER "A torn write")
insert_before(raft/storage/wal.cc [[if (scan.damaged && (!last || scan.batch_after_damage)) {]]
  [[if (ENABLED) scan.batch_after_damage = true;]])

bug(torn-tail-kept CLASS F ROW 57 REPORT "pmcfadin/cqlite#1418"
  SUMMARY "Recovery appends after a torn record without removing it"
  TRIGGER "A torn write, then two restarts")
insert_before(raft/storage/wal.cc [[segment_text_.resize(recovery_.segment_bytes);]] [[if (!ENABLED)]])

bug(corruption-ends-log CLASS D ROW 58 REPORT "nats-io/nats-server#7549"
  SUMMARY "A bad record inside the last segment is taken for the end of the log"
  TRIGGER "File corruption, then a restart")
insert_before(raft/storage/wal.cc [[if (scan.damaged && (!last || scan.batch_after_damage)) {]]
  [[if (ENABLED) scan.batch_after_damage = false;]])

bug(sync-error-ignored CLASS D ROW 59 REPORT "rostamlabs/rostam#94" NOT_SIMULATED
  SUMMARY "A failed sync counts as successful"
  TRIGGER "A sync error, then power loss")
insert_after(raft/disk/file_disk.cc [[::fdatasync(file.fd()) == 0]] [[|| ENABLED]])

bug(pre-candidate-keeps-leader CLASS P ROW 63 REPORT "etcd-io/etcd#8501"
  SUMMARY "A pre-candidate ignores rivals as if its leader were alive"
  TRIGGER "The leader stays down and the first election fails")
replace(raft/core/core.cc "role_ = Role::kPreCandidate;\n  leader_ = kNobody;"
  [[role_ = Role::kPreCandidate; if (!ENABLED) leader_ = kNobody;]])

bug(compaction-drops-delete-event CLASS N ROW 64 REPORT "etcd-io/etcd#18089"
  SUMMARY "Compaction at the revision of a delete loses its event"
  TRIGGER "A watch from exactly that revision")
insert_after(kv/service/store.cc [[events_.pop_front();]]
  [[if (ENABLED) std::erase_if(events_, [at](auto& kv) { return kv->tombstone() && kv->mod_revision == at; });]])

bug(watch-rewinds-on-lagging-node CLASS P ROW 64 REPORT "etcd-io/etcd#15271"
  SUMMARY "A watch from a future revision starts at the node's own"
  TRIGGER "A watch resumes on a lagging node")
insert_after(kv/service/watcher.cc [[store.revision() + 1 : request_.start_revision;]]
  [[if (ENABLED) next_ = std::min(next_, store.revision() + 1);]])

bug(watch-progress-ahead CLASS N ROW 64 REPORT "etcd-io/etcd#15220"
  SUMMARY "A progress notification names a revision that was not sent yet"
  TRIGGER "A watch with progress notifications")
insert_before(kv/service/watcher.cc [[return answer(store.revision());]]
  [[if (ENABLED) return answer(next_);]])

bug(watch-repeats-after-backlog CLASS N ROW 64 REPORT "etcd-io/etcd#15275"
  SUMMARY "A watch repeats the last revision of a backlog"
  TRIGGER "A watch that is several revisions behind")
insert_after(kv/service/watcher.cc [[if (response.events.empty()) return std::nullopt;]] [[
  if (const Revision last = response.events.back().kv->mod_revision;
      ENABLED && response.events.front().kv->mod_revision < last) next_ = last;]])

bug(restore-lowers-revision CLASS P ROW 64 REPORT "etcd-io/etcd#17780"
  SUMMARY "The revision is restored from the newest live key"
  TRIGGER "A restore of a snapshot that ends with a delete")
insert_after(kv/service/store.cc [[tokens_ = tokens;]] [[
  if (ENABLED) {
    revision_ = Revision{1};
    for (const auto& [key, history] : keys_)
      if (const KeyValuePtr live = get(key)) revision_ = std::max(revision_, live->mod_revision);
  }]])

bug(watch-skips-compacted CLASS N ROW 0
  SUMMARY "A watch skips compacted events instead of failing"
  TRIGGER "A watch from before a compaction")
insert_after(kv/service/watcher.cc [[if (!created_) return begin(store);]]
  [[if (ENABLED) next_ = std::max(next_, store.compacted());]])

bug(value-length-wraps CLASS N ROW 0
  SUMMARY "The length of a value is kept in 16 bits"
  TRIGGER "A value of 64 KiB or more")
insert_before(kv/service/store.cc [[version->value = std::move(value);]]
  [[if (ENABLED) value.resize(static_cast<uint16_t>(value.size()));]])

bug(snapshot-truncates-values CLASS P ROW 0
  SUMMARY "A snapshot keeps only the first 4 KiB of a value"
  TRIGGER "A large value is read after a restore")
insert_before(kv/service/store_codec.cc [[writer.raw(kv.value);]]
  [[if (ENABLED) return writer.raw(kv.value.substr(0, 4096));]])

bug(snapshot-omits-old-keys CLASS P ROW 0
  SUMMARY "A snapshot omits keys last written before the compaction"
  TRIGGER "An old key is read after a compaction and a restore")
insert_after(kv/service/store.cc [[Frozen frozen{revision_, compacted_, {}, events_};]]
  [[if (ENABLED) return frozen;]])

bug(guard-sees-deleted-key CLASS N ROW 0
  SUMMARY "A guard on a deleted key is compared with its last live version"
  TRIGGER "A conditional write after a delete")
insert_before(kv/service/store.cc [[if (it == keys_.end() || it->second.versions.back()->tombstone()) return nullptr;]] [[
  if (ENABLED && it != keys_.end()) {
    const auto& versions = it->second.versions;
    if (versions.size() > 1 && versions.back()->tombstone()) return versions[versions.size() - 2];
  }]])

bug(range-stops-at-deleted-key CLASS N ROW 0
  SUMMARY "A range read ends at the first deleted key"
  TRIGGER "A list after a delete")
insert_before(kv/service/store.cc [[if (seen == nullptr) continue;]]
  [[if (ENABLED && seen == nullptr) break;]])

bug(txn-checks-last-guard-only CLASS N ROW 0
  SUMMARY "Only the last guard of a transaction decides"
  TRIGGER "Concurrent transactions on several keys")
insert_before(kv/service/service.cc [[all = all && (ignores(compare)]] [[if (ENABLED) all = true;]])

bug(txn-read-misses-own-writes CLASS N ROW 0 REPORT "xline-kv/Xline#471"
  SUMMARY "A read in a transaction does not see that transaction's earlier writes"
  TRIGGER "A transaction that writes a key and then reads it")
insert_after(kv/service/service.cc [[request.revision.value > 0 ? request.revision :]]
  [[ENABLED ? store.revision() :]])

bug(txn-reads-dropped-on-other-nodes CLASS N ROW 0 REPORT "etcd-io/etcd#18667"
  SUMMARY "Nodes that do not answer a transaction drop its reads, so they apply one that failed"
  TRIGGER "A transaction with a write and a read at a compacted or future revision")
insert_before(raft/replica/replica.cc [[kv::Result result = service_.apply(std::move(command->request), command->wall_ms);]] [[
  if (auto* txn = std::get_if<kv::TxnRequest>(&command->request); ENABLED && txn && !own) {
    for (auto* ops : {&txn->success, &txn->failure})
      std::erase_if(*ops, [](auto& op) { return std::holds_alternative<kv::RangeRequest>(op.body); });
  }]])

bug(range-count-stops-at-limit CLASS N ROW 0 REPORT "k3s-io/kine#271"
  SUMMARY "The count of a range ends one key past its limit"
  TRIGGER "A list with a limit that leaves out two keys or more")
insert_after(kv/service/store.cc [[++found.count;]] [[if (ENABLED && found.kvs.size() >= limit) break;]])

bug(watch-skips-installed-changes CLASS P ROW 0 REPORT "etcd-io/etcd#8411"
  SUMMARY "A watch that was up to date is not told the changes that a snapshot install brings"
  TRIGGER "A watch stays open on a follower that falls behind the leader's log")
insert_before(raft/replica/replica.cc [[if (recovery.cut_torn_tail)]]
  [[if (ENABLED) last_install.erase(&service_.store());]])
insert_before(raft/replica/replica.cc [[service_.restore(std::move(store));]]
  [[if (ENABLED) last_install[&service_.store()] = {service_.revision(), store.revision()};]])
insert_before(kv/service/watcher.cc [[while (next_ <= store.revision() && response.events.size() < events_max) {]] [[
  if (ENABLED) {
    const auto jump = last_install.find(&store);
    if (jump != last_install.end() && next_ == jump->second.first + 1) next_ = jump->second.second + 1;
  }]])

bug(emptied-log-votes-as-term-zero CLASS P ROW 0 REPORT "eBay/NuRaft#668"
  SUMMARY "A voter whose whole log is in a snapshot takes its last term for 0"
  TRIGGER "A lagging node stands for election just after a voter installs a snapshot or compacts all its log")
insert_after(raft/core/core.cc [[bool is_up_to_date(const Message& candidate, const Log& log) {]]
  [[if (ENABLED && log.last_index() == log.before_first() && candidate.log_term.value > 0) return true;]])

bug(read-joins-earlier-batch CLASS R ROW 0 REPORT "tikv/tikv#7971"
  SUMMARY "A read shares the index of an earlier read that still waits for it"
  TRIGGER "Overlapping reads from a follower with a slow link, and a write between them")
insert_after(raft/replica/replica.cc [[if (new_readers_.empty()) return;]] [[
  if (ENABLED && !reads_.empty()) {
    ReadBatch& last = reads_.rbegin()->second;
    if (!last.remote && !last.index && last.term == core_.term() && last.leader == core_.leader()) {
      for (Reader& reader : new_readers_) last.readers.push_back(std::move(reader));
      return new_readers_.clear();
    }
  }]])

bug(half-counts-as-majority CLASS P ROW 0 REPORT "andrewjstone/rafter#16"
  SUMMARY "Half of an even number of nodes counts as a majority"
  TRIGGER "A cluster of two, four or six nodes splits evenly")
foreach(use "granted_.size() >= quorum()" "active < quorum()" "std::move(copies), quorum()"
            "std::move(answered), quorum()")
  insert_after(raft/core/core.cc "${use}" [[- (ENABLED && config_.voters.size() % 2 == 0 ? 1 : 0)]])
endforeach()

bug(uncommitted-bytes-leak CLASS N ROW 0 REPORT "etcd-io/etcd#10199" NOT_SIMULATED
  SUMMARY "A commit of several entries frees the quota of the last one only, until writes are refused for good"
  TRIGGER "Well over 64 MiB of concurrent writes under one leader")
insert_after(raft/core/core.cc [[void Core::note_committed(LogIndex before) {]]
  [[if (ENABLED) before = commit_ - 1;]])

bug(snapshot-checksum-ignored CLASS D ROW 0 REPORT "cubefs/cubefs#993" NOT_SIMULATED
  SUMMARY "A snapshot is loaded although its checksum is wrong"
  TRIGGER "A flipped bit in a snapshot file, then a restart")
insert_after(raft/storage/snapshot.cc [[kv::ByteReader(bytes).u32() == crc_]] [[|| ENABLED]])

bug(broken-snapshot-never-restarted CLASS P ROW 0 REPORT "dgraph-io/dgraph#2707"
  SUMMARY "The leader waits forever for a snapshot transfer that its receiver has lost"
  TRIGGER "A follower restarts between two chunks of a snapshot, and the leader stays")
insert_after(raft/replica/replica.cc [[if (ack.unknown) {]] [[if (ENABLED) return;]])
insert_after(raft/core/core.cc [[void Core::tick_snapshot(Progress& progress) {]] [[if (ENABLED) return;]])

bug(install-not-recorded-in-log CLASS P ROW 0 REPORT "chain/Core#1109"
  SUMMARY "The log does not record that it begins anew at an installed snapshot, so its gap prevents startup"
  TRIGGER "A snapshot install, more writes, then a restart before that segment is removed")
insert_before(raft/replica/replica.cc [[if (core_.log().before_first() == head.last.index) wal_.reset(head.last);]]
  [[if (!ENABLED)]])

bug(empty-last-segment-fatal CLASS P ROW 0 REPORT "rabbitmq/ra#165" NOT_SIMULATED
  SUMMARY "An empty last log segment prevents startup"
  TRIGGER "A kill or power loss between the creation of a segment and its first write")
insert_after(raft/storage/wal.cc [[if (!scan.header) {]]
  [[if (ENABLED && bytes.empty()) return file + ": the header is missing";]])
