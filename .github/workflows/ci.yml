name: ci

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

env:
  DEBIAN_FRONTEND: noninteractive

jobs:
  test:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # the lint gate compares with its baseline commit
      - run: chown -R root .  # git reads only a clone that belongs to its user
      - run: .ci/run

  sanitizers:
    if: github.event_name != 'push' || github.ref == 'refs/heads/main'
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        preset: [asan, tsan]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
      - run: ./assay deps
      - run: harness/e2e/sanitized.sh ${{ matrix.preset }}

  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        group: [tests, series, hosts, certify, calibrate, fuzz]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
      - run: harness/e2e/nightly.sh ${{ matrix.group }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: runs-${{ matrix.group }}
          path: |
            results/runs
            results/certificates
            results/calibrations
