import assert from 'node:assert/strict'
import { featuresOfRelease } from '#ceph/codec/type/feature.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { SESSIONS_MAX } from '#monitor/client/session/session.ts'
import { growth } from '#tools/harness/cpu-time.ts'
import type { SimulatedMon } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const formed = (seed: number, options: Readonly<Record<string, string>> = {}, size = 3): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size, seed, options })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  quorum.wait(10_000)
  return quorum
}

const SEEDS = [1, 2, 3]

describe('a quorum', () => {
  it('of one to five monitors forms from the first monmap and commits the first value of every service', () => {
    for (const size of [1, 2, 3, 5]) {
      const { mons } = formed(1, {}, size)
      for (const { state } of mons) {
        assert.deepEqual([...state.monmap.ranks.keys()], [...mons.keys()])
        assert.equal(state.monmap.epoch, 1)
        assert.ok(state.hasEverJoined)
        for (const service of ['monmap', 'osdmap', 'mdsmap', 'auth', 'logm', 'mgr', 'health'] as const)
          assert.ok(state.services[service].lastCommitted > 0n, `${service} of ${size}`)
      }
    }
  })

  it('keeps its epoch when the first monmap is committed, unless it uses Ceph’s lease rule', () => {
    for (const isStrict of [true, false]) {
      const options = { monclave_strict_lease: String(isStrict) }
      const quorum = new SimulatedQuorum({ size: 3, seed: 1, options })
      quorum.startAll()
      quorum.until(() => quorum.leader() !== undefined)
      const { epoch } = quorum.mon(0).state.quorum
      assert.equal(quorum.mon(0).state.monmap.epoch, 0)
      quorum.wait(10_000)
      for (const { state } of quorum.mons) {
        assert.equal(state.monmap.epoch, 1)
        assert.equal(state.quorum.epoch === epoch, isStrict)
      }
    }
  })

  it('refuses to raise require_min_compat_client above a client of any member', () => {
    for (const member of [0, 2]) {
      const quorum = formed(1)
      quorum.client(member, { features: featuresOfRelease(RELEASE.jewel) })
      quorum.wait(10_000)
      const { text } = quorum.ask(0, { prefix: 'osd set-require-min-compat-client', version: 'luminous' })
      assert.match(text, /1 connected client\(s\) look like jewel/)
    }
  })

  it('does not form from a minority, which serves no requests', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 2 })
    quorum.start(0)
    const client = quorum.client(0)
    client.setKey('a', 'b')
    client.getKey('a')
    quorum.wait(60_000)
    assert.equal(quorum.leader(), undefined)
    assert.equal(client.received.length, 0)
  })

  it('readmits a restarted leader in one election', () => {
    for (const seed of [...SEEDS, 4, 5, 6]) {
      const quorum = formed(seed)
      quorum.crash(0)
      quorum.until(() => quorum.isQuorum(1, 2))
      const { epoch } = quorum.mon(1).state.election
      quorum.start(0)
      quorum.until(() => quorum.isQuorum(0, 1, 2))
      quorum.wait(20_000)
      // The restarted monitor calls an election, both members become candidates, and it replies: 4 more epochs, no quorum in
      // between.
      assert.ok(quorum.isQuorum(0, 1, 2))
      assert.ok(quorum.mon(0).state.election.epoch <= epoch + 4, `${epoch} → ${quorum.describe()}`)
    }
  })

  it('continues to serve requests when a peon or the leader crashes', () => {
    for (const lost of [0, 2]) {
      const quorum = formed(3)
      quorum.crash(lost)
      const { code } = quorum.ask(1, { prefix: 'config-key set', key: 'a', val: 'b' })
      assert.equal(code, 0)
      assert.equal(quorum.ask(1, { prefix: 'config-key get', key: 'a' }).data, 'b')
    }
  })
})

describe('a command', () => {
  it('to any monitor is executed once and gets one reply', () => {
    const quorum = formed(4)
    for (const { index } of quorum.mons) {
      const client = quorum.client(index)
      const tid = client.setKey(`from-${index}`, 'x')
      quorum.wait(2000)
      assert.equal(client.replies(tid).length, 1)
      assert.equal(client.replies(tid)[0]?.result, 0)
      for (const { state } of quorum.mons)
        assert.equal(state.store.get('mon_config_key', `from-${index}`)?.toString(), 'x')
      assert.equal(quorum.mon(index).state.routed.size, 0)
    }
    assert.equal(quorum.mon(0).state.routeBack.size, 0)
  })

  it('waits while there is no quorum', () => {
    const quorum = formed(5)
    quorum.crash(1)
    quorum.crash(2)
    quorum.wait(15_000)
    const client = quorum.client(0)
    const tid = client.setKey('patient', 'x')
    quorum.wait(100)
    assert.equal(client.replies(tid).length, 0)
    quorum.startAll()
    quorum.until(() => client.replies(tid).length === 1)
  })

  it('to a peon gets a reply even if the leader dies before it replies', () => {
    for (const seed of SEEDS) {
      const quorum = formed(seed)
      const client = quorum.client(2)
      const tid = client.setKey('survivor', 'x')
      quorum.until(() => quorum.mon(2).state.routed.size === 1)
      quorum.crash(0)
      quorum.until(() => client.replies(tid).length > 0)
      quorum.wait(20_000)
      assert.equal(client.replies(tid).length, 1)
      assert.equal(quorum.ask(1, { prefix: 'config-key get', key: 'survivor' }).data, 'x')
    }
  })

  it('to a peon gets a reply even if a reset of the session with the leader loses it', () => {
    const quorum = formed(1)
    const [peon, client] = [quorum.mon(2), quorum.client(2)]
    const { epoch } = peon.state.quorum
    const tid = client.setKey('survivor', 'x')
    quorum.until(() => peon.state.routed.size === 1)
    quorum.lose(0, 2)
    quorum.happen(peon, { _tag: 'RemoteReset', connection: peon.peers.get(0) ?? 0 })
    quorum.wait(5000)
    assert.deepEqual([client.replies(tid).length, peon.state.quorum.epoch], [1, epoch])
  })

  it('that was acknowledged survives a power failure after which the leader stays down', () => {
    for (let seed = 1; seed <= 16; seed++) {
      const quorum = new SimulatedQuorum({ size: 3, seed, writeMsMax: [4, 60, 60] })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0, 1, 2))
      const client = quorum.client(0)
      const tid = client.setKey('durable', 'x')
      quorum.until(() => client.replies(tid).length === 1)
      for (const { index } of quorum.mons) quorum.crash(index)
      quorum.start(1)
      quorum.start(2)
      quorum.until(() => quorum.isQuorum(1, 2))
      assert.equal(quorum.ask(2, { prefix: 'config-key get', key: 'durable' }).data, 'x', `seed ${seed}`)
    }
  })

  it('that arrives during a proposal is committed together with all others that do', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 6, writeMsMax: [60, 60, 60] })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(10_000)
    const first = quorum.client(0)
    const tid = first.setKey('first', 'x')
    quorum.until(() => quorum.mon(0).state.paxos.mode === 'leader.updating')
    const before = quorum.mon(0).state.paxos.stored.lastCommitted
    const clients = Array.from({ length: 20 }, () => quorum.client(0))
    const tids = clients.map((client, i) => client.setKey(`k${i}`, 'x'))
    quorum.until(() => quorum.mon(0).state.waiters.size === 20)
    quorum.until(() => clients.every((client, i) => client.replies(tids[i]!).length === 1))
    assert.equal(first.replies(tid).length, 1)
    assert.equal(quorum.mon(0).state.paxos.stored.lastCommitted, before + 2n)
  })
})

describe('reads', () => {
  it('are served by every monitor with a lease, and not by a monitor without one', () => {
    const quorum = formed(7)
    quorum.ask(0, { prefix: 'config-key set', key: 'a', val: 'b' })
    for (const { index } of quorum.mons) {
      quorum.until(() => quorum.mons.every(({ state }) => state.paxos.mode.endsWith('.active')))
      assert.equal(quorum.ask(index, { prefix: 'config-key get', key: 'a' }, 50).data, 'b')
    }
    quorum.partition(2)
    quorum.until(() => quorum.mon(2).state.paxos.leaseExpireMs <= quorum.now)
    const client = quorum.client(2)
    const tid = client.getKey('a')
    quorum.wait(500)
    assert.equal(client.replies(tid).length, 0)
    quorum.heal()
    quorum.until(() => client.replies(tid).length === 1 || client.closed !== undefined)
  })

  it('of a map version return the committed version', () => {
    const quorum = formed(7)
    const client = quorum.client(1)
    client.send({ _tag: 'MMonGetVersion', handle: 77n, what: 'monmap' })
    quorum.wait(50)
    assert.deepEqual(client.all('MMonGetVersionReply'), [
      { _tag: 'MMonGetVersionReply', handle: 77n, version: 1n, oldestVersion: 1n },
    ])
  })
})

describe('subscriptions', () => {
  const epochs = (client: ReturnType<SimulatedQuorum['client']>): readonly number[] =>
    client
      .all('MOSDMap')
      .flatMap(({ incrementals, fulls }) => [...incrementals.keys(), ...fulls.keys()])
      .map(Number)

  it('deliver every new version once and in order, from any monitor', () => {
    const quorum = formed(8)
    const clients = quorum.mons.map(({ index }) => quorum.client(index))
    for (const client of clients) client.subscribe('osdmap', 0n)
    quorum.wait(100)
    const first = Number(quorum.mon(0).state.services.osdmap.lastCommitted)
    for (const flag of ['noout', 'noin', 'nodown']) quorum.ask(1, { prefix: 'osd set', key: flag })
    quorum.wait(1000)
    for (const client of clients) assert.deepEqual(epochs(client), [first, first + 1, first + 2, first + 3])
  })

  it('with the onetime flag end after their first reply', () => {
    const quorum = formed(9)
    const client = quorum.client(2)
    client.subscribe('osdmap', 1n, true)
    quorum.wait(100)
    const count = epochs(client).length
    assert.ok(count > 0)
    quorum.ask(0, { prefix: 'osd set', key: 'noout' })
    quorum.wait(1000)
    assert.equal(epochs(client).length, count)
    assert.equal(quorum.mon(2).state.sessions.get(client.connection)?.subscriptions.size, 0)
  })
})

describe('sessions', () => {
  it('that are silent for mon_session_timeout are closed, and others are not', () => {
    const quorum = formed(10, { mon_session_timeout: '30' })
    const silent = quorum.client(0)
    const alive = quorum.client(0)
    for (let i = 0; i < 8; i++) {
      quorum.wait(5000)
      quorum.happen(quorum.mon(0), { _tag: 'KeepaliveReceived', connection: alive.connection })
    }
    assert.equal(silent.closed, 'session timeout')
    assert.equal(alive.closed, undefined)
  })

  it('are closed when the monitor has been outside a quorum for too long', () => {
    const quorum = formed(11)
    const client = quorum.client(0)
    for (const index of [1, 2]) quorum.crash(index)
    quorum.wait(60_000)
    assert.equal(client.closed, 'out of quorum for too long')
  })

  it('do not slow down messages: a thousand cost about as much per message as ten', () => {
    const askedBy = (clientCount: number) => {
      const quorum = formed(12)
      const clients = Array.from({ length: clientCount }, () => quorum.client(0))
      quorum.wait(1000)
      return () => {
        for (let message = 0; message < 1000; message++)
          clients[message % clientCount]?.send({ _tag: 'MMonGetMap' })
        quorum.wait(100)
        const replies = clients.reduce((count, client) => count + client.all('MMonMap').length, 0)
        assert.ok(replies >= 1000, `${replies} answers`)
      }
    }
    const times = growth(askedBy(1000), askedBy(10))
    assert.ok(times < 5, `${times.toFixed(1)} times as long`)
  })
})

describe('limits', () => {
  const close = (mon: SimulatedMon, quorum: SimulatedQuorum): string[] => {
    const reasons: string[] = []
    quorum.onEffect = (of, effect) => {
      if (of === mon && effect._tag === 'CloseConnection') reasons.push(effect.reason)
    }
    return reasons
  }

  it('on subscriptions ignore a new one, but not the renewal of an existing one', () => {
    const quorum = formed(14, {}, 1)
    const client = quorum.client(0)
    const mapsAfterSubscribing = (...names: readonly string[]): readonly number[] => {
      for (const name of names) {
        client.subscribe(name, 0n)
        quorum.wait(100)
      }
      return [client.all('MMonMap').length, client.all('MMgrMap').length]
    }
    assert.deepEqual(
      mapsAfterSubscribing('monmap', ...Array.from({ length: 63 }, (_, at) => `kv:${at}`)),
      [1, 0],
    )
    assert.deepEqual(mapsAfterSubscribing('monmap', 'mgrmap'), [2, 0])
  })

  it('on the summary of the cluster log may be 0', () => {
    const quorum = formed(14, { mon_log_max_summary: '0' })
    assert.equal(quorum.ask(1, { prefix: 'log', logtext: ['a line'] }).code, 0)
    assert.equal(quorum.ask(1, { prefix: 'log last' }).data, '')
    quorum.wait(10_000)
    const { lastCommitted } = quorum.mon(0).state.services.logm
    quorum.wait(10_000)
    assert.equal(quorum.mon(0).state.services.logm.lastCommitted, lastCommitted)
  })

  it('on sessions reject new ones', () => {
    const quorum = formed(14)
    const mon = quorum.mon(0)
    const [session] = mon.state.sessions.values()
    assert.ok(session !== undefined)
    const full = Array.from({ length: SESSIONS_MAX }, (_, i) => i).reduce(
      (sessions, i) => sessions.with(i, session),
      mon.state.sessions,
    )
    mon.state = { ...mon.state, sessions: full }
    const reasons = close(mon, quorum)
    quorum.client(0)
    assert.deepEqual(reasons, [`more than ${SESSIONS_MAX} sessions`])
    assert.equal(mon.state.sessions.size, SESSIONS_MAX)
  })
})
