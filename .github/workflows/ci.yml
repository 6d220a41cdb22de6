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

  package:
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
      - run: chown -R root . && ./assay package
      - uses: actions/upload-artifact@v4
        with:
          name: package
          path: build/packages

  action:
    needs: package
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-22.04, ubuntu-24.04]
    runs-on: ${{ matrix.system }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: package
      - run: mv assay_*.deb assay.deb
      - uses: ./
        with:
          target: raft
          package: assay.deb
          artifact: certificate-${{ matrix.system }}

  release:
    if: github.event_name == 'push' && startsWith(github.ref, 'refs/tags/v')
    needs: [test, action]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: package
      # These files exist only if the tag names the version in CMakeLists.txt.
      - run: >-
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes SHA256SUMS
          "assay_${GITHUB_REF_NAME#v}_amd64.deb" "assay-${GITHUB_REF_NAME#v}-linux-x86_64.tar.gz"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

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
        group: [tests, series, hosts, certify, calibrate, fuzz, systems, verdicts]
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
