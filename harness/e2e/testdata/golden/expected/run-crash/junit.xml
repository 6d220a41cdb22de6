<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="15" failures="1" errors="3" skipped="0" time="18.603">
  <testsuite name="assay.raft.register.power-loss seed 1" tests="15" failures="1" errors="3" skipped="0" time="18.603" timestamp="2027-01-03T15:10:17Z">
    <properties>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="settings" value="sim.aim-crashes=true, sim.bug=torn-tail-fatal, sim.sync=20ms-50ms"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="register"/>
      <property name="faults" value="power-loss 1 (all took effect)"/>
      <property name="seed" value="1"/>
      <property name="operations" value="90 ok, 178 fail, 4 info over 1 key in 18.6 s (4 ok/s)"/>
      <property name="errors" value="145 refused (53% of all operations: &quot;connection refused&quot;), 31 mismatch, 4 unknown"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:17Z"/>
      <property name="verdict" value="invalid"/>
      <property name="folder" value="runs/crash"/>
      <property name="rerun" value="assay rerun runs/crash"/>
    </properties>
    <testcase classname="assay.raft.register.power-loss seed 1" name="linearizable">
      <system-out>linearizable: valid, all 272 operations are linearizable
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="version-order">
      <system-out>version-order: valid, the order of 26 states by revision explains every response and respects real time
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="one-history">
      <system-out>one-history: valid, 26 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="stats">
      <system-out>stats: valid, 272 operations, 90 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="non-vacuity">
      <error type="vacuous" message="the run did not test enough, because it stopped at the first anomaly (--fail-fast): cas: 6 ok of 10 needed">non-vacuity: vacuous, the run did not test enough, because it stopped at the first anomaly (--fail-fast): cas: 6 ok of 10 needed
</error>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="availability">
      <error type="unknown" message="n1 served no read for 7.3 s after the last heal (allowed: 11 s); a fault was not confirmed as healed">availability: unknown, n1 served no read for 7.3 s after the last heal (allowed: 11 s); a fault was not confirmed as healed
</error>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="readable">
      <system-out>readable: valid, the final reads of 1 key were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="member-agreement">
      <error type="unknown" message="the members did not converge after the last heal: n1 does not answer; a fault was not confirmed as healed">member-agreement: unknown, the members did not converge after the last heal: n1 does not answer; a fault was not confirmed as healed
  convergence: unknown, the members did not converge after the last heal: n1 does not answer; a fault was not confirmed as healed
</error>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="convergence">
      <system-out>convergence: valid, the nodes that answered agree on 1 key, but n1 answered no final read
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="node-exits">
      <failure type="invalid" message="crash: n1 exited unexpectedly at 5.8 s (code 3), n1 logged at 5.8 s: cannot use the log: wal-00000001-4c149bad64efbe0f: corrupt at byte 1490, before records that were made durable later">node-exits: invalid, crash: n1 exited unexpectedly at 5.8 s (code 3), n1 logged at 5.8 s: cannot use the log: wal-00000001-4c149bad64efbe0f: corrupt at byte 1490, before records that were made durable later
  n1 exited unexpectedly at 5.8 s (code 3), n1 logged at 5.8 s: cannot use the log: wal-00000001-4c149bad64efbe0f: corrupt at byte 1490, before records that were made durable later
  n1 logged at 5.8 s: cannot use the log: wal-00000001-4c149bad64efbe0f: corrupt at byte 1490, before records that were made durable later
fingerprint: crash: cannot use the log: wal-#-#: corrupt at byte
</failure>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="exposure">
      <system-out>exposure: valid, 0 reads on isolated nodes or deposed leaders, 1 leader change, 1 write of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="coverage">
      <system-out>coverage: valid, the run used no fault sequences
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="revisions">
      <system-out>revisions: valid, each of 85 tokens observed identifies one state
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 61 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.raft.register.power-loss seed 1" name="durable">
      <system-out>durable: valid, 24 acknowledged writes are in the final reads of 1 key, or replaced by later ones
</system-out>
    </testcase>
  </testsuite>
</testsuites>
