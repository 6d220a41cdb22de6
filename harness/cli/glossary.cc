#include "harness/cli/glossary.h"

namespace assay {

const std::vector<GlossaryEntry>& glossary() {
  static const std::vector<GlossaryEntry> entries = {
      {"valid",
       {},
       "VALID (exit 0): the checkers found no violation, the run exercised what it was meant\n"
       "to, and the store made progress when it had to. This is evidence about one run, not\n"
       "a proof: see the report for its exposure and for what was not claimed or not tested.\n"
       "Next: try more seeds (`assay run --seeds 1..20`), longer runs, or a negative\n"
       "control.\n"},
      {"invalid",
       {"violation", "anomaly"},
       "INVALID (exit 1): the history violates a guarantee, and the witness shows how. A\n"
       "client that reports fail for an operation that took effect can also cause this, so\n"
       "check the failed operations in the witness first.\n"
       "Next: open report.html, or measure how often it recurs with\n"
       "`assay rerun --reproduce RUN --times 20`.\n"},
      {"fingerprint",
       {"known failure"},
       "A fingerprint names the symptom of a failure without keys, nodes or times, such as\n"
       "stale-read. Failures listed in --known-failures FILE stay INVALID or BLOCKED, but do\n"
       "not affect the exit code. `assay shrink RUN` finds a small run with the same\n"
       "fingerprint.\n"},
      {"failure",
       {"symptom"},
       "A failure is a group of violations that one bug probably caused, named after the worst\n"
       "thing that a client suffered. Its other symptoms and all its fingerprints are listed.\n"},
      {"timeline",
       {"via", "seen in", "breaks"},
       "A failure's timeline has its last operations and the fault among them. In \"client p5 on\n"
       "n2 via n1  k7  write 4  ok\", p5 asked the node n2, n1 served the request, and k7 is the\n"
       "key. \"Seen in\" names test cases, which `assay certify --plan -v` describes.\n"},
      {"description",
       {},
       "A description is the JSON file that says how to start a store, how to talk to it, and\n"
       "what it claims. `assay init` writes one.\n"},
      {"action",
       {"maintenance"},
       "An action is something that an operator does to a healthy store, such as a backup. A\n"
       "description lists its commands. It may fail under a fault, but must not harm the store.\n"},
      {"restore",
       {"backup"},
       "A restore loads a backup into a new cluster, which must then hold the data of one\n"
       "instant during that backup.\n"},
      {"view",
       {},
       "A view is a second way to read the data, such as an index. It must agree with the data.\n"},
      {"gap",
       {"unchecked fact", "not checked", "reservation"},
       "A gap is something that was not tested, or was recorded but could not be checked. A\n"
       "certificate passes only if --allow-untested names it, and `verify --strict` refuses it.\n"},
      {"scenario",
       {"situation", "goal", "fault-sequence", "sequence", "episode", "fault-pair", "log-moment",
        "combinations of faults", "log trigger"},
       "A scenario is an order of faults, from a healthy store to its recovery. A named one\n"
       "(--sequences) aims at a state that random faults rarely produce. A generated one\n"
       "(--episodes) combines two faults, at a trigger such as a log line: migrate+kill is a\n"
       "kill during a migration. A run that misses its scenarios is VACUOUS.\n"
       "Next: `assay list scenarios`; `assay run --episodes all`.\n"},
      {"diagnostic-rerun",
       {"control-run", "cause", "trigger", "untraced", "unchanged"},
       "A diagnostic rerun repeats a failing test case with one change, to show what the failure\n"
       "needs: without a likely trigger, on ext4, or without the tracer. The rest of the suite\n"
       "then leaves the trigger out, to find other bugs. --control-time 0 turns the reruns off.\n"},
      {"self-check",
       {"planted error", "deliberate error", "sensitivity", "injected anomalies", "illegal edits"},
       "The self-check shows that Assay would have noticed a bug: it puts errors into copies of\n"
       "the histories, and tests stores with known flaws. Your store is not changed.\n"},
      {"set-aside",
       {"excuse", "excused", "outside cause"},
       "An outage is set aside if something outside the store explains it, such as a stalled\n"
       "machine. It does not count against the store.\n"},
      {"recovery-check",
       {"final audit", "audit", "final read"},
       "The recovery check ends a run. All faults are healed, every node is asked for the data,\n"
       "and the store must take writes again.\n"},
      {"preloaded-keys",
       {"fill", "sweep", "full scan"},
       "Assay writes these keys before the load (--fill), and reads them back at the end.\n"
       "They give the store its size, and backups and views their content.\n"},
      {"crash-point",
       {"failed call", "injected I/O error", "I/O error"},
       "A crash point is a place among a store's file system calls at which Assay cuts the\n"
       "power. An injected I/O error makes such a call fail instead.\n"},
      {"segment",
       {},
       "A segment is the part of a soak between two checks. Only the last one keeps its "
       "history.\n"},
      {"checklist",
       {},
       "The checklist is the part of a suite that a certificate needs. It always runs whole.\n"},
      {"draw",
       {},
       "A draw is a run that nobody wrote: a few faults, a workload and sizes, chosen at random\n"
       "within the store's claims. A suite searches with draws once its checklist is done.\n"},
      {"unknown",
       {"undecided"},
       "UNKNOWN (exit 2): the check ran out of time or memory, the run was cut short, or a\n"
       "host stall made progress impossible to assess. This is not a pass.\n"
       "Next: for the check, `assay check RUN --budget 10m --memory 16G` or a lower\n"
       "--ops-per-key; for a run that was cut short, a longer --deadline; else a less busy "
       "host.\n"},
      {"blocked",
       {},
       "BLOCKED (exit 3): no safety violation was found, but the store made no progress\n"
       "while a majority was healthy or after all faults were healed.\n"
       "Next: find the outage in the verdict, and read the node logs around that time.\n"},
      {"vacuous",
       {"not exercised"},
       "VACUOUS (exit 4): the run tested too little to support a verdict. For example, a\n"
       "fault did not take effect, too few operations succeeded, or no operation observed a\n"
       "value. This is not a pass. The reason states what was missing and which option to\n"
       "change.\n"},
      {"failed",
       {"harness failure"},
       "FAILED (exit 255): Assay or its environment failed. This says nothing about the\n"
       "store.\n"
       "Next: `assay doctor`.\n"},
      {"interrupted",
       {},
       "INTERRUPTED (exit 130): a signal stopped the run. Assay healed the faults, saved the\n"
       "history and wrote a partial report.\n"},
      {"verdict",
       {"word"},
       "The result of a check: valid, invalid, unknown, blocked or vacuous. Only valid is a\n"
       "pass.\n"},
      {"exit-codes",
       {},
       "The exit code is the verdict.\n"
       "0    valid, or the verdict matched --expect\n"
       "1    invalid: a violation was found\n"
       "2    unknown: the check was undecided\n"
       "3    blocked: no safety violation, but no progress\n"
       "4    vacuous: the run tested too little\n"
       "5    the verdict did not match --expect, or a --require was missed\n"
       "125  only of `rerun --reproduce`: this build cannot be tested\n"
       "130  interrupted: a partial report was written\n"
       "254  bad arguments, run file or history\n"
       "255  the harness or its environment failed; this says nothing about the store\n"
       "Several runs exit with the worst code, in the order 1, 5, 255, 130, 3, 2, 4, 0.\n"},
      {"safety",
       {},
       "The store never returns a result that its guarantees forbid. A safety violation\n"
       "makes a run invalid.\n"},
      {"progress",
       {"liveness"},
       "The store completes operations while a majority is healthy and after faults heal. A\n"
       "lack of progress makes a run blocked.\n"},
      {"claims",
       {"not claimed"},
       "The guarantees that a target declares. Any other guarantee is reported as not\n"
       "claimed and does not affect the verdict. Reads declared stale or sequential are not\n"
       "checked for linearizability, but must return values that were written; writes, CAS\n"
       "and deletes must still be linearizable. Workloads that use conditional writes\n"
       "require the claim guarded_write. For sequential reads see `assay explain sequential`.\n"},
      {"test-plan",
       {"inventory", "skipped", "not asked for", "excluded", "impossible", "not reached"},
       "All that there is to test in a store: its claims, operations, workloads, groups,\n"
       "faults, actions and scenarios. A certificate lists each item as tested, impossible\n"
       "(with the reason), excluded by you, or not reached. In a built-in profile, a declared\n"
       "item that is not reached makes the certificate vacuous.\n"
       "Next: `assay certify --plan -v`.\n"},
      {"not-tested",
       {},
       "Behavior that the run's workload and faults did not exercise. The verdict does not\n"
       "cover it. In a certificate, a claimed guarantee whose workload or required fault was\n"
       "left out; it makes the certificate vacuous, as does an untested claim or action.\n"
       "Next: `assay certify --plan`; `--allow-untested NAME` accepts what cannot be tested.\n"},
      {"portability-warning",
       {},
       "A failure after a power loss undid what only strict POSIX rules allow, in a store that\n"
       "does not claim posix_names. It does not change the certificate's verdict.\n"},
      {"not-run",
       {"not played"},
       "A planned test case that has no result, for example because the suite stopped early.\n"
       "Next: `assay certify --resume DIR`.\n"},
      {"pruned",
       {"retention"},
       "A valid run whose history, logs and reports were removed by `certify --keep-valid`.\n"
       "Its run file and verdict remain, but `assay verify` cannot check it again.\n"},
      {"mapping",
       {"read as", "not used"},
       "A mapping (`assay check --map`) says what the fields of another tool's records mean.\n"
       "ROLE=FIELD gives a field one of the roles process, f, key, value, input, output, old,\n"
       "call, return, duration, time, type, error and id. CONDITION=FIELD:WORD says when a\n"
       "record is an invoke, ok, fail or info, or when a read found its key absent; without\n"
       ":WORD, whenever the field is set. records=FIELD names their list in one object, and\n"
       "ignore=FIELD drops a field. A dot leads into an object, * stands for any name, and |\n"
       "separates alternatives. In a WORD, * stands for any text. fail@cas= or old@put= limits\n"
       "an entry to one operation. step.f, step.key and step.value name the fields of a\n"
       "transaction's steps, if those are objects.\n"
       "Next: `assay check FILE --map 'f=input.kind,return=ret,info=ok:false'`.\n"},
      {"history",
       {"histories"},
       "The ordered record of a run's operations, faults and node observations, stored in\n"
       "history.jsonl. It is the only input of the checkers.\n"},
      {"operation",
       {"op", "invocation", "completion"},
       "One client request, recorded as an invocation and a completion of type ok, fail or\n"
       "info.\n"},
      {"process",
       {"processes", "client", "worker"},
       "A logical client that runs one operation at a time, shown as p0, p1 and so on.\n"},
      {"index",
       {},
       "The position of an event in the history. A witness refers to operations by index.\n"},
      {"ok", {}, "The operation took effect and the store acknowledged it.\n"},
      {"fail",
       {},
       "The operation did not take effect and never will. A timeout is info, not fail.\n"},
      {"info",
       {"indeterminate", "indeterminate operation"},
       "The outcome is indeterminate: the operation may take effect at any later time, or\n"
       "never. Its process is retired, and the client continues under a new process number.\n"},
      {"timeout",
       {"time-out", "patience"},
       "An operation with no response within --op-timeout is recorded as info.\n"},
      {"cas",
       {"compare-and-set", "compare-and-swap"},
       "Compare-and-set: cas [a, b] atomically writes b if the current value is a, and fails\n"
       "otherwise.\n"},
      {"conditional-write",
       {"guarded write", "conflict"},
       "A write that succeeds only if the key still has the version token that the client\n"
       "supplies. Otherwise it fails with a conflict.\n"},
      {"version-token",
       {"token", "token type"},
       "A value that identifies one version of a key, such as etcd's mod_revision. A read\n"
       "returns it and a conditional write compares it.\n"},
      {"revision",
       {"store revision"},
       "A store-wide counter that increases with every committed change. It serves as a\n"
       "version token and as the starting point of a watch.\n"},
      {"watch",
       {},
       "A watch must deliver every change from its starting revision exactly once and in\n"
       "order, with the events of one revision together. A watch resumed on any node must\n"
       "miss nothing, or report that the revision was compacted.\n"
       "Next: `assay run --workload watch`; add `--set raft.watch-from-now=true` to see a\n"
       "violation.\n"},
      {"run",
       {"run folder"},
       "One execution of a workload against a cluster. Its folder holds the run file, history,\n"
       "verdict, logs and reports.\n"},
      {"target",
       {"store"},
       "The store under test, with the code that starts it and talks to it.\n"
       "Next: `assay list targets`.\n"},
      {"workload",
       {},
       "The operations that clients issue, and the checkers that apply to them.\n"
       "Next: `assay list workloads`.\n"},
      {"node",
       {"member", "replica"},
       "One server of the cluster under test, named n1, n2 and so on.\n"},
      {"seed",
       {"random seed"},
       "The number that determines a run's random choices. The same seed repeats the plan,\n"
       "but not the timing of a real cluster. With --backend sim it repeats the whole run.\n"},
      {"simulator",
       {"sim", "simulation"},
       "`--backend sim` runs a demo store on a simulated network, disk and clock. A seed "
       "repeats\n"
       "the run exactly, and single messages can be dropped, delayed, duplicated or reordered.\n"
       "Settings: sim.latency, sim.sync, sim.tight-limits, sim.aim-crashes, sim.invariants, "
       "sim.trace\n"
       "and sim.bug (see `assay list bugs`).\n"},
      {"run-file",
       {"spec"},
       "The options of a run, stored in spec.json.\n"
       "Next: `assay run spec.json`, `assay schema spec`.\n"},
      {"checker",
       {},
       "A check of one property of a history. The worst result of all checkers is the run's\n"
       "verdict.\n"
       "Next: `assay list checkers`.\n"},
      {"model",
       {},
       "The sequential specification that a linearization must satisfy, such as a register.\n"
       "Next: `assay list models`.\n"},
      {"rerun",
       {},
       "`assay rerun RUN` repeats a run with the same options and seed. Timing varies, so a\n"
       "violation may take several repetitions (--times) to recur.\n"},
      {"harness",
       {"driver", "control node"},
       "Assay itself, as opposed to the store. Its main process runs the\n"
       "clients, schedules faults and timestamps the history.\n"},
      {"agent",
       {"heartbeat", "lifeline"},
       "assay-agent starts the store and injects faults on each node. If Assay's\n"
       "heartbeat stops, the agent heals its faults and stops the store.\n"},
      {"host-stall",
       {"stood still"},
       "A period in which the machine running Assay stalled or was overloaded. An outage that\n"
       "this can explain is not attributed to the store.\n"},
      {"namespace-sandbox",
       {"private network", "private world"},
       "The Linux network, mount and PID namespaces of a local run (--net private). Network\n"
       "faults stay inside them, and the kernel removes them when the run ends.\n"},
      {"phase",
       {"quiet", "final"},
       "A stage of a run: quiet (workload only), faults (workload under faults), heal\n"
       "(remaining faults are removed), recovery (the store must resume service) and final\n"
       "(reads of the final state).\n"},
      {"nemesis",
       {"nemeses", "fault"},
       "The nemesis injects network, process, clock and disk faults while the clients run.\n"
       "The history records the start and end of each fault, and only faults that took\n"
       "effect count.\n"
       "  --nemesis kill:n1+n3,partition:halves --set kill.restart_after=5s\n"
       "Network faults act on packets, except with --net loopback, whose proxies support\n"
       "partition, delay, reset, disconnect and stall. stall requires --net loopback.\n"
       "power-loss sends SIGKILL and discards unsynced data, except for random sectors, and\n"
       "the latest directory entries and truncations. With power-loss.names=posix it discards\n"
       "every entry whose directory was not synced. power-loss.filesystem=ext4 uses a real\n"
       "file system instead of this model.\n"
       "crash-point and power-loss-point strike just before or after a change of a file.\n"
       "Next: `assay list nemeses`; `assay run --swarm --seeds 1..20` picks faults at\n"
       "random.\n"},
      {"installed",
       {"injected"},
       "A fault is installed once it has been applied, for example as a firewall rule. It\n"
       "counts as evidence only if it also took effect.\n"},
      {"took-effect",
       {"bit", "bite", "bitten", "faults that bit"},
       "A fault took effect if Assay observed it working: for example, the firewall rule\n"
       "dropped packets, or the process stopped or exited.\n"},
      {"healed",
       {"heal"},
       "A fault is healed when it has been removed: the link is restored, or the process is\n"
       "resumed or restarted.\n"},
      {"recovery",
       {"recoveries"},
       "The return to service after a fault. The recoveries in a certificate count the\n"
       "faults that were healed.\n"},
      {"required-fault",
       {"threat"},
       "A fault that must take effect in a run that covers a guarantee. Without it the\n"
       "guarantee is vacuous, or not tested if no test case had the fault.\n"},
      {"custom-fault",
       {"own fault"},
       "A fault defined by the begin, verify and end commands in a store description.\n"
       "Next: `assay schema target`.\n"},
      {"write-gap",
       {"write probe"},
       "The longest time during one fault in which the healthy majority acknowledged no\n"
       "write. Write probes keep trying while other clients hang. >= marks a gap that lasted\n"
       "until the heal, and <= one that was measured without probes.\n"},
      {"staleness",
       {},
       "How long a value had certainly been overwritten when a read that returned it began.\n"},
      {"within-noise",
       {"noise"},
       "`assay compare` reports a difference only if it is at least 10% and Yuen's t-test\n"
       "finds it at the 1% level. Anything less is within noise, which does not mean equal.\n"
       "Next: more --repetitions.\n"},
      {"requirement",
       {"not measured", "missed"},
       "--require limits throughput, p50, p90, p99, p99.9, errors, write-gap, lost-writes,\n"
       "staleness, cpu-per-op, memory, growth, disk, restart or catch-up: 'p99<50ms',\n"
       "'p99<2s@faults', 'write-gap<2s@kill'.\n"
       "The worst sample counts. A metric that was not measured is a miss. A miss exits 5.\n"},
      {"exited-unexpectedly",
       {"ended by itself"},
       "A store process exited although Assay did not stop it. See that node's log.\n"},
      {"healthy-majority",
       {"connected live majority", "majority"},
       "More than half of the nodes are running, not paused, and able to reach each other.\n"
       "The store must make progress in this state.\n"},
      {"leader",
       {"follower", "candidate", "role"},
       "The role that a node reports. The leader orders writes, a follower replicates them,\n"
       "and a candidate is requesting votes.\n"},
      {"term", {}, "Raft's election counter. Each term has at most one leader.\n"},
      {"linearizable",
       {"linearizability"},
       "Every operation appears to take effect at one instant between its invocation and its\n"
       "completion. Linearizability is compositional, so Assay checks each key separately.\n"
       "Reads that the target does not claim to be linearizable are excluded\n"
       "(`assay explain claims`).\n"},
      {"linearization",
       {"legal order"},
       "A sequential order of operations that satisfies the model and respects real time.\n"
       "Next: `assay check RUN --proof FILE` writes one for each valid key.\n"},
      {"longest-linearizable-prefix",
       {"last legal order"},
       "The operations that the checker could put in a valid order before it reached the\n"
       "violation.\n"},
      {"consistency-model",
       {"isolation level", "consistency models"},
       "What transactions may observe of each other, from read-uncommitted to\n"
       "strict-serializable. A violation is mostly a cycle: each transaction overwrote (ww) or "
       "read\n"
       "(wr) a write of the one before, or overwrote what that one had read (rw).\n"
       "Next: `assay check FILE --consistency-models serializable`.\n"},
      {"isolation-anomalies",
       {"G0",
        "G1a",
        "G1b",
        "G1c",
        "G-single-item",
        "G-single",
        "G-nonadjacent-item",
        "G2-item",
        "G2",
        "write skew",
        "dirty-update",
        "duplicate-elements",
        "garbage-read",
        "incompatible-order",
        "internal",
        "non-repeatable-read",
        "fractured-read",
        "missed-own-write",
        "causality-violation",
        "torn-append",
        "ww",
        "wr",
        "rw"},
       "Cycles of transactions, where each overwrote (ww) or read (wr) a write of the one\n"
       "before, or overwrote what that one had read (rw):\n"
       "  G0                   only ww edges\n"
       "  G1c                  ww and wr edges\n"
       "  G-single-item        one rw edge (read skew)\n"
       "  G-nonadjacent-item   several rw edges, no two in a row (long fork)\n"
       "  G2-item              two rw edges in a row (write skew); snapshot isolation allows it\n"
       "With -realtime or -process, the cycle also needs the order in time or in a session.\n"
       "Reads that are wrong by themselves:\n"
       "  G1a                  saw a write of an aborted transaction\n"
       "  G1b                  saw a value that its writer replaced before it committed\n"
       "  dirty-update         saw a committed append on top of an aborted one\n"
       "  duplicate-elements   saw one element twice\n"
       "  garbage-read         saw a value that nobody wrote\n"
       "  incompatible-order   saw two lists of which neither is a prefix of the other\n"
       "  internal             contradicts its own transaction's writes\n"
       "  non-repeatable-read  differs from an earlier read in its transaction\n"
       "  fractured-read       sees one write of a transaction and misses another\n"
       "  missed-own-write     misses a write of an earlier transaction of its client\n"
       "  causality-violation  misses a write that reached it through other transactions\n"
       "  torn-append          saw an append without the one that its writer made before\n"},
      {"gap_ms_max",
       {"recovery time", "outage"},
       "The longest outage, in milliseconds, that is allowed while a majority is healthy: the\n"
       "recovery time plus the operation timeout. A longer one is BLOCKED.\n"
       "Next: state your store's with --recovery-time, or claims.recovery_time in its\n"
       "description.\n"},
      {"raft-invariant",
       {},
       "A rule of Raft, such as one vote per term, that the simulator checks inside the demo\n"
       "store. The part after the slash names the rule.\n"},
      {"witness",
       {"witnesses"},
       "The operations that demonstrate a violation. For linearizability, it is a minimized\n"
       "set of operations that has no linearization.\n"},
      {"stale-read", {}, "A read returned a value that was overwritten before the read began.\n"},
      {"future-read",
       {},
       "A read returned a value whose write began only after the read completed.\n"},
      {"aborted-read", {}, "A read returned the value of a write that was reported as failed.\n"},
      {"non-monotonic-read", {}, "A read returned an older value than an earlier read did.\n"},
      {"unwritten-value", {}, "A read returned a value that no client wrote.\n"},
      {"lost-update",
       {},
       "A read-modify-write overwrote a change that was committed after its read.\n"},
      {"lost-write", {}, "An acknowledged write is missing from a later state of the store.\n"},
      {"lost-write/stale-copy",
       {},
       "An acknowledged write is missing from one node or answer, but another still has it.\n"},
      {"undone-deletion", {}, "A key ends with a value that an acknowledged delete had seen.\n"},
      {"lost-watch-event",
       {},
       "A watch advanced past a revision without delivering one of its events.\n"},
      {"phantom-watch-event", {}, "A watch delivered an event that matches no committed write.\n"},
      {"spurious-conflict",
       {},
       "The store rejected a conditional write although its version token was current.\n"},
      {"split-brain", {}, "Two parts of a cluster accepted writes independently of each other.\n"},
      {"log-divergence", {}, "Nodes committed different changes at the same log position.\n"},
      {"replica-divergence",
       {},
       "Replicas hold different states when they should have converged.\n"},
      {"fencing-token",
       {},
       "A token issued with a lock and checked on each write, so that the store can reject a\n"
       "client whose lock has expired.\n"},
      {"aba",
       {},
       "A value changes from A to B and back to A, so comparing values cannot reveal the\n"
       "change.\n"},
      {"chain-hash",
       {"hash", "hashes"},
       "A running hash of all log entries that a node has applied. Nodes at the same index\n"
       "must have the same hash.\n"},
      {"error-mapping",
       {"error class"},
       "How a client classifies each error as fail or info. A wrong mapping can make a\n"
       "correct store look invalid; `assay try` tests it.\n"},
      {"intent",
       {"logical update"},
       "One update that a client wants to make, including its retries after conflicts.\n"},
      {"assumptions",
       {"rests on"},
       "What must be true for a violation to be the store's bug, for example that an\n"
       "operation reported as failed did not take effect.\n"},
      {"weaker-guarantees",
       {"weaker", "weaker promises"},
       "Whether a history that is not linearizable satisfies a weaker guarantee. This helps\n"
       "to classify the bug and does not change the verdict.\n"},
      {"conventions",
       {},
       "How the checker interprets a failed CAS (--failed-cas) and a read of null\n"
       "(--null-read). Tools differ on both, so check them when you import a history.\n"},
      {"remedies",
       {"remedy", "what to try", "what changes it"},
       "Suggested changes to the options or the workload that may resolve the reported\n"
       "problem.\n"},
      {"exposure",
       {"could have been caught"},
       "Counts of the situations in a run in which a bug would have been visible. A count of\n"
       "zero means that the run says nothing about that kind of bug.\n"},
      {"certificate",
       {"evidence"},
       "The result of `assay certify`: a verdict for each guarantee, with the runs that support\n"
       "it.\n"
       "Next: `assay verify DIR` rechecks the stored histories.\n"},
      {"guarantee",
       {"clause"},
       "One promise that a certificate reports on, such as H4 (linearizable reads).\n"
       "Next: `assay list guarantees`.\n"},
      {"contract",
       {},
       "The set of guarantees to check. strong includes all that the target claims; weak\n"
       "requires convergence and monotonic reads.\n"},
      {"profiles",
       {},
       "A profile is a JSON file that lists the test cases of `assay certify` and\n"
       "`assay calibrate`. quick, release and nightly are built in; `--profile ./mine.json`\n"
       "uses your own:\n"
       "  {\"defaults\": {\"time_limit\": \"20s\"},\n"
       "   \"cases\": [{\"name\": \"crashes\", \"workload\": \"register\", \"nodes\": 3, "
       "\"nemesis\": \"kill\"}]}\n"
       "Faults that the target or the machine does not allow are dropped, and listed as\n"
       "impossible.\n"
       "Next: `assay schema profile`, `assay certify --plan`.\n"},
      {"slurm",
       {},
       "`assay certify --executor slurm` runs each test case as a task of a Slurm job array.\n"
       "The output folder and the programs must be on a shared file system. A lost task is\n"
       "resubmitted at most twice. --jobs limits the submitted tasks (default 64).\n"},
      {"shard",
       {},
       "A group of nodes that holds a part of a store's keys. The option --shard selects a "
       "part of a suite.\n"},
      {"group", {}, "The nodes of one kind in a description, such as a shard or the routers.\n"},
      {"preset",
       {"tuning"},
       "A purpose for which a store's options have other values, such as frequent-snapshots.\n"
       "`assay list presets` lists the presets, and --roles applies them.\n"},
      {"part",
       {"slice"},
       "One of N parts of a suite, run with `assay certify --shard I/N`. `assay merge`\n"
       "combines the parts.\n"},
      {"test-case", {"cell"}, "One combination of target, workload, faults and seed in a suite.\n"},
      {"retries",
       {"attempt"},
       "An attempt is one run of a test case. A suite never retries an invalid or blocked\n"
       "run, or a harness failure. It checks an undecided history again with a larger\n"
       "budget. A vacuous test case gets up to three attempts, each longer than the last.\n"
       "Every attempt is kept and listed, and a certificate is never better than its worst\n"
       "test case.\n"},
      {"negative-control",
       {"canary", "canaries"},
       "A store with a deliberate bug, run to confirm that the suite can detect that bug. If\n"
       "it goes undetected, the corresponding guarantee cannot be valid.\n"},
      {"detected",
       {"detected as expected", "convicted", "convict"},
       "A checker found a violation. For a negative control this is the expected result and\n"
       "does not count against the target.\n"},
      {"coverage",
       {"reached"},
       "Counts of the scenarios that the runs reached, such as leader changes.\n"},
      {"confidence-bound",
       {"honest number"},
       "If none of n independent runs is invalid, a bug that appears in a fraction of at\n"
       "least 1 - 0.05^(1/n) of such runs would have been detected with 95% confidence.\n"
       "Rarer bugs may remain.\n"},
      {"search-states",
       {},
       "The number of states that the checker explored while looking for a linearization.\n"},
      {"threshold",
       {},
       "A limit that a checker applies, such as the minimum number of faults that must take\n"
       "effect. The \"thresholds\" object of a run file overrides the defaults.\n"},
      {"budget",
       {"time budget"},
       "A limit on time. A check that exceeds its budget is unknown; a suite starts no test\n"
       "case that would exceed its budget.\n"},
      {"calibration",
       {"planted bug", "false alarm"},
       "`assay calibrate` runs a profile against the demo store with one planted bug at a\n"
       "time, and reports which bugs it found and how fast. It also runs the correct store,\n"
       "to count false alarms.\n"
       "Next: `assay calibrate --bug NAME`.\n"},
      {"hosts",
       {},
       "--hosts FILE runs the nodes on Linux machines over SSH. Assay need not be installed\n"
       "there.\n"
       "  {\"format\":\"assay-hosts\",\"version\":1,\n"
       "   "
       "\"defaults\":{\"user\":\"root\",\"key\":\"id_ed25519\",\"known_hosts\":\"known_hosts\","
       "\"sudo\":false},\n"
       "   \"hosts\":[{\"name\":\"n1\",\"address\":\"10.0.0.1\"},\n"
       "            {\"ssh\":\"db2\"},\n"
       "            "
       "{\"address\":\"10.0.0.3\",\"via\":[\"kubectl\",\"exec\",\"-i\",\"db-3\",\"--\"]}]}\n"
       "\"ssh\" names a host in your OpenSSH configuration, and \"via\" is a command prefix that\n"
       "runs commands on the host. Assay uses ssh where libssh2 fails. Host keys must be\n"
       "known. Network and clock faults require root or passwordless sudo (\"sudo\":true).\n"
       "Programs are uploaded once to $HOME/.cache/assay, which `assay clean --hosts FILE`\n"
       "removes. Nothing else remains, even if Assay is killed.\n"
       "Next: `assay doctor --hosts FILE`; `assay lab up` emulates hosts on this machine.\n"},
      {"lab",
       {},
       "A set of emulated SSH hosts. `assay lab up` (as root) creates a network namespace\n"
       "with an address and an sshd for each host, and prints a file for --hosts. Keys,\n"
       "known_hosts and node directories are in /var/lib/assay-lab/LAB. This machine gets\n"
       "one interface, al-LAB, on an unused private subnet. The bridge has its own\n"
       "namespace, so this machine's firewall sees only Assay's traffic. The hosts\n"
       "share this machine's files and processes.\n"
       "`assay lab status` shows which hosts respond; `assay lab down` removes the lab, even\n"
       "after a crash.\n"
       "Next: `assay run --hosts lab.json`; inspect a host with\n"
       "`ip netns exec assay.LAB.n1 ss -t`.\n"},
  };
  return entries;
}

}  // namespace assay
