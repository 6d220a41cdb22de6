<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="assay certificate" tests="9" failures="0" errors="0" skipped="0">
  <testcase classname="./s.json" name="Single committed history (H1)"></testcase>
  <testcase classname="./s.json" name="Convergence (H2)"></testcase>
  <testcase classname="./s.json" name="No split brain (H3)"></testcase>
  <testcase classname="./s.json" name="Linearizable reads (H4)"></testcase>
  <testcase classname="./s.json" name="Commit before acknowledgement (V1)"></testcase>
  <testcase classname="./s.json" name="Availability"></testcase>
  <testcase classname="./s.json" name="No crashes"></testcase>
  <testcase classname="./s.json" name="test case all seed 1957246493"><system-out>all: VALID. 
assay rerun /TMP/runs/20270110T114915Z-all-1957246493</system-out></testcase>
  <testcase classname="./s.json" name="certificate"><system-out>VALID: all 7 claimed guarantees held in 1 run; the profile leaves untested: operation delete, fault crash-point and action restart
cluster-restart: not reached
load-burst: not reached</system-out></testcase>
</testsuite>
