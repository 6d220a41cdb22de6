<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="assay" tests="8" failures="1" errors="0" skipped="0" time="2.203">
  <testsuite name="assay.raft.list-append.none seed 1" tests="8" failures="1" errors="0" skipped="0" time="2.203" timestamp="2027-01-03T15:10:16Z">
    <properties>
      <property name="target" value="raft (assay 5abaa74f54ad)"/>
      <property name="settings" value="sim.bug=txn-checks-last-guard-only"/>
      <property name="nodes" value="3"/>
      <property name="workload" value="list-append"/>
      <property name="faults" value="none"/>
      <property name="seed" value="1"/>
      <property name="operations" value="121 ok, 0 fail, 0 info in 2.2 s (54 ok/s)"/>
      <property name="environment" value="simulator, Linux 6.1.0, 2 cores"/>
      <property name="started" value="2027-01-03T15:10:16Z"/>
      <property name="verdict" value="invalid"/>
      <property name="folder" value="runs/transaction"/>
      <property name="rerun" value="assay rerun runs/transaction"/>
    </properties>
    <testcase classname="assay.raft.list-append.none seed 1" name="isolation">
      <failure type="invalid" message="anomaly G0 violates strict-serializable">isolation: invalid, anomaly G0 violates strict-serializable
  G0: invalid, anomaly G0 violates strict-serializable
    each transaction must precede the next in the cycle T165 → T173 → T182 → T185 → T193 → T202 → T208 → T165
    T184 read 13 before 14 in key &quot;k3&quot;, so T165, which appended 13, precedes T173, which appended 14
    T220 read 10 before 11 in key &quot;k10&quot;, so T173, which appended 10, precedes T182, which appended 11
    T220 read 11 before 12 in key &quot;k10&quot;, so T182, which appended 11, precedes T185, which appended 12
    T220 read 12 before 13 in key &quot;k10&quot;, so T185, which appended 12, precedes T193, which appended 13
    T220 read 11 before 12 in key &quot;k8&quot;, so T193, which appended 11, precedes T202, which appended 12
    T220 read 13 before 14 in key &quot;k9&quot;, so T202, which appended 13, precedes T208, which appended 14
    T220 read 14 without 11 in key &quot;k9&quot;, so T208, which appended 14, precedes T165, which appended 11
  G1c: invalid, anomaly G1c violates strict-serializable
    each transaction must precede the next in the cycle T165 → T173 → T180 → T208 → T165
    T184 read 13 before 14 in key &quot;k3&quot;, so T165, which appended 13, precedes T173, which appended 14
    T184 read 14 before 15 in key &quot;k3&quot;, so T173, which appended 14, precedes T180, which appended 15
    T180 appended 15 to key &quot;k3&quot;, so it precedes T208, which read that
    T220 read 14 without 11 in key &quot;k9&quot;, so T208, which appended 14, precedes T165, which appended 11
  G-single-item: invalid, anomaly G-single-item violates strict-serializable
    each transaction must precede the next in the cycle T165 → T173 → T202 → T208 → T165
    T184 read 13 before 14 in key &quot;k3&quot;, so T165, which appended 13, precedes T173, which appended 14
    T173 read key &quot;k9&quot; as […,6,7,8,9,10,12], so it precedes T202, which appended 13
    T220 read 13 before 14 in key &quot;k9&quot;, so T202, which appended 13, precedes T208, which appended 14
    T220 read 14 without 11 in key &quot;k9&quot;, so T208, which appended 14, precedes T165, which appended 11
fingerprint: isolation/G-single-item; isolation/G0; isolation/G1c
</failure>
    </testcase>
    <testcase classname="assay.raft.list-append.none seed 1" name="stats">
      <system-out>stats: valid, 121 operations, 121 of them ok
</system-out>
    </testcase>
    <testcase classname="assay.raft.list-append.none seed 1" name="non-vacuity">
      <system-out>non-vacuity: valid, every counter is at or above its threshold
</system-out>
    </testcase>
    <testcase classname="assay.raft.list-append.none seed 1" name="availability">
      <system-out>availability: valid, longest gap 7.7 ms and final operations succeeded on 3 nodes
</system-out>
    </testcase>
    <testcase classname="assay.raft.list-append.none seed 1" name="readable">
      <system-out>readable: valid, the final reads of 3 keys were answered
</system-out>
    </testcase>
    <testcase classname="assay.raft.list-append.none seed 1" name="member-agreement">
      <system-out>member-agreement: valid, Raft&#39;s invariants held after every simulated step
</system-out>
    </testcase>
    <testcase classname="assay.raft.list-append.none seed 1" name="node-exits">
      <system-out>node-exits: valid, no node exited unexpectedly; 3 expected exits
</system-out>
    </testcase>
    <testcase classname="assay.raft.list-append.none seed 1" name="exposure">
      <system-out>exposure: valid, 0 reads on isolated nodes or deposed leaders, 0 leader changes, 0 writes of unknown outcome
</system-out>
    </testcase>
  </testsuite>
</testsuites>
