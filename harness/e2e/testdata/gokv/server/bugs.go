package main

// Each bug is modelled on a public report.
var bugs = map[string]string{
	"none":               "the correct store",
	"snapshot-live":      "libp2p/go-libp2p-raft#69: Persist saves the live state, not that at the snapshot's index",
	"restore-merges":     "jgroups-extras/jgroups-raft#301: Restore keeps keys that the snapshot lacks",
	"restore-versions":   "hashicorp/consul#8474: Restore gives every key the snapshot's revision",
	"restore-long-line":  "KanishJebaMathewM/Truxify#16217: recovery stops at a record over 64 KiB (here silently)",
	"checkpoint-gap":     "rqlite/rqlite#2747: a restart pairs the local state file with the newest snapshot's index",
	"bootstrap-wipes":    "seaweedfs/seaweedfs#10880: the bootstrap node (here the first) drops its Raft state at each start",
	"no-barrier":         "hashicorp/consul#2644: a new leader reads before it has applied earlier terms",
	"cache-kept":         "vesoft-inc/nebula-storage#530: the leader's read cache survives into its next term",
	"lost-as-refused":    "RedisLabs/redisraft#23, databendlabs/openraft#2095: lost leadership is reported as a refusal",
	"forward-retry":      "rqlite/rqlite#1624: a follower resends a forwarded request that got no answer",
	"pool-after-timeout": "rqlite/rqlite#1029: a connection that timed out returns to the pool, with its answer to come",
	"delete-absent":      "hashicorp/consul#348: a conditional delete succeeds if the key is gone",

	// Not one of the twelve: a flaw of the library itself.
	"verify-leader": "hashicorp/raft 1.1.2: VerifyLeader counts a heartbeat that was sent before the read",
}
