<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="12" failures="0" errors="3" skipped="0" time="1.403">
  <testsuite name="assay.raft.register.none seed 1" tests="12" failures="0" errors="3" skipped="0" time="1.403" timestamp="2027-01-03T15:10:17Z">
    <properties>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="settings" value="sim.trace=true"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="register"/>
      <property name="faults" value="none"/>
      <property name="seed" value="1"/>
      <property name="operations" value="15 ok, 1 fail, 0 info over 1 key in 1.4 s (10 ok/s)"/>
      <property name="errors" value="1 mismatch (6% of all operations: &quot;the value does not match&quot;)"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:17Z"/>
      <property name="verdict" value="vacuous"/>
      <property name="folder" value="runs/vacuous"/>
      <property name="rerun" value="assay rerun runs/vacuous"/>
    </properties>
    <testcase classname="assay.raft.register.none seed 1" name="linearizable">
      <system-out>linearizable: valid, all 16 operations are linearizable
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="version-order">
      <error type="vacuous" message="no response includes a revision, so there is no order to check">version-order: vacuous, no response includes a revision, so there is no order to check
</error>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="one-history">
      <error type="vacuous" message="no response includes a revision, so there is no order to check">one-history: vacuous, no response includes a revision, so there is no order to check
</error>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="stats">
      <system-out>stats: valid, 16 operations, 15 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="non-vacuity">
      <error type="vacuous" message="the run did not test enough: cas: 0 ok of 10 needed">non-vacuity: vacuous, the run did not test enough: cas: 0 ok of 10 needed
</error>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="availability">
      <system-out>availability: valid, longest gap 2.6 ms and final operations succeeded on 3 nodes
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="readable">
      <system-out>readable: valid, the final reads of 1 key were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="member-agreement">
      <system-out>member-agreement: valid, Raft&#39;s invariants held after every simulated step
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="convergence">
      <system-out>convergence: valid, all nodes agree on 1 key in the final reads
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 3 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="exposure">
      <system-out>exposure: valid, 0 reads on isolated nodes or deposed leaders, 0 leader changes, 0 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.none seed 1" name="durable">
      <system-out>durable: valid, 0 acknowledged writes are in the final reads of 1 key, or replaced by later ones
</system-out>
    </testcase>
  </testsuite>
</testsuites>
