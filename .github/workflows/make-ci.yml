# The tests and checks of `make ci`, for ci.yml and nightly.yml.
name: make ci
on:
  workflow_call:
    inputs:
      tier:
        type: string
        default: ''
      minutes:
        type: number
        required: true

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    container:
      image: debian:bookworm
      # Tests make mount and network namespaces, and daemons that have ended must be reaped.
      options: --init --privileged
      # Podman cannot keep its images on the container's overlay file system.
      volumes: [/var/tmp, /var/cache/monclave]
    timeout-minutes: ${{ inputs.minutes }}
    env:
      CC: clang-22
      TIER: ${{ inputs.tier }}
      PERMITTED_SKIPS: tools/ci/skips/public-corpus.txt
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libatomic1 make clang-22 libc6-dev
      - uses: actions/checkout@v7
        with:
          # The history selects the tests that run first.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/checkout@v7
        with:
          repository: ceph/ceph-object-corpus
          path: .cache/ceph-object-corpus
      # TLC's graphs, and which tests have passed. A cache cannot be changed, so each run saves a new one, and begins with the newest.
      - uses: actions/cache@v6
        with:
          path: |
            /var/cache/monclave/graph-*
            /var/cache/monclave/ci-passed.json
          key: ci-${{ github.run_id }}
          restore-keys: ci-
      # The checkout belongs to another user: github.com/actions/checkout/issues/1048.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: CEPH_OBJECT_CORPUS="$PWD/.cache/ceph-object-corpus" .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ci
          # The log of each step, and the page of a trace that does not match the specification.
          path: |
            .cache/results/*.log
            .cache/results/times.txt
            .cache/conformance
          include-hidden-files: true
          if-no-files-found: ignore
