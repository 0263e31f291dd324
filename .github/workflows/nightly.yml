name: nightly
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

# Two runs would continue from the same checkpoint.
concurrency: nightly

permissions:
  contents: read

jobs:
  model:
    runs-on: ubuntu-latest
    container: debian:bookworm
    timeout-minutes: 350
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libatomic1 make zstd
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
      # A cache cannot be changed, so each night saves a new one, and begins with the newest.
      - uses: actions/cache@v6
        with:
          path: .cache/long-run
          key: long-run-${{ github.run_id }}
          restore-keys: long-run-
      # Two of the mutants are found only by a test with Ceph's programs and strace.
      - run: tools/ci/packages
      # A runner has 14 GB, and the checkpoint must fit beside its archive.
      - run: make nightly ARGS="--minutes 150 --gigabytes 5"

  # Fails when a disaster cannot be played to its end. The times depend on the runner, so they are only reported.
  steps:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: make bench ARGS="--rows steps"

  thrash:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      options: --init --privileged
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libatomic1 make
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: tools/ci/packages && tools/ci/ceph-root .cache/ceph-root/forky forky && bin/monclave fetch
      - run: make thrash ARGS="--minutes 60"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: thrash
          path: |
            /tmp/thrash-*/*/*.log
            /tmp/thrash-*/*/*.stderr

  upgrade:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      options: --init --privileged
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libatomic1 make
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: tools/ci/packages && make build && bin/monclave fetch
      - run: for suite in trixie forky; do tools/ci/ceph-root .cache/ceph-root/$suite $suite; done
      - run: npx mocha --exit --fail-zero --forbid-pending test/privileged/cluster/whole-upgrade.test.ts

  # The job of ci.yml, without its deadline.
  ci:
    uses: ./.github/workflows/make-ci.yml
    with:
      tier: nightly
      minutes: 300
