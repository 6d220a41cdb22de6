<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="16" failures="4" errors="0" skipped="0" time="13.004">
  <testsuite name="assay.raft.register.partition seed 1" tests="16" failures="4" errors="0" skipped="0" time="13.004" timestamp="2027-01-03T15:10:15Z">
    <properties>
      <property name="meanwhile" value="2.65 s partition of n1; 3.20 s n2 leads"/>
      <property name="wrong value" value="read through n1 until the next write, while n2, n3 returned another"/>
      <property name="the write" value="write 1 at 3.309 s; n1 lacked it at 3.326 s; n2 had it at 3.435 s; n3 had it at 3.393 s"/>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="settings" value="raft.local-reads=true (default false)"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="register"/>
      <property name="faults" value="partition 1 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="172 ok, 58 fail, 2 info over 1 key in 13 s (13 ok/s)"/>
      <property name="errors" value="49 mismatch (21% of all operations: &quot;the value does not match&quot;), 9 unavailable, 2 unknown"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:15Z"/>
      <property name="verdict" value="invalid"/>
      <property name="folder" value="runs/stale-read"/>
      <property name="rerun" value="assay rerun runs/stale-read"/>
    </properties>
    <testcase classname="assay.raft.register.partition seed 1" name="linearizable">
      <failure type="invalid" message="stale read of k1">linearizable: invalid, stale read of k1
  k1: invalid, stale read of k1
    p0 read 4 from n1, 16 ms after 1 was acknowledged to p8 by n3; n1 had been isolated since 2.7 s
    p8 wrote 4 through n3, acknowledged (2.644 s to 2.646 s)
    p8 wrote 1 through n3, acknowledged (3.306 s to 3.309 s)
    p0 read 4 from n1 (3.326 s to 3.326 s)
    no successful or indeterminate write of 4 was in progress from index 153 to 156
    n1 was follower of term 1 at 3.2 s; n2 was leader of term 2 at 3.2 s
    the value before 3.306 s does not affect the result
    assumes that failed operations had no effect, but depends on no single failure near the witness
fingerprint: stale-read
</failure>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="version-order">
      <failure type="invalid" message="stale read on k1">version-order: invalid, stale read on k1
  k1: invalid, stale read on k1
    p3 from n1 read 4 at revision 11 (5.4 s to 5.4 s), 2.1 s after revision 12 was acknowledged to p7 through n2
    p7 through n2 wrote 0 at revision 12 (3.3 s to 3.3 s)
    p3 from n1 read 4 at revision 11 (5.4 s to 5.4 s)
    independent of your error mapping: based on acknowledged writes and successful reads
fingerprint: stale-read
</failure>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="one-history">
      <system-out>one-history: valid, 53 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="stats">
      <system-out>stats: valid, 232 operations, 172 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="availability">
      <system-out>availability: valid, longest gap 165 ms, first success 58 ms after the last heal and final operations succeeded on 3 nodes
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="readable">
      <system-out>readable: valid, the final reads of 1 key were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="minority-silence">
      <failure type="invalid" message="success without a quorum on n1">minority-silence: invalid, success without a quorum on n1
  reads: invalid, success without a quorum on n1
    n1: invalid, success without a quorum on n1
      p0 successfully completed read k1 on n1, 2.6 s before that node&#39;s partition was healed
      n1 was isolated from every majority from 2.7 s to 5.4 s
      p0 from n1: invoked at 2.8 s, completed at 2.8 s
fingerprint: stale-read
</failure>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="member-agreement">
      <system-out>member-agreement: valid, Raft&#39;s invariants held after every simulated step
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="convergence">
      <system-out>convergence: valid, all nodes agree on 1 key in the final reads
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 3 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="exposure">
      <system-out>exposure: valid, 20 reads on isolated nodes or deposed leaders, 1 leader change, 2 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="revisions">
      <failure type="invalid" message="non-monotonic revision: the store revision decreased from 13 to 11">revisions: invalid, non-monotonic revision: the store revision decreased from 13 to 11
  header-revision: invalid, non-monotonic revision: the store revision decreased from 13 to 11
    p0 from n1 completed read k1 at store revision 11 (3.3 s to 3.3 s), after revision 13 had been returned to p8
    p8 through n3 completed write k1 at store revision 13 (3.3 s to 3.3 s)
    p0 from n1 completed read k1 at store revision 11 (3.3 s to 3.3 s)
fingerprint: stale-read
</failure>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 115 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition seed 1" name="durable">
      <system-out>durable: valid, 52 acknowledged writes are in the final reads of 1 key, or replaced by later ones
</system-out>
    </testcase>
  </testsuite>
</testsuites>
