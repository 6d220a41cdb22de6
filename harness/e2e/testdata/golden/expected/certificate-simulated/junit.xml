<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="assay certificate" tests="20" failures="3" errors="5" skipped="0">
  <testcase classname="raft" name="H1 History must become singular"></testcase>
  <testcase classname="raft" name="H2 Every participant eventually builds on the same history"></testcase>
  <testcase classname="raft" name="H3 History must never permanently fork">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="H4 Future decisions use shared history">
    <failure type="invalid" message="p1 successfully completed read k1 on n2, 1.4 s before that node&#39;s partition was healed">p1 successfully completed read k1 on n2, 1.4 s before that node&#39;s partition was healed
</failure>
  </testcase>
  <testcase classname="raft" name="H5 Agreement is more fundamental than replication">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="V1 Construct one accepted history">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="V2 Distinguish every accepted history"></testcase>
  <testcase classname="raft" name="V3 Detect stale understanding"></testcase>
  <testcase classname="raft" name="V4 Protect newer history"></testcase>
  <testcase classname="raft" name="V5 Require reconciliation after rejection"></testcase>
  <testcase classname="raft" name="V6 Separate architecture from implementation"></testcase>
  <testcase classname="raft" name="watch A position marker to resume a broken stream">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="isolation Transactions have the claimed isolation level">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="availability The store serves requests while a majority is healthy"></testcase>
  <testcase classname="raft" name="crashes No node crashes"></testcase>
  <testcase classname="raft" name="test case counter seed 1726776248"><system-out>counter: VALID. 
assay rerun /TMP/runs/20261226T102112Z-raft-counter-partition+pause+kill-1726776248</system-out></testcase>
  <testcase classname="raft" name="test case counter.key-version seed 1726776248"><system-out>counter.key-version: VALID. 
assay rerun /TMP/runs/20261226T102112Z-raft-counter-partition+pause+kill-1726776248-2</system-out></testcase>
  <testcase classname="raft" name="test case stale seed 4219228716">
    <failure type="invalid" message="p11 read 2 from n2, 213 ms after 3 was acknowledged to p18 by n3; n2 had been isolated since 1.4 s">p11 read 2 from n2, 213 ms after 3 was acknowledged to p18 by n3; n2 had been isolated since 1.4 s
stale: INVALID. p11 read 2 from n2, 213 ms after 3 was acknowledged to p18 by n3; n2 had been isolated since 1.4 s
fingerprint: stale-read
assay rerun /TMP/runs/20261226T102112Z-raft-register-partition-4219228716</failure>
  <system-out>stale: INVALID. p11 read 2 from n2, 213 ms after 3 was acknowledged to p18 by n3; n2 had been isolated since 1.4 s
fingerprint: stale-read
assay rerun /TMP/runs/20261226T102112Z-raft-register-partition-4219228716</system-out></testcase>
  <testcase classname="raft" name="test case control.content-hash seed 3178506096"><system-out>control.content-hash: detected, as expected. Negative control for Unique versions (V2). revision 8377189141529012905 was assigned to two accepted writes, by p5 (intent 1) and p9 (intent 5)
fingerprint: divergent-history/tokens
assay rerun /TMP/runs/20261226T102112Z-naive-content-hash-aba-none-3178506096</system-out></testcase>
  <testcase classname="raft" name="certificate">
    <failure type="invalid" message="in simulation, the store violates H4 (linearizable reads)">in simulation, the store violates H4 (linearizable reads)
INVALID: in simulation, the store violates H4 (linearizable reads)
failures by fingerprint:
  new: stale-read
    1 run, first: stale
  for --known-failures, if this is one bug: [{&quot;symptoms&quot;: [&quot;stale-read&quot;], &quot;reason&quot;: &quot;not triaged&quot;}]
</failure>
  <system-out>INVALID: in simulation, the store violates H4 (linearizable reads)
failures by fingerprint:
  new: stale-read
    1 run, first: stale
  for --known-failures, if this is one bug: [{&quot;symptoms&quot;: [&quot;stale-read&quot;], &quot;reason&quot;: &quot;not triaged&quot;}]
</system-out></testcase>
</testsuite>
