/**
 * Handles moved monitors, whose hosts' addresses differ from those in the monmap; daemon/start/new-address.ts decides when a monitor has moved. Such
 * a monitor announces the move in each probe. Its peers reach it at the new addresses until the leader has committed them
 * (service/monmap/moved.ts). Names and ranks stay, so majorities are unchanged, and the election and Paxos are not affected.
 *
 * A claim to have moved is trusted because its sender has the monitors' key, this cluster's fsid and a store that has been in a quorum,
 * with the same history (admission/refusal.ts).
 * When two monitors claim the same name, as after copying a data directory, neither claim is accepted until DISPUTE_MS have passed without
 * a conflict.
 *
 * Differs (safe): If the addresses of all monitors' hosts have changed, the monitors find each other through `mon_host` and update the
 * monmap themselves. Ceph's monitors do not start in that situation.
 */
import { withEntry } from '#base/ordered.ts'
import { type EntityAddrvec, printAddrvec, sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { MMonProbe } from '#ceph/message/mon-probe.ts'
import { isUncommitted } from '#monitor/core/peer-address.ts'
import type { MonitorConfig, MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { previousAddrs, colocatedPreviousAddrs } from '#service/monmap/moved.ts'
import { wallClockOf } from '../clock/majority-time.ts'
import type { Move } from '../state.ts'

/**
 * The marker that announces a move in a probe's otherwise empty monmap field. Source: ceph src/mon/Monitor.cc handle_probe_probe ignores
 * the field.
 */
export const MOVED_MARKER = Buffer.from('monclave: moved')

const DISPUTE_MS = 60_000

export const ownMove = ({ name, addrs, movedFrom }: MonitorConfig): ReadonlyMap<string, Move> =>
  new Map(movedFrom === undefined ? [] : [[name, { from: movedFrom, to: addrs, disputedMs: undefined }]])

/** Whether this monitor's addresses differ from those in the monmap. */
export const isMoving = ({ addrChanges, config }: MonitorState): boolean => addrChanges.has(config.name)

/** Forgets the moves that a new monmap has committed or made obsolete, and disputes in which one side has stopped. */
export const dropFinishedMoves = (turn: Turn<'quorum'>): void => {
  const { addrChanges, monmap } = turn.state
  const pending = [...addrChanges].filter(
    ([name, move]) =>
      isUncommitted(monmap, name, move) && turn.awakeMs - (move.disputedMs ?? Infinity) < DISPUTE_MS,
  )
  if (pending.length < addrChanges.size) turn.update({ addrChanges: new Map(pending) })
}

/** Handles the probe of a monitor at `addrs`. The probe may claim that its sender has moved, or contradict such a claim. */
export const recordMove = (turn: Turn<'quorum'>, m: MMonProbe, addrs: EntityAddrvec): void => {
  const { monmap, addrChanges, config } = turn.state
  const from = monmap.mons.get(m.name)?.publicAddrs
  const knownMove = addrChanges.get(m.name)
  if (from === undefined || monmap.epoch === 0 || m.name === config.name) return
  const owner = monOfAddrs(monmap, addrs)?.name
  const claimsMove = m.hasEverJoined && m.monmapBytes.equals(MOVED_MARKER) && owner === undefined
  const contradictsMove = owner === m.name && knownMove !== undefined && knownMove.disputedMs === undefined
  if (!claimsMove && !contradictsMove) return
  const conflictingAddrs = claimsMove ? conflictingAddrsOf(turn, m.name, addrs) : knownMove?.to
  const to = claimsMove ? addrs : (knownMove?.to ?? addrs)
  const isStillDisputed =
    knownMove?.disputedMs !== undefined && turn.awakeMs - knownMove.disputedMs < DISPUTE_MS
  const disputedMs =
    conflictingAddrs !== undefined ? turn.awakeMs : isStillDisputed ? knownMove.disputedMs : undefined
  turn.update({ addrChanges: withEntry(addrChanges, m.name, { from, to, disputedMs }) })
  if (conflictingAddrs !== undefined && !isStillDisputed) {
    const text = `two monitors are called mon.${m.name}, at ${printAddrvec(conflictingAddrs)} and ${printAddrvec(addrs)}`
    turn.log(0, `${text}: the monmap is not changed; stop the one with the copied directory`)
  } else if (disputedMs === undefined && (knownMove === undefined || knownMove.disputedMs !== undefined))
    turn.log(0, `mon.${m.name} has moved from ${printAddrvec(from)} to ${printAddrvec(addrs)}`)
}

/** Returns other addresses at which a monitor with this name is known to run, if any. */
const conflictingAddrsOf = (
  { state }: Turn,
  name: string,
  addrs: EntityAddrvec,
): EntityAddrvec | undefined => {
  const { monmap, addrChanges, quorum, outsideQuorum } = state
  const knownMove = addrChanges.get(name)
  if (knownMove !== undefined && !sameAddrvec(knownMove.to, addrs)) return knownMove.to
  if (knownMove !== undefined && knownMove.disputedMs === undefined) return undefined
  const isAlive = outsideQuorum.has(name) || quorum.ranks.includes(monmap.ranks.indexOf(name))
  return isAlive ? monmap.mons.get(name)?.publicAddrs : undefined
}

/** Called at every tick: passes the monitors' former addresses to the runtime, so that clients that know only those are still served. */
export const serveFormerAddrs = (turn: Turn<'quorum'>): void => {
  const { store, monmap, hasFormerAddrs } = turn.state
  const addrs = previousAddrs(store, monmap, wallClockOf(turn).now)
  if (addrs.length === 0 && !hasFormerAddrs) return
  turn.update({ hasFormerAddrs: addrs.length > 0 })
  const unboundAddrs = colocatedPreviousAddrs(store, turn.state.config.name, wallClockOf(turn).now)
  turn.emit({ _tag: 'SetFormerAddrs', addrs, ...(unboundAddrs.length > 0 && { unboundAddrs }) })
}
