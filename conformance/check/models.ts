/** The models of `make check`: small ones that must hold, and ones with a bug that TLC must find. `make spec` has all. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { writeCounterexamplePage } from '../tlc/counterexample-page.ts'
import { readManifest } from '../tlc/manifest.ts'
import { findMismatches, tlcOptionsOf } from '../tlc/model-run.ts'
import { runTlc } from '../tlc/tlc.ts'
import type { Check, CheckResult, Group } from './contract.ts'

/** Maps model names in spec/manifest.json to their titles in the result table. */
export const MUST_HOLD = {
  'MonElection-calm': 'Election: three monitors elect a leader',
  MonPreVote: 'Pre-vote: one lasting quorum despite broken links',
  'MonPaxos-rivals': 'Paxos: the leader changes twice',
  'MonQuorum-failover': 'Both together: the leader crashes during a write',
  'MonLease-two-versions': 'Leases: no stale read, two quorums, two versions',
  'MonRead-lost': 'Reads without a lease: the leader is cut off',
  'MonSync-live': 'Store sync: every sync ends with the last version',
  'MonRequest-contract': 'A repeated request takes effect once',
  'MonBeacon-short': 'Beacons: a living MDS stays, a dead one is replaced',
}

export const MUST_FAIL = {
  'MonElection-mutant-RestartForgetsEpoch': 'Election: a restart forgets the epoch',
  'MonPreVote-mutant-NoPreVote': 'No pre-vote: a broken link repeats elections',
  'MonPaxos-mutant-AcceptBeforeDisk': 'Paxos: a peon accepts before its disk has fsynced',
  'MonQuorum-mutant-MinorityLeads': 'Both together: a minority elects a leader',
  'MonLease-mutant-NoWait': 'Leases: a new quorum does not wait for old leases',
  'MonRead-mutant-AcceptedReads': 'Reads: a peon reads while a commit is unknown',
  'MonMembership-mutant-AbstainerCounts': 'Membership: a recreated monitor votes at once',
  'MonSync-mutant-NotMarked': 'Store sync: an unfinished sync is not marked',
  'MonRequest-mutant-PendingIgnored': 'Requests: a pending write is not recognized',
  'MonNvmeof-mutant-NoExclude': 'NVMe-oF: a failback ignores a silent gateway',
  'MonBeacon-mutant-Release080': 'Beacons: an outage counts against an MDS',
  'MonOsd-mutant-Overwrite': 'OSDs: a command overwrites a granted pg_temp',
}

const checkModel = async (name: string): Promise<CheckResult> => {
  const manifest = await readManifest()
  if (E.isLeft(manifest)) throw new Error(manifest.left)
  const model = expectDefined(
    manifest.right.find((candidate) => candidate.name === name),
    `the model ${name} in spec/manifest.json`,
  )
  // One TLC worker: the other CPU core runs another check, and a single worker finds a shortest counterexample.
  const run = await runTlc({ ...tlcOptionsOf(model), isSmall: true, workerCount: 1 })
  if (E.isLeft(run)) throw new Error(run.left)
  const { verdict, distinctCount: states } = run.right
  const problems = findMismatches(model, run.right)
  if (problems.length > 0) {
    const page = verdict._tag === 'Violated' ? writeCounterexamplePage(model, verdict) : []
    return { states, summary: 'not as in spec/manifest.json', failure: [...problems, ...page].join('\n') }
  }
  if (verdict._tag !== 'Violated') return { states, summary: 'holds' }
  return { states, summary: `found by ${model.properties?.join(' or ') ?? verdict.property}` }
}

const createChecks = (
  prefix: string,
  group: Group,
  titles: Readonly<Record<string, string>>,
): readonly Check[] =>
  Object.entries(titles).map(([name, title]) => ({
    name: `${prefix}/${name}`,
    group,
    title,
    run: () => checkModel(name),
  }))

export const MODEL_CHECKS: readonly Check[] = [
  ...createChecks(
    'model',
    { label: 'Model', heading: 'TLC finds no error in the specifications' },
    MUST_HOLD,
  ),
  ...createChecks(
    'bug',
    { label: 'Injected bug', heading: 'TLC finds a bug that is put into a specification' },
    MUST_FAIL,
  ),
]
