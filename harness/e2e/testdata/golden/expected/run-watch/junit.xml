<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="16" failures="1" errors="0" skipped="0" time="15.803">
  <testsuite name="assay.raft.watch.kill seed 1" tests="16" failures="1" errors="0" skipped="0" time="15.803" timestamp="2027-01-03T15:10:16Z">
    <properties>
      <property name="meanwhile" value="2.33 s kill of n1; 3.00 s n2 leads"/>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="settings" value="raft.watch-from-now=true (default false)"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="watch"/>
      <property name="faults" value="kill 1 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="198 ok, 36 fail, 3 info over 9 keys in 15.8 s (12 ok/s)"/>
      <property name="errors" value="36 refused (15% of all operations: &quot;connection refused&quot;), 3 unknown"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:16Z"/>
      <property name="verdict" value="invalid"/>
      <property name="folder" value="runs/watch"/>
      <property name="rerun" value="assay rerun runs/watch"/>
    </properties>
    <testcase classname="assay.raft.watch.kill seed 1" name="watch">
      <failure type="invalid" message="lost watch event: p1&#39;s watch on w/ from revision 19 through n2 (2.3 s to 4.0 s) reached revision 30 but skipped 2 events">watch: invalid, lost watch event: p1&#39;s watch on w/ from revision 19 through n2 (2.3 s to 4.0 s) reached revision 30 but skipped 2 events
  reliable: invalid, lost watch event: p1&#39;s watch on w/ from revision 19 through n2 (2.3 s to 4.0 s) reached revision 30 but skipped 2 events
    lost watch event: p1&#39;s watch on w/ from revision 19 through n2 (2.3 s to 4.0 s) reached revision 30 but skipped 2 events
    missing: revision 19 put w/3 = 19 by p7 through n2
    missing: revision 20 put w/6 = 20 by p8 through n3
fingerprint: watch/reliable
</failure>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="revisions">
      <system-out>revisions: valid, each of 260 tokens observed identifies one state
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="version-order">
      <system-out>version-order: valid, the order of 165 states by revision explains every response and respects real time
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="one-history">
      <system-out>one-history: valid, 157 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="stats">
      <system-out>stats: valid, 237 operations, 198 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="availability">
      <system-out>availability: valid, longest gap 698 ms, first success 26 ms after the last heal and final operations succeeded on 3 nodes
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="readable">
      <system-out>readable: valid, the final reads of 1 key were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="member-agreement">
      <system-out>member-agreement: valid, Raft&#39;s invariants held after every simulated step
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="convergence">
      <system-out>convergence: valid, all nodes agree on 8 keys in the final reads
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 4 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="exposure">
      <system-out>exposure: valid, 0 reads on isolated nodes or deposed leaders, 1 leader change, 3 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 641 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="durable">
      <system-out>durable: valid, 159 acknowledged writes are in the final reads of 8 keys, or replaced by later ones
</system-out>
    </testcase>
    <testcase classname="assay.raft.watch.kill seed 1" name="fresh-reads">
      <system-out>fresh-reads: valid, each of 151 reads saw the writes that were acknowledged before it
</system-out>
    </testcase>
  </testsuite>
</testsuites>
