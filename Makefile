# The commands for developers. `make` lists the main ones (##), `make help-all` also the others (###).
SHELL := /bin/bash
.DEFAULT_GOAL := help

# For `make run`: the cluster's directory, the number of monitors, the first port. An existing cluster is started unchanged, so
# the last two have no default here.
DIR ?= cluster
N ?=
PORT ?=
# The number of Ceph's own daemons of each type. With CEPH_ROOT=directory, their programs are taken from that root directory.
OSD ?=
MGR ?=
MDS ?=
OSD_STORE ?=
OSD_SIZE ?=
# For a new cluster: its release of Ceph (pacific, quincy, reef, squid, tentacle), and the type of its keys (aes, aes256k).
RELEASE ?=
KEY_TYPE ?=
# For `make qa`: a checkout of Ceph 16 or 20, and the names of the cases to run; for `make mutants`, those of the bugs;
# for `make check`, the beginning of the names of checks; for `make generate`, one statechart.
CEPH_QA ?=
ONLY ?=
# For `make spec`: a model's name, or all models up to a tier: check, everyday (default) or nightly.
# `make ci TIER=nightly` has no deadline; otherwise it is CI_MINUTES, or 55 minutes.
MODEL ?=
TIER ?=
# For `make nightly`: SHORT=1 runs each stage on a small input, to show in minutes that all of them still work.
SHORT ?=
# For `make ci` and `make check-cluster`: INSTALL=1 lets them install system packages, as they do in CI.
INSTALL ?=

export MONCLAVE_INSTALL := $(if $(filter-out 0 no false,$(INSTALL) $(CI)),yes,no)
export PATH := $(CURDIR)/node_modules/.bin:$(PATH)
SOURCES = $(shell find src conformance -type f) $(wildcard spec/*.tla) spec/names.md

.PHONY: $(shell sed -nE 's/^([a-z-]+):.*/\1/p' Makefile)

help: ### list the main targets
	@sed -nE 's/^([a-z-]+):.* ## /\1\t/p' Makefile | expand -t 14

help-all: ## list all targets, with their arguments
	@sed -nE 's/^([a-z-]+):.* ###? /\1\t/p' Makefile | expand -t 17

install: node_modules/.package-lock.json ### install the packages in package-lock.json

node_modules/.package-lock.json: package-lock.json
	@tools/ci/require-node
	npm ci --ignore-scripts
	@touch $@

build: dist/.built ## compile src/ to dist/

dist/.built: node_modules/.package-lock.json tsconfig.json tools/build/build.mjs $(SOURCES)
	node tools/build/build.mjs
	@touch $@

run: build ## start a cluster: make run [N=3] [OSD=3 MGR=2 MDS=2]
	@bin/monclave run --dir "$(DIR)" $(if $(N),--monitors $(N)) $(if $(PORT),--port $(PORT)) \
	  $(if $(OSD),--osds $(OSD)) $(if $(MGR),--managers $(MGR)) $(if $(MDS),--metadata-servers $(MDS)) \
	  $(if $(OSD_STORE),--osd-store $(OSD_STORE)) $(if $(OSD_SIZE),--osd-size $(OSD_SIZE)) \
	  $(if $(RELEASE),--release $(RELEASE)) $(if $(KEY_TYPE),--key-type $(KEY_TYPE))

test: install ## run the tests that need only Node.js
	@tools/ci/test

check: build ## model checking: the specifications, the code and a real trace; needs Java: make check [ONLY=graph/paxos]
	@bin/monclave fetch
	@node $$(tools/ci/v8-options) conformance/check/main.ts $(ONLY)

ci: ## run the tests and checks of CI, for up to an hour: make ci [CI_MINUTES=20] [TIER=nightly]; as root, INSTALL=1 installs the programs that they need
	@.ci/run

untested: install ### list the steps of `make ci` that have not passed on this source, on this machine
	@node tools/ci/plan/main.ts --untested

check-cluster: build ### run the tests with Ceph's own daemons, for every available release; prints a table
	@tools/ci/check-cluster

check-cephadm: build ### follow the manual under Ceph's cephadm on four hosts in containers, as root: make check-cephadm [ARGS=--short|--real]
	@node tools/cephadm/main.ts $(ARGS)

qa: build ### run Ceph's own test scripts with this monitor: make qa CEPH_QA=DIR [ONLY='mon/*'] [ARGS="--alone"], DIR is a checkout of Ceph 16, or of 20 with CEPH_ROOT=DIR
	@node tools/qa/main.ts $(CEPH_QA) $(if $(ONLY),--only '$(ONLY)') $(ARGS)

fix: install ## apply the formatter and the linter
	prettier --write .
	eslint --fix .

pages: install ### update the generated parts of README.md and docs/, with the last results of the benchmarks
	node tools/docs/take-figures.ts
	REWRITE=1 mocha test/standalone/repo/docs/page.test.ts

docs: install ### generate the reference of the library's functions and types in .cache/docs
	typedoc --tsconfig tools/build/tsconfig.types.json --out .cache/docs --readme docs/library.md --name Monclave \
	  --excludePrivate --excludeExternals --disableSources --treatWarningsAsErrors --logLevel Warn \
	  --intentionallyNotExported BucketBase --intentionallyNotExported SnapInterval \
	  src/toolkit/library/monclave.ts src/toolkit/library/map.ts

recording: build ### record the terminal sessions at the top of README.md
	node tools/docs/recording/record.ts

whatif-judge: build ### compare predictions of `monclave whatif` with real OSDs: make whatif-judge [ARGS="--release 20 --trials 100"]
	node tools/whatif/judge.ts $(ARGS)

simulation-judge: build ### compare the PGs of simulated OSDs with those of real ones under the same faults
	node tools/whatif/simulation.ts

bench: build ## compare with ceph-mon; docs/reference/figures.md lists the benchmarks: make bench [ARGS="--rows quorum"]
	node tools/bench/main.ts $(ARGS)

spec: build ## check the TLA+ models with TLC: make spec [MODEL=name]
	@node conformance/tlc/run.ts $(if $(TIER),--tier $(TIER)) $(MODEL)

prove: install ### check the proofs in spec/proof with the tlapm in PATH: make prove [PROOF=paxos] [ARGS="--stretch 20 --threads 1"]
	@node spec/proof/prove.ts $(if $(PROOF),--proof $(PROOF)) $(ARGS)

generate: install ### generate the statecharts' transitions and the counterexamples from the specifications: make generate [ONLY=Paxos]
	@node conformance/graph/generate/main.ts $(ONLY)

beyond-bounds: install ### replay random behaviours of five monitors on the code, and raise each bound of each model by one [ARGS="--seconds 60 MonLease"]
	node conformance/graph/beyond/main.ts $(ARGS)

if_short = $(if $(filter-out 0 no false,$(SHORT)),$(1),$(2))

nightly: build ### compare whole monitors with large models, run beyond-bounds and mutants, then continue the two largest: make nightly [ARGS="--minutes 480"] [SHORT=1]
	@bin/monclave fetch
	node conformance/graph/quorum/graph.ts $(call if_short,MonQuorum-probes,MonQuorum-strict-any MonQuorum-return MonQuorum)
	node conformance/graph/membership/graph.ts $(call if_short,syncs,MonMembership)
	mocha --fail-zero $(call if_short,--grep 'a monitor restarts @nightly' test/java/conformance/graph/lease.test.cpu.ts,--grep @nightly 'test/{standalone,java}/**/*.test*.ts')
	node conformance/graph/beyond/main.ts $(call if_short,--behaviours 1 --seconds 10 Random 'MonPaxos-single MaxCrashes')
	$(MAKE) mutants ONLY=$(call if_short,PendingIgnored) ARGS=
	$(MAKE) mutants ONLY=$(call if_short,LeaseNeverEnds) ARGS=--promises
	node conformance/tlc/long-run.ts $(call if_short,--minutes 0 --folder .cache/long-run-short) $(ARGS)

sim: install ## run the fault simulator: whole quorums under random faults
	esbuild tools/sim/main.ts --bundle --platform=node --format=esm --packages=external --sourcemap --log-level=warning --outfile=.cache/sim.mjs
	node --enable-source-maps .cache/sim.mjs $(ARGS)

sweep: install ### simulate faults of each length, and compare the clients' waits with a model of ceph-mon: make sweep [ARGS="--rows fsync --seed 2 --log"]
	@node $$(tools/ci/v8-options) tools/sim/sweep/main.ts $(ARGS)

differential: build ### send random commands to our monitor and to Ceph's, and compare: make differential [ARGS="--releases 20 --shrink"]
	node tools/differential/main.ts $(ARGS)

thrash: build ### let daemons and sites fail under clients that check their data, as root: make thrash [ARGS="--minutes 60 --seed 1"]
	@bin/monclave fetch
	@node tools/thrash/main.ts $(ARGS)

mutants: install ### put known bugs into the code, and print which test finds each: make mutants [ONLY=leases] [ARGS=--remember|--promises|--check]
	@node tools/mutant/main.ts $(if $(ONLY),--only '$(ONLY)') $(ARGS)

mutation-sample: install ### test a random sample of Stryker's mutants: make mutation-sample [ONLY=backup] [ARGS="--seed 2 --size 50"]
	@node tools/mutant/sample.ts $(if $(ONLY),--only '$(ONLY)') $(ARGS)

replay: build ### record real quorums under random faults, and check that they replay: make replay [ARGS="--runs 100"]
	node tools/replay/main.ts $(ARGS)

conformance: build ## check traces of quorums against the specification
	node conformance/trace/main.ts $(ARGS)

conformance-hour: build ### trace monitors on three simulated machines for an hour, and check that; needs root [SHORT=1]
	rm -rf .cache/traces/hour
	node tools/trace/main.ts .cache/traces/hour $(call if_short,--untraced 2 --traced 16)
	bin/monclave check-traces .cache/traces/hour -o .cache/traces/hour/report.html

interop: build ### test our monitors with Ceph's own programs
	@source tools/ci/needs.bash && have_ceph || { tools/ci/packages; echo 'NOT CHECKED: the programs of Ceph are missing'; exit 1; }
	mocha --parallel --jobs 3 --exit test/ceph test/privileged

package: install ## create the npm package, the executable and the .deb
	@node tools/package/pack.mjs
	@tools/package/build.sh .cache

clean: ### remove build results and caches; keep clusters
	rm -rf dist .cache coverage
