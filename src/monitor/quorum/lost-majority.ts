/**
 * What a monitor does for `monclave recover`. Before: it records that it was there when its quorum ended. Afterwards: the leader
 * asks the removed monitors for 30 days whether they have a quorum of their own, which neither side would notice otherwise.
 *
 * Source: spec/MonRecover.tla.
 */
import { withEntry, withoutEntry } from '../../base/ordered.ts'
import { type EntityAddrvec, parseAddrvec, printAddrvec } from '../../codec/type/entity-addr.ts'
import type { MonInfo } from '../../map/mon-map/mon-map.ts'
import { monOfAddrs } from '../../map/mon-map/rank.ts'
import { type MMonProbe, PROBE_OP } from '../../message/mon-probe.ts'
import { PAXOS_PREFIX } from '../../paxos/state.ts'
import { KV_PREFIX } from '../../service/kv/state.ts'
import { erase, type Op, put, putU64 } from '../../store/transaction.ts'
import type { StoreView } from '../../store/view.ts'
import type { Turn } from '../turn.ts'
import { sendToAddrs } from './peer.ts'
import { probeMessage } from './probe.ts'

const LEFT_MS = 'left_quorum_at'
const LEFT_VERSION = 'left_quorum_version'

/** Source: spec WasInLastQuorum. */
export const noteLeaving = (turn: Turn): void => {
  const { quorum, paxos, store, participation } = turn.state
  // After `quorum exit` the others go on.
  if (participation !== 'full') return
  if (quorum.ranks.length < 2 || paxos.mode === 'electing' || paxos.mode.endsWith('.recovering')) return
  const version = store.u64(PAXOS_PREFIX, 'last_committed')
  turn.write(
    [putU64('monitor', LEFT_MS, BigInt(Math.floor(turn.now))), putU64('monitor', LEFT_VERSION, version)],
    false,
  )
}

/** A peer has answered from a quorum that this monitor is not in: the others have gone on, and it is no survivor of the last one. */
export const noteLeftBehind = (turn: Turn, m: MMonProbe): void => {
  const { store, rank } = turn.state
  if (m.quorum.size > 0 && !m.quorum.has(rank) && store.has('monitor', LEFT_MS))
    turn.write([erase('monitor', LEFT_MS)], false)
}

/** When the monitor saw its last quorum end; undefined if it was stopped or killed as a member. Each quorum commits at once. */
export const leftQuorumMs = (store: StoreView): number | undefined =>
  store.has('monitor', LEFT_MS) &&
  store.u64('monitor', LEFT_VERSION) === store.u64(PAXOS_PREFIX, 'last_committed')
    ? Number(store.u64('monitor', LEFT_MS))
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
