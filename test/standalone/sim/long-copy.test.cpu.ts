/** Store syncs with one key per chunk, over a slow network and onto a slow disk, while clients write: every timer fires during a copy. */
import assert from 'node:assert/strict'
import { FaultRun } from '#tools/sim/fault-run.ts'
import type { Monitor } from '#tools/sim/system/monitor.ts'

const TIMEOUT_S = 2
const OPTIONS = {
  paxos_min: '20',
  paxos_trim_min: '5',
  paxos_max_join_drift: '10',
}
/** The provider's timeout, and its tick, which looks at it. */
const ALL_TIMERS_MS = 2 * TIMEOUT_S * 1000 + 5000

const alone = async (seed: number, keysOfChunk: number, timeoutS = TIMEOUT_S): Promise<FaultRun> => {
  const simulation = {
    size: 5,
    founders: 1,
    seed,
    options: {
      ...OPTIONS,
      mon_sync_timeout: String(timeoutS),
      mon_sync_max_payload_keys: String(keysOfChunk),
    },
    writeMsMax: [30, 60, 4, 60, 4],
  }
  const run = await new FaultRun({ simulation, faults: ['none'], requests: 1 }).begin()
  await run.pass(10_000)
  return run
}

/** Starts a new monitor, and returns how long it has copied when it is in the quorum. */
const grow = async (run: FaultRun, mon: Monitor): Promise<number> => {
  const size = run.members.length + 1
  let copiedMs = 0
  run.start(mon)
  for (let ms = 0; mon.state.quorum.ranks.length < size; ms += 100) {
    assert.ok(ms < 300_000, `mon.${mon.name} does not join\n${run.cluster.describe()}`)
    if (mon.state.phase === 'synchronizing') copiedMs += 100
    await run.pass(100)
  }
  return copiedMs
}

const copiesOf = ({ cluster }: FaultRun, { name }: Monitor): number =>
  cluster.log.filter((line) => line.includes(`mon.${name}@`) && line.includes('store sync (full)')).length

describe('a slow store sync', () => {
  it('completes at the first attempt, while a single monitor grows to a quorum of three and of five', async () => {
    const run = await alone(1, 1)
    run.cluster.network.lateness = { chance: 1, msMax: 30 }
    // Keys that only make the copy long.
    for (let i = 0; i < 200; i++) run.command({ prefix: 'config-key set', key: `filler${i}`, val: 'x' })
    await run.pass(1000)
    for (const mon of run.cluster.mons.slice(1)) {
      assert.ok((await grow(run, mon)) > ALL_TIMERS_MS)
      assert.equal(copiesOf(run, mon), 1)
    }
    await run.settle()
  })

  it('restarts when the provider has trimmed values that it has not sent yet', async () => {
    const run = await alone(1, 1, 10)
    const [provider, mon] = [run.cluster.mon(0), run.cluster.mon(1)]
    const writer = run.cluster.client().at(run.cluster.mon(0))
    const commitUntil = async (holds: () => boolean): Promise<void> => {
      for (let i = 0; !holds(); i++) {
        assert.ok(i < 1000, run.cluster.describe())
        writer.setKey('k', `${run.cluster.now}`)
        await run.pass(20)
      }
    }
    await commitUntil(() => provider.state.paxos.stored.firstCommitted > 1n)
    run.start(mon)
    await run.cluster.until(() => mon.state.sync.requester?.mode === 'copying')
    const { lastCommitted } = provider.state.paxos.stored
    // Its machine sleeps, so its own timer does not end the copy.
    mon.suspend()
    await commitUntil(() => provider.state.paxos.stored.firstCommitted > lastCommitted + 5n)
    assert.equal(provider.state.sync.providers.size, 1)
    mon.resume()
    await grow(run, mon)
    assert.equal(copiesOf(run, mon), 2)
  })

  // A monitor alone fsyncs each commit, and its store is ahead of Paxos meanwhile.
  it('from a single monitor is correct at whichever point of a commit it begins and ends', async () => {
    for (let seed = 2; seed <= 13; seed++) {
      // In one chunk, the services' keys are read in the same step as the last version.
      const run = await alone(seed, seed % 2 === 0 ? 3 : 2000)
      const writer = run.cluster.client().at(run.cluster.mon(0))
      // The next proposal is always waiting.
      run.watch({
        stepped: ({ index, state }, before) => {
          if (index === 0 && state.paxos.stored.lastCommitted > before.paxos.stored.lastCommitted)
            writer.setKey(`k${run.random.below(5)}`, `${run.cluster.now}`)
        },
      })
      writer.setKey('k0', 'first')
      await run.pass(200)
      run.start(run.cluster.mon(1))
      await run.cluster.until(() => run.cluster.log.some((line) => line.includes('store sync finished')))
      assert.ok(copiesOf(run, run.cluster.mon(1)) > 0, `seed ${seed} makes no full copy`)
    }
  })
})
