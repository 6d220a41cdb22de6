<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="13" failures="0" errors="2" skipped="0" time="4.003">
  <testsuite name="assay.raft.register.pause seed 1" tests="13" failures="0" errors="2" skipped="0" time="4.003" timestamp="2027-01-03T15:10:00Z">
    <properties>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="register"/>
      <property name="faults" value="pause 1 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="51 ok, 16 fail, 2 info over 1 key in 4 s (12 ok/s)"/>
      <property name="errors" value="16 mismatch (23% of all operations: &quot;the value does not match&quot;)"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:00Z"/>
      <property name="verdict" value="unknown"/>
      <property name="folder" value="runs/deadline"/>
      <property name="rerun" value="assay rerun runs/deadline"/>
    </properties>
    <testcase classname="assay.raft.register.pause seed 1" name="end">
      <error type="unknown" message="the run exceeded its deadline of 3 s">end: unknown, the run exceeded its deadline of 3 s
</error>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="linearizable">
      <system-out>linearizable: valid, all 69 operations are linearizable
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="version-order">
      <system-out>version-order: valid, the order of 17 states by revision explains every response and respects real time
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="one-history">
      <system-out>one-history: valid, 17 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="stats">
      <system-out>stats: valid, 69 operations, 51 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="non-vacuity">
      <error type="vacuous" message="the run did not test enough: cas: 5 ok of 10 needed and pause: healed 0 of 1 needed (n3: 1 threads stopped)">non-vacuity: vacuous, the run did not test enough: cas: 5 ok of 10 needed and pause: healed 0 of 1 needed (n3: 1 threads stopped)
</error>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="availability">
      <system-out>availability: valid, longest gap 3.8 ms
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="member-agreement">
      <system-out>member-agreement: valid, Raft&#39;s invariants held after every simulated step
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 3 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="exposure">
      <system-out>exposure: valid, 0 reads on isolated nodes or deposed leaders, 0 leader changes, 2 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="revisions">
      <system-out>revisions: valid, each of 46 tokens observed identifies one state
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.pause seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 30 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
  </testsuite>
</testsuites>
