name: ci

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

env:
  DEBIAN_FRONTEND: noninteractive
  ASSAY_NO_SKIP: "1"  # a test fails if a program that it needs is missing

jobs:
  test:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0  # the lint gate compares with its baseline commit
      - run: chown -R root .  # git reads only a clone that belongs to its user
      - uses: mamba-org/setup-micromamba@v3  # for the servers that Debian lacks
        with: {init-shell: none, post-cleanup: none}
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/assay-lint
          key: build-${{ github.sha }}
          restore-keys: build-
      - run: .ci/run

  package:
    strategy:
      matrix:
        system: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.system }}
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v5
      - run: chown -R root . && ./assay package
      - uses: actions/upload-artifact@v6
        with:
          name: package-${{ runner.arch }}
          path: build/packages

  action:
    needs: package
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.system }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          name: package-${{ runner.arch }}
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
      - uses: actions/download-artifact@v7
        with:
          pattern: package-*
      - run: cat package-*/SHA256SUMS >SHA256SUMS && mv package-*/assay* .
      # These files exist only if the tag names the version in CMakeLists.txt.
      - run: >-
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes SHA256SUMS
          "assay_${GITHUB_REF_NAME#v}_amd64.deb" "assay-${GITHUB_REF_NAME#v}-linux-x86_64.tar.gz"
          "assay_${GITHUB_REF_NAME#v}_arm64.deb" "assay-${GITHUB_REF_NAME#v}-linux-aarch64.tar.gz"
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
      - uses: actions/checkout@v5
      - run: ./assay deps
      - run: harness/e2e/sanitized.sh ${{ matrix.preset }}

  image:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, ubuntu-24.04-arm]
        base: ["debian:13-slim", "debian:sid-slim"]
    runs-on: ${{ matrix.system }}
    steps:
      - uses: actions/checkout@v5
      - run: docker build -f Containerfile --build-arg BASE=${{ matrix.base }} -t assay .
      - run: docker run --rm --privileged -v "$PWD:/work" assay certify --target raft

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
        group: [tests, series, hosts, certify, calibrate, fuzz, systems, verdicts, findings]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none, post-cleanup: none}
      - run: harness/e2e/nightly.sh ${{ matrix.group }}
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: runs-${{ matrix.group }}
          path: |
            results/runs
            results/certificates
            results/calibrations
