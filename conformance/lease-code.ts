/**
 * The production code of leases for one monitor, in the units of spec/MonLease.tla.
 *
 * Units:  a lease of length 1 lasts UNIT_MS. A Tick is a little longer, because the code rounds its waits up.
 */
import * as E from 'fp-ts/lib/Either.js'
import { known } from '../src/base/assert.ts'
import { type Epoch, epoch as toEpoch, rank as toRank, version } from '../src/base/brand.ts'
import { decodeFrom } from '../src/codec/reader.ts'
import { entityAddr } from '../src/codec/type/entity-addr.ts'
import { decodeLeaseNote, type LeaseNote } from '../src/codec/type/lease-note.ts'
import { UTIME_ZERO } from '../src/codec/type/utime.ts'
import { Options } from '../src/config/options.ts'
import { initialMonMap, monInfo } from '../src/map/mon-map/edit.ts'
import { addrsOfRank, rankOfAddrs } from '../src/map/mon-map/rank.ts'
import { type MMonPaxos, PAXOS_OP } from '../src/message/mon-paxos.ts'
import {
  askForLease,
  endLeases,
  grant,
  readClockMs,
  startLeases,
  takeLeaseNote,
} from '../src/monitor/lease/lease.ts'
import { holdAccept, holdWritten } from '../src/monitor/lease/reader.ts'
import { grantedUntilMs, LEASE_MS_MAX } from '../src/monitor/lease/rule.ts'
import { type LeaseState, NO_LEASES } from '../src/monitor/lease/state.ts'
import { initialMonitor } from '../src/monitor/start.ts'
import type { MonitorState } from '../src/monitor/state.ts'
import { Turn } from '../src/monitor/turn.ts'
import { paxosMessage } from '../src/paxos/message.ts'
import { putU64, transactionOf } from '../src/store/transaction.ts'
import { StoreView } from '../src/store/view.ts'
import type { MonitorSeen } from './lease-text.ts'

/** So a restart, which waits for the longest possible lease, waits for one of length 2. */
const UNIT_MS = LEASE_MS_MAX / 2
const TICK_MS = UNIT_MS + 3
/** The three clocks of a monitor are far apart, so that none can stand in for another. */
const [NOW_MS, BOOT_MS, AWAKE_MS] = [1e12, 1e9, 1e6]
const FSID = '00000000-0000-0000-0000-000000000001'

export interface LeaseMonitor {
  /** Everything that leases do not change. */
  readonly rest: MonitorState
  readonly lease: LeaseState
  readonly ticks: number
  readonly epoch: Epoch
  /** -1 outside a quorum. */
  readonly leader: number
  readonly quorum: readonly number[]
}

interface Sent {
  readonly to: number
  readonly message: MMonPaxos
  readonly number: number
  readonly length: number
}

/** Options with another value for one, which may be beyond its limits: no real clock runs twice as fast as another. */
const withFloat = (options: Options, name: string, value: number): Options => {
  const float: Options['float'] = (asked) => (asked === name ? value : options.float(asked))
  const ms: Options['ms'] = (asked) => (asked === name ? value * 1000 : options.ms(asked))
  // The new object inherits everything else.
  return Object.create(options, { float: { value: float }, ms: { value: ms } }) as Options
}

export const startMonitor = (rank: number, size: number, drift: number): LeaseMonitor => {
  const mons = Array.from({ length: size }, (_, i) =>
    monInfo(`m${i}`, [entityAddr('msgr2', '127.0.0.1', 1 + i)]),
  )
  const monmap = initialMonMap(FSID, mons, UTIME_ZERO)
  const name = `m${rank}`
  const defaults = Options.of({ cluster: 'ceph', type: 'mon', id: name, host: 'h', pid: 1, home: '/' })
  const config = {
    name,
    fsid: FSID,
    addrs: addrsOfRank(monmap, rank),
    movedFrom: undefined,
    hosts: [],
    location: undefined,
    options: withFloat(defaults, 'monclave_clock_drift', (drift - 1) / (drift + 1)),
    keyring: new Map(),
    metadata: new Map(),
    startedMs: NOW_MS,
    trace: false,
  }
  const store = StoreView.empty.apply(transactionOf([putU64('monitor', 'strict_lease_epoch', 2n)]))
  const rest = { ...initialMonitor(config, store, monmap), rank }
  return { rest, lease: NO_LEASES, ticks: 0, epoch: toEpoch(0), leader: -1, quorum: [] }
}

const turnOf = ({ rest, lease, ticks, epoch, leader, quorum }: LeaseMonitor): Turn<'lease'> => {
  const phase = leader < 0 ? 'probing' : leader === rest.rank ? 'leader' : 'peon'
  const ms = ticks * TICK_MS
  return new Turn(
    { ...rest, lease, phase, quorum: { ...rest.quorum, epoch, leader, ranks: quorum.map(toRank) } },
    { now: NOW_MS, bootMs: BOOT_MS + ms, awakeMs: AWAKE_MS + ms, entropy: Buffer.alloc(0) },
  )
}

const noteOf = ({ latestValue }: MMonPaxos): LeaseNote => {
  const note = decodeFrom(decodeLeaseNote, latestValue)
  return known(E.isRight(note) ? note.right : undefined, 'the note of a lease')
}

const after = (
  monitor: LeaseMonitor,
  act: (turn: Turn<'lease'>) => unknown,
): readonly [LeaseMonitor, readonly Sent[]] => {
  const turn = turnOf(monitor)
  act(turn)
  const sent = turn.effects.flatMap((effect) => {
    if (effect._tag !== 'SendToMon' || effect.message._tag !== 'MMonPaxos') return []
    const { number, lengthMs } = noteOf(effect.message)
    return [
      {
        to: rankOfAddrs(monitor.rest.monmap, effect.addrs),
        message: effect.message,
        number,
        length: lengthMs / UNIT_MS,
      },
    ]
  })
  return [{ ...monitor, lease: turn.state.lease }, sent]
}

export const ask = (monitor: LeaseMonitor, length: number): readonly [LeaseMonitor, readonly Sent[]] => {
  const { rest } = monitor
  const options = withFloat(rest.config.options, 'monclave_lease', (length * UNIT_MS) / 1000)
  const [{ lease }, sent] = after(
    { ...monitor, rest: { ...rest, config: { ...rest.config, options } } },
    askForLease,
  )
  return [{ ...monitor, lease }, sent]
}

export const granted = (monitor: LeaseMonitor, peon: number, number: number): readonly Sent[] =>
  after(monitor, (turn) => grant(turn, peon, number))[1]

export const takes = (
  monitor: LeaseMonitor,
  from: number,
  message: MMonPaxos,
): readonly [LeaseMonitor, readonly Sent[]] => after(monitor, (turn) => takeLeaseNote(turn, from, message))

/** Its quorum ends, and it is in the next one. The leader's first LEASE is a step of its own in the specification. */
export const ends = (
  monitor: LeaseMonitor,
  epoch: Epoch,
  leader: number,
  quorum: readonly number[],
): LeaseMonitor => {
  const [{ lease }] = after(monitor, endLeases)
  return {
    ...monitor,
    lease: leader === monitor.rest.rank ? { ...lease, rule: 'strict' } : lease,
    epoch,
    leader,
    quorum,
  }
}

export const restarts = (monitor: LeaseMonitor): LeaseMonitor =>
  after({ ...monitor, lease: NO_LEASES, epoch: toEpoch(0), leader: -1, quorum: [] }, startLeases)[0]

export const ticks = (monitor: LeaseMonitor, count: number): LeaseMonitor => ({
  ...monitor,
  ticks: monitor.ticks + count,
})

export const mayAccept = (monitor: LeaseMonitor): boolean => {
  const { leader, epoch, rest } = monitor
  return leader === rest.rank
    ? !holdWritten(turnOf(monitor), { _tag: 'BeginWritten', epoch, version: version(1n) })
    : !holdAccept(
        turnOf(monitor),
        toRank(Math.max(leader, 0)),
        paxosMessage(epoch, PAXOS_OP.ACCEPT, NOW_MS, {}),
      )
}

const unitsUntil = (untilMs: number, nowMs: number): number =>
  Math.max(0, Math.ceil((untilMs - nowMs) / TICK_MS))

/** For how long this grant would let the monitor read. */
export const unitsOf = ({ lease: { sent }, ticks }: LeaseMonitor, grant: MMonPaxos): number =>
  unitsUntil(grantedUntilMs({ sent, readUntilMs: 0 }, noteOf(grant)), BOOT_MS + ticks * TICK_MS)

type Seen = Omit<MonitorSeen, 'version' | 'accepted' | 'again' | 'acceptedBy' | 'heard'>

const seen = new WeakMap<LeaseMonitor, Seen>()

/** The monitor's variables in the specification. */
export const seenOf = (monitor: LeaseMonitor): Seen => {
  const found = seen.get(monitor) ?? look(monitor)
  seen.set(monitor, found)
  return found
}

const look = (monitor: LeaseMonitor): Seen => {
  const { lease, rest, epoch, leader, quorum } = monitor
  const turn = turnOf(monitor)
  const leads = leader === rest.rank
  const last = leads ? lease.sent.at(-1) : undefined
  return {
    epoch,
    quorum,
    leads,
    lease: unitsUntil(lease.readUntilMs, turn.bootMs),
    reads: readClockMs(turn) === 0,
    hold: rest.monmap.ranks.map((name, rank) =>
      rank === rest.rank
        ? 0
        : unitsUntil(Math.max(lease.readers.get(name) ?? 0, lease.unknownReadersUntilMs), turn.awakeMs),
    ),
    mayAccept: mayAccept(monitor),
    asked: last === undefined ? 0 : unitsUntil(last.atMs + last.lengthMs, turn.bootMs),
    ackedBy: last === undefined ? [] : [rest.rank, ...lease.ackedBy.keys()].sort(),
  }
}
