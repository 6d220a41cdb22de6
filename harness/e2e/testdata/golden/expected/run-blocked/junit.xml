<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="15" failures="1" errors="0" skipped="0" time="42.203">
  <testsuite name="assay.raft.register.kill seed 1" tests="15" failures="1" errors="0" skipped="0" time="42.203" timestamp="2027-01-03T15:10:17Z">
    <properties>
      <property name="in outage" value="mostly refused: &quot;connection refused&quot;"/>
      <property name="whole outage" value="3.2 s: no cas or read or write succeeded from 7.8 s to 11.0 s"/>
      <property name="at its end" value="10.85 s n3: has no leader, term 1"/>
      <property name="at its end" value="10.85 s n3: stands for election in term 2"/>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="settings" value="raft.election-timeout-ms=3000-4000 (default 300-600)"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="register"/>
      <property name="faults" value="kill 1 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="242 ok, 125 fail, 12 info over 2 keys in 42.2 s (5 ok/s)"/>
      <property name="errors" value="85 mismatch (22% of all operations: &quot;the value does not match&quot;), 40 refused, 8 timeout"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:17Z"/>
      <property name="verdict" value="blocked"/>
      <property name="folder" value="runs/blocked"/>
      <property name="rerun" value="assay rerun runs/blocked"/>
    </properties>
    <testcase classname="assay.raft.register.kill seed 1" name="linearizable">
      <system-out>linearizable: valid, the operations on each of 2 keys are linearizable
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="version-order">
      <system-out>version-order: valid, the order of 72 states by revision explains every response and respects real time
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="one-history">
      <system-out>one-history: valid, 72 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="stats">
      <system-out>stats: valid, 379 operations, 242 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="availability">
      <failure type="blocked" message="no operation succeeded from 7.9 s to 11.0 s although a majority was healthy: the outage lasted 3 s (allowed: 2 s)">availability: blocked, no operation succeeded from 7.9 s to 11.0 s although a majority was healthy: the outage lasted 3 s (allowed: 2 s)
fingerprint: unavailable
</failure>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="readable">
      <system-out>readable: valid, the final reads of 2 keys were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="member-agreement">
      <system-out>member-agreement: valid, Raft&#39;s invariants held after every simulated step
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="convergence">
      <system-out>convergence: valid, all nodes agree on 2 keys in the final reads
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 4 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="exposure">
      <system-out>exposure: valid, 0 reads on isolated nodes or deposed leaders, 1 leader change, 6 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="revisions">
      <system-out>revisions: valid, each of 236 tokens observed identifies one state
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 166 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="durable">
      <system-out>durable: valid, 70 acknowledged writes are in the final reads of 2 keys, or replaced by later ones
</system-out>
    </testcase>
  </testsuite>
</testsuites>
