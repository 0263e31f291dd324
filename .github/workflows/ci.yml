name: ci
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  # A few minutes of model checking, with Node.js and Java only.
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: make check

  # The proofs of spec/proof. Only the rolling pre-release of TLAPS has `--strict`; its archive changes, so no hash is pinned.
  prove:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: |
          curl --fail --location --output "$RUNNER_TEMP/tlapm.tar.gz" \
            https://github.com/tlaplus/tlapm/releases/download/1.6.0-pre/tlapm-1.6.0-pre-x86_64-linux-gnu.tar.gz
          tar -xzf "$RUNNER_TEMP/tlapm.tar.gz" -C "$RUNNER_TEMP"
          echo "$RUNNER_TEMP/tlapm/bin" >> "$GITHUB_PATH"
      - run: make prove

  # Tests that need Linux are skipped, and listed with the reason.
  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    env:
      PERMITTED_SKIPS: tools/ci/skips/macos.txt
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: make test

  # The oldest release that package.json allows. The other jobs use the one that the packages and images contain.
  oldest-node:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26.15.0
      - run: make test

  # The tests and checks of `make ci`: up to an hour.
  ci:
    uses: ./.github/workflows/make-ci.yml
    with:
      minutes: 90

  trace-conformance:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      options: --init --privileged
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libatomic1 make iproute2 nftables
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/cache@v6
        with:
          path: /var/cache/monclave
          key: tla2tools-${{ hashFiles('conformance/tlc/fetch-tla2tools.ts') }}
      - run: make conformance ARGS="--keep .cache/traces"
      - run: make conformance-hour SHORT=1
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: traces
          path: |
            .cache/traces
            .cache/conformance
          include-hidden-files: true
          if-no-files-found: ignore
