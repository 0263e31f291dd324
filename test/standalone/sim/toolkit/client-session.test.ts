/** Monclave's own client at simulated monitors, with its timers on the simulated clock. */
import assert from 'node:assert/strict'
import { mock } from 'node:test'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { encodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { countOsds } from '#ceph/map/osd-map/osd-map.ts'
import type { ConnectionId, NetEvent } from '#ceph/message/connection.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import type { Messenger } from '#io/net/messenger.ts'
import { NEW_IDENTITY } from '#toolkit/client/client-messenger.ts'
import type { Endpoint } from '#toolkit/client/mon-link.ts'
import { MonSession, REQUESTS_MAX, withSession } from '#toolkit/client/mon-session.ts'
import type { MonTarget } from '#toolkit/client/mon-target.ts'
import { clientMachine } from '#tools/sim/system/client.ts'
import { Cluster } from '#tools/sim/system/cluster.ts'
import { ADMIN, firstKeyOf } from '#tools/sim/system/keys.ts'
import { LINK } from './link-options.ts'

const TIMEOUT_MS = 40_000
const TICK_MS = 20
/** Each subset of so many connections after the loss is reset. The other failures hit one of them, or all. */
const CONNECTIONS = 4
const ALL = -1

const RESETS = ['reset at once', 'reset after the login'] as const
const OTHERS = [
  'silent',
  'refused connection',
  'refused login',
  'undecodable message',
  'undecodable monmap',
  'foreign monmap',
] as const

interface Failures {
  /** Bit k stands for connection k. */
  readonly connections: number
  readonly how: (typeof RESETS)[number] | (typeof OTHERS)[number]
  /** Whether they count from the first connection. Otherwise the first reply is lost, and they count from that. */
  readonly isAtStart?: true
  readonly target?: Partial<MonTarget>
}

let nonce = 1000

/** A messenger on the simulated network, whose connections have these failures. */
const failingEndpoint = (cluster: Cluster, { connections, how, isAtStart }: Failures): Endpoint => {
  const failing = new Set<ConnectionId>()
  let dialled: number | undefined = isAtStart && 0
  const damage = (event: Extract<NetEvent, { _tag: 'MessageReceived' }>, message: Message): NetEvent => {
    const { monmap } = cluster.mon(0).state
    const foreign = { ...monmap, fsid: monmap.fsid.replace(/^./, 'f') }
    const monmapBytes = how === 'foreign monmap' ? toBytes((w) => encodeMonMap(w, foreign)) : Buffer.alloc(1)
    if (how === 'undecodable message') return { ...event, message: { ...event.message, front: monmapBytes } }
    if (message._tag === 'MAuthReply')
      return { ...event, message: encodeMessage({ ...message, result: -1 }, { tid: 0n }) }
    if (message._tag !== 'MMonMap') return event
    return { ...event, message: encodeMessage({ ...message, monmapBytes }, { tid: 0n }) }
  }
  const withFailures = (messenger: Messenger): Messenger => {
    const lastReceivedMs = messenger.lastReceivedMs.bind(messenger)
    messenger.lastReceivedMs = (id) => (failing.has(id) ? 0 : lastReceivedMs(id))
    const [connectTo, connectToLegacyMon] = [
      messenger.connectTo.bind(messenger),
      messenger.connectToLegacyMon.bind(messenger),
    ]
    const count = (id: ConnectionId, reasons: Partial<Record<Failures['how'], string>>): ConnectionId => {
      if (dialled === undefined || (connections & (1 << Math.min(dialled++, 31))) === 0) return id
      failing.add(id)
      const reason = reasons[how]
      if (reason !== undefined) cluster.loop.after(0, () => messenger.close(id, reason))
      return id
    }
    messenger.connectTo = (...args) =>
      count(connectTo(...args), {
        'reset at once': 'read ECONNRESET',
        'refused connection': 'connect ECONNREFUSED',
        'refused login': 'authentication refused',
      })
    messenger.connectToLegacyMon = (addr) => count(connectToLegacyMon(addr), {})
    return messenger
  }
  return {
    ...{ claim: () => NEW_IDENTITY, decode: decodeMessage },
    admitHunt: (begin) => {
      begin()
      return () => undefined
    },
    createMessenger: (authClient, onEvent) => {
      const { messenger } = clientMachine(cluster, ADMIN, ++nonce, authClient, (event) => {
        if (event._tag !== 'MessageReceived') return void onEvent(event)
        const message = E.getOrElseW(() => assert.fail('undecodable'))(decodeMessage(event.message))
        const isFirstReply = dialled === undefined && message._tag === 'MMonCommandAck'
        if (isFirstReply) {
          dialled = 0
          failing.add(event.connection)
        }
        if (!failing.has(event.connection)) return void onEvent(event)
        if (how === 'silent') return
        if (isFirstReply || how === 'reset after the login')
          messenger.close(event.connection, 'read ECONNRESET')
        else onEvent(damage(event, message))
      })
      return withFailures(messenger)
    },
  }
}

describe("Monclave's client", function () {
  this.timeout(0) // Bounded by simulated time, however busy the machine is.
  let cluster: Cluster

  before(async () => {
    cluster = new Cluster({ size: 3, seed: 1, writeMsMax: [2, 2, 2] })
    for (const mon of cluster.mons) mon.start()
    await cluster.until(() => cluster.isQuorum(cluster.mons))
    await cluster.wait(5000)
    mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
    Object.defineProperty(performance, 'now', { configurable: true, value: () => cluster.now })
  })

  after(() => {
    mock.timers.reset()
    Reflect.deleteProperty(performance, 'now')
  })

  const finish = async <A>(task: Promise<A>): Promise<A> => {
    const ended = Promise.allSettled([task]).then(() => true)
    const endMs = cluster.now + 3 * TIMEOUT_MS
    while (!(await Promise.race([ended, cluster.wait(TICK_MS)]))) {
      assert.ok(cluster.now < endMs, 'a client hangs')
      mock.timers.tick(TICK_MS)
    }
    return task
  }

  const targetOf = (failures: Failures): MonTarget => ({
    monitors: cluster.mons.map(({ addrs: [addr, legacyAddr] }) => ({
      ...{ addr: expectDefined(addr, 'an address'), legacyAddr, priority: 0, weight: 1 },
    })),
    ...{ entityName: ADMIN, key: firstKeyOf(cluster.firstStore, ADMIN), link: LINK },
    ...{ loginTimeoutMs: TIMEOUT_MS / 4, replyTimeoutMs: TIMEOUT_MS, ...failures.target },
  })

  /** Each execution of this command takes another id. Resolves to the id, or to why there is no reply. */
  const createOsd = async (failures: Failures): Promise<number | string> => {
    const create = (session: MonSession) => session.command({ prefix: 'osd create' })
    const reply = await withSession(targetOf(failures), create, failingEndpoint(cluster, failures))
    return E.isLeft(reply) ? reply.left : Number(reply.right.data.toString())
  }

  /** Runs all cases at once, and checks that the command of each client that has logged in was executed once. */
  const outcomesOf = async (cases: readonly Failures[]): Promise<readonly (number | string)[]> => {
    const osds = (): number => countOsds(cluster.mon(0).state.services.osdmap.map)
    const before = osds()
    const outcomes = await finish(Promise.all(cases.map(createOsd)))
    await cluster.wait(100)
    const sent = cases.filter(({ isAtStart }, at) => isAtStart !== true || typeof outcomes[at] === 'number')
    assert.equal(osds() - before, sent.length, 'the executions')
    return outcomes
  }

  const eachOf = (connections: readonly number[], kinds: readonly Failures['how'][]): readonly Failures[] =>
    connections.flatMap((bits) => kinds.map((how) => ({ connections: bits, how })))
  const SUBSETS = Array.from({ length: 2 ** CONNECTIONS }, (_, bits) => bits)
  const SINGLES = Array.from({ length: CONNECTIONS }, (_, k) => 1 << k)

  it('makes a write once although its reply is lost, whichever of the next connections fail', async () => {
    const oneAtATime = [...eachOf(SUBSETS, RESETS), ...eachOf(SINGLES, OTHERS)]
    const target = { link: { ...LINK, huntParallel: 1 } }
    const cases = [...oneAtATime.map((one) => ({ ...one, target })), ...eachOf(SUBSETS, RESETS.slice(1))]
    const outcomes = await outcomesOf(cases)
    const failed = cases.flatMap(({ how }, at) => {
      const outcome = outcomes[at]
      return typeof outcome === 'string' ? `${how}: ${outcome.replace(/;.*/, '')}` : []
    })
    assert.deepEqual(
      new Set(failed),
      new Set(['refused login: the connection was lost, and the request may have been executed']),
    )
  })

  it('logs in whichever of its first connections fails', async () => {
    const kinds = [...RESETS, ...OTHERS].filter((how) => how !== 'foreign monmap')
    const outcomes = await outcomesOf(eachOf([1, 2], kinds).map((one) => ({ ...one, isAtStart: true })))
    assert.deepEqual(
      outcomes.filter((outcome) => typeof outcome === 'string'),
      [],
    )
  })

  it('says why it has no reply if all connections fail', async () => {
    const short = { replyTimeoutMs: TIMEOUT_MS / 4 }
    const cases: readonly (readonly [Omit<Failures, 'connections'>, RegExp])[] = [
      [{ how: 'refused connection', isAtStart: true }, /^v2:\S+ authentication refused: result -1; v2:/],
      [{ how: 'refused login', isAtStart: true }, /^v2:\S+ authentication refused; v2:/],
      [{ how: 'silent', isAtStart: true }, /^no reply within 10 s: .*the monitor is silent/],
      [{ how: 'foreign monmap', target: short }, /^no reply within 10 s: .*it belongs to another cluster/],
      [{ how: 'silent', target: { ...short, isPinned: true } }, /is connected, but has not replied$/],
      [{ how: 'reset at once', target: { isPinned: true } }, /^read ECONNRESET$/],
      [{ how: 'refused connection', target: { endsWithCluster: true } }, /^v2:\S+ connect ECONNREFUSED; v2:/],
    ]
    const outcomes = await outcomesOf(cases.map(([failures]) => ({ ...failures, connections: ALL })))
    for (const [at, [, text]] of cases.entries()) assert.match(String(outcomes[at]), text)
  })

  it('does not stay at a v1 port if it must encrypt', async () => {
    const failures = { how: 'silent', connections: 0, isAtStart: true } as const
    const monitors = targetOf(failures).monitors.map((one) => ({ ...one, addr: one.legacyAddr! }))
    const [outcome] = await outcomesOf([{ ...failures, target: { monitors, isPinned: true } }])
    assert.match(String(outcome), /not used: msgr v1 cannot encrypt/)
  })

  it('refuses a request if too many wait, and fails all when it is closed', async () => {
    const failures = { how: 'silent', connections: ALL, isAtStart: true } as const
    const session = new MonSession(targetOf(failures), {}, failingEndpoint(cluster, failures))
    const ask = () => session.request(() => ({ _tag: 'MMonGetMap' }), String)
    const waiting = Array.from({ length: REQUESTS_MAX }, ask)
    assert.deepEqual(await ask(), E.left(`${REQUESTS_MAX} requests are already waiting`))
    await finish(session.close())
    const errors = await Promise.all([...waiting, ask()])
    assert.deepEqual(new Set(errors.map(E.toUnion)), new Set(['the client is closed']))
  })
})
