<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="16" failures="0" errors="0" skipped="0" time="11.203">
  <testsuite name="assay.raft.churn.kill seed 1" tests="16" failures="0" errors="0" skipped="0" time="11.203" timestamp="2027-01-03T15:10:41Z">
    <properties>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="churn"/>
      <property name="faults" value="kill 1 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="399 ok, 29 fail, 6 info over 30 keys in 11.2 s (35 ok/s)"/>
      <property name="errors" value="26 refused (6% of all operations: &quot;connection refused&quot;), 6 unknown, 3 mismatch"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:41Z"/>
      <property name="cluster" value="11 s old, with 89 keys (under 0.1 MB preloaded)"/>
      <property name="fill" value="64 keys of the fill were read back"/>
      <property name="verdict" value="valid"/>
      <property name="folder" value="runs/fill"/>
      <property name="rerun" value="assay rerun runs/fill"/>
    </properties>
    <testcase classname="assay.raft.churn.kill seed 1" name="linearizable">
      <system-out>linearizable: valid, the operations on each of 30 keys are linearizable
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="version-order">
      <system-out>version-order: valid, the order of 122 states by revision explains every response and respects real time
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="one-history">
      <system-out>one-history: valid, 122 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="stats">
      <system-out>stats: valid, 434 operations, 399 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="availability">
      <system-out>availability: valid, longest gap 749 ms, first success 10 ms after the last heal and final operations succeeded on 3 nodes
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="readable">
      <system-out>readable: valid, the final reads of 25 keys were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="member-agreement">
      <system-out>member-agreement: valid, Raft&#39;s invariants held after every simulated step
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="convergence">
      <system-out>convergence: valid, all nodes agree on 25 keys in the final reads
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 4 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="fill">
      <system-out>fill: valid, 64 keys of the fill were read back
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="exposure">
      <system-out>exposure: valid, 14 reads on isolated nodes or deposed leaders, 1 leader change, 2 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="revisions">
      <system-out>revisions: valid, each of 363 tokens observed identifies one state
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 263 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.raft.churn.kill seed 1" name="durable">
      <system-out>durable: valid, 113 acknowledged writes are in the final reads of 25 keys, or replaced by later ones
</system-out>
    </testcase>
  </testsuite>
</testsuites>
