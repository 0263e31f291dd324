import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { combinedKey } from '#ceph/store/key.ts'
import { startWithMap } from '#test/standalone/monitor/core/start-with-map.ts'
import { bootAt, largeMap, osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { assertReplays, livesOf, Recording } from '#tools/replay/recording.ts'
import { COLD_SETTINGS, evict } from './cold-keys.ts'

const KEYS = Array.from({ length: 300 }, (_, i) => `cold${i}`)

const started = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum(COLD_SETTINGS)
  quorum.startAll()
  const client = quorum.client(0)
  const tids = KEYS.map((key) => client.setKey(key, `value of ${key}`))
  quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
  quorum.wait(1000)
  return quorum
}

describe('clients whose data is not in memory', () => {
  for (const [role, index] of [
    ['leader', 0],
    ['peon', 2],
  ] as const)
    it(`do not delay the messages with which a ${role} returns to the quorum that they have waited for`, () => {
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
        return () => client.replies(tid)[0]
      })
      quorum.wait(100)
      quorum.startAll()
      quorum.until(() => asked.every((reply) => reply() !== undefined))
      assert.deepEqual(missed, new Set(['queue requests']))
      assert.deepEqual(
        asked.map((reply) => expectDefined(reply(), 'a reply').data.toString()),
        KEYS.map((key) => `value of ${key}`),
      )
    })

  for (const [role, index] of [
    ['leader', 0],
    ['peon', 2],
  ] as const)
    it(`do not delay the commit after which OSDs that boot at a ${role} get the maps that they have missed`, () => {
      const quorum = new SimulatedQuorum(COLD_SETTINGS)
      const lives = livesOf(quorum)
      const map = () => quorum.mon(0).state.services.osdmap.map
      startWithMap(quorum, largeMap(16, 64))
      quorum.until(() => quorum.isQuorum(0, 1, 2) && map().epoch > 0)
      quorum.ask(0, { prefix: 'osd down', ids: ['all'] })
      const seen = map().epoch
      for (const key of ['noout', 'noscrub']) quorum.ask(0, { prefix: 'osd set', key })
      quorum.wait(1000)
      const missed = evict(quorum, index, [combinedKey('osdmap', `${seen + 1}`)])
      const osd = quorum.client(index, osdPeer(3))
      osd.send(bootAt(seen, 3))
      quorum.until(() => osd.all('MOSDMap').some(({ incrementals }) => incrementals.has(seen + 1)))
      assert.deepEqual(missed, new Set(['queue catchUp']))
      for (const life of lives) assertReplays(new Recording(life, { stepsPerFile: 97 }).files(), 'a monitor')
    })

  it('do not block the connection of the peon that has forwarded their commands, which keep their order', () => {
    const quorum = new SimulatedQuorum(COLD_SETTINGS)
    const lives = livesOf(quorum)
    quorum.startAll()
    const uuid = '5c0e1f7a-3b2d-4e6f-8a90-1b2c3d4e5f60'
    assert.equal(quorum.ask(0, { prefix: 'osd new', uuid }).code, 0)
    const key = `dm-crypt/osd/${uuid}/luks`
    quorum.ask(0, { prefix: 'config-key set', key, val: 'old' })
    quorum.wait(1000)
    const missed = evict(quorum, 0, [combinedKey('mon_config_key', `dm-crypt/osd/${uuid}/`)])
    const client = quorum.client(2)
    const destroy = client.command({ prefix: 'osd destroy-actual', id: 0, yes_i_really_mean_it: true })
    quorum.until(() => missed.size > 0)
    const tids = [destroy, client.setKey(key, 'new')]
    quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
    assert.deepEqual(missed, new Set(['queue requests']))
    assert.deepEqual(
      tids.map((tid) => client.replies(tid)[0]?.result),
      [0, 0],
    )
    assert.equal(quorum.ask(1, { prefix: 'config-key get', key }).data, 'new')
    for (const life of lives) assertReplays(new Recording(life, { stepsPerFile: 97 }).files(), 'a monitor')
  })
})
