name: nightly
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

# Two runs would continue from the same checkpoint.
concurrency: nightly

jobs:
  model:
    runs-on: ubuntu-latest
    container: debian:bookworm
    timeout-minutes: 350
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make maven default-jre-headless zstd
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: actions/cache@v4
        with:
          path: /var/cache/monclave
          key: tla2tools-${{ hashFiles('spec/fetch-tla2tools.ts') }}
      # A cache cannot be changed, so each night saves a new one, and begins with the newest.
      - uses: actions/cache@v4
        with:
          path: .cache/long-run
          key: long-run-${{ github.run_id }}
          restore-keys: long-run-
      - run: make nightly ARGS="--minutes 150"

  # Fails when a disaster cannot be played to its end. The times depend on the runner, so they are only reported.
  steps:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: make bench-steps

  # The job of ci.yml, with the long variants of tests.
  ci:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      # Tests make mount and network namespaces, and daemons that have ended must be reaped.
      options: --init --privileged
    timeout-minutes: 300
    env:
      TIER: nightly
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
