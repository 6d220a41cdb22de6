<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="15" failures="1" errors="0" skipped="0" time="1.002">
  <testsuite name="assay.memory.register.none seed 1" tests="15" failures="1" errors="0" skipped="0" time="1.002" timestamp="2027-01-03T15:10:19Z">
    <properties>
      <property name="target" value="memory"/>
      <property name="nodes" value="5"/>
      <property name="workload" value="register"/>
      <property name="faults" value="none"/>
      <property name="seed" value="1"/>
      <property name="operations" value="188 ok, 64 fail, 0 info over 1 key in 1 s (187 ok/s)"/>
      <property name="errors" value="64 mismatch (25% of all operations: &quot;the value does not match&quot;)"/>
      <property name="environment" value="in the driver&#39;s process, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:19Z"/>
      <property name="verdict" value="valid"/>
      <property name="folder" value="runs/require"/>
      <property name="rerun" value="assay rerun runs/require"/>
    </properties>
    <testcase classname="assay.memory.register.none seed 1" name="linearizable">
      <system-out>linearizable: valid, all 252 operations are linearizable
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="version-order">
      <system-out>version-order: valid, the order of 57 states by revision explains every response and respects real time
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="one-history">
      <system-out>one-history: valid, 57 accepted states have a single consistent order
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="stats">
      <system-out>stats: valid, 252 operations, 188 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="availability">
      <system-out>availability: valid, longest gap 2 ms and final operations succeeded on 5 nodes
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="readable">
      <system-out>readable: valid, the final reads of 1 key were answered
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="convergence">
      <system-out>convergence: valid, all nodes agree on 1 key in the final reads
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 0 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="exposure">
      <system-out>exposure: valid, 0 reads on isolated nodes or deposed leaders, 0 leader changes, 0 writes of unknown outcome
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="revisions">
      <system-out>revisions: valid, each of 183 tokens observed identifies one state
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="dirty-reads">
      <system-out>dirty-reads: valid, each of 127 values read comes from a successful or indeterminate write
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="durable">
      <system-out>durable: valid, 56 acknowledged writes are in the final reads of 1 key, or replaced by later ones
</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="require p99&lt;1s">
      <system-out>requirement p99&lt;1s: met (1.98 ms)</system-out>
    </testcase>
    <testcase classname="assay.memory.register.none seed 1" name="require throughput&gt;5000">
      <failure type="requirement" message="requirement throughput&gt;5000: MISSED (242/s)">requirement throughput&gt;5000: MISSED (242/s)</failure>
    </testcase>
  </testsuite>
</testsuites>
