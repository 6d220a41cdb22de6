# Certifies your store every night and at each tag. Copy this file to .gitlab-ci.yml or include it,
# adapt `variables`, add a pipeline schedule, and set the CI/CD variable ASSAY_DEB_URL to where you
# host the .deb from `./assay package`. Network and disk faults need a privileged runner.
.assay:
  image: debian:12
  variables:
    BUILD: make dist  # puts the store, its client and its description into dist/
    STORE: dist/store.json
    PROGRAM: dist/stored  # the server that you release
    STORE_PACKAGES: python3  # Debian packages that the store and its client need
    KNOWN_FAILURES: known-failures.json
    ALLOW_UNTESTED: ""  # the gaps that you accept, such as power-loss,kill
    UPLOAD_NODE_DATA: "false"  # "true" also uploads the nodes' data and files, which may hold credentials
    DEBIAN_FRONTEND: noninteractive
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web"
  before_script:
    - apt-get update
    - apt-get install -y ./assay.deb $STORE_PACKAGES

# Of the nodes' files, only these logs are masked as they are written.
.assay-results:
  extends: .assay
  after_script:
    - >
      test "$UPLOAD_NODE_DATA" = true ||
      find "$RESULTS" \( -path '*/nodes/*/*' -o -path '*/nodes/*' -type f \) -prune
      ! -regex '.*/\(node\|client\|commands\|diagnose\|agent\)\.log' -exec rm -rf {} +

# Built once: parts merge only if they tested identical programs.
assay-build:
  extends: .assay
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_PIPELINE_SOURCE == "web" || $CI_COMMIT_TAG
  before_script:
    - apt-get update
    - apt-get install -y build-essential ca-certificates curl
  script:
    - sh -c "$BUILD"
    - curl -fsSL -o assay.deb "${ASSAY_DEB_URL:?set this CI/CD variable}"
  artifacts:
    paths: [assay.deb, dist]
    expire_in: 1 week

assay-slice:
  extends: .assay-results
  variables: {RESULTS: nightly}
  needs: [assay-build]
  parallel: 4
  timeout: 90 minutes
  cache: {key: assay-state, paths: [assay-state.json], policy: pull}
  script:
    # All parts need the same seed. Exit codes up to 4 are verdicts, which the merge job reports.
    # Its artifact holds all parts, and a self-managed GitLab allows 100 MB by default.
    - >
      assay certify --target "$STORE" --profile nightly --time-limit 1h
      --seed "$CI_PIPELINE_IID" --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL"
      --known-failures "$KNOWN_FAILURES" --state assay-state.json --label "$CI_COMMIT_SHORT_SHA"
      ${ALLOW_UNTESTED:+--allow-untested "$ALLOW_UNTESTED"}
      --compress --keep-valid 10M --out "nightly/slice-$CI_NODE_INDEX" || test $? -le 4
  artifacts:
    when: always
    paths: [nightly]
    expire_in: 1 week

assay-merge:
  extends: .assay
  needs: [assay-build, assay-slice]
  when: always
  cache:
    - {key: assay-state, paths: [assay-state.json], when: always}
    - {key: assay-trends, paths: [trends], when: always}
  script:
    - assay merge nightly/slice-*/* --known-failures "$KNOWN_FAILURES" --state assay-state.json -o nightly/merged || code=$?
    # The gate. With a workload program, add --model FILE.
    - >
      assay verify nightly/merged --strict --known-failures "$KNOWN_FAILURES" --time-limit 1h
      ${ALLOW_UNTESTED:+--allow-untested "$ALLOW_UNTESTED"} || code=${code:-$?}
    # The last 30 nights give trends/index.html. It reads no history, so a stub of each will do.
    - night=trends/$(date -u +%Y%m%dT%H%M%SZ)
    - mkdir -p "$night"
    - tar -cC nightly --exclude=nodes --exclude=assay.log --exclude=report.html . | tar -xC "$night"
    - find "$night" -name 'history.jsonl*' -exec truncate -s 1 {} +
    - printf '%s\n' trends/*Z | head -n -30 | xargs rm -rf
    - assay index trends
    - exit "${code:-0}"
  # The merged certificate refers to the parts' folders, so they stay together.
  artifacts:
    when: always
    paths: [nightly, trends/index.html, "trends/*/merged/certificate.html"]
    reports:
      junit: nightly/merged/junit.xml
    expire_in: 30 days

# Let the job that publishes dist/ need this one.
assay-release:
  extends: .assay-results
  variables: {RESULTS: certificate}
  needs: [assay-build]
  rules:
    - if: $CI_COMMIT_TAG
  timeout: 4 hours
  script:
    - >
      assay certify --target "$STORE" --profile release --known-failures "$KNOWN_FAILURES"
      --label "$CI_COMMIT_TAG" --compress --out certificate
      ${ALLOW_UNTESTED:+--allow-untested "$ALLOW_UNTESTED"}
    # The gate. With a workload program, add --model FILE.
    - >
      assay verify certificate --profile release --program "$PROGRAM" --known-failures "$KNOWN_FAILURES"
      ${ALLOW_UNTESTED:+--allow-untested "$ALLOW_UNTESTED"}
  artifacts:
    when: always
    paths: [certificate]
    reports:
      junit: certificate/*/junit.xml
    expire_in: never
