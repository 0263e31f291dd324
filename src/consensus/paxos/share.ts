/** Shares committed values with a peer that is behind, and stores the committed values that a peer has shared. */
import * as E from 'fp-ts/lib/Either.js'
import { append } from '#base/append.ts'
import { type Rank, type Version, version } from '#base/brand.ts'
import { describeDecodeError } from '#ceph/codec/error.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { PaxosEffect } from './effect.ts'
import type { PaxosMessage } from './message.ts'
import type { PaxosLog, PaxosState, PersistentState } from './state.ts'
import { firstCommittedAfter, putLastCommitted, putValue, decodePaxosValue } from './value.ts'

/**
 * Returns the committed values after `peerLastCommitted`.
 *
 * Result: ascending versions; those already trimmed are left out.
 * Source: ceph src/mon/Paxos.cc Paxos::share_state.
 */
export const shareState = (
  stored: PersistentState,
  log: PaxosLog,
  peerLastCommitted: Version,
): ReadonlyMap<Version, Buffer> => {
  const values = new Map<Version, Buffer>()
  for (let v = peerLastCommitted + 1n; v <= stored.lastCommitted; v++) {
    const value = log.read(version(v))
    if (value !== undefined) values.set(version(v), value)
  }
  return values
}

/** The result of storing a message's committed values. */
interface StoredState {
  readonly state: PaxosState
  /** The log after the write. */
  readonly log: PaxosLog
  /** The write; empty when the message held nothing new. */
  readonly effects: readonly PaxosEffect[]
}

// Returns the new committed versions in a message, up to the first gap. The message may also repeat old versions, and may hold
// one value that is accepted but not committed.
const newVersions = (stored: PersistentState, message: PaxosMessage): readonly Version[] => {
  const versions: Version[] = []
  for (let v = version(stored.lastCommitted + 1n); v <= message.lastCommitted; v = version(v + 1n)) {
    if (!message.values.has(v)) break
    versions.push(v)
  }
  return versions
}

/**
 * Stores the committed values of a COMMIT or LAST that this monitor lacks.
 *
 * The write needs no fsync: a quorum has these values on disk already.
 *
 * Result: lastCommitted becomes the last new version before a gap; an accepted value up to that version is dropped from
 *         `stored` and from the leader's `collecting`.
 * Errors: an error message if a value is not a valid transaction.
 * Differs (safe): A monitor stores a peer's committed Paxos values only up to the first missing version;
 *          Ceph also writes the values after a gap.
 * Source:  ceph src/mon/Paxos.cc Paxos::store_state.
 */
export const storeState = (
  state: PaxosState,
  from: Rank,
  message: PaxosMessage,
  log: PaxosLog,
): E.Either<string, StoredState> => {
  const versions = newVersions(state.stored, message)
  const last = versions.at(-1)
  if (last === undefined) return E.right({ state, log, effects: [] })
  const oldLastCommitted = state.stored.lastCommitted
  const ops: Op[] = [putLastCommitted(last)]
  for (const v of versions) {
    const value = message.values.get(v)
    if (value === undefined) continue
    const transaction = decodePaxosValue(value)
    if (E.isLeft(transaction))
      return E.left(`value ${v.toString()} of mon.${from}: ${describeDecodeError(transaction.left)}`)
    ops.push(putValue(v, value))
    append(ops, transaction.right.ops)
  }
  const { collecting } = state
  const isUncommittedObsolete =
    collecting?.uncommitted !== undefined && collecting.uncommitted.version <= last
  return E.right({
    state: {
      ...state,
      stored: {
        ...state.stored,
        lastCommitted: last,
        firstCommitted: firstCommittedAfter(ops, state.stored.firstCommitted),
        accepted: undefined,
      },
      collecting: isUncommittedObsolete ? { ...collecting, uncommitted: undefined } : collecting,
    },
    log: { read: (v) => (v > oldLastCommitted && v <= last ? message.values.get(v) : log.read(v)) },
    effects: [{ _tag: 'Store', ops, durable: false, then: undefined }],
  })
}
