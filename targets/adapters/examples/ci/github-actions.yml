# Certifies your store every night. Copy this file to .github/workflows/assay.yml, adapt `env`,
# and set the repository variable ASSAY_DEB_URL to where you host the .deb from `./assay package`.
name: assay

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  BUILD: make dist  # puts the store, its client and its description into dist/
  STORE: dist/store.json
  STORE_PACKAGES: python3  # what the store and its client need; for an image, add skopeo and umoci
  STORE_VARIABLES: CI,JAVA_HOME  # the variables that they need, which sudo would drop
  KNOWN_FAILURES: known-failures.json
  ALLOW_UNTESTED: ""  # the gaps that you accept, such as power-loss,kill
  UPLOAD_NODE_DATA: "false"  # "true" also uploads the nodes' data and files, which may hold credentials
  ASSAY_DEB_URL: ${{ vars.ASSAY_DEB_URL }}

jobs:
  # Built once: parts merge only if they tested identical programs.
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - run: sh -c "$BUILD"
      - run: curl -fsSL -o assay.deb "${ASSAY_DEB_URL:?set this repository variable}"
      # Artifacts keep neither file modes nor symbolic links; tar does.
      - run: tar -cf build.tar assay.deb dist "$KNOWN_FAILURES"
      - uses: actions/upload-artifact@v6
        with:
          name: build
          path: build.tar

  slice:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        slice: [1, 2, 3, 4]
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: build
      - run: tar -xf build.tar
      - uses: actions/cache/restore@v5
        with:
          path: assay-state.json
          key: assay-state-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-state-
      - run: sudo apt-get update && echo "$STORE_PACKAGES" | xargs sudo apt-get install -y ./assay.deb
      # All parts need the same seed. Exit codes up to 4 are verdicts, which the merge job reports.
      # The variables go through standard input, because sudo cannot keep those such as LD_LIBRARY_PATH.
      - name: Certify
        run: >
          { declare -p PATH ${STORE_VARIABLES//,/ } 2>/dev/null || true; } |
          sudo bash -c 'eval "$(cat)"; exec "$@"' bash env "DOCKER_CONFIG=$HOME/.docker"
          assay certify --target "$STORE" --profile nightly --time-limit 1h
          --seed "$GITHUB_RUN_NUMBER" --shard ${{ matrix.slice }}/${{ strategy.job-total }}
          --known-failures "$KNOWN_FAILURES" --state assay-state.json --label "$GITHUB_SHA"
          ${ALLOW_UNTESTED:+--allow-untested "$ALLOW_UNTESTED"}
          --compress --keep-valid 100M --out nightly/slice-${{ matrix.slice }} || test $? -le 4
      # Of the nodes' files, only these logs are masked as they are written.
      - if: always()
        run: >
          test "$UPLOAD_NODE_DATA" = true ||
          sudo find nightly \( -path '*/nodes/*/*' -o -path '*/nodes/*' -type f \) -prune
          ! -regex '.*/\(node\|client\|commands\|diagnose\|agent\)\.log' -exec rm -rf {} + &&
          sudo tar -cf slice-${{ matrix.slice }}.tar nightly
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: slice-${{ matrix.slice }}
          path: slice-${{ matrix.slice }}.tar
          overwrite: true

  merge:
    needs: [build, slice]
    if: ${{ !cancelled() && needs.build.result == 'success' }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: "{build,slice-*}"
          merge-multiple: true
      - run: for archive in ./*.tar; do tar -xf "$archive"; done
      - run: sudo apt-get update && echo "$STORE_PACKAGES" | xargs sudo apt-get install -y ./assay.deb
      - uses: actions/cache/restore@v5
        with:
          path: assay-state.json
          key: assay-state-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-state-
      - uses: actions/cache/restore@v5
        with:
          path: trends
          key: assay-trends-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-trends-
      - run: assay merge nightly/slice-*/* --known-failures "$KNOWN_FAILURES" --state assay-state.json -o nightly/merged
      # The gate. With a workload program, add --model FILE.
      - run: >
          assay verify nightly/merged --strict --known-failures "$KNOWN_FAILURES" --time-limit 1h
          ${ALLOW_UNTESTED:+--allow-untested "$ALLOW_UNTESTED"}
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: assay-state.json
          key: assay-state-${{ github.run_id }}-${{ github.run_attempt }}
      # The last 30 nights give trends/index.html. It reads no history, so a stub of each will do.
      - if: always()
        run: |
          night=trends/$(date -u +%Y%m%dT%H%M%SZ)
          mkdir -p "$night"
          tar -cC nightly --exclude=nodes --exclude=assay.log --exclude=report.html . | tar -xC "$night"
          find "$night" -name 'history.jsonl*' -exec truncate -s 1 {} +
          printf '%s\n' trends/*Z | head -n -30 | xargs rm -rf
          assay index trends
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: trends
          key: assay-trends-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        run: cat nightly/merged/summary.md >> "$GITHUB_STEP_SUMMARY"
      # The merged certificate refers to the parts' folders, so they stay together.
      # The JUnit report is nightly/merged/junit.xml.
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: nightly
          path: |
            nightly
            trends/index.html
            trends/*/merged/certificate.html
            !nightly/**/runs/latest
          overwrite: true
