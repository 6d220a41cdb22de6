<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="16" failures="0" errors="0" skipped="0" time="26.404">
  <testsuite name="assay.raft.register.partition+clock seed 1" tests="16" failures="0" errors="0" skipped="0" time="26.404" timestamp="2027-01-03T15:10:15Z">
    <properties>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="register"/>
      <property name="faults" value="partition 1, clock 3 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="356 ok, 150 fail, 7 info over 2 keys in 26.4 s (13 ok/s)"/>
      <property name="errors" value="126 mismatch (25% of all operations: &quot;the value does not match&quot;), 24 unavailable, 7 unknown"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:15Z"/>
      <property name="verdict" value="valid"/>
      <property name="folder" value="runs/valid"/>
      <property name="rerun" value="assay rerun runs/valid"/>
    </properties>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="linearizable">
      <system-out>linearizable: valid, the operations on each of 2 keys are linearizable
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="version-order">
      <system-out>version-order: valid, the order of 110 states by revision explains every response and respects real time
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="one-history">
      <system-out>one-history: valid, 110 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="stats">
      <system-out>stats: valid, 513 operations, 356 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="availability">
      <system-out>availability: valid, longest gap 444 ms, first success 1.9 ms after the last heal and final operations succeeded on 3 nodes
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="readable">
      <system-out>readable: valid, the final reads of 2 keys were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="minority-silence">
      <system-out>minority-silence: valid, none of 27 operations on nodes isolated from every majority succeeded before the heal
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="member-agreement">
      <system-out>member-agreement: valid, Raft&#39;s invariants held after every simulated step
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="convergence">
      <system-out>convergence: valid, all nodes agree on 2 keys in the final reads
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 3 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="exposure">
      <system-out>exposure: valid, 8 reads on isolated nodes or deposed leaders, 1 leader change, 2 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="revisions">
      <system-out>revisions: valid, each of 349 tokens observed identifies one state
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 241 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.partition+clock seed 1" name="durable">
      <system-out>durable: valid, 108 acknowledged writes are in the final reads of 2 keys, or replaced by later ones
</system-out>
    </testcase>
  </testsuite>
</testsuites>
