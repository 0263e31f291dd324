/** Monitors whose addresses in the monmap change. */
import assert from 'node:assert/strict'
import { monInfo, replaceMon } from '#ceph/map/mon-map/edit.ts'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { addrsOf } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const formed = (seed: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  return quorum
}

const move = (quorum: SimulatedQuorum, name: string, addrs: string): void => {
  const { code, text } = quorum.ask(0, { prefix: 'mon set-addrs', name, addrs })
  assert.deepEqual([code, text], [0, ''])
}

/** The end of monitor c, which the simulation does not start again. */
const endOf = (quorum: SimulatedQuorum): string => {
  quorum.until(() => quorum.mon(2).exited !== undefined)
  return quorum.mon(2).exited ?? ''
}

const AT_OTHER_PLACE = /^the monmap has other addresses for this monitor: /

describe('a monitor that gets other addresses', () => {
  const places = {
    'two other ports': '[v2:127.0.0.1:7804,v1:127.0.0.1:7805]',
    'another host': '[v2:127.0.0.2:6804,v1:127.0.0.2:6805]',
    'one other port': '[v2:127.0.0.1:7804,v1:127.0.0.1:6805]',
    'no v1 address any more': 'v2:127.0.0.1:6804',
  }
  for (const [what, addrs] of Object.entries(places)) {
    it(`restarts at the new addresses while it runs: ${what}`, () => {
      const quorum = formed(1)
      move(quorum, 'c', addrs)
      assert.match(endOf(quorum), AT_OTHER_PLACE)
    })

    it(`restarts at the new addresses when it was down: ${what}`, () => {
      const quorum = formed(2)
      quorum.crash(2)
      quorum.until(() => quorum.isQuorum(0, 1))
      move(quorum, 'c', addrs)
      quorum.start(2)
      assert.match(endOf(quorum), AT_OTHER_PLACE)
    })
  }

  it('restarts at the new addresses when it was removed and added under the same name, and has another rank', () => {
    const quorum = formed(3)
    quorum.crash(2)
    quorum.until(() => quorum.isQuorum(0, 1))
    quorum.ask(0, { prefix: 'mon rm', name: 'c' })
    quorum.until(() => quorum.isQuorum(0, 1))
    quorum.ask(0, { prefix: 'mon add', name: 'c', addr: '127.0.0.1:7900' })
    quorum.until(() => quorum.isQuorum(0, 1))
    quorum.ask(0, { prefix: 'mon set-rank', name: 'c', rank: 0 })
    quorum.start(2)
    assert.match(endOf(quorum), AT_OTHER_PLACE)
  })

  it('exits permanently when its name is no longer in the monmap', () => {
    const quorum = formed(4)
    quorum.crash(2)
    quorum.until(() => quorum.isQuorum(0, 1))
    quorum.ask(0, { prefix: 'mon rm', name: 'c' })
    quorum.start(2)
    assert.equal(endOf(quorum), 'this monitor was removed from the monmap')
  })
})

describe('a monitor that was down while all others moved', () => {
  it('finds them at the addresses in mon_host', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 5, hosts: [0, 1, 2] })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    const { store, monmap } = quorum.mon(2).state
    quorum.crash(2)
    quorum.until(() => quorum.isQuorum(0, 1))
    quorum.ask(0, { prefix: 'mon set-weight', name: 'a', weight: 1 })
    // In the monmap that it has, the others are where nobody listens any more.
    const old = ['a', 'b'].reduce((map, name, i) => replaceMon(map, monInfo(name, addrsOf(10 + i))), monmap)
    const kept = put('monmap', String(old.epoch), monMapBytes(old))
    quorum.start(2, store.apply(transactionOf([kept])))
    quorum.until(() => quorum.isQuorum(0, 1, 2), 20_000)
  })
})
