<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="17" failures="5" errors="0" skipped="0" time="13.603">
  <testsuite name="assay.raft.set.power-loss seed 1" tests="17" failures="5" errors="0" skipped="0" time="13.603" timestamp="2027-01-03T15:10:16Z">
    <properties>
      <property name="meanwhile" value="3.54 s power-loss of n1+n2+n3 until 4.40 s; 5.00 s n2 leads"/>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="settings" value="raft.unsynced-ack=true (default false)"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="set"/>
      <property name="faults" value="power-loss 1 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="107 ok, 13 fail, 0 info over 56 keys in 13.6 s (7 ok/s)"/>
      <property name="errors" value="9 refused (8% of all operations: &quot;connection refused&quot;), 4 unavailable"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:16Z"/>
      <property name="verdict" value="invalid"/>
      <property name="folder" value="runs/lost-write"/>
      <property name="rerun" value="assay rerun runs/lost-write"/>
    </properties>
    <testcase classname="assay.raft.set.power-loss seed 1" name="durable">
      <failure type="invalid" message="lost acknowledged write on k1/11">durable: invalid, lost acknowledged write on k1/11
  k1/11: invalid, lost acknowledged write on k1/11
    n1 has nothing in the final read, although 11 by p5 was acknowledged
    p5 through n3 wrote 11 at revision 12, conditional on the key being absent (3.4 s to 3.4 s)
    p9 from n1 found the key absent, store revision 46 (13.5 s to 13.5 s)
    independent of your error mapping: based on acknowledged writes and successful reads
  k1/12: invalid, lost acknowledged write on k1/12
    n1 has nothing in the final read, although 12 by p6 was acknowledged
    p6 through n1 wrote 12 at revision 13, conditional on the key being absent (3.5 s to 3.5 s)
    p9 from n1 found the key absent, store revision 46 (13.5 s to 13.5 s)
    independent of your error mapping: based on acknowledged writes and successful reads
  k1/13: invalid, lost acknowledged write on k1/13
    n1 has nothing in the final read, although 13 by p7 was acknowledged
    p7 through n2 wrote 13 at revision 14, conditional on the key being absent (3.5 s to 3.5 s)
    p9 from n1 found the key absent, store revision 46 (13.5 s to 13.5 s)
    independent of your error mapping: based on acknowledged writes and successful reads
fingerprint: divergent-history; raft-invariant/durable-promises
</failure>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="revisions">
      <failure type="invalid" message="duplicate store revision on k1/21">revisions: invalid, duplicate store revision on k1/21
  tokens: invalid, duplicate store revision on k1/21
    k1/21: invalid, duplicate store revision on k1/21
      store revision 12 was assigned to two accepted writes, of k1/11 by p5 and of k1/21 by p5
      p5 through n3 wrote 11 at revision 12, conditional on the key being absent (3.4 s to 3.4 s)
      p5 through n3 wrote 21 at revision 12, conditional on the key being absent (5.5 s to 5.5 s)
      independent of your error mapping: based on acknowledged writes and successful reads
  header-revision: invalid, non-monotonic revision: the store revision decreased from 14 to 11
    p1 from n2 completed list k1/ at store revision 11 (4.9 s to 4.9 s), after revision 14 had been returned to p7
    p7 through n2 completed write k1/13 at store revision 14 (3.5 s to 3.5 s)
    p1 from n2 completed list k1/ at store revision 11 (4.9 s to 4.9 s)
fingerprint: divergent-history; raft-invariant/durable-promises
</failure>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 1390 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="version-order">
      <failure type="invalid" message="stale read on k1/11">version-order: invalid, stale read on k1/11
  k1/11: invalid, stale read on k1/11
    p4 from n2 found the key absent, store revision 11 (5.3 s to 5.3 s), 2 s after revision 12 was acknowledged to p5 through n3
    p5 through n3 wrote 11 at revision 12, conditional on the key being absent (3.4 s to 3.4 s)
    p4 from n2 found the key absent, store revision 11 (5.3 s to 5.3 s)
    independent of your error mapping: based on acknowledged writes and successful reads
  k1/12: invalid, stale read on k1/12
    p4 from n2 found the key absent, store revision 11 (5.3 s to 5.3 s), 1.9 s after revision 13 was acknowledged to p6 through n1
    p6 through n1 wrote 12 at revision 13, conditional on the key being absent (3.5 s to 3.5 s)
    p4 from n2 found the key absent, store revision 11 (5.3 s to 5.3 s)
    independent of your error mapping: based on acknowledged writes and successful reads
  k1/13: invalid, stale read on k1/13
    p4 from n2 found the key absent, store revision 11 (5.3 s to 5.3 s), 1.8 s after revision 14 was acknowledged to p7 through n2
    p7 through n2 wrote 13 at revision 14, conditional on the key being absent (3.5 s to 3.5 s)
    p4 from n2 found the key absent, store revision 11 (5.3 s to 5.3 s)
    independent of your error mapping: based on acknowledged writes and successful reads
fingerprint: divergent-history; raft-invariant/durable-promises
</failure>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="one-history">
      <system-out>one-history: valid, 48 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="stats">
      <system-out>stats: valid, 120 operations, 107 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="availability">
      <system-out>availability: valid, longest gap 434 ms (953 ms for writes), first success 536 ms after the last heal and final operations succeeded on 3 nodes
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="readable">
      <system-out>readable: valid, the final reads of 1 key were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="member-agreement">
      <failure type="invalid" message="the invariant durable-promises is violated: at 4.4 s n2 acknowledged entry 14 in term 1, but its log now ends at entry 11">member-agreement: invalid, the invariant durable-promises is violated: at 4.4 s n2 acknowledged entry 14 in term 1, but its log now ends at entry 11
  invariants: invalid, the invariant durable-promises is violated: at 4.4 s n2 acknowledged entry 14 in term 1, but its log now ends at entry 11
    at 4.4 s n2 acknowledged entry 14 in term 1, but its log now ends at entry 11
  chains: invalid, log divergence: members differ at index 12
    n1 and n3 had both applied 12 entries, but not the same ones
    n3 at 3.4 s: applied 12, chain hash 9c3af90dc5965978
    n1 at 5.0 s: applied 12, chain hash 34428281ebdb2013
fingerprint: divergent-history; raft-invariant/durable-promises
</failure>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="convergence">
      <system-out>convergence: valid, all nodes agree on 55 keys in the final reads
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 6 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="exposure">
      <system-out>exposure: valid, 0 reads on isolated nodes or deposed leaders, 1 leader change, 0 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="update-chain">
      <system-out>update-chain: valid, each of 48 accepted writes was based on the version that it replaced
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="conflicts">
      <system-out>conflicts: valid, 0 conflicts and 48 accepted conditions are consistent with the version history
</system-out>
    </testcase>
    <testcase classname="assay.raft.set.power-loss seed 1" name="fresh-reads">
      <failure type="invalid" message="missing row on k1/11">fresh-reads: invalid, missing row on k1/11
  k1/11: invalid, missing row on k1/11
    the list by p1 from n2 lacks k1/11 (4.9 s to 4.9 s), after p5 through n3 wrote 11 at revision 12, conditional on the key being absent (3.4 s to 3.4 s)
    p5 through n3 wrote 11 at revision 12, conditional on the key being absent (3.4 s to 3.4 s)
    p1 from n2 found the key absent, store revision 11 (4.9 s to 4.9 s)
    assumes that failed operations had no effect
  k1/12: invalid, missing row on k1/12
    the list by p1 from n2 lacks k1/12 (4.9 s to 4.9 s), after p6 through n1 wrote 12 at revision 13, conditional on the key being absent (3.5 s to 3.5 s)
    p6 through n1 wrote 12 at revision 13, conditional on the key being absent (3.5 s to 3.5 s)
    p1 from n2 found the key absent, store revision 11 (4.9 s to 4.9 s)
    assumes that failed operations had no effect
  k1/13: invalid, missing row on k1/13
    the list by p1 from n2 lacks k1/13 (4.9 s to 4.9 s), after p7 through n2 wrote 13 at revision 14, conditional on the key being absent (3.5 s to 3.5 s)
    p7 through n2 wrote 13 at revision 14, conditional on the key being absent (3.5 s to 3.5 s)
    p1 from n2 found the key absent, store revision 11 (4.9 s to 4.9 s)
    assumes that failed operations had no effect
fingerprint: divergent-history; raft-invariant/durable-promises
</failure>
    </testcase>
  </testsuite>
</testsuites>
