/** The orders of messages that docs/reference/protocol.md lists, when updates need the disk or several steps. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { STEP_ITEMS_MAX } from '#base/work.ts'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import { combinedKey } from '#ceph/store/key.ts'
import { mustWait } from '#monitor/client/request/request-bytes.ts'
import {
  SEND_QUEUE_BYTES_MAX,
  SEND_QUEUE_KEY_PAUSE_BYTES,
  SEND_QUEUE_PAUSE_BYTES,
  sendInOrder,
} from '#monitor/client/session/send-queue.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import { Turn } from '#monitor/core/turn.ts'
import { beaconOf, startedOf } from '#tools/harness/service/managers.ts'
import { addrOf, bootOf, peerOf } from '#tools/harness/service/osds.ts'
import { ManagerStore } from '#tools/harness/simulated/manager-store.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { managerPeer } from '#tools/harness/simulated/simulated-manager.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { COLD_SETTINGS, evict } from '../request/cold-keys.ts'

const KEYS = Array.from({ length: 20 }, (_, i) => `mgr/m/${String(i).padStart(2, '0')}`)
const PLACES = [
  ['the leader', 0],
  ['a peon', 1],
] as const
const RETURNING = {
  identity: { ...expectDefined(adminPeer(0).identity, 'an identity'), globalIdStatus: 'RECLAIM_OK' },
} as const

const formed = (keysBytesMax?: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum(COLD_SETTINGS)
  quorum.startAll()
  if (keysBytesMax !== undefined)
    for (const mon of quorum.mons)
      mon.state = {
        ...mon.state,
        config: { ...mon.state.config, limits: { ...MONITOR_LIMITS, keysBytesMax } },
      }
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  const writer = quorum.client(0)
  for (const key of KEYS) writer.setKey(key, 'v')
  quorum.until(() => writer.received.length === KEYS.length)
  // The leases end, so that a returning client waits.
  quorum.wait(30_000)
  return quorum
}

/** From now on, each key of the store has to be loaded once. */
const chill = (quorum: SimulatedQuorum, index: number): void => {
  const loaded = new Set<string>()
  quorum.mon(index).disk.evicted = (key) => !loaded.has(key) && loaded.add(key).size > 0
}

const tagsOf = ({ received }: SimulatedClient): readonly string[] =>
  received.map(({ message }) => (message._tag === 'MKVData' ? `kv:${message.prefix}` : message._tag))

/** Applies what a manager has received before its first digest. */
const storeAtStart = (client: SimulatedClient, store = new ManagerStore()): ManagerStore => {
  for (const { message } of client.received.slice(0, tagsOf(client).indexOf('MMgrDigest')))
    store.apply(message)
  return store
}

const untilStarted = (quorum: SimulatedQuorum, client: SimulatedClient): void =>
  quorum.until(() => client.all('MMgrDigest').length > 0 && client.all('MOSDMap').length > 0)

const subscribeAll = (client: SimulatedClient, ...names: readonly string[]): unknown =>
  client.send({
    _tag: 'MMonSubscribe',
    what: new Map(names.map((name) => [name, { start: 0n, onetime: false }])),
    hostname: 'h',
  })

/** Keeps the event Drained from the monitors, as a socket does that its client does not read. Returns the function that ends this. */
const congest = (quorum: SimulatedQuorum, client: SimulatedClient): (() => void) => {
  const happen = quorum.happen.bind(quorum)
  quorum.happen = (mon, event) => (event._tag === 'Drained' ? undefined : happen(mon, event))
  return () => {
    quorum.happen = happen
    happen(quorum.mon(client.mon), { _tag: 'Drained', connection: client.connection })
  }
}

for (const [place, index] of PLACES)
  describe(`a session at ${place}`, () => {
    for (const [who, peer] of [
      ['a new', {}],
      ['a returning', RETURNING],
    ] as const)
      it(`gives ${who} manager its subscriptions by name and before a reply, though the caches are cold`, () => {
        const quorum = formed()
        quorum.ask(0, { prefix: 'log', logtext: ['line'] })
        quorum.wait(30_000)
        chill(quorum, index)
        const client = quorum.client(index, peer)
        client.send(new ManagerStore().subscription())
        quorum.wait(5)
        const tid = client.command({ prefix: 'fsid' })
        quorum.until(() => client.replies(tid).length > 0)
        assert.deepEqual(
          tagsOf(client).filter((tag) => tag !== 'MLog' && tag !== 'MServiceMap'),
          [
            ...['MConfig', 'MFSMap', 'kv:config/', 'kv:device/', 'kv:mgr/', 'MMgrDigest'],
            ...['MMgrMap', 'MMonMap', 'MOSDMap', 'MMonCommandAck'],
          ],
        )
        assert.deepEqual([...storeAtStart(client).keys.keys()], KEYS)
      })

    for (const [subject, what, command] of [
      ['key', 'kv:mgr/', { prefix: 'config-key set', key: 'mgr/new', val: 'v' }],
      ['option', 'config', { prefix: 'config set', who: 'global', name: 'debug_ms', value: '3' }],
      ['osdmap', 'osdmap', { prefix: 'osd set', key: 'noout' }],
      ['fsmap', 'fsmap', { prefix: 'fs flag set', flag_name: 'enable_multiple', val: 'false' }],
    ] as const)
      it(`gets a changed ${subject} before the reply to its command, though many subscribers come first`, () => {
        const quorum = formed()
        for (let i = 0; i < 2 * STEP_ITEMS_MAX; i++) quorum.client(index).subscribe(what, 0n)
        const client = quorum.client(index)
        client.subscribe(what, 0n)
        quorum.wait(2000)
        const [first] = tagsOf(client)
        client.received.length = 0
        const tid = client.command(command)
        quorum.until(() => client.replies(tid).length > 0)
        assert.deepEqual(tagsOf(client), [first, 'MMonCommandAck'])
      })

    it('gives a booting OSD its osdmaps before a later reply, and before the PGs to create', () => {
      const quorum = formed()
      quorum.ask(0, { prefix: 'osd create' })
      quorum.ask(0, { prefix: 'osd crush add', id: 0, weight: 1, args: ['root=default', 'host=h'] })
      const { type, num, identity } = peerOf(0)
      const osd = quorum.client(index, { type, num, identity, addrs: [addrOf(0, 0)] })
      osd.subscribe('osd_pg_creates', 0n)
      evict(quorum, index, [combinedKey('osdmap', '2')])
      const count = quorum.onMiss
      quorum.onMiss = (mon, event) => {
        count(mon, event)
        osd.send({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' })
      }
      osd.send({ ...bootOf(0), version: 1n })
      quorum.until(() => osd.all('MMonGetVersionReply').length > 0)
      assert.ok(osd.all('MOSDMap').some(({ incrementals }) => incrementals.has(2)))
      osd.subscribe('osdmap', BigInt(quorum.mon(index).state.services.osdmap.map.epoch + 1))
      quorum.wait(1000)
      osd.received.length = 0
      quorum.ask(0, { prefix: 'osd pool create', pool: 'p', pg_num: 1 })
      quorum.until(() => osd.all('MOSDPGCreate2').length > 0)
      const before = osd.received.slice(0, tagsOf(osd).indexOf('MOSDPGCreate2')).map(({ message }) => message)
      const epoch = osd.all('MOSDPGCreate2')[0]?.epoch ?? 0
      assert.ok(before.some((one) => one._tag === 'MOSDMap' && one.incrementals.has(epoch)))
    })
  })

describe("the kernel's subscriptions, which are not sorted", () => {
  it('are served by name', () => {
    const quorum = formed()
    const client = quorum.client(0)
    const what = new Map(
      ['monmap', 'osdmap', 'fsmap.user'].map((name) => [name, { start: 0n, onetime: false }]),
    )
    const message: Message = { _tag: 'MMonSubscribe', what, hostname: '' }
    // The encoder would sort them.
    const raw = encodeMessage(message, { tid: 0n })
    quorum.happen(quorum.mon(0), { _tag: 'MessageReceived', connection: client.connection, raw, message })
    quorum.wait(1000)
    assert.deepEqual(tagsOf(client), ['MFSMapUser', 'MMonMap', 'MOSDMap'])
  })
})

describe('keys that do not fit in one message', () => {
  const KEYS_BYTES = 1000

  /** A manager that has the first message of its keys, and whose socket is full. */
  const congested = () => {
    const quorum = formed(KEYS_BYTES)
    const client = quorum.client(0)
    const drain = congest(quorum, client)
    client.send(new ManagerStore().subscription())
    quorum.wait(1000)
    assert.equal(tagsOf(client).at(-1), 'kv:mgr/')
    return { quorum, client, drain }
  }

  it('all come before the digest, with the changes that were made meanwhile', () => {
    const { quorum, client, drain } = congested()
    const [first = '', ...others] = KEYS
    quorum.ask(0, { prefix: 'config-key rm', key: first })
    quorum.ask(0, { prefix: 'config-key set', key: 'mgr/a', val: 'v' })
    drain()
    untilStarted(quorum, client)
    const { keys, version } = storeAtStart(client)
    assert.deepEqual([...keys.keys()].sort(), ['mgr/a', ...others])
    assert.equal(version, quorum.mon(0).state.services.kv.lastCommitted)
  })

  it('are all sent again to a manager that reconnects after the first message', () => {
    const { quorum, client, drain } = congested()
    const store = new ManagerStore()
    for (const { message } of client.received) store.apply(message)
    quorum.leave(client)
    drain()
    const next = quorum.client(1, RETURNING)
    next.send(store.subscription())
    untilStarted(quorum, next)
    assert.deepEqual([...storeAtStart(next, store).keys.keys()], KEYS)
    assert.equal(quorum.mon(0).state.sendQueues.bytes, 0)
  })

  it('hold back no other session', () => {
    const { quorum } = congested()
    const other = quorum.client(0)
    subscribeAll(other, 'kv:device/', 'mgrdigest', 'osdmap')
    untilStarted(quorum, other)
    assert.equal(quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' }).code, 0)
  })

  it('do not let a later map overtake an earlier one, which would abort a gateway', () => {
    const { quorum, client, drain } = congested()
    for (const rank of [1, 2]) {
      client.send({ _tag: 'MMonGetMap' })
      quorum.wait(100)
      quorum.ask(0, { prefix: 'mon set-weight', name: 'b', weight: rank })
      quorum.wait(3000)
    }
    drain()
    untilStarted(quorum, client)
    const maps = client.all('MMonMap').map(({ monmapBytes }) => monmapBytes.toString('hex'))
    assert.deepEqual(
      maps.map((map) => [...new Set(maps)].indexOf(map)),
      [0, 0, 1, 1, 2],
    )
  })

  it('pause the requests of a session that reads nothing, and then close it', () => {
    const { quorum, client } = congested()
    const val = 'x'.repeat(60_000)
    quorum.ask(0, { prefix: 'config-key set', key: 'large', val })
    const mon = quorum.mon(0)
    const fill = (bytes: number): void => {
      while (client.closed === undefined && mon.state.sendQueues.bytes < bytes) {
        client.getKey('large')
        quorum.wait(10)
      }
    }
    fill(SEND_QUEUE_PAUSE_BYTES - 2 * val.length)
    assert.equal(mustWait(mon.state, client.connection), false)
    fill(SEND_QUEUE_PAUSE_BYTES)
    assert.equal(mustWait(mon.state, client.connection), true)
    fill(SEND_QUEUE_BYTES_MAX - 2 * val.length)
    assert.ok(mon.state.sessions.has(client.connection))
    fill(SEND_QUEUE_BYTES_MAX)
    assert.match(client.closed ?? '', /wait behind a subscription/)
    assert.equal(mon.state.sendQueues.bytes, 0)
  })
})

describe('the send queues of sessions that read nothing', () => {
  const MIB = 1 << 20
  const REPLY: Message = { _tag: 'MMonMap', monmapBytes: Buffer.alloc(MIB) }
  let quorum: SimulatedQuorum
  const stateOf = () => quorum.mon(0).state
  const isOpen = ({ connection }: SimulatedClient): boolean => stateOf().sessions.has(connection)
  const isPaused = ({ connection }: SimulatedClient): boolean => mustWait(stateOf(), connection)

  const connect = (id: string): SimulatedClient => {
    const identity = expectDefined(adminPeer(0).identity, 'an identity')
    return quorum.client(0, { identity: { ...identity, entityName: { ...identity.entityName, id } } })
  }
  /** Opens sessions whose keys wait for room in the socket. */
  const stall = (id: string, count: number): readonly SimulatedClient[] =>
    Array.from({ length: count }, () => {
      const client = connect(id)
      client.subscribe('kv:mgr/', 0n)
      quorum.wait(20)
      return client
    })
  /** Sends each session this many MiB, as updates and replies to earlier requests do even while it is paused. */
  const send = (clients: readonly SimulatedClient[], mib: number): void => {
    const mon = quorum.mon(0)
    const turn = new Turn<'session'>(mon.state, quorum.stampOf(mon))
    for (let i = 0; i < mib; i++) for (const { connection } of clients) sendInOrder(turn, connection, REPLY)
    mon.state = turn.state
  }

  beforeEach(() => {
    quorum = formed(1000)
    congest(quorum, quorum.client(0))
  })

  it('are paused at the limit of their key, unlike its sessions without a queue', () => {
    const weak = stall('weak', SEND_QUEUE_KEY_PAUSE_BYTES / (8 * MIB))
    const others = [...stall('manager', 1), connect('weak')]
    send(weak, 7)
    assert.ok(!weak.some(isPaused))
    send(weak, 1)
    assert.deepEqual([weak.every(isPaused), others.some(isPaused)], [true, false])
  })

  it('are closed beyond the total only for the key that fills it, and are freed when their clients leave', () => {
    const [weak, manager] = [stall('weak', 32), stall('manager', 1)]
    // Many keys with short queues make an equal share small.
    const osds = Array.from({ length: 20 }, (_, i) => stall(`${i}`, 1)).flat()
    send(weak, 3)
    send(manager, 40)
    assert.ok(stateOf().sendQueues.bytes > SEND_QUEUE_BYTES_MAX)
    send(weak, 8)
    assert.ok(stateOf().sendQueues.bytes <= SEND_QUEUE_BYTES_MAX)
    assert.deepEqual([weak.every(isOpen), [...manager, ...osds].every(isOpen)], [false, true])
    assert.equal(quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' }).code, 0)
    for (const client of [...weak, ...manager, ...osds]) quorum.leave(client)
    quorum.wait(100)
    assert.deepEqual([stateOf().sendQueues.bytes, stateOf().sendQueues.bytesByKey.size], [0, 0])
  })

  it('hold a new map of the managers once, however many they are', () => {
    const clients = Array.from({ length: 40 }, (_, i) => stall(`${i}`, 1)).flat()
    for (const client of clients) client.subscribe('mgrmap', 0n)
    quorum.wait(100)
    const before = stateOf().sendQueues.bytes
    const services = new Map([['dashboard', 'x'.repeat(60_000)]])
    const manager = quorum.client(0, managerPeer('x'))
    manager.send(beaconOf('x', 5n))
    quorum.wait(3000)
    manager.send(startedOf('x', 5n, { services }))
    quorum.wait(3000)
    const added = stateOf().sendQueues.bytes - before
    assert.ok(added > 60_000 && added < 90_000, `${added} bytes`)
    for (const client of clients.slice(0, -1)) quorum.leave(client)
    quorum.wait(100)
    assert.ok(stateOf().sendQueues.bytes > 60_000)
    for (const client of clients.slice(-1)) quorum.leave(client)
    quorum.wait(100)
    assert.deepEqual([stateOf().sendQueues.bytes, stateOf().sendQueues.holders.size], [0, 0])
  })

  it('are closed beyond twice the total if many keys fill it', () => {
    const clients = Array.from({ length: 8 }, (_, i) => stall(`${i}`, 1)).flat()
    send(clients, (2 * SEND_QUEUE_BYTES_MAX) / (8 * MIB) - 1)
    assert.ok(clients.every(isOpen))
    send(clients, 1)
    assert.equal(clients.filter(isOpen).length, 7)
  })
})
