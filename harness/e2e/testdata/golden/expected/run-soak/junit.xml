<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="17" failures="0" errors="0" skipped="0" time="15.603">
  <testsuite name="assay.raft.register.kill seed 1" tests="17" failures="0" errors="0" skipped="0" time="15.603" timestamp="2027-01-03T15:10:18Z">
    <properties>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="register"/>
      <property name="faults" value="kill 1 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="152 ok, 67 fail, 3 info over 2 keys in 15.6 s (9 ok/s)"/>
      <property name="errors" value="49 mismatch (22% of all operations: &quot;the value does not match&quot;), 18 refused, 3 unknown"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:18Z"/>
      <property name="soak" value="16.4 s with 239 operations and 1 fault showed no violation before this last segment; valid segments: 1 of 1"/>
      <property name="cluster" value="31 s old, with 66 keys (under 0.1 MB preloaded)"/>
      <property name="fill" value="64 keys of the fill were read back"/>
      <property name="verdict" value="valid"/>
      <property name="folder" value="runs/soak"/>
      <property name="rerun" value="assay rerun runs/soak"/>
    </properties>
    <testcase classname="assay.raft.register.kill seed 1" name="soak">
      <system-out>soak: valid, the cluster went through a soak of 32 s in 2 segments
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="linearizable">
      <system-out>linearizable: valid, the operations on each of 2 keys are linearizable
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="version-order">
      <system-out>version-order: valid, the order of 47 states by revision explains every response and respects real time
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="one-history">
      <system-out>one-history: valid, 47 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="stats">
      <system-out>stats: valid, 222 operations, 152 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="availability">
      <system-out>availability: valid, longest gap 347 ms, first success 58 ms after the last heal and final operations succeeded on 3 nodes
</system-out>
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
    <testcase classname="assay.raft.register.kill seed 1" name="fill">
      <system-out>fill: valid, 64 keys of the fill were read back
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="exposure">
      <system-out>exposure: valid, 3 reads on isolated nodes or deposed leaders, 1 leader change, 3 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="revisions">
      <system-out>revisions: valid, each of 147 tokens observed identifies one state
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 103 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.kill seed 1" name="durable">
      <system-out>durable: valid, 44 acknowledged writes are in the final reads of 2 keys, or replaced by later ones
</system-out>
    </testcase>
  </testsuite>
</testsuites>
