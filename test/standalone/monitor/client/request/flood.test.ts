/**
 * A weak key floods each place where requests wait in the core, while an administrator is served. docs/reference/protocol.md lists the
 * places. The others are flooded in sent-once.test.ts (failure reports), send-order.test.ts (send queues),
 * test/standalone/daemon/event-queue.test.ts (the disk) and test/standalone/io/net/back-pressure.test.ts (sockets).
 */
import assert from 'node:assert/strict'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { defaultsOfVersion } from '#ceph/map/release.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { FRAME_BYTES_MAX } from '#io/net/limit.ts'
import { COMMANDS_MAX } from '#monitor/client/mgr-client/command.ts'
import { JOBS_MAX } from '#monitor/client/request/job.ts'
import { mustWait, pendingBytes, REQUEST_BYTES_MAX } from '#monitor/client/request/request-bytes.ts'
import { DEBUG_QUEUE_MAX, SELF_SESSION } from '#monitor/operator/log/cluster-log.ts'
import { startWithMap } from '#test/standalone/monitor/core/start-with-map.ts'
import { largeMap } from '#tools/harness/simulated/large-cluster.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { managerPeer } from '#tools/harness/simulated/simulated-manager.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const [LEADER, PEON, LAST] = [0, 1, 2]
const LIMIT = 1 << 20
const INPUT = Buffer.alloc(LIMIT / 4)
const OPTIONS = { mon_client_bytes: String(LIMIT), mon_daemon_bytes: String(LIMIT) }
/** A command of release 20. */
const WIPE = 'auth wipe-rotating-service-keys'
const [ONLY_VERSION, MAY_WIPE] = ['allow command version', `allow command "${WIPE}"`]

let quorum: SimulatedQuorum
const stateOf = (index: number) => quorum.mon(index).state

const connect = (index: number, capsText: string, id = 'weak'): SimulatedClient => {
  const caps = parseMonCap(capsText)
  assert.ok(caps._tag === 'Right')
  const entityName = { type: ENTITY_TYPE.client, id }
  return quorum.client(index, {
    identity: { entityName, globalId: 77n, globalIdStatus: 'NEW_OK', caps: caps.right },
  })
}

const isPaused = ({ mon, connection }: SimulatedClient): boolean => mustWait(stateOf(mon), connection)

const command =
  (fields: object, input = INPUT) =>
  (client: SimulatedClient): bigint =>
    client.commandText(JSON.stringify(fields), input)

/** Opens one session after the other, and sends a request in each that the messenger would read. */
const flood = (
  index: number,
  caps: string,
  send: (client: SimulatedClient) => unknown,
  id?: string,
): readonly SimulatedClient[] =>
  Array.from({ length: 12 }, () => {
    const client = connect(index, caps, id)
    if (!isPaused(client)) send(client)
    quorum.wait(20)
    return client
  })

const results = (clients: readonly SimulatedClient[]): readonly number[] =>
  clients.flatMap((client) => client.all('MMonCommandAck').map(({ result }) => result))

const assertHoldsLimit = (index: number, isRouted = false): void => {
  const bytes = pendingBytes(stateOf(index), 'mon_client_bytes', isRouted)
  assert.ok(bytes >= 1.5 * LIMIT && bytes < 1.5 * LIMIT + INPUT.length, `${bytes} bytes wait`)
}

const assertAdminIsServed = (index: number): void => {
  assert.ok(!isPaused(quorum.client(index)))
  assert.equal(quorum.ask(index, { prefix: 'config-key set', key: 'k', val: 'v' }).code, 0)
}

const assertAllIsFreed = (clients: readonly SimulatedClient[]): void => {
  for (const client of clients) quorum.leave(client)
  quorum.wait(100)
  for (const { state } of quorum.mons.filter(({ up }) => up))
    assert.deepEqual(
      [false, true].map((isRouted) => pendingBytes(state, 'mon_client_bytes', isRouted)),
      [0, 0],
    )
  quorum.until(() => stateOf(LEADER).routeBack.size + stateOf(LEADER).routedSessions.size === 0, 3000)
}

const form = (options: Readonly<Record<string, string>> = {}): void => {
  quorum = new SimulatedQuorum({ size: 3, seed: 1, options: { ...OPTIONS, ...options } })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(LEADER, PEON, LAST))
}

describe('before a rise of the release, commands that need it', () => {
  const imageOf = (version: string) =>
    Object.fromEntries(defaultsOfVersion(`ceph version ${version} (stable)`))

  beforeEach(() => {
    form(imageOf('18.2.7 (abc) reef'))
    for (const mon of quorum.mons) {
      quorum.crash(mon.index)
      mon.options = imageOf('20.2.4 (abc) tentacle')
    }
    for (const index of [LEADER, PEON]) quorum.start(index)
    quorum.until(() => quorum.isQuorum(LEADER, PEON))
  })

  for (const [role, index] of Object.entries({ leader: LEADER, peon: PEON })) {
    it(`do not wait at a ${role} if they are denied, unknown, or merely have a field of that name`, () => {
      const resultsOf = (prefix: string) =>
        new Set(results(flood(index, ONLY_VERSION, command({ prefix, key_type: 'aes' }))))
      assert.deepEqual(
        [WIPE, 'nonsense', 'version'].map(resultsOf),
        [-ERRNO.EACCES, -ERRNO.EINVAL, 0].map((code) => new Set([code])),
      )
    })

    it(`wait at a ${role} up to the limit of their key, and until their clients leave`, () => {
      const clients = flood(index, MAY_WIPE, command({ prefix: WIPE }))
      assertHoldsLimit(index)
      assertHoldsLimit(LEADER, index === PEON)
      assertAdminIsServed(index)
      assertAllIsFreed(clients)
    })
  }

  it('are freed on the leader when their peon has gone', () => {
    flood(PEON, MAY_WIPE, command({ prefix: WIPE }))
    quorum.crash(PEON)
    quorum.until(() => pendingBytes(stateOf(LEADER), 'mon_client_bytes', true) === 0)
  })

  it("are limited on the leader even if their peon, like Ceph's, does not report that the clients have left", () => {
    const peon = quorum.mon(PEON)
    const { routed } = peon.state
    const input = Buffer.alloc(REQUEST_BYTES_MAX / 4)
    const clients = Array.from({ length: 6 }, () => {
      const client = connect(PEON, MAY_WIPE)
      command({ prefix: WIPE }, input)(client)
      quorum.wait(1000)
      peon.state = { ...peon.state, routed }
      return client
    })
    assert.deepEqual([results(clients.slice(0, -1)), results(clients)], [[], [-ERRNO.EAGAIN]])
    assertAdminIsServed(PEON)
  })

  it('make a daemon beyond that limit repeat its command at another monitor', () => {
    const peon = quorum.mon(PEON)
    const { routed } = peon.state
    const input = Buffer.alloc(REQUEST_BYTES_MAX / 4)
    const daemons = Array.from({ length: 6 }, () => {
      const daemon = quorum.client(PEON, managerPeer('x'))
      command({ prefix: WIPE }, input)(daemon)
      quorum.wait(1000)
      peon.state = { ...peon.state, routed }
      return daemon
    })
    assert.deepEqual(
      daemons.flatMap(({ received }) => received.map(({ message }) => message._tag)),
      ['MMonMap'],
    )
  })
})

describe('without a quorum', () => {
  beforeEach(() => {
    form()
    for (const index of [PEON, LAST]) quorum.crash(index)
    quorum.until(() => stateOf(LEADER).quorum.ranks.length === 0)
  })

  it('one key fills only its own limit', () => {
    const clients = flood(LEADER, 'allow r', command({ prefix: 'osd dump' }))
    assertHoldsLimit(LEADER)
    assert.ok(!isPaused(quorum.client(LEADER)))
    assertAllIsFreed(clients)
  })

  it('many keys fill the total, and a further key has a reserve of one request of any size', () => {
    assert.equal(REQUEST_BYTES_MAX, FRAME_BYTES_MAX)
    const send = command({ prefix: 'osd dump' })
    for (const id of ['a', 'b']) flood(LEADER, 'allow r', send, id)
    flood(LEADER, 'allow r', send, 'c')
    assert.equal(Math.floor(pendingBytes(stateOf(LEADER), 'mon_client_bytes') / INPUT.length), 6 + 2 + 1)
    flood(LEADER, 'allow r', command({ prefix: 'osd dump' }, Buffer.alloc(REQUEST_BYTES_MAX - LIMIT)), 'd')
    assert.ok(!isPaused(quorum.client(LEADER)))
    flood(LEADER, 'allow r', command({ prefix: 'osd dump' }, Buffer.alloc(LIMIT)), 'e')
    assert.ok(isPaused(quorum.client(LEADER)))
  })

  it('a pool operation without the capability is refused at once', () => {
    const client = connect(LEADER, 'allow r')
    const { fsid } = stateOf(LEADER).config
    client.send({
      _tag: 'MPoolOp',
      version: 0n,
      fsid,
      pool: 0,
      op: POOL_OP.CREATE,
      snapId: 0n,
      name: 'p',
      crushRule: 0,
    })
    quorum.wait(20)
    assert.deepEqual(
      client.all('MPoolOpReply').map(({ code }) => code),
      [-ERRNO.EPERM],
    )
  })

  it("the audit lines of denials stay in a limited queue, and leave room for an administrator's", () => {
    for (let second = 0; second < 12; second++) {
      const client = connect(LEADER, ONLY_VERSION)
      for (let i = 0; i < (second < 9 ? 1 : DEBUG_QUEUE_MAX / 2); i++) client.command({ prefix: 'osd pause' })
      quorum.wait(1000)
    }
    assert.ok(stateOf(LEADER).waiters.countOfSession(SELF_SESSION) < 10)
    assert.equal(stateOf(LEADER).logQueue.length, DEBUG_QUEUE_MAX)
    quorum.client(LEADER).command({ prefix: 'osd pause' })
    quorum.wait(20)
    assert.equal(stateOf(LEADER).logQueue.length, DEBUG_QUEUE_MAX + 1)
  })
})

describe('a weak key', () => {
  it('is refused at once by a monitor that syncs its store, and waits only with permitted commands', () => {
    form({ paxos_max_join_drift: '1' })
    quorum.crash(LAST)
    for (let i = 0; i < 3; i++) assertAdminIsServed(LEADER)
    quorum.start(LAST)
    quorum.until(() => stateOf(LAST).phase === 'synchronizing')
    quorum.partition(LAST)
    const client = connect(LAST, ONLY_VERSION)
    for (const prefix of ['osd dump', 'version']) client.command({ prefix })
    client.send({
      _tag: 'MCommand',
      fsid: stateOf(LAST).config.fsid,
      cmd: ['{"prefix":"sessions"}'],
      data: INPUT,
    })
    quorum.wait(20)
    assert.equal(stateOf(LAST).phase, 'synchronizing')
    assert.deepEqual(
      [...results([client]), client.all('MCommandReply')[0]?.result],
      [-ERRNO.EACCES, -ERRNO.EACCES],
    )
    assert.equal(stateOf(LAST).waiters.countOfSession(client.connection), 1)
  })

  it('that names many future versions adds few conditions to check, and gets each reply at its version', () => {
    form()
    const client = connect(PEON, 'allow command "config-key exists"')
    const { config, services } = stateOf(PEON)
    const cmd = ['{"prefix":"config-key exists","key":"k"}']
    for (let ahead = 1n; ahead <= 500n; ahead++)
      client.send({
        _tag: 'MMonCommand',
        version: services.kv.lastCommitted + ahead,
        fsid: config.fsid,
        cmd,
        data: Buffer.alloc(0),
      })
    quorum.wait(100)
    let checks = 0
    stateOf(PEON).waiters.first(() => checks++ < 0)
    assert.ok(checks < 80, `${checks} conditions`)
    for (let i = 0; i < 80; i++) assertAdminIsServed(PEON)
    quorum.wait(100)
    assert.equal(results([client]).length, 80)
    assertAllIsFreed([client])
  })

  it('leaves room for the commands of others that wait for a manager', () => {
    form({ mon_client_bytes: String(100 * LIMIT) })
    const client = connect(PEON, 'allow r')
    for (let i = 0; i <= COMMANDS_MAX; i++) client.command({ prefix: 'pg stat' })
    const admin = quorum.client(PEON)
    quorum.wait(100)
    admin.command({ prefix: 'pg stat' })
    quorum.wait(100)
    assert.deepEqual([results([client]), results([admin])], [[-ERRNO.EAGAIN], []])
    assert.equal(stateOf(PEON).mgrClient.commands.size, COMMANDS_MAX + 1)
    assertAllIsFreed([client, admin])
  })

  it('does not make the long output of another key wait for its own', () => {
    quorum = new SimulatedQuorum({ size: 1, seed: 1, options: OPTIONS })
    startWithMap(quorum, largeMap(500, 8))
    assertAdminIsServed(LEADER)
    quorum.onSlice = () => false
    const dump = { prefix: 'osd dump', format: 'json' }
    flood(LEADER, 'allow r', command(dump))
    assert.equal(stateOf(LEADER).jobs.size, JOBS_MAX)
    assertHoldsLimit(LEADER)
    const admin = quorum.client(LEADER)
    admin.command({ ...dump, format: 'xml' })
    quorum.wait(20)
    assert.equal(stateOf(LEADER).jobs.size, JOBS_MAX + 1)
    quorum.onSlice = (_, run) => run()
    quorum.until(() => results([admin]).includes(0))
  })
})
