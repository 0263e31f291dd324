/**
 * Implements spec/MonLease.tla with the production code of src/monitor/lease/ in place of its rules. That code decides when a LEASE is
 * sent, what is acknowledged and granted, for how long a monitor reads and waits, whether it may accept, which lease protocol a quorum
 * follows, and whether an election may be faster than Ceph's. This file supplies the rest of the specification: time, the network,
 * elections and commits as single steps, and the length of Ceph's leases. A world is one state of the whole cluster, and a move is a
 * step between worlds. As in the specification, `l` is the rank of a leader, `p` of a peon, and `m` of any monitor.
 */
import { expectDefined } from '#base/assert.ts'
import type { MMonPaxos } from '#ceph/message/mon-paxos.ts'
import {
  requestLease,
  countVotes,
  grantMessages,
  joinQuorum,
  learnRule,
  type LeaseMonitor,
  leaveQuorum,
  mayAccept,
  restartMonitor,
  specVariablesOf,
  startMonitor,
  receiveLeaseMessage,
  acceptsBegin,
  advanceClocks,
  grantedTicks,
} from './code.ts'
import type { SpecLeaseState, SpecMessage, SpecMonitor } from './text.ts'

/** The specification's CephLength; see the units of code.ts. */
const CEPH_LENGTH = 2

export interface LeaseBounds {
  readonly size: number
  /** The monitors that start without support for the strict lease protocol. */
  readonly old: readonly number[]
  /** The possible results (leader and quorum) of each election, in order. */
  readonly elections: readonly (readonly (readonly [leader: number, quorum: readonly number[]])[])[]
  readonly lengths: readonly number[]
  readonly drift: number
  /** The possible advances of the clocks in one Tick. */
  readonly rates: readonly (readonly number[])[]
  readonly maxVersion: number
  readonly maxRestarts: number
}

type ModelFields = Pick<SpecMonitor, 'version' | 'accepted' | 'again' | 'acceptedBy' | 'heard'>

interface Monitor extends ModelFields {
  readonly code: LeaseMonitor
  /** For a leader: the lease number in the last acknowledgement from each peon. */
  readonly heardNumbers: readonly number[]
}

interface Message extends SpecMessage {
  readonly op: 'LEASE' | 'LEASE_ACK' | 'GRANT'
  readonly message: MMonPaxos
  readonly number: number
}

export interface LeaseWorld {
  readonly mon: readonly Monitor[]
  readonly net: readonly Message[]
  readonly newest: number
  readonly epoch: number
  readonly restarts: number
}

type Move = readonly [{ readonly action: string }, LeaseWorld]

const createMonitor = (code: LeaseMonitor, version: number, accepted: number, size: number): Monitor => {
  const zeros = Array.from({ length: size }, () => 0)
  return { code, version, accepted, again: false, acceptedBy: [], heard: zeros, heardNumbers: zeros }
}

export const initialLeaseWorld = ({ size, drift, old }: LeaseBounds): LeaseWorld => ({
  mon: Array.from({ length: size }, (_, rank) =>
    createMonitor(startMonitor(rank, size, drift, old), 0, 0, size),
  ),
  net: [],
  newest: 0,
  epoch: 0,
  restarts: 0,
})

export const monitorAt = (world: LeaseWorld, rank: number): Monitor =>
  expectDefined(world.mon[rank], `monitor ${rank}`)

export const withMonitor = (world: LeaseWorld, rank: number, fields: Partial<Monitor>): LeaseWorld => ({
  ...world,
  mon: world.mon.with(rank, { ...monitorAt(world, rank), ...fields }),
})

/** The `time` of a message in the specification. For a GRANT, it is the lease time that the receiver's code would derive from it. */
const timeOf = (world: LeaseWorld, msg: Message): number =>
  msg.op === 'GRANT' ? grantedTicks(monitorAt(world, msg.to).code, msg.message) : msg.time

export const specStateOf = (world: LeaseWorld): SpecLeaseState => ({
  ...world,
  mon: world.mon.map((monitor) => ({ ...monitor, ...specVariablesOf(monitor.code) })),
  net: world.net.map((msg) => ({ ...msg, time: timeOf(world, msg) })),
})

/** Drops the messages that can no longer have an effect. See `Relevant` in spec/MonLease.tla. */
const withUsefulMessages = (world: LeaseWorld, net = world.net): LeaseWorld => ({
  ...world,
  net: net.filter((msg) => {
    const { code } = monitorAt(world, msg.to)
    return (
      msg.epoch === code.epoch && (msg.op !== 'GRANT' || timeOf(world, msg) > specVariablesOf(code).lease)
    )
  }),
})

const isInFlight = ({ net }: LeaseWorld, op: Message['op'], from: number, to: number): boolean =>
  net.some((msg) => msg.op === op && msg.from === from && msg.to === to)

function* askLease(world: LeaseWorld, l: number, length: number): Generator<LeaseWorld> {
  const { epoch } = monitorAt(world, l).code
  const [code, sent] = requestLease(monitorAt(world, l).code, length)
  if (sent.length === 0) return
  const before = world.net.map((msg) =>
    (msg.from === l || msg.to === l) && msg.epoch === epoch ? { ...msg, isNewest: false } : msg,
  )
  const leases = sent
    .filter(({ to }) => !isInFlight(world, 'LEASE', l, to))
    .map((sentMessage): Message => ({ ...sentMessage, op: 'LEASE', from: l, epoch, isNewest: true }))
  yield withUsefulMessages(withMonitor(world, l, { code }), [...before, ...leases])
}

function* grant(world: LeaseWorld, l: number, p: number): Generator<LeaseWorld> {
  const { code, again, heardNumbers } = monitorAt(world, l)
  const number = heardNumbers[p] ?? 0
  if (again || number === 0 || isInFlight(world, 'GRANT', l, p)) return
  for (const sentMessage of grantMessages(code, p, number))
    yield withUsefulMessages(world, [
      ...world.net,
      { ...sentMessage, op: 'GRANT', from: l, epoch: code.epoch, isNewest: false, time: 0 },
    ])
}

function* deliver(world: LeaseWorld, msg: Message): Generator<Move> {
  const { op, from, to } = msg
  if (op === 'LEASE' && isInFlight(world, 'LEASE_ACK', to, from)) return
  const receiver = monitorAt(world, to)
  const [code, sent] = receiveLeaseMessage(receiver.code, from, msg.message)
  const rest = world.net.filter((other) => other !== msg)
  const acks = sent.map((sentMessage): Message => ({
    ...msg,
    ...sentMessage,
    op: 'LEASE_ACK',
    from: to,
    time: 0,
  }))
  const heard =
    op === 'LEASE_ACK'
      ? {
          heard: receiver.heard.with(from, msg.time),
          heardNumbers: receiver.heardNumbers.with(from, msg.number),
        }
      : {}
  const next = withMonitor(world, to, { code, ...heard })
  const action = { LEASE: 'TakeLease', LEASE_ACK: 'TakeAck', GRANT: 'TakeGrant' }[op]
  yield [
    { action },
    op === 'LEASE' ? withUsefulMessages(next, [...rest, ...acks]) : { ...next, net: [...rest, ...acks] },
  ]
}

function* accept(
  world: LeaseWorld,
  l: number,
  m: number,
  { maxVersion }: LeaseBounds,
): Generator<LeaseWorld> {
  const { version, acceptedBy, code } = monitorAt(world, l)
  const isTurn = !acceptedBy.includes(m) && (m === l || acceptedBy.includes(l))
  if (
    version >= maxVersion ||
    monitorAt(world, m).code.epoch !== code.epoch ||
    !isTurn ||
    !acceptsBegin(monitorAt(world, m).code, monitorAt(world, m).version, version) ||
    !mayAccept(monitorAt(world, m).code)
  )
    return
  const next = withMonitor(world, m, { accepted: version + 1 })
  if (acceptedBy.length + 1 < code.quorum.length)
    yield withMonitor(next, l, { acceptedBy: [...acceptedBy, m].sort() })
  else
    yield {
      ...withMonitor(next, l, { version: version + 1, again: false, acceptedBy: [] }),
      newest: Math.max(world.newest, version + 1),
    }
}

function* elect(
  world: LeaseWorld,
  l: number,
  quorum: readonly number[],
  { size, lengths }: LeaseBounds,
): Generator<LeaseWorld> {
  const last = Math.max(...quorum.map((m) => monitorAt(world, m).version))
  const highestAccepted = Math.max(...quorum.map((m) => monitorAt(world, m).accepted))
  const epoch = world.epoch + 1
  const afterLeaving = (m: number): LeaseMonitor => leaveQuorum(monitorAt(world, m).code)
  const [candidate, usesFastTimeouts] = countVotes(
    afterLeaving(l),
    quorum.filter((m) => m !== l).map(afterLeaving),
    epoch,
  )
  if (!usesFastTimeouts && world.mon.some(({ code }, m) => !quorum.includes(m) && code.cephLease > 0)) return
  const mon = world.mon.map((monitor, m) => {
    if (!quorum.includes(m)) return monitor
    const code = joinQuorum(m === l ? candidate : afterLeaving(m), epoch, l, quorum)
    const member = createMonitor(code, last, Math.max(monitor.accepted, last), size)
    const heard = member.heard.map((_, n) => (n !== l && quorum.includes(n) ? Math.max(...lengths) : 0))
    return m === l ? { ...member, again: highestAccepted > last, heard } : member
  })
  yield withUsefulMessages({ ...world, mon, epoch })
}

/**
 * Yields the moves for the LEASE messages of Paxos. Under Ceph's lease protocol these messages let a quorum read; under the strict lease
 * protocol they only announce that protocol.
 */
function* paxosLeaseMoves(world: LeaseWorld, l: number): Generator<Move> {
  const { code: leader, again } = monitorAt(world, l)
  const peons = leader.quorum.filter((m) => m !== l && monitorAt(world, m).code.epoch === leader.epoch)
  if (leader.lease.rule === 'strict')
    for (const p of leader.worldKind === 'mixed' ? peons : [])
      yield [
        { action: 'LearnRule' },
        withMonitor(world, p, { code: learnRule(monitorAt(world, p).code, leader) }),
      ]
  else if (!again && peons.length + 1 === leader.quorum.length) {
    const withLease = (next: LeaseWorld, m: number): LeaseWorld =>
      withMonitor(next, m, {
        code: { ...(m === l ? leader : learnRule(monitorAt(world, m).code, leader)), cephLease: CEPH_LENGTH },
      })
    yield [{ action: 'CephLease' }, leader.quorum.reduce(withLease, world)]
  }
}

const tick = (world: LeaseWorld, rates: readonly number[], { lengths }: LeaseBounds): LeaseWorld => {
  const advanceAge = (age: number, m: number): number => Math.min(Math.max(...lengths), age + (rates[m] ?? 0))
  const mon = world.mon.map((monitor, m) => {
    const { code, heard } = monitor
    const isPeon = (n: number): boolean => code.leader === m && n !== m && code.quorum.includes(n)
    return {
      ...monitor,
      code: advanceClocks(code, rates[m] ?? 0),
      heard: heard.map((age, n) => (isPeon(n) ? advanceAge(age, n) : 0)),
    }
  })
  const net = world.net.map((msg) =>
    msg.op === 'LEASE_ACK' ? { ...msg, time: advanceAge(msg.time, msg.from) } : msg,
  )
  return withUsefulMessages({ ...world, mon }, net)
}

function* movesOfLeader(world: LeaseWorld, l: number, bounds: LeaseBounds): Generator<Move> {
  const { code, version } = monitorAt(world, l)
  yield* paxosLeaseMoves(world, l)
  for (const length of bounds.lengths)
    for (const next of askLease(world, l, length)) yield [{ action: 'AskLease' }, next]
  for (const m of code.quorum) {
    for (const next of accept(world, l, m, bounds)) yield [{ action: 'Accept' }, next]
    if (m !== l) for (const next of grant(world, l, m)) yield [{ action: 'Grant' }, next]
    if (monitorAt(world, m).code.epoch === code.epoch && monitorAt(world, m).version < version)
      yield [{ action: 'Learn' }, withMonitor(world, m, { version })]
  }
}

export function* movesOf(world: LeaseWorld, bounds: LeaseBounds): Generator<Move> {
  for (const [m, { code, version, accepted }] of world.mon.entries()) {
    if (code.leader === m) yield* movesOfLeader(world, m, bounds)
    const worldWithOutsider = (next: LeaseMonitor): LeaseWorld =>
      withMonitor(world, m, createMonitor(next, version, accepted, bounds.size))
    if (code.lease.rule === 'ceph') yield [{ action: 'Leave' }, worldWithOutsider(leaveQuorum(code))]
    if (world.restarts >= bounds.maxRestarts) continue
    for (const isOld of bounds.old.length > 0 ? [false, true] : [false]) {
      const next = worldWithOutsider(restartMonitor(code, bounds.drift, isOld))
      yield [{ action: 'Restart' }, withUsefulMessages({ ...next, restarts: world.restarts + 1 })]
    }
  }
  for (const msg of world.net) yield* deliver(world, msg)
  for (const rates of bounds.rates) yield [{ action: 'Tick' }, tick(world, rates, bounds)]
  // Elections come last: five monitors have 55 possible results, and a replay stops at the first move that matches.
  for (const [l, quorum] of bounds.elections[world.epoch] ?? [])
    for (const next of elect(world, l, quorum, bounds)) yield [{ action: 'Elect' }, next]
}

/** Whether the model explores this state. See `Open` in spec/MCMonLease.tla. */
const isOpen = ({ newest, epoch, mon }: LeaseWorld, { maxVersion, elections }: LeaseBounds): boolean =>
  newest < maxVersion ||
  epoch < elections.length ||
  mon.some(
    ({ version, accepted, code }, m) =>
      version !== maxVersion && code.epoch !== 0 && (accepted !== maxVersion || code.leader === m),
  )

export const leaseSuccessors = (world: LeaseWorld, bounds: LeaseBounds): readonly Move[] =>
  [...movesOf(world, bounds)].filter(([, next]) => isOpen(next, bounds))
