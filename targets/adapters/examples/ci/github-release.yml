# Certifies each release. Copy this file to .github/workflows/assay-release.yml, adapt `env`, and set
# the repository variable ASSAY_DEB_URL to where you host the .deb from `./assay package`. Let the job
# that publishes your store need `certify`, and take the artifact `certified-build`.
name: assay-release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

env:
  BUILD: make dist  # puts the store, its client and its description into dist/
  STORE: dist/store.json
  PROGRAM: dist/stored  # the server that you release
  STORE_PACKAGES: python3  # what the store and its client need; for an image, add skopeo and umoci
  STORE_VARIABLES: CI,JAVA_HOME  # the variables that they need, which sudo would drop
  KNOWN_FAILURES: known-failures.json
  ALLOW_UNTESTED: ""  # the gaps that you accept, such as power-loss,kill
  UPLOAD_NODE_DATA: "false"  # "true" also uploads the nodes' data and files, which may hold credentials
  ASSAY_DEB_URL: ${{ vars.ASSAY_DEB_URL }}

jobs:
  certify:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
      - run: sh -c "$BUILD"
      - run: curl -fsSL -o assay.deb "${ASSAY_DEB_URL:?set this repository variable}"
      - run: sudo apt-get update && echo "$STORE_PACKAGES" | xargs sudo apt-get install -y ./assay.deb
      # The variables go through standard input, because sudo cannot keep those such as LD_LIBRARY_PATH.
      - name: Certify
        run: >
          { declare -p PATH ${STORE_VARIABLES//,/ } 2>/dev/null || true; } |
          sudo bash -c 'eval "$(cat)"; exec "$@"' bash env "DOCKER_CONFIG=$HOME/.docker"
          assay certify --target "$STORE" --profile release --known-failures "$KNOWN_FAILURES"
          --label "$GITHUB_REF_NAME" --compress --out certificate
          ${ALLOW_UNTESTED:+--allow-untested "$ALLOW_UNTESTED"}
      - if: always()
        run: |
          sudo chown -R "$(id -u):$(id -g)" certificate
          cat certificate/*/summary.md >> "$GITHUB_STEP_SUMMARY"
      # The gate. With a workload program, add --model FILE.
      - run: >
          assay verify certificate --profile release --program "$PROGRAM" --known-failures "$KNOWN_FAILURES"
          ${ALLOW_UNTESTED:+--allow-untested "$ALLOW_UNTESTED"}
      # Artifacts keep neither file modes nor symbolic links; tar does.
      - run: tar -cf build.tar dist
      - uses: actions/upload-artifact@v6
        with:
          name: certified-build
          path: build.tar
      # Of the nodes' files, only these logs are masked as they are written.
      - id: prune
        if: always()
        run: >
          test "$UPLOAD_NODE_DATA" = true ||
          sudo find certificate \( -path '*/nodes/*/*' -o -path '*/nodes/*' -type f \) -prune
          ! -regex '.*/\(node\|client\|commands\|diagnose\|agent\)\.log' -exec rm -rf {} +
      - if: always() && steps.prune.outcome == 'success'
        uses: actions/upload-artifact@v6
        with:
          name: certificate
          path: |
            certificate
            !certificate/**/runs/latest
