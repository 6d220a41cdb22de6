<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="assay certificate" tests="20" failures="3" errors="5" skipped="0">
  <testcase classname="raft" name="Single committed history (H1)"></testcase>
  <testcase classname="raft" name="Convergence (H2)"></testcase>
  <testcase classname="raft" name="No split brain (H3)">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="Linearizable reads (H4)">
    <failure type="invalid" message="p1 successfully completed read k1 on n2, 1.4 s before that node&#39;s partition was healed">p1 successfully completed read k1 on n2, 1.4 s before that node&#39;s partition was healed
</failure>
  </testcase>
  <testcase classname="raft" name="Quorum writes (H5)">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="Commit before acknowledgement (V1)">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="Unique versions (V2)"></testcase>
  <testcase classname="raft" name="Conflict detection (V3)"></testcase>
  <testcase classname="raft" name="No lost updates (V4)"></testcase>
  <testcase classname="raft" name="Retry after conflict (V5)"></testcase>
  <testcase classname="raft" name="Token independence (V6)"></testcase>
  <testcase classname="raft" name="Resumable watches">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="Isolation: strict-serializable">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="Availability"></testcase>
  <testcase classname="raft" name="No crashes"></testcase>
  <testcase classname="raft" name="test case counter seed 1726776248"><system-out>counter: VALID. 
assay rerun /TMP/runs/20270110T094226Z-counter-1726776248</system-out></testcase>
  <testcase classname="raft" name="test case counter.key-version seed 1726776248"><system-out>counter.key-version: VALID. 
assay rerun /TMP/runs/20270110T094226Z-counter.key-version-1726776248</system-out></testcase>
  <testcase classname="raft" name="test case stale seed 4219228716">
    <failure type="invalid" message="p11 read 2 from n2, 213 ms after 3 was acknowledged to p18 by n3; n2 had been isolated since 1.4 s">p11 read 2 from n2, 213 ms after 3 was acknowledged to p18 by n3; n2 had been isolated since 1.4 s
stale: INVALID. p11 read 2 from n2, 213 ms after 3 was acknowledged to p18 by n3; n2 had been isolated since 1.4 s
fingerprint: stale-read
assay rerun /TMP/runs/20270110T094226Z-stale-4219228716</failure>
  <system-out>stale: INVALID. p11 read 2 from n2, 213 ms after 3 was acknowledged to p18 by n3; n2 had been isolated since 1.4 s
fingerprint: stale-read
assay rerun /TMP/runs/20270110T094226Z-stale-4219228716</system-out></testcase>
  <testcase classname="raft" name="test case control.content-hash seed 3178506096"><system-out>control.content-hash: detected, as expected. Negative control for Unique versions (V2). revision 8377189141529012905 was assigned to two accepted writes, by p5 (intent 1) and p9 (intent 5)
fingerprint: divergent-history/tokens
assay rerun /TMP/runs/20270110T094226Z-control.content-hash-3178506096</system-out></testcase>
  <testcase classname="raft" name="certificate">
    <failure type="invalid" message="in simulation, the store violates H4 (linearizable reads)">in simulation, the store violates H4 (linearizable reads)
INVALID: in simulation, the store violates H4 (linearizable reads)
failures by fingerprint:
  new: stale-read
    1 run, first: stale
  for --known-failures, if this is one bug: [{&quot;symptoms&quot;: [&quot;stale-read&quot;], &quot;max_keys&quot;: 2, &quot;reason&quot;: &quot;not triaged&quot;}]
</failure>
  <system-out>INVALID: in simulation, the store violates H4 (linearizable reads)
failures by fingerprint:
  new: stale-read
    1 run, first: stale
  for --known-failures, if this is one bug: [{&quot;symptoms&quot;: [&quot;stale-read&quot;], &quot;max_keys&quot;: 2, &quot;reason&quot;: &quot;not triaged&quot;}]
</system-out></testcase>
</testsuite>
