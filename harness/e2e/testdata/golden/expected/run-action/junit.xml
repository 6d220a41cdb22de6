<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="16" failures="0" errors="0" skipped="0" time="14.908">
  <testsuite name="assay.raft.register.transfer seed 1" tests="16" failures="0" errors="0" skipped="0" time="14.908" timestamp="2027-01-03T15:10:19Z">
    <properties>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="register"/>
      <property name="faults" value="transfer 1 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="115 ok, 36 fail, 0 info over 1 key in 14.9 s (7 ok/s)"/>
      <property name="errors" value="36 mismatch (24% of all operations: &quot;the value does not match&quot;)"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:19Z"/>
      <property name="verdict" value="valid"/>
      <property name="folder" value="runs/action"/>
      <property name="rerun" value="assay rerun runs/action"/>
    </properties>
    <testcase classname="assay.raft.register.transfer seed 1" name="linearizable">
      <system-out>linearizable: valid, all 151 operations are linearizable
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="version-order">
      <system-out>version-order: valid, the order of 36 states by revision explains every response and respects real time
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="one-history">
      <system-out>one-history: valid, 36 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="stats">
      <system-out>stats: valid, 151 operations, 115 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="availability">
      <system-out>availability: valid, longest gap 3.4 ms, first success 865 us after the last heal and final operations succeeded on 3 nodes
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="readable">
      <system-out>readable: valid, the final reads of 1 key were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="member-agreement">
      <system-out>member-agreement: valid, Raft&#39;s invariants held after every simulated step
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="convergence">
      <system-out>convergence: valid, all nodes agree on 1 key in the final reads
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 3 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="actions">
      <system-out>actions: valid, 2 of 2 calls succeeded
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="exposure">
      <system-out>exposure: valid, 12 reads on isolated nodes or deposed leaders, 2 leader changes, 0 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="revisions">
      <system-out>revisions: valid, each of 110 tokens observed identifies one state
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 75 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.transfer seed 1" name="durable">
      <system-out>durable: valid, 35 acknowledged writes are in the final reads of 1 key, or replaced by later ones
</system-out>
    </testcase>
  </testsuite>
</testsuites>
