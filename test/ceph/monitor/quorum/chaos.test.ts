/**
 * Monitors of a quorum are killed, stopped and cut off, in one direction or both, while real clients write and read. Some
 * clients stay with one monitor, even with an old leader that does not know yet that it has lost the lead. No read may be
 * stale, no acknowledged write may be lost, and the quorum must recover each time. The table at the end shows for how
 * long no write was acknowledged.
 *
 * CHAOS_SECONDS is the time during which new faults begin (default 45), CHAOS_SEED repeats a run's choices,
 * CHAOS_MONITORS names the implementations (`ours,ours,ours`), CHAOS_FAULTS selects the faults whose title contains it,
 * and CHAOS_SETTINGS adds lines to ceph.conf, separated by `;`. With real monitors a stale read is possible, and 15 s
 * without a write are usual. CHAOS_FAULT_SECONDS is the longest duration of a fault (default 4.5). The directory with logs and history is
 * kept when a run fails or CHAOS_SETTINGS is set.
 */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { checkWrites } from '#test/ceph/support/acknowledged.ts'
import { skipAfterFailure } from '#test/ceph/support/first-failure.ts'
import { KillClient, monotonicSeconds } from '#test/ceph/support/kill-client.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { conflicts } from '#tools/harness/contract/linearizable.ts'
import { inventedReads, type Line, refusals, staleReads } from '#tools/harness/contract/register-history.ts'
import { Random } from '#tools/harness/random.ts'
import { FAULTS, longestGap, type Scene } from '#tools/harness/real/faults.ts'
import { Links, linkSettings } from '#tools/harness/real/links.ts'
import { wholeQuorum } from '#tools/harness/real/mon-status.ts'
import { type Implementation, makeQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'

const seconds = Number(process.env['CHAOS_SECONDS'] ?? 45)
const seed = Number(process.env['CHAOS_SEED'] ?? Date.now() % 1_000_000)
const implementations = (process.env['CHAOS_MONITORS'] ?? 'ours,ours,ours').split(',') as Implementation[]

const faults = FAULTS.filter(({ title }) => title.includes(process.env['CHAOS_FAULTS'] ?? ''))
const settings = process.env['CHAOS_SETTINGS'] ?? ''
const FAULT_MS_MIN = 500
const faultMsMax = Number(process.env['CHAOS_FAULT_SECONDS'] ?? 4.5) * 1000

const PORT = firstPort(import.meta.filename)
const RECOVERY_MS_MAX = 60_000
const NAMES = ['a', 'b', 'c']
const CLIENT_SETTINGS = [
  '[client]',
  'admin socket =',
  'mon client hunt interval = 0.5',
  'mon client ping interval = 1',
  'mon client ping timeout = 3',
]

/** A fault, and the time from its start to the recovery, in seconds on the history's clock. */
interface Round {
  readonly title: string
  readonly from: number
  readonly to: number
}

describe(`a quorum whose monitors are killed, stopped and cut off (CHAOS_SEED=${seed})`, function () {
  this.timeout(seconds * 1000 + 300_000)
  skipAfterFailure(this)
  const random = new Random(seed)
  const rounds: Round[] = []
  let cluster: QuorumCluster
  let links: Links
  let client: KillClient
  let history: readonly Line[] = []

  const recovered = (): Promise<string> => wholeQuorum(cluster.adminSocket, NAMES, RECOVERY_MS_MAX)

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = makeQuorum(PORT, implementations, [
      ...settings.split(';'),
      ...CLIENT_SETTINGS,
      ...linkSettings(PORT, NAMES),
    ])
    links = await Links.open(cluster)
    for (const name of NAMES) cluster.start(name)
    await recovered()
    client = new KillClient(cluster.directory, cluster.conf, seed, NAMES.map(cluster.adminSocket))
    await sleep(3000)
  })
  after(function () {
    client.kill()
    links.close()
    const hasFailed = this.test?.parent?.tests.some((test) => test.isFailed()) === true
    const keep = hasFailed || settings !== ''
    if (keep) console.log(`      logs and history: ${cluster.directory}`)
    cluster.stop({ keep })
  })

  it('has all its members again after each fault', async () => {
    const end = Date.now() + seconds * 1000
    while (Date.now() < end) {
      const leader = await recovered()
      const scene: Scene = {
        cluster,
        links,
        leader,
        peon: random.pick(NAMES.filter((name) => name !== leader)),
      }
      const fault = random.pick(faults)
      const from = monotonicSeconds()
      fault.begin(scene)
      await sleep(FAULT_MS_MIN + random.below(faultMsMax - FAULT_MS_MIN))
      fault.end(scene)
      await recovered()
      await sleep(random.below(1500))
      rounds.push({ title: fault.title, from, to: monotonicSeconds() })
    }
  })

  it('replies to every request without an error', async () => {
    assert.deepEqual(await client.stop(), { hanging: [], failures: [] })
    history = client.history()
    assert.deepEqual(refusals(history), [])
    const acked = history.flatMap((line) => (line.op === 'write' ? [line.to] : [])).sort((a, b) => a - b)
    for (const title of new Set(rounds.map((round) => round.title))) {
      const gaps = rounds
        .filter((round) => round.title === title)
        .map(({ from, to }) => longestGap(acked, from, to))
      console.log(`      ${title.padEnd(34)} ${gaps.map((gap) => `${gap.toFixed(2)} s`).join(', ')}`)
    }
  })

  it('returns no value that was never written or was already overwritten', () => {
    const reads = history.filter(({ op }) => op === 'read').length
    assert.ok(reads > 100, `only ${reads} reads`)
    assert.deepEqual(inventedReads(history), [])
    assert.deepEqual(staleReads(history), [])
  })

  it('carries out each write once, so that all clients see one order of the writes', function () {
    // With a real leader, a request that is sent again takes effect again.
    if (implementations.includes('real')) this.skip()
    assert.deepEqual(conflicts(history), [])
  })

  it('has every acknowledged write on every monitor', async () => {
    await checkWrites(cluster, history)
  })
})
