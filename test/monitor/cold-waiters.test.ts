import assert from 'node:assert/strict'
import { known } from '../../src/base/assert.ts'
import type { Happening } from '../../src/node/event-queue.ts'
import { combinedKey } from '../../src/store/key.ts'
import { assertReplays, livesOf, Recording } from '../replay/recording.ts'
import { bootAt, largeMap, osdPeer } from './large-cluster.ts'
import { SimulatedQuorum } from './simulated-quorum.ts'
import { startWithMap } from './start-with-map.ts'

const SETTINGS = { size: 3, seed: 1, writeMsMax: [60, 60, 60], missChance: Number.MIN_VALUE }
const KEYS = Array.from({ length: 300 }, (_, i) => `cold${i}`)

const nameOf = (happening: Happening): string =>
  happening._tag === 'TimerFired'
    ? `timer ${happening.timer}`
    : happening._tag === 'MessageReceived'
      ? happening.message._tag
      : happening._tag

const started = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum(SETTINGS)
  quorum.startAll()
  const client = quorum.client(0)
  const tids = KEYS.map((key) => client.setKey(key, `value of ${key}`))
  quorum.until(() => tids.every((tid) => client.answers(tid).length > 0))
  quorum.wait(1000)
  return quorum
}

/** From now on each of these keys has to be loaded once. Returns the names of the events that have waited for that. */
const evict = (quorum: SimulatedQuorum, index: number, keys: readonly string[]): ReadonlySet<string> => {
  const cold = new Set(keys)
  const missed = new Set<string>()
  let last = ''
  quorum.mon(index).disk.evicted = (key) => cold.has((last = key))
  quorum.onMiss = (_mon, happening) => {
    cold.delete(last)
    missed.add(nameOf(happening))
  }
  return missed
}

describe('clients whose data is not in memory', () => {
  for (const [role, index] of [
    ['leader', 0],
    ['peon', 2],
  ] as const)
    it(`do not hold up the messages with which a ${role} returns to the quorum that they have waited for`, () => {
      const quorum = started()
      for (const mon of quorum.mons) quorum.crash(mon.index)
      quorum.start(index)
      const missed = evict(
        quorum,
        index,
        KEYS.map((key) => combinedKey('mon_config_key', key)),
      )
      const asked = KEYS.map((key) => {
        const client = quorum.client(index)
        const tid = client.getKey(key)
        return () => client.answers(tid)[0]
      })
      quorum.wait(100)
      quorum.startAll()
      quorum.until(() => asked.every((answer) => answer() !== undefined))
      assert.deepEqual(missed, new Set(['timer wake']))
      assert.deepEqual(
        asked.map((answer) => known(answer(), 'an answer').data.toString()),
        KEYS.map((key) => `value of ${key}`),
      )
    })

  it('do not hold up the commit after which OSDs that boot get the maps that they have missed', () => {
    const quorum = new SimulatedQuorum(SETTINGS)
    const lives = livesOf(quorum)
    const map = () => quorum.mon(0).state.services.osdmap.map
    startWithMap(quorum, largeMap(16, 64))
    quorum.until(() => quorum.isQuorum(0, 1, 2) && map().epoch > 0)
    quorum.ask(0, { prefix: 'osd down', ids: ['all'] })
    const seen = map().epoch
    for (const key of ['noout', 'noscrub']) quorum.ask(0, { prefix: 'osd set', key })
    quorum.wait(1000)
    const missed = evict(quorum, 0, [combinedKey('osdmap', `${seen + 1}`)])
    const osd = quorum.client(0, osdPeer(3))
    osd.send(bootAt(seen, 3))
    quorum.until(() => osd.all('MOSDMap').some(({ incrementals }) => incrementals.has(seen + 1)))
    assert.deepEqual(missed, new Set(['timer wake']))
    for (const life of lives) assertReplays(new Recording(life, { stepsPerFile: 97 }).files(), 'a monitor')
  })
})
