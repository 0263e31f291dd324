import assert from 'node:assert/strict'
import { combinedKey } from '#ceph/store/key.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { assertReplays, livesOf, Recording } from '#tools/replay/recording.ts'
import { COLD_SETTINGS, evict } from './cold-keys.ts'

const KEYS = Array.from({ length: 150 }, (_, i) => `cold${i}`)

const start = (quorum: SimulatedQuorum): void => {
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(1000)
}

const setFlags = (quorum: SimulatedQuorum, count: number): void => {
  for (let i = 0; i < count; i++)
    quorum.ask(0, { prefix: i % 2 === 0 ? 'osd set' : 'osd unset', key: 'noout' })
}

describe('a scrub of data that is not in memory', () => {
  for (const [role, index] of [
    ['leader', 0],
    ['peon', 2],
  ] as const)
    it(`delays neither the commits nor the leases of a ${role}, and compares each key once`, () => {
      const quorum = new SimulatedQuorum({ ...COLD_SETTINGS, options: { mon_scrub_max_keys: '50' } })
      const lives = livesOf(quorum)
      start(quorum)
      const client = quorum.client(0)
      const tids = KEYS.map((key) => client.setKey(key, 'v'))
      quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
      quorum.wait(1000)
      const { epoch } = quorum.mon(0).state.quorum
      const missed = evict(
        quorum,
        index,
        KEYS.map((key) => combinedKey('mon_config_key', key)),
      )
      quorum.ask(1, { prefix: 'mon scrub' })
      for (let i = 0; quorum.mon(0).state.scrub !== undefined; i++) {
        assert.ok(i < 500, 'the scrub ends although the version changes all the time')
        quorum.ask(0, { prefix: 'config-key set', key: 'cold0', val: `${i}` }, 600)
      }
      assert.deepEqual(missed, new Set(['queue scrub']))
      assert.equal(quorum.mon(0).state.quorum.epoch, epoch)
      quorum.wait(3000)
      const { data } = quorum.ask(0, { prefix: 'log last', num: 1000, level: 'debug' })
      assert.doesNotMatch(data, /scrub mismatch/)
      const counts = [...data.matchAll(/scrub ok on 0,1,2: ScrubResult\(keys \{[^}]*mon_config_key=(\d+)/g)]
      const stored = [...quorum.mon(0).state.store.keys('mon_config_key')]
      assert.equal(
        counts.reduce((sum, [, count]) => sum + Number(count), 0),
        stored.length,
      )
      for (const life of lives) assertReplays(new Recording(life, { stepsPerFile: 97 }).files(), 'a monitor')
    })
})

describe('a trim', () => {
  it('erases old full osdmaps without reading them', () => {
    const options = { mon_min_osdmap_epochs: '5', paxos_service_trim_min: '20' }
    const quorum = new SimulatedQuorum({ ...COLD_SETTINGS, options })
    start(quorum)
    const old = Array.from({ length: 10 }, (_, i) => `full_${i + 1}`)
    const kept = (): readonly string[] => old.filter((key) => quorum.mon(2).state.store.has('osdmap', key))
    setFlags(quorum, 16)
    assert.deepEqual(kept(), old)
    const missed = evict(
      quorum,
      0,
      old.map((key) => combinedKey('osdmap', key)),
    )
    setFlags(quorum, 16)
    quorum.until(() => quorum.mon(2).state.services.osdmap.firstCommitted > 1n)
    assert.deepEqual(kept(), [])
    assert.deepEqual(missed, new Set())
  })
})

describe('a new leader', () => {
  it('reads the metadata of OSDs in an event of its own, neither in the step that ends its recovery nor in a tick', () => {
    const quorum = new SimulatedQuorum(COLD_SETTINGS)
    start(quorum)
    // A cluster whose health has never changed is not checked by a new leader.
    assert.equal(quorum.ask(0, { prefix: 'health mute', code: 'MON_DOWN', sticky: true }).code, 0)
    const missed = evict(quorum, 1, [combinedKey('osd_metadata', '')])
    quorum.crash(0)
    quorum.until(() => missed.size > 0)
    assert.deepEqual(missed, new Set(['queue versions']))
  })
})
