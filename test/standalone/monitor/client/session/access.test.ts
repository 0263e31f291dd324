/** Tests what a session may do, depending on the capability of the key with which it has authenticated. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { type EntityName, ENTITY_TYPE, parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { CLOG, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import type { Message } from '#ceph/message/message.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { printLogText } from '#monitor/core/effect.ts'
import { FSID } from '#tools/harness/service/context.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const EACCES = -13

interface SessionChanges {
  readonly mon?: number
  readonly num?: bigint
}

const nameOf = (text: string): EntityName => expectDefined(parseEntityName(text), `the entity ${text}`)

const LINE: LogEntry = {
  name: nameOf('client.x'),
  rank: { type: ENTITY_TYPE.client, num: 1n },
  addrs: [],
  stamp: { sec: 1_700_000_000, nsec: 0 },
  seq: 1n,
  prio: CLOG.info,
  msg: 'a line',
  channel: 'cluster',
}

const OF_CLUSTER = { version: 0n, fsid: FSID } as const

describe('a monitor that checks capabilities', () => {
  let quorum: SimulatedQuorum
  let lines: string[]
  let nextId = 500n

  before(() => {
    quorum = new SimulatedQuorum({ size: 3, seed: 7 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(10_000)
    quorum.ask(0, { prefix: 'config-key set', key: 'dm-crypt/osd/1/luks', val: 'a-disk-key' })
    quorum.onEffect = (_mon, effect) => {
      if (effect._tag === 'Log') lines.push(printLogText(effect.text))
    }
  })
  beforeEach(() => {
    lines = []
  })

  /** A session of `entity` with the monitor capability `cap`; connected to the leader unless `mon` names another. */
  const session = (
    entity: string,
    cap: string,
    { mon = 0, num = nextId++ }: SessionChanges = {},
  ): SimulatedClient => {
    const caps = parseMonCap(cap)
    assert(E.isRight(caps), `'${cap}' does not parse`)
    const entityName = nameOf(entity)
    const identity = { entityName, globalId: num, globalIdStatus: 'NEW_OK', caps: caps.right } as const
    return quorum.client(mon, {
      ...adminPeer(4000 + Number(nextId)),
      type: entityName.type,
      num,
      identity,
    })
  }

  /** The kinds of messages that `client` receives within a second of sending `message`. */
  const tell = (client: SimulatedClient, message: Message): readonly Message['_tag'][] => {
    const before = client.received.length
    client.send(message)
    quorum.wait(1000)
    return client.received.slice(before).map((r) => r.message._tag)
  }

  const command = (client: SimulatedClient, fields: Readonly<Record<string, unknown>>): number => {
    const tid = client.command(fields)
    quorum.until(() => client.replies(tid).length > 0)
    return expectDefined(client.replies(tid)[0], 'a reply').result
  }

  describe('serves a subscription to the config-key store', () => {
    const subscribed = (cap: string): readonly Message['_tag'][] => {
      const what = ['kv:dm-crypt/', 'kv:', 'osdmap'].map(
        (name) => [name, { start: 0n, onetime: false }] as const,
      )
      return tell(session('client.x', cap), { _tag: 'MMonSubscribe', what: new Map(what), hostname: 'h' })
    }

    it('not to a key for one service, which gets the osdmap only if that service is osd', () => {
      assert.deepEqual(
        ['osd', 'mon'].map((name) => subscribed(`allow service ${name} r`)),
        [['MOSDMap'], []],
      )
    })

    it('only with config-key read; the message’s other subscriptions are served anyway', () => {
      for (const cap of ['allow r', 'allow rwx', 'profile rbd', 'profile bootstrap-osd', 'profile osd'])
        assert.deepEqual(subscribed(cap), ['MOSDMap'], cap)
      const line = 'refused with -13: not enough caps for kv:dm-crypt/ -- dropping'
      assert(
        lines.some((text) => text.includes(line)),
        lines.join('\n'),
      )
    })

    it('to clients that may read config-key', () => {
      for (const cap of ['allow *', 'profile mgr', 'allow service config-key r, allow r'])
        assert.deepEqual(subscribed(cap), ['MKVData', 'MKVData', 'MOSDMap'], cap)
      assert.deepEqual(subscribed('allow service config-key r'), ['MKVData', 'MKVData'])
    })
  })

  it('refuses a subscription that no service declares', () => {
    const client = session('client.x', 'allow *')
    client.subscribe('no-such-map', 0n)
    quorum.wait(1000)
    const [kept] = [...quorum.mon(0).state.sessions.values()].slice(-1)
    assert.deepEqual([...expectDefined(kept, 'the session').subscriptions.keys()], [])
  })

  describe('uses only the arguments in a command’s signature', () => {
    const MDS_CAPS = { caps_mon: 'allow profile mds', caps_osd: 'allow rwx', caps_mds: 'allow' }
    const create = { prefix: 'auth get-or-create' }

    it('so that capabilities are checked against the values that the command reads', () => {
      const client = session('client.bootstrap-mds', 'profile bootstrap-mds')
      const caps = ['mon', 'allow *', 'osd', 'allow *', 'mds', 'allow *']
      for (const mon of [0, 1]) {
        const fields = { ...create, entity: `mds.m${mon}`, caps, ...MDS_CAPS }
        assert.equal(
          command(mon === 0 ? client : session('client.b', 'profile bootstrap-mds', { mon }), fields),
          EACCES,
        )
      }
      const ordinary = ['mon', 'allow profile mds', 'osd', 'allow rwx', 'mds', 'allow']
      assert.equal(command(client, { ...create, entity: 'mds.a', caps: ordinary }), 0)
    })

    it('and ignores the other spelling of an argument’s name', () => {
      const admin = session('client.admin', 'allow *')
      const rbd = session('client.rbd', 'profile rbd')
      const addr = '192.0.2.1:0/77'
      const fences = (): number => quorum.mon(0).state.services.osdmap.map.blocklist.size
      assert.equal(command(admin, { prefix: 'osd blocklist', blocklistop: 'add', addr }), 0)
      command(rbd, { prefix: 'osd blacklist', blacklistop: 'add', blocklistop: 'rm', addr })
      quorum.wait(1000)
      assert.equal(fences(), 1)
    })
  })

  it('returns the key of an entity with more capabilities than requested only if the client may read keys', () => {
    const caps = ['mon', 'profile rbd', 'osd', 'profile rbd']
    const create = { prefix: 'auth get-or-create', entity: 'client.vm' }
    const admin = session('client.admin', 'allow *')
    const bootstrap = session('client.bootstrap-rbd', 'profile bootstrap-rbd')
    assert.equal(command(admin, { ...create, caps: [...caps, 'mds', 'allow *'] }), 0)
    assert.equal(command(bootstrap, { ...create, caps }), -22)
    assert.equal(command(admin, { ...create, caps }), 0)
    assert.equal(command(bootstrap, { ...create, entity: 'client.other', caps }), 0)
    assert.equal(command(bootstrap, { ...create, entity: 'client.other', caps }), 0)
  })

  it('lets clients that may write the objects of a pool create snapshots there', () => {
    quorum.ask(0, { prefix: 'osd pool create', pool: 'images', pg_num: 8 })
    quorum.ask(0, { prefix: 'osd pool create', pool: 'others', pg_num: 8 })
    const caps = (osd: string): readonly string[] => ['mon', 'profile rbd', 'osd', osd]
    quorum.ask(0, { prefix: 'auth add', entity: 'client.one', caps: caps('profile rbd pool=images') })
    quorum.ask(0, { prefix: 'auth add', entity: 'client.reader', caps: caps('profile rbd-read-only') })
    quorum.wait(1000)
    const { poolNames } = quorum.mon(0).state.services.osdmap.map
    const codes = (entity: string): readonly unknown[] =>
      [...poolNames].map(([id]) => {
        const client = session(entity, 'profile rbd')
        const create = { op: POOL_OP.CREATE_UNMANAGED_SNAP, snapId: 0n, name: '', crushRule: 0 }
        tell(client, { _tag: 'MPoolOp', ...OF_CLUSTER, pool: Number(id), ...create })
        return client.all('MPoolOpReply')[0]?.code
      })
    assert.deepEqual(codes('client.one'), [0, -1])
    assert.deepEqual(codes('client.reader'), [-1, -1])
  })

  it('lets clients create and remove pools and snapshots only with osd w', () => {
    for (const op of [POOL_OP.CREATE, POOL_OP.DELETE, POOL_OP.CREATE_SNAP, POOL_OP.DELETE_SNAP]) {
      const message = {
        _tag: 'MPoolOp',
        ...OF_CLUSTER,
        pool: 1,
        op,
        snapId: 0n,
        name: 'x',
        crushRule: 0,
      } as const
      for (const cap of ['allow r', 'profile rbd']) {
        const client = session('client.x', cap)
        tell(client, message)
        assert.equal(client.all('MPoolOpReply')[0]?.code, -1, `${cap}: ${op}`)
      }
    }
  })

  it('refuses a command without a valid prefix', () => {
    const admin = session('client.admin', 'allow *')
    for (const fields of [{}, { prefix: '' }, { prefix: ' ' }, { prefix: ',;=' }, { prefix: 7 }])
      assert.equal(command(admin, fields), -22, JSON.stringify(fields))
  })

  describe('serves', () => {
    const ASKS: readonly (readonly [need: string, message: Message, answer: Message['_tag']])[] = [
      ['pg r', { _tag: 'MStatfs', ...OF_CLUSTER, pool: undefined }, 'MStatfsReply'],
      [
        'osd r',
        { _tag: 'MMonGetOSDMap', version: 0n, fullFirst: 1, fullLast: 1, incFirst: 0, incLast: 0 },
        'MOSDMap',
      ],
      ['mon r', { _tag: 'MGetConfig', name: nameOf('osd.7'), host: '', deviceClass: '' }, 'MConfig'],
      ['mon r', { _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' }, 'MMonGetVersionReply'],
    ]
    for (const [need, message, reply] of ASKS)
      it(`${message._tag} only with ${need}`, () => {
        for (const mon of [0, 2]) {
          assert.deepEqual(tell(session('client.x', 'allow command fsid', { mon }), message), [])
          const [service = '', perms = ''] = need.split(' ')
          const may = session('client.x', `allow service ${service} ${perms}`, { mon })
          assert.deepEqual(tell(may, message), [reply])
        }
      })

    it('MGetConfig about a client’s own entity with any capability', () => {
      const own = { _tag: 'MGetConfig', name: nameOf('client.x'), host: '', deviceClass: '' } as const
      assert.deepEqual(tell(session('client.x', 'allow command fsid'), own), ['MConfig'])
    })
  })

  it('accepts a tell command only with full access to mon, or with a grant that names the command', () => {
    const smart = {
      _tag: 'MCommand',
      fsid: FSID,
      cmd: ['{"prefix": "version"}'],
      data: Buffer.alloc(0),
    } as const
    const result = (cap: string): number | undefined => {
      const client = session('client.x', cap)
      tell(client, smart)
      return client.all('MCommandReply')[0]?.result
    }
    for (const cap of ['allow r', 'allow rw', 'profile osd', 'allow command fsid'])
      assert.equal(result(cap), EACCES, cap)
    for (const cap of ['allow *', 'allow rwx', 'allow command version']) assert.equal(result(cap), 0, cap)
  })

  it('accepts a daemon’s messages only from that daemon', () => {
    const alive = { _tag: 'MOSDAlive', version: 1n, want: 1 } as const
    const isDropped = (client: SimulatedClient): boolean => {
      lines = []
      tell(client, alive)
      return lines.some((line) => line.includes('MOSDAlive -- dropping'))
    }
    assert.equal(isDropped(session('osd.3', 'profile osd', { num: 3n })), false)
    assert.equal(isDropped(session('osd.3', 'profile osd', { num: 4n })), true)
    assert.equal(isDropped(session('client.3', 'allow *', { num: 3n })), true)
  })

  it('accepts MLog only with log w', () => {
    const log = { _tag: 'MLog', ...OF_CLUSTER, entries: [LINE] } as const
    assert.deepEqual(tell(session('client.x', 'allow r'), log), [])
    assert.deepEqual(tell(session('client.x', 'allow service log w'), log), ['MLogAck'])
  })

  it('accepts messages between monitors only from monitors', () => {
    lines = []
    tell(session('client.admin', 'allow *'), { _tag: 'MMonGlobalID', version: 0n, oldMaxId: 0n })
    assert(lines.some((line) => line.includes('MMonGlobalID -- dropping: only monitors may send it')))
  })
})
