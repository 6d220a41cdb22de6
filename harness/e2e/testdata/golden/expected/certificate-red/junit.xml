<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="assay certificate" tests="17" failures="3" errors="14" skipped="0">
  <testcase classname="raft" name="H1 History must become singular">
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="H2 Every participant eventually builds on the same history">
    <error type="not tested" message="not tested under kill">not tested under kill
</error>
  </testcase>
  <testcase classname="raft" name="H3 History must never permanently fork">
    <error type="not tested" message="not tested under kill and power-loss">not tested under kill and power-loss
</error>
  </testcase>
  <testcase classname="raft" name="H4 Future decisions use shared history">
    <failure type="invalid" message="p2 successfully completed read k1 on n3, 712 ms before that node&#39;s partition was healed">p2 successfully completed read k1 on n3, 712 ms before that node&#39;s partition was healed
</failure>
  </testcase>
  <testcase classname="raft" name="H5 Agreement is more fundamental than replication">
    <error type="not tested" message="not tested under kill and power-loss">not tested under kill and power-loss
</error>
  </testcase>
  <testcase classname="raft" name="V1 Construct one accepted history">
    <error type="not tested" message="not tested under pause, kill and power-loss">not tested under pause, kill and power-loss
</error>
  </testcase>
  <testcase classname="raft" name="V2 Distinguish every accepted history">
    <error type="not tested" message="not tested under kill">not tested under kill
</error>
  </testcase>
  <testcase classname="raft" name="V3 Detect stale understanding">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="V4 Protect newer history">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="V5 Require reconciliation after rejection">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="V6 Separate architecture from implementation">
    <error type="not tested" message="no test case covers V2 with every token type">no test case covers V2 with every token type
</error>
  </testcase>
  <testcase classname="raft" name="watch A position marker to resume a broken stream">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="isolation Transactions have the claimed isolation level">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="availability The store serves requests while a majority is healthy">
    <error type="not tested" message="not tested under pause and kill">not tested under pause and kill
</error>
  </testcase>
  <testcase classname="raft" name="crashes No node crashes">
    <error type="not tested" message="not tested under pause and kill">not tested under pause and kill
</error>
  </testcase>
  <testcase classname="raft" name="test case a seed 1686997831">
    <failure type="invalid" message="p12 read 1 from n3, 92 ms after 0 was acknowledged to p39 by n1; n3 had been isolated from 1.4 s to 2.4 s">p12 read 1 from n3, 92 ms after 0 was acknowledged to p39 by n1; n3 had been isolated from 1.4 s to 2.4 s
a: INVALID. p12 read 1 from n3, 92 ms after 0 was acknowledged to p39 by n1; n3 had been isolated from 1.4 s to 2.4 s
fingerprint: stale-read
assay rerun /TMP/runs/20261231T073802Z-a-1686997831</failure>
  <system-out>a: INVALID. p12 read 1 from n3, 92 ms after 0 was acknowledged to p39 by n1; n3 had been isolated from 1.4 s to 2.4 s
fingerprint: stale-read
assay rerun /TMP/runs/20261231T073802Z-a-1686997831</system-out></testcase>
  <testcase classname="raft" name="certificate">
    <failure type="invalid" message="in simulation, the store violates H4 (linearizable reads)">in simulation, the store violates H4 (linearizable reads)
INVALID: in simulation, the store violates H4 (linearizable reads)
failures by fingerprint:
  new: stale-read
    1 run, first: a
  for --known-failures, if this is one bug: [{&quot;symptoms&quot;: [&quot;stale-read&quot;], &quot;reason&quot;: &quot;not triaged&quot;}]
</failure>
  <system-out>INVALID: in simulation, the store violates H4 (linearizable reads)
failures by fingerprint:
  new: stale-read
    1 run, first: a
  for --known-failures, if this is one bug: [{&quot;symptoms&quot;: [&quot;stale-read&quot;], &quot;reason&quot;: &quot;not triaged&quot;}]
</system-out></testcase>
</testsuite>
