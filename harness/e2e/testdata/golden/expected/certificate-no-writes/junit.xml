<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="assay certificate" tests="9" failures="0" errors="0" skipped="0">
  <testcase classname="./s.json" name="H1 History must become singular"></testcase>
  <testcase classname="./s.json" name="H2 Every participant eventually builds on the same history"></testcase>
  <testcase classname="./s.json" name="H3 History must never permanently fork"></testcase>
  <testcase classname="./s.json" name="H4 Future decisions use shared history"></testcase>
  <testcase classname="./s.json" name="V1 Construct one accepted history"></testcase>
  <testcase classname="./s.json" name="availability The store serves requests while a majority is healthy"></testcase>
  <testcase classname="./s.json" name="crashes No node crashes"></testcase>
  <testcase classname="./s.json" name="test case all seed 1957246493"><system-out>all: VALID. 
assay rerun /TMP/runs/20261229T205200Z-all-1957246493</system-out></testcase>
  <testcase classname="./s.json" name="certificate"><system-out>VALID: all 7 claimed guarantees held in 1 run
cluster-restart: not reached
load-burst: not reached</system-out></testcase>
</testsuite>
