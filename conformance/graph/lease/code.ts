/**
 * Drives the production lease code of one monitor with the actions and time units of spec/MonLease.tla.
 *
 * Units:  a lease of length 1 lasts UNIT_MS. A Tick is a little longer, because the code rounds its waits up. In models
 *         with Ceph's lease protocol, a Tick is half of the time for which Ceph's timers stay in force, and outlasts every strict lease.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { type Epoch, epoch as toEpoch, rank as toRank, version } from '#base/brand.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { decodeLeaseInfo, type LeaseInfo } from '#ceph/codec/type/lease-info.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { Options } from '#ceph/config/options.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import { addrsOfRank, rankOfAddrs } from '#ceph/map/mon-map/rank.ts'
import { type MMonPaxos, PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { putU64, transactionBytes, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { handleBegin } from '#consensus/paxos/begin.ts'
import { paxosMessage } from '#consensus/paxos/message.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import {
  askForLease,
  beginLeases,
  endLeases,
  grantLease,
  recordVoteLeaseInfo,
  paxosLeaseInfo,
  readClockMs,
  startLeases,
  handleLeaseInfo,
  voteLeaseInfo,
} from '#monitor/lease/lease.ts'
import { supportsStrictLeases } from '#monitor/lease/option.ts'
import { holdAccept, holdWritten } from '#monitor/lease/reader.ts'
import { grantedUntilMs, LEASE_MS_MAX } from '#monitor/lease/rule.ts'
import { type LeaseState, NO_LEASES } from '#monitor/lease/state.ts'
import { shortenVoteWait } from '#monitor/quorum/election/vote-wait.ts'
import { initialMonitor } from '#monitor/start.ts'
import type { SpecMonitor } from './text.ts'

/** With this unit, the longest possible lease, for which a restarted monitor waits, has length 2. */
const UNIT_MS = LEASE_MS_MAX / 2
const TICK_MS = { strict: UNIT_MS + 3, mixed: 7503 }
/** The three clocks of a monitor are far apart, so that the check fails if the code reads the wrong clock. */
const [NOW_MS, BOOT_MS, AWAKE_MS] = [1e12, 1e9, 1e6]
const OUTSIDE_QUORUM = { cephLease: 0, epoch: toEpoch(0), leader: -1, quorum: [] }
const FSID = '00000000-0000-0000-0000-000000000001'

export interface LeaseMonitor {
  /** The parts of the monitor's state that the lease code does not change. */
  readonly rest: MonitorState
  readonly lease: LeaseState
  readonly worldKind: keyof typeof TICK_MS
  readonly ticks: number
  /** The remaining Ticks of a lease under Ceph's lease protocol, which is implemented in Paxos and not in the lease code. */
  readonly cephLease: number
  readonly epoch: Epoch
  /** The leader's rank; -1 outside a quorum. */
  readonly leader: number
  readonly quorum: readonly number[]
}

interface SentMessage {
  readonly to: number
  readonly message: MMonPaxos
  readonly number: number
  readonly length: number
  /** The sender's `caution` in the specification: the Ticks for which Ceph's timers stay in force. */
  readonly time: number
}

/** Overrides one option and bypasses its range check: the models let one clock run twice as fast as another, unlike any real clock. */
const withFloat = (options: Options, name: string, value: number): Options => {
  const float: Options['float'] = (optionName) => (optionName === name ? value : options.float(optionName))
  const ms: Options['ms'] = (optionName) => (optionName === name ? value * 1000 : options.ms(optionName))
  // The cast is safe: the new object inherits all other members from `options`.
  return Object.create(options, { float: { value: float }, ms: { value: ms } }) as Options
}

const createOptions = (name: string, drift: number, isOld: boolean): Options => {
  const defaults = Options.of({ cluster: 'ceph', type: 'mon', id: name, host: 'h', pid: 1, home: '/' })
  const { options } = defaults.withAll('override', [['monclave_strict_lease', String(!isOld)]])
  return withFloat(options, 'monclave_clock_drift', (drift - 1) / (drift + 1))
}

/** The election epoch of the specification's quorum number `count`. Epochs are even, and one strict quorum precedes the model's first. */
export const epochOf = (count: number): Epoch => toEpoch(2 * count + 2)

const withEpoch = (store: StoreView, key: string, count: number): StoreView =>
  store.apply(transactionOf([putU64('monitor', key, BigInt(epochOf(count)))]))

export const startMonitor = (
  rank: number,
  size: number,
  drift: number,
  old: readonly number[],
): LeaseMonitor => {
  const mons = Array.from({ length: size }, (_, i) =>
    monInfo(`m${i}`, [entityAddr('msgr2', '127.0.0.1', 1 + i)]),
  )
  const monmap = initialMonMap(FSID, mons, UTIME_ZERO)
  const name = `m${rank}`
  const config = {
    name,
    fsid: FSID,
    addrs: addrsOfRank(monmap, rank),
    movedFrom: undefined,
    hosts: [],
    location: undefined,
    options: createOptions(name, drift, old.includes(rank)),
    keyring: new Map(),
    metadata: new Map(),
    startedMs: NOW_MS,
    awakeOriginMs: NOW_MS,
    trace: false,
  }
  const store = withEpoch(StoreView.empty, 'strict_lease_epoch', 0)
  const rest = { ...initialMonitor(config, store, monmap), rank }
  return {
    rest,
    lease: NO_LEASES,
    worldKind: old.length > 0 ? 'mixed' : 'strict',
    ticks: 0,
    ...OUTSIDE_QUORUM,
  }
}

export const createLeaseTurn = ({
  rest,
  lease,
  worldKind,
  ticks,
  epoch,
  leader,
  quorum,
}: LeaseMonitor): Turn<'lease'> => {
  const phase = leader < 0 ? 'probing' : leader === rest.rank ? 'leader' : 'peon'
  const ms = ticks * TICK_MS[worldKind]
  return new Turn(
    {
      ...rest,
      lease,
      phase,
      quorum: { ...rest.quorum, epoch: epochOf(epoch), leader, ranks: quorum.map(toRank) },
    },
    { now: NOW_MS, bootMs: BOOT_MS + ms, awakeMs: AWAKE_MS + ms, entropy: Buffer.alloc(0) },
  )
}

const leaseInfoOf = ({ latestValue }: MMonPaxos): LeaseInfo => {
  const info = decodeFrom(decodeLeaseInfo, latestValue)
  return expectDefined(E.isRight(info) ? info.right : undefined, 'the info of a lease')
}

const ticksUntil = ({ worldKind }: LeaseMonitor, untilMs: number, nowMs: number): number =>
  Math.max(0, Math.ceil((untilMs - nowMs) / TICK_MS[worldKind]))

const runTurn = (
  monitor: LeaseMonitor,
  act: (turn: Turn<'lease'>) => unknown,
): readonly [LeaseMonitor, readonly SentMessage[]] => {
  const turn = createLeaseTurn(monitor)
  act(turn)
  const sent = turn.effects.flatMap((effect) => {
    if (effect._tag !== 'SendToMon' || effect.message._tag !== 'MMonPaxos') return []
    const { number, lengthMs, cautionMs } = leaseInfoOf(effect.message)
    return [
      {
        to: rankOfAddrs(monitor.rest.monmap, effect.addrs),
        message: effect.message,
        number,
        length: lengthMs / UNIT_MS,
        time: ticksUntil(monitor, cautionMs, 0),
      },
    ]
  })
  const { lease, store } = turn.state
  const rest = store === monitor.rest.store ? monitor.rest : { ...monitor.rest, store }
  return [{ ...monitor, rest, lease }, sent]
}

export const requestLease = (
  monitor: LeaseMonitor,
  length: number,
): readonly [LeaseMonitor, readonly SentMessage[]] => {
  const { rest } = monitor
  const options = withFloat(rest.config.options, 'monclave_lease', (length * UNIT_MS) / 1000)
  const [{ lease }, sent] = runTurn(
    { ...monitor, rest: { ...rest, config: { ...rest.config, options } } },
    askForLease,
  )
  return [{ ...monitor, lease }, sent]
}

export const grantMessages = (monitor: LeaseMonitor, peon: number, number: number): readonly SentMessage[] =>
  runTurn(monitor, (turn) => grantLease(turn, peon, number))[1]

export const receiveLeaseMessage = (
  monitor: LeaseMonitor,
  from: number,
  message: MMonPaxos,
): readonly [LeaseMonitor, readonly SentMessage[]] =>
  runTurn(monitor, (turn) => handleLeaseInfo(turn, from, message))

/** Delivers a Paxos LEASE, in which the leader announces the quorum's lease protocol. */
export const learnRule = (monitor: LeaseMonitor, leader: LeaseMonitor): LeaseMonitor => {
  const latestValue = paxosLeaseInfo(leader.lease.rule)
  const lease = paxosMessage(epochOf(leader.epoch), PAXOS_OP.LEASE, NOW_MS, { latestValue })
  return receiveLeaseMessage(monitor, leader.rest.rank, lease)[0]
}

export const leaveQuorum = (monitor: LeaseMonitor): LeaseMonitor => ({
  ...runTurn(monitor, endLeases)[0],
  ...OUTSIDE_QUORUM,
})

/** Delivers these votes to the candidate. Returns its new state, and whether it would shorten the election's timeout. */
export const countVotes = (
  candidate: LeaseMonitor,
  voters: readonly LeaseMonitor[],
  count: number,
): readonly [LeaseMonitor, usesFastTimeouts: boolean] => {
  const epoch = toEpoch(epochOf(count) - 1)
  const [next] = runTurn(candidate, (turn) => {
    for (const voter of voters)
      recordVoteLeaseInfo(turn, voter.rest.rank, epoch, voteLeaseInfo(createLeaseTurn(voter)))
  })
  const { election } = next.rest
  const ackedMe = new Map([next, ...voters].map(({ rest }) => [toRank(rest.rank), election.self]))
  const turn = createLeaseTurn({
    ...next,
    rest: { ...next.rest, election: { ...election, mode: 'candidate', epoch, ackedMe } },
  })
  shortenVoteWait(turn)
  return [next, turn.effects.some(({ _tag }) => _tag === 'StartTimer')]
}

/**
 * Returns the monitor's state after joining a new quorum. If all monitors support strict leases, the specification has no `caution`, so the
 * election epoch is not stored.
 */
export const joinQuorum = (
  monitor: LeaseMonitor,
  count: number,
  leader: number,
  quorum: readonly number[],
): LeaseMonitor => {
  const { rest, worldKind, lease } = monitor
  const store = worldKind === 'mixed' ? withEpoch(rest.store, 'election_epoch', count) : rest.store
  const member = { ...monitor, rest: { ...rest, store }, epoch: toEpoch(count), leader, quorum }
  const result = {
    epoch: epochOf(count),
    quorum: quorum.map(toRank),
    quorumFeatures: 0n,
    monFeatures: 0n,
    release: 0,
  }
  const [joinedMonitor] = runTurn(member, (turn) =>
    beginLeases(
      turn,
      leader === rest.rank
        ? { _tag: 'WinElection', ...result, metadata: new Map() }
        : { _tag: 'LoseElection', ...result, leader: toRank(leader), commandBytes: Buffer.alloc(0) },
    ),
  )
  // The leader's first LEASE is a step of its own in the specification, so its changes to `sent` and `readers` are undone here.
  return { ...joinedMonitor, lease: { ...joinedMonitor.lease, sent: lease.sent, readers: lease.readers } }
}

const afterStart = (monitor: LeaseMonitor): LeaseMonitor =>
  runTurn({ ...monitor, lease: NO_LEASES, ...OUTSIDE_QUORUM }, startLeases)[0]

export const restartMonitor = (monitor: LeaseMonitor, drift: number, isOld: boolean): LeaseMonitor => {
  const { rest } = monitor
  if (isOld !== supportsStrictLeases(rest.config.options)) return afterStart(monitor)
  const options = createOptions(rest.config.name, drift, isOld)
  return afterStart({ ...monitor, rest: { ...rest, config: { ...rest.config, options } } })
}

export const advanceClocks = (monitor: LeaseMonitor, count: number): LeaseMonitor => ({
  ...monitor,
  ticks: monitor.ticks + count,
  cephLease: Math.max(0, monitor.cephLease - count),
})

export const mayAccept = (monitor: LeaseMonitor): boolean => {
  const { leader, epoch, rest } = monitor
  return leader === rest.rank
    ? !holdWritten(createLeaseTurn(monitor), { _tag: 'BeginWritten', epoch, version: version(1n) })
    : !holdAccept(
        createLeaseTurn(monitor),
        toRank(Math.max(leader, 0)),
        paxosMessage(epoch, PAXOS_OP.ACCEPT, NOW_MS, {}),
      )
}

const ANY_VALUE = transactionBytes(transactionOf([putU64('any', 'key', 1n)]))

/** Whether a peon's Paxos accepts a BEGIN, given the last committed versions of the peon and of the leader. */
export const acceptsBegin = (
  { rest: { paxos }, epoch }: LeaseMonitor,
  peonVersion: number,
  leaderVersion: number,
): boolean => {
  const message = paxosMessage(epoch, PAXOS_OP.BEGIN, NOW_MS, {
    pn: paxos.stored.acceptedPn,
    lastCommitted: version(BigInt(leaderVersion)),
    values: new Map([[version(BigInt(leaderVersion + 1)), ANY_VALUE]]),
  })
  const [next] = handleBegin(
    {
      ...paxos,
      mode: 'peon.active',
      stored: { ...paxos.stored, lastCommitted: version(BigInt(peonVersion)) },
    },
    { _tag: 'HandleBegin', from: toRank(0), message, now: NOW_MS },
  )
  return next.stored.accepted !== undefined
}

/** The number of Ticks for which this grant would let the monitor read. */
export const grantedTicks = (monitor: LeaseMonitor, grant: MMonPaxos): number =>
  ticksUntil(
    monitor,
    grantedUntilMs({ ...monitor.lease, readUntilMs: 0 }, leaseInfoOf(grant)),
    BOOT_MS + monitor.ticks * TICK_MS[monitor.worldKind],
  )

type SpecVariables = Omit<SpecMonitor, 'version' | 'accepted' | 'again' | 'acceptedBy' | 'heard'>

const specVariablesCache = new WeakMap<LeaseMonitor, SpecVariables>()

/** The values of the specification's variables for this monitor. */
export const specVariablesOf = (monitor: LeaseMonitor): SpecVariables => {
  const variables = specVariablesCache.get(monitor) ?? computeSpecVariables(monitor)
  specVariablesCache.set(monitor, variables)
  return variables
}

const computeSpecVariables = (monitor: LeaseMonitor): SpecVariables => {
  const { lease, cephLease, rest, epoch, leader, quorum } = monitor
  const turn = createLeaseTurn(monitor)
  const leads = leader === rest.rank
  const last = leads ? lease.sent.at(-1) : undefined
  return {
    epoch,
    quorum,
    leads,
    lease: Math.max(cephLease, ticksUntil(monitor, lease.readUntilMs, turn.bootMs)),
    reads: readClockMs(turn) === (cephLease > 0 ? turn.now : 0),
    hold: rest.monmap.ranks.map((name, rank) =>
      rank === rest.rank
        ? 0
        : ticksUntil(
            monitor,
            Math.max(lease.readers.get(name) ?? 0, lease.unknownReadersUntilMs),
            turn.awakeMs,
          ),
    ),
    mayAccept: mayAccept(monitor),
    asked: last === undefined ? 0 : ticksUntil(monitor, last.atMs + last.lengthMs, turn.bootMs),
    ackedBy: last === undefined ? [] : [rest.rank, ...lease.ackedBy.keys()].sort(),
    old: !supportsStrictLeases(rest.config.options),
    ceph: lease.rule === 'ceph',
    unsure: monitor.worldKind === 'mixed' && afterStart(monitor).lease.cautionUntilMs > 0,
    caution: ticksUntil(monitor, lease.cautionUntilMs, turn.awakeMs),
  }
}
