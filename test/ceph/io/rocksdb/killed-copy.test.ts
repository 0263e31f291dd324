/**
 * Kills monitors with SIGKILL while one copies a store from another: the copier, several times during one copy, the
 * provider, or both, while clients keep writing. Each copy must be completed, the stores must agree, and no acknowledged
 * write may be missing on any of them. Copies are made slow: thousands of keys, a few per message.
 *
 * KILL_SECONDS adds random rounds to each cluster for that time (default 0), KILL_SEED repeats a run's choices (not the
 * timing of the processes). A run that fails keeps its directory and prints its path.
 */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inventedReads, type Line, refusals, staleReads } from '#tools/harness/contract/register-history.ts'
import { Random } from '#tools/harness/random.ts'
import { type Implementation, makeQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { checkMade, checkWrites } from '#test/ceph/support/acknowledged.ts'
import { skipAfterFailure } from '#test/ceph/support/first-failure.ts'
import { KillClient } from '#test/ceph/support/kill-client.ts'
import { MonProcesses } from '#test/ceph/support/mon-process.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { compareStores } from '#test/ceph/support/store-agreement.ts'
import { KillLoop } from './kill-loop.ts'
import { type Copy, type Doomed, KilledCopy } from './killed-copy.ts'

const seconds = Number(process.env['KILL_SECONDS'] ?? 0)
const seed = Number(process.env['KILL_SEED'] ?? Date.now() % 1_000_000)
const port = firstPort(import.meta.filename)

// With these settings, a crash is noticed within seconds, versions are trimmed soon, and a copy takes many messages.
const SETTINGS = [
  'mon lease = 1',
  'mon election timeout = 1',
  'mon probe timeout = 1',
  'mon tick interval = 1',
  'mon sync timeout = 2',
  'mon sync max payload keys = 4',
  'paxos propose interval = 0.05',
  'paxos min wait = 0.02',
  'paxos max join drift = 5',
  'paxos min = 120',
  'paxos trim min = 20',
  '[client]',
  'admin socket =',
  'mon client hunt interval = 0.5',
  'mon client ping interval = 1',
  'mon client ping timeout = 3',
]
/** Each option adds two keys to the store: its own, and one in the history. */
const OPTION_COUNT = 1500

interface Round {
  readonly copy: Copy
  /** Killed one after the other, during one copy. */
  readonly doomed: readonly Doomed[]
}

interface Kind {
  readonly what: string
  readonly implementations: readonly Implementation[]
  /** The monitors that may be the copier. */
  readonly copiers: readonly string[]
  readonly rounds: readonly Round[]
}

const KINDS: readonly Kind[] = [
  {
    what: 'three of ours',
    implementations: ['ours', 'ours', 'ours'],
    copiers: ['a', 'b', 'c'],
    rounds: [
      { copy: 'emptied', doomed: ['copier', 'copier', 'provider', 'both'] },
      { copy: 'recent', doomed: ['copier', 'provider'] },
    ],
  },
  {
    what: 'ours, copying from real ones',
    implementations: ['real', 'real', 'ours'],
    copiers: ['c'],
    rounds: [{ copy: 'trimmed', doomed: ['copier', 'provider'] }],
  },
  {
    what: 'a real one, copying from ours',
    implementations: ['ours', 'ours', 'real'],
    copiers: ['c'],
    rounds: [{ copy: 'emptied', doomed: ['copier', 'provider'] }],
  },
]
/** A copy may end before the random time of a kill; then the round is repeated. */
const PLAYS_MAX = 4

for (const [index, { what, implementations, copiers, rounds }] of KINDS.entries())
  describe(`monitors killed while a store is copied: ${what} (KILL_SEED=${seed}) @nightly`, function () {
    this.timeout(seconds * 1000 + 300_000)
    skipAfterFailure(this)
    const random = new Random(seed)
    let cluster: QuorumCluster
    let monitors: MonProcesses
    let client: KillClient
    let loop: KillLoop
    let copies: KilledCopy
    let failed = false

    before(async function () {
      if (!haveCeph()) this.skip()
      cluster = makeQuorum(port + 3 * index, implementations, SETTINGS)
      monitors = new MonProcesses(cluster)
      loop = new KillLoop(cluster.names, monitors, random)
      copies = new KilledCopy(cluster, monitors, random)
      await loop.complete()
      fill()
      client = new KillClient(cluster.directory, cluster.conf, seed)
    })

    afterEach(function () {
      failed ||= this.currentTest?.state === 'failed'
    })

    after(async () => {
      client.kill()
      await monitors.kill(cluster.names)
      if (failed) console.log(`      KILL_SEED=${seed} failed; the cluster is kept in ${cluster.directory}`)
      else cluster.stop()
    })

    const fill = (): void => {
      const file = join(cluster.directory, 'options')
      const sections = Array.from(
        { length: OPTION_COUNT },
        (_, i) => `[client.fill${i}]\nrgw_dns_name = host${i}\n`,
      )
      writeFileSync(file, sections.join(''))
      cluster.ok(['config', 'assimilate-conf', '-i', file])
    }

    const play = async ({ copy, doomed }: Round): Promise<void> => {
      const copier = random.pick(copiers)
      await copies.bringDown(copier, copy)
      await copies.kill(copier, copy, doomed)
      await loop.complete()
    }

    for (const round of rounds)
      it(`complete the copy (${round.copy}) after kills of: ${round.doomed.join(', ')}`, async () => {
        for (let plays = 0; plays < PLAYS_MAX && !copies.hasHit(round.copy, round.doomed); plays++)
          await play(round)
        assert.ok(copies.hasHit(round.copy, round.doomed), hits())
      })

    if (seconds > 0)
      it('complete random copies after random kills', async () => {
        const end = Date.now() + seconds * 1000
        while (Date.now() < end)
          await play({
            copy: random.pick(['emptied', 'trimmed', 'recent'] as const),
            doomed: Array.from({ length: 1 + random.below(4) }, () =>
              random.pick(['copier', 'provider', 'both'] as const),
            ),
          })
      })

    const hits = (): string =>
      [...copies.hits].map(([died, count]) => `${died} ${count}`).join(', ') +
      `; too late: ${copies.missCount}`

    it('have stores that agree and contain every acknowledged write', async () => {
      assert.deepEqual(await client.stop(), { hanging: [], failures: [] })
      const history: readonly Line[] = client.history()
      assert.deepEqual(refusals(history), [])
      assert.deepEqual(inventedReads(history), [])
      assert.deepEqual(staleReads(history), [])
      await checkWrites(cluster, history)
      await checkMade(cluster, history)
      await monitors.kill(cluster.names)
      assert.equal(await compareStores(cluster), cluster.names.length)
      console.log(`      over a copy: ${hits()}`)
    })
  })
