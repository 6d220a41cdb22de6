<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="assay certificate" tests="18" failures="0" errors="14" skipped="0">
  <testcase classname="raft" name="H1 History must become singular">
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="H2 Every participant eventually builds on the same history"></testcase>
  <testcase classname="raft" name="H3 History must never permanently fork">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="H4 Future decisions use shared history">
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="H5 Agreement is more fundamental than replication">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="V1 Construct one accepted history">
    <error type="not tested" message="not tested under pause and power-loss">not tested under pause and power-loss
</error>
  </testcase>
  <testcase classname="raft" name="V2 Distinguish every accepted history"></testcase>
  <testcase classname="raft" name="V3 Detect stale understanding">
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="V4 Protect newer history">
    <error type="not tested" message="not tested under pause">not tested under pause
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
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="crashes No node crashes">
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="test case action seed 1508663131"><system-out>action: VALID. 
assay rerun /TMP/runs/20270102T042600Z-action-1508663131</system-out></testcase>
  <testcase classname="raft" name="test case set seed 2256873943"><system-out>set: VALID. 
assay rerun /TMP/runs/20270102T042600Z-set-2256873943</system-out></testcase>
  <testcase classname="raft" name="certificate">
    <error type="vacuous" message="in simulation, not tested: H1 (single committed history), H3 (no split brain), H4 (linearizable reads), H5 (quorum writes), V1 (commit before acknowledgement) and 8 more">in simulation, not tested: H1 (single committed history), H3 (no split brain), H4 (linearizable reads), H5 (quorum writes), V1 (commit before acknowledgement) and 8 more
VACUOUS: in simulation, not tested: H1 (single committed history), H3 (no split brain), H4 (linearizable reads), H5 (quorum writes), V1 (commit before acknowledgement) and 8 more
</error>
  <system-out>VACUOUS: in simulation, not tested: H1 (single committed history), H3 (no split brain), H4 (linearizable reads), H5 (quorum writes), V1 (commit before acknowledgement) and 8 more
</system-out></testcase>
</testsuite>
