/**
 * What a monitor does for `monclave recover`. Before: it records when it last knew its quorum to be the newest. Afterwards: the leader
 * asks the removed monitors for 30 days whether they have a quorum of their own, which neither side would notice otherwise.
 *
 * Source: spec/MonRecover.tla.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry, withoutEntry } from '../../base/ordered.ts'
import { decodeFrom } from '../../codec/reader.ts'
import { decodeConnectionTracker } from '../../codec/type/connection-tracker.ts'
import { type EntityAddrvec, parseAddrvec, printAddrvec } from '../../codec/type/entity-addr.ts'
import { msOfUtime } from '../../codec/type/utime.ts'
import type { MonInfo } from '../../map/mon-map/mon-map.ts'
import { monOfAddrs } from '../../map/mon-map/rank.ts'
import { type MMonPing, MON_PING_OP } from '../../message/mon-ping.ts'
import { type MMonProbe, PROBE_OP } from '../../message/mon-probe.ts'
import { PAXOS_PREFIX } from '../../paxos/state.ts'
import { KV_PREFIX } from '../../service/kv/state.ts'
import { erase, type Op, put, putU64 } from '../../store/transaction.ts'
import type { StoreView } from '../../store/view.ts'
import { isWithdrawn } from '../disk/state.ts'
import type { Turn } from '../turn.ts'
import { rankOfConnection, sendToAddrs } from './peer.ts'
import { probeMessage } from './probe.ts'

const LEFT_MS = 'left_quorum_at'
const LEFT_VERSION = 'left_quorum_version'
const CONFIRMED_MS = 'left_quorum_confirmed_at'
/** Repeats LEFT_MS. Earlier versions lack it, and wrote the other keys at a withdrawal too. */
const INVOLUNTARY_MS = 'left_quorum_involuntarily_at'

/** The time of day of an instant of the steady clock. */
const timeOfDay = (turn: Turn, steadyMs: number): number =>
  new Date(turn.now - (turn.steadyMs - steadyMs)).getTime()

/**
 * Any newer quorum has a member of this one. So there was none when a ping was sent that all members have answered in this epoch.
 * The time of arrival proves nothing: a monitor that was paused reads old messages. Source: spec Answer.
 */
export const noteAnswer = (turn: Turn<'backup'>, connection: number, m: MMonPing): void => {
  if (m.op !== MON_PING_OP.PING_REPLY || m.stamp.sec === 0) return
  const { backup, quorum } = turn.state
  const peer = decodeFrom(decodeConnectionTracker, m.tracker)
  if (E.isLeft(peer) || peer.right.epoch !== quorum.epoch) return
  const answeredMs = new Map(backup.answeredMs).set(
    rankOfConnection(turn, connection),
    timeOfDay(turn, msOfUtime(m.stamp)),
  )
  turn.update({ backup: { ...backup, answeredMs } })
}

const eraseRecord = (turn: Turn): void => {
  if (turn.state.store.has('monitor', LEFT_MS)) turn.write([erase('monitor', LEFT_MS)], false)
}

/** Also called without a quorum, at each bootstrap and election. Source: spec IsUpToDate. */
export const noteLeaving = (turn: Turn): void => {
  const { quorum, paxos, store, participation, backup, rank } = turn.state
  // The others go on after `quorum exit` or a withdrawal, also if it comes during an election, which has left a record.
  if (participation !== 'full' || isWithdrawn(turn.state)) {
    eraseRecord(turn)
    return
  }
  if (quorum.ranks.length < 2 || paxos.mode === 'electing' || paxos.mode.endsWith('.recovering')) return
  const version = store.u64(PAXOS_PREFIX, 'last_committed')
  // A new member has answered no ping yet, but it has voted.
  const formedMs = timeOfDay(turn, quorum.sinceMs)
  const answers = quorum.ranks
    .filter((other) => other !== rank)
    .map((other) => backup.answeredMs?.get(other) ?? formedMs)
  const confirmedMs = Math.min(...answers)
  turn.write(
    [
      putU64('monitor', CONFIRMED_MS, BigInt(Math.floor(confirmedMs))),
      putU64('monitor', LEFT_MS, BigInt(Math.floor(turn.now))),
      putU64('monitor', INVOLUNTARY_MS, BigInt(Math.floor(turn.now))),
      putU64('monitor', LEFT_VERSION, version),
    ],
    false,
  )
}

/** A peer has answered from a quorum that this monitor is not in: the others have gone on, and it is no survivor of the last one. */
export const noteLeftBehind = (turn: Turn, m: MMonProbe): void => {
  if (m.quorum.size > 0 && !m.quorum.has(turn.state.rank)) eraseRecord(turn)
}

export interface LeftQuorum {
  /** When the monitor noticed that it has no quorum. */
  readonly atMs: number
  /** It has all that was acknowledged before this time; 0 in the store of an older version. */
  readonly confirmedMs: number
  /** The record is of an older version, which may have written it when it withdrew because of its disk. */
  readonly mayHaveWithdrawn: boolean
}

/** Undefined if the monitor was stopped or killed as a member, or left a quorum that went on. Each quorum commits at once. */
export const leftQuorum = (store: StoreView): LeftQuorum | undefined =>
  store.has('monitor', LEFT_MS) &&
  store.u64('monitor', LEFT_VERSION) === store.u64(PAXOS_PREFIX, 'last_committed')
    ? {
        atMs: Number(store.u64('monitor', LEFT_MS)),
        confirmedMs: Number(store.u64('monitor', CONFIRMED_MS)),
        mayHaveWithdrawn: store.u64('monitor', INVOLUNTARY_MS) !== store.u64('monitor', LEFT_MS),
      }
    : undefined

/** A config-key: until when to ask, then the addresses of each monitor, one a line. */
const LOST_KEY = 'monclave/lost-monitors'
const WATCH_MS = 30 * 86_400_000
const LOST_MAX = 16
/** A probe that waits for a dead peer is delivered when the peer returns. This is for one that was lost with its session. */
const ASK_AGAIN_MS = 60_000

export const lostMonitorsOp = (lost: readonly MonInfo[], now: number): Op => {
  const lines = [
    new Date(now + WATCH_MS).toISOString(),
    ...lost.map(({ publicAddrs }) => printAddrvec(publicAddrs)),
  ]
  return put(KV_PREFIX, LOST_KEY, Buffer.from(lines.join('\n')))
}

/** Once a tick. */
export const probeLost = (turn: Turn<'quorum'>): void => {
  const { phase, store, monmap } = turn.state
  if (phase !== 'leader') return
  const [until = '', ...lines] =
    store
      .get(KV_PREFIX, LOST_KEY)
      ?.toString()
      .split('\n', 1 + LOST_MAX) ?? []
  for (const line of turn.now < Date.parse(until) ? lines : []) {
    const addrs = parseAddrvec(line)
    if (addrs === undefined || monOfAddrs(monmap, addrs) !== undefined) continue
    const { lostAskedMs } = turn.state
    if (turn.steadyMs - (lostAskedMs.get(line) ?? 0) < ASK_AGAIN_MS) continue
    turn.update({ lostAskedMs: withEntry(lostAskedMs, line, turn.steadyMs) })
    sendToAddrs(turn, addrs, probeMessage(turn, PROBE_OP.PROBE))
  }
}

/** Takes an answer to `probeLost`. A monitor without a quorum asks this one in turn, and then exits as a removed one. */
export const noteLostAnswer = (turn: Turn<'quorum'>, m: MMonProbe, addrs: EntityAddrvec): void => {
  const { lostAskedMs, otherQuorum, monmap } = turn.state
  const where = printAddrvec(addrs)
  if (!lostAskedMs.has(where)) return
  turn.update({ lostAskedMs: withoutEntry(lostAskedMs, where) })
  if (m.quorum.size === 0 || monOfAddrs(monmap, addrs) !== undefined) return
  turn.update({ otherQuorum: withEntry(otherQuorum, where, { name: m.name, heardMs: turn.steadyMs }) })
}
