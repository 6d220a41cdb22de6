<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="assay certificate" tests="18" failures="0" errors="14" skipped="0">
  <testcase classname="raft" name="Single committed history (H1)">
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="Convergence (H2)"></testcase>
  <testcase classname="raft" name="No split brain (H3)">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="Linearizable reads (H4)">
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="Quorum writes (H5)">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="Commit before acknowledgement (V1)">
    <error type="not tested" message="not tested under pause and power-loss">not tested under pause and power-loss
</error>
  </testcase>
  <testcase classname="raft" name="Unique versions (V2)"></testcase>
  <testcase classname="raft" name="Conflict detection (V3)">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="No lost updates (V4)">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="Retry after conflict (V5)">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="Token independence (V6)">
    <error type="not tested" message="no test case covers V2 with every token type">no test case covers V2 with every token type
</error>
  </testcase>
  <testcase classname="raft" name="Resumable watches">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="Isolation: strict-serializable">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="Availability">
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="No crashes">
    <error type="not tested" message="not tested under pause">not tested under pause
</error>
  </testcase>
  <testcase classname="raft" name="test case soak seed 4064981112"><system-out>soak: VALID. 
assay rerun /TMP/runs/20270110T094227Z-soak-4064981112</system-out></testcase>
  <testcase classname="raft" name="test case filled seed 782276309"><system-out>filled: VALID. 
assay rerun /TMP/runs/20270110T094228Z-filled-782276309</system-out></testcase>
  <testcase classname="raft" name="certificate">
    <error type="vacuous" message="in simulation, not tested: H1 (single committed history), H3 (no split brain), H4 (linearizable reads), H5 (quorum writes), V1 (commit before acknowledgement) and 8 more">in simulation, not tested: H1 (single committed history), H3 (no split brain), H4 (linearizable reads), H5 (quorum writes), V1 (commit before acknowledgement) and 8 more
VACUOUS: in simulation, not tested: H1 (single committed history), H3 (no split brain), H4 (linearizable reads), H5 (quorum writes), V1 (commit before acknowledgement) and 8 more
</error>
  <system-out>VACUOUS: in simulation, not tested: H1 (single committed history), H3 (no split brain), H4 (linearizable reads), H5 (quorum writes), V1 (commit before acknowledgement) and 8 more
</system-out></testcase>
</testsuite>
