/** Lists, for each block of code in the manual, the test that runs it, or the reason why none can. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { examplesIn, writtenPages } from '#tools/docs/examples.ts'

/** How many examples of each page a test runs. It takes their text from the page. */
const RUN: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'test/external/package/package.test.ts': {
    'README.md': 1,
    'docs/testing.md': 9,
    'docs/recipes.md': 8,
    'docs/library.md': 6,
    'docs/faults.md': 3,
  },
  'test/ceph/toolkit/cli/workers.test.ts': { 'docs/testing.md': 1 },
  'test/ceph/toolkit/cli/manual.test.ts': {
    'README.md': 1,
    'docs/architecture.md': 10,
    'docs/simulated-osds.md': 2,
    'docs/whatif.md': 4,
    'docs/keys.md': 4,
    'docs/traces.md': 2,
    'docs/replay.md': 1,
  },
  'test/ceph/monitor/quorum/operating.test.ts': {
    'docs/operating.md': 3,
    'docs/migrating.md': 3,
    'docs/disasters.md': 3,
  },
  'test/ceph/cluster/backup-page.test.ts': { 'docs/backup.md': 4, 'docs/disasters.md': 6 },
  'test/privileged/backup/protecting-page.test.ts': { 'docs/protecting.md': 6 },
  'test/privileged/cluster/whole-upgrade.test.ts': { 'docs/releases.md': 1, 'docs/keys.md': 3 },
  'test/privileged/deploy/deploying.test.ts': { 'docs/deploying.md': 3 },
  'tools/cephadm/steps.ts': { 'docs/cephadm.md': 15 },
  'test/standalone/repo/docs/readme.test.ts': { 'README.md': 3 },
  'test/ceph/monitor/client/identity.test.ts': { 'CHANGELOG.md': 1 },
  'test/java/repo/changing-paxos.test.ts': { 'docs/changing-paxos.md': 14 },
  'test/standalone/repo/docs/new-command.test.ts': { 'docs/new-command.md': 4 },
}

const NOT_RUN = [
  {
    page: 'docs/deploying.md',
    heading: 'In containers',
    reason: "it needs Docker; test/privileged/deploy/deploy.test.ts runs the containers' commands without it",
  },
  {
    page: 'docs/deploying.md',
    heading: 'With a deployment tool',
    reason: "it needs Docker, Ceph's image and a registry; deploy.test.ts compares it with the Dockerfiles",
  },
  ...[
    'Move a cluster to Monclave, and back',
    'Backups, traces and logs',
    'When two data directories are empty',
    'When two data directories are empty',
    'When a majority is lost',
    'When all monitors are lost',
    'When all monitors are lost',
  ].map((heading) => ({ page: 'docs/rook.md', heading, reason: "it needs Kubernetes and Rook's operator" })),
]

describe('the examples of the manual', () => {
  it('are each run by a test, or listed with the reason why not', () => {
    for (const page of writtenPages()) {
      const run = Object.values(RUN).reduce((sum, counts) => sum + (counts[page] ?? 0), 0)
      const notRun = NOT_RUN.filter((example) => example.page === page).length
      assert.equal(
        examplesIn(page).length,
        run + notRun,
        `${page}: let a test run each example, and count it here`,
      )
    }
  })

  it('are read from their pages by these tests', () => {
    for (const [test, counts] of Object.entries(RUN))
      for (const page of Object.keys(counts))
        assert.ok(readFileSync(test, 'utf8').includes(`'${page}'`), `${test} does not read ${page}`)
  })

  for (const { page, heading, reason } of NOT_RUN)
    it(`include '${heading}' of ${page}, which is not run: ${reason}`, () => {
      assert.ok(examplesIn(page).some((example) => example.heading === heading))
    })
})
