<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="assay certificate" tests="34" failures="0" errors="12" skipped="17">
  <testcase classname="raft" name="H1 History must become singular"></testcase>
  <testcase classname="raft" name="H2 Every participant eventually builds on the same history"></testcase>
  <testcase classname="raft" name="H3 History must never permanently fork">
    <error type="vacuous" message="the negative control canary-naive-timeout-failover-set-partition+pause-3 did not run">the negative control canary-naive-timeout-failover-set-partition+pause-3 did not run
</error>
  </testcase>
  <testcase classname="raft" name="H4 Future decisions use shared history">
    <error type="vacuous" message="the negative control canary-naive-local-reads-register-partition+pause-3 did not run">the negative control canary-naive-local-reads-register-partition+pause-3 did not run
</error>
  </testcase>
  <testcase classname="raft" name="H5 Agreement is more fundamental than replication">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="V1 Construct one accepted history">
    <error type="not tested" message="not tested under power-loss">not tested under power-loss
</error>
  </testcase>
  <testcase classname="raft" name="V2 Distinguish every accepted history">
    <error type="vacuous" message="no run exercised it">no run exercised it
</error>
  </testcase>
  <testcase classname="raft" name="V3 Detect stale understanding">
    <error type="vacuous" message="no run exercised it">no run exercised it
</error>
  </testcase>
  <testcase classname="raft" name="V4 Protect newer history">
    <error type="vacuous" message="no run exercised it">no run exercised it
</error>
  </testcase>
  <testcase classname="raft" name="V5 Require reconciliation after rejection">
    <error type="vacuous" message="no run exercised it">no run exercised it
</error>
  </testcase>
  <testcase classname="raft" name="V6 Separate architecture from implementation">
    <error type="vacuous" message="a test case did not run with every token type">a test case did not run with every token type
</error>
  </testcase>
  <testcase classname="raft" name="watch A position marker to resume a broken stream">
    <error type="vacuous" message="no run exercised it">no run exercised it
</error>
  </testcase>
  <testcase classname="raft" name="isolation Transactions have the claimed isolation level">
    <error type="not tested" message="no test case covers it">no test case covers it
</error>
  </testcase>
  <testcase classname="raft" name="availability The store serves requests while a majority is healthy"></testcase>
  <testcase classname="raft" name="crashes No node crashes"></testcase>
  <testcase classname="raft" name="test case register-partition+pause+kill-3 seed 3"><system-out>register-partition+pause+kill-3: VALID. 
assay rerun /TMP/runs/20261225T003903Z-raft-register-partition+pause+kill-3</system-out></testcase>
  <testcase classname="raft" name="test case set-partition+pause+kill-3 seed 3"><skipped message="not run">not run</skipped><system-out>set-partition+pause+kill-3: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case field-ownership-partition+pause-3 seed 3"><skipped message="not run">not run</skipped><system-out>field-ownership-partition+pause-3: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case field-ownership-partition+pause-3-key-version seed 3"><skipped message="not run">not run</skipped><system-out>field-ownership-partition+pause-3-key-version: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case counter-partition+kill-3 seed 3"><skipped message="not run">not run</skipped><system-out>counter-partition+kill-3: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case counter-partition+kill-3-key-version seed 3"><skipped message="not run">not run</skipped><system-out>counter-partition+kill-3-key-version: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case aba-kill+partition-3 seed 3"><skipped message="not run">not run</skipped><system-out>aba-kill+partition-3: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case aba-kill+partition-3-key-version seed 3"><skipped message="not run">not run</skipped><system-out>aba-kill+partition-3-key-version: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case bank-partition+pause-3 seed 3"><skipped message="not run">not run</skipped><system-out>bank-partition+pause-3: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case unique-names-partition+pause-3 seed 3"><skipped message="not run">not run</skipped><system-out>unique-names-partition+pause-3: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case controller-partition+pause-3 seed 3"><skipped message="not run">not run</skipped><system-out>controller-partition+pause-3: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case watch-partition+kill-3 seed 3"><skipped message="not run">not run</skipped><system-out>watch-partition+kill-3: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case lock-with-fencing-partition+pause-3 seed 3"><skipped message="not run">not run</skipped><system-out>lock-with-fencing-partition+pause-3: NOT RUN. 
</system-out></testcase>
  <testcase classname="raft" name="test case canary-naive-timeout-failover-set-partition+pause-3 seed 3"><skipped message="not run">not run</skipped><system-out>canary-naive-timeout-failover-set-partition+pause-3: NOT RUN. Negative control for No split brain (H3). 
</system-out></testcase>
  <testcase classname="raft" name="test case canary-naive-local-reads-register-partition+pause-3 seed 3"><skipped message="not run">not run</skipped><system-out>canary-naive-local-reads-register-partition+pause-3: NOT RUN. Negative control for Linearizable reads (H4). 
</system-out></testcase>
  <testcase classname="raft" name="test case canary-naive-content-hash-aba-kill+partition-3 seed 3"><skipped message="not run">not run</skipped><system-out>canary-naive-content-hash-aba-kill+partition-3: NOT RUN. Negative control for Unique versions (V2). 
</system-out></testcase>
  <testcase classname="raft" name="test case canary-naive-last-writer-wins-field-ownership-partition+pause-3 seed 3"><skipped message="not run">not run</skipped><system-out>canary-naive-last-writer-wins-field-ownership-partition+pause-3: NOT RUN. Negative control for No lost updates (V4). 
</system-out></testcase>
  <testcase classname="raft" name="test case canary-naive-watch-from-now-watch-partition+kill-3 seed 3"><skipped message="not run">not run</skipped><system-out>canary-naive-watch-from-now-watch-partition+kill-3: NOT RUN. Negative control for Resumable watches. 
</system-out></testcase>
  <testcase classname="raft" name="certificate">
    <error type="vacuous" message="test cases were not run: set-partition+pause+kill-3, field-ownership-partition+pause-3, field-ownership-partition+pause-3-key-version, counter-partition+kill-3, counter-partition+kill-3-key-version and 12 more; 1 of 18 test cases ran">test cases were not run: set-partition+pause+kill-3, field-ownership-partition+pause-3, field-ownership-partition+pause-3-key-version, counter-partition+kill-3, counter-partition+kill-3-key-version and 12 more; 1 of 18 test cases ran
VACUOUS: test cases were not run: set-partition+pause+kill-3, field-ownership-partition+pause-3, field-ownership-partition+pause-3-key-version, counter-partition+kill-3, counter-partition+kill-3-key-version and 12 more; 1 of 18 test cases ran
</error>
  <system-out>VACUOUS: test cases were not run: set-partition+pause+kill-3, field-ownership-partition+pause-3, field-ownership-partition+pause-3-key-version, counter-partition+kill-3, counter-partition+kill-3-key-version and 12 more; 1 of 18 test cases ran
</system-out></testcase>
</testsuite>
