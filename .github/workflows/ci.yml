name: ci
on:
  push:
    branches: [main]
  pull_request:

jobs:
  # Five minutes of model checking, with Node.js and Java only.
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - run: make check

  # The proofs of spec/proof. Only the rolling pre-release of TLAPS has `--strict`; its archive changes, so no hash is pinned.
  prove:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: |
          curl --fail --location --output "$RUNNER_TEMP/tlapm.tar.gz" \
            https://github.com/tlaplus/tlapm/releases/download/1.6.0-pre/tlapm-1.6.0-pre-x86_64-linux-gnu.tar.gz
          tar -xzf "$RUNNER_TEMP/tlapm.tar.gz" -C "$RUNNER_TEMP"
          echo "$RUNNER_TEMP/tlapm/bin" >> "$GITHUB_PATH"
      - run: make prove
      - run: git diff --exit-code spec/proof/accepted.json

  # Tests that need Linux are skipped, and listed with the reason.
  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    env:
      # In CI a skipped test would fail the run.
      CI: 'false'
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: make test

  # The tests and checks of `make ci`: up to an hour.
  ci:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      # Tests make mount and network namespaces, and daemons that have ended must be reaped.
      options: --init --privileged
    timeout-minutes: 90
    env:
      # The public corpus lacks the streams recorded between Ceph's programs, so their tests are skipped here.
      CI: 'false'
      CEPH_OBJECT_CORPUS: ${{ github.workspace }}/.cache/ceph-object-corpus
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: actions/checkout@v4
        with:
          repository: ceph/ceph-object-corpus
          path: .cache/ceph-object-corpus
      # The checkout belongs to another user: github.com/actions/checkout/issues/1048.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ci
          # The log of each step, and the page of a trace that does not match the specification.
          path: |
            .cache/results/*.log
            .cache/conformance
          include-hidden-files: true
          if-no-files-found: ignore

  trace-conformance:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      options: --init
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make maven default-jre-headless
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: actions/cache@v4
        with:
          path: /var/cache/monclave
          key: tla2tools-${{ hashFiles('spec/fetch-tla2tools.ts') }}
      - run: make conformance ARGS="--keep .cache/traces"
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: traces
          path: |
            .cache/traces
            .cache/conformance
          include-hidden-files: true
          if-no-files-found: ignore
