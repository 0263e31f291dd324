/** Describes the store, and the transactions that RocksDB has applied, for the trace of effects. */
import * as E from 'fp-ts/lib/Either.js'
import { decodeWhole } from '#ceph/codec/reader.ts'
import { decodeRememberedReplies } from '#ceph/codec/type/remembered-reply.ts'
import { combinedKey, u64Of } from '#ceph/store/key.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { loadPaxos, PAXOS_PREFIX, type PersistentState } from '#consensus/paxos/state.ts'
import { valueFingerprint } from '#consensus/paxos/trace.ts'
import { decodePaxosValue } from '#consensus/paxos/value.ts'
import type { TracedEffect, TracedNumbers, TracedStore, TracedValue } from '#consensus/trace/effect.ts'
import { REQUEST_PREFIX } from '#monitor/commit/reply-cache.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { SERVICE_ORDER, type ServiceName } from '#service/contract.ts'

/** A start shows this many values, because a process that is killed has no line for its last write. */
const START_VALUES_MAX = 8

const NUMBER_OF_KEY = new Map<string, keyof TracedNumbers>([
  [combinedKey(PAXOS_PREFIX, 'last_committed'), 'lastCommitted'],
  [combinedKey(PAXOS_PREFIX, 'accepted_pn'), 'acceptedPn'],
  [combinedKey(PAXOS_PREFIX, 'pending_pn'), 'pendingPn'],
  [combinedKey('monitor', 'election_epoch'), 'epoch'],
])

const SERVICES: ReadonlySet<string> = new Set(SERVICE_ORDER)

/** Shortens the identity of a write (request/once.ts) to 64 bits. */
export const writeId = (identity: bigint): string => BigInt.asUintN(64, identity).toString(36)

const tracedValue = (version: number, value: Buffer): TracedValue => {
  const transaction = decodePaxosValue(value)
  const ops = E.isRight(transaction) ? transaction.right.ops : []
  const replies = ops.flatMap((op) => {
    if (op.prefix !== REQUEST_PREFIX || op.type !== 'put') return []
    const decoded = decodeWhole(decodeRememberedReplies, op.value)
    return E.isRight(decoded) ? decoded.right : []
  })
  const writes = replies.map(({ id, code }) => ({ id: writeId(id), result: code }))
  const versions: Record<string, number> = {}
  for (const op of ops)
    if (op.type === 'put' && op.key === 'last_committed' && SERVICES.has(op.prefix))
      versions[op.prefix] = Number(u64Of(op.value))
  return { version, value: valueFingerprint(value), writes, versions }
}

const tracedNumbers = (
  { lastCommitted, acceptedPn, accepted }: PersistentState,
  epoch: number,
): TracedNumbers => ({
  lastCommitted: Number(lastCommitted),
  acceptedPn: Number(acceptedPn),
  pendingPn: Number(accepted?.pn ?? 0),
  epoch,
})

const serviceVersions = (versionOf: (name: ServiceName) => bigint): TracedStore['versions'] =>
  Object.fromEntries(SERVICE_ORDER.map((name) => [name, Number(versionOf(name))]))

export const storeAtStart = (store: StoreView): TracedStore => {
  const { stored } = loadPaxos(store)
  const values = Array.from(
    { length: START_VALUES_MAX },
    (_, at) => Number(stored.lastCommitted) + 1 - at,
  ).flatMap((version) => {
    const value = store.get(PAXOS_PREFIX, String(version))
    return value === undefined ? [] : [tracedValue(version, value)]
  })
  return {
    numbers: tracedNumbers(stored, Number(store.u64('monitor', 'election_epoch'))),
    values,
    versions: serviceVersions((name) => store.u64(name, 'last_committed')),
  }
}

/** Reads nothing from the disk. Pre: the monitor is not a leader that writes a commit, whose store is ahead of its state. */
export const storeAtCheckpoint = ({ paxos: { stored }, election, services }: MonitorState): TracedStore => ({
  numbers: tracedNumbers(stored, election.storedEpoch),
  values:
    stored.accepted === undefined
      ? []
      : [tracedValue(Number(stored.lastCommitted) + 1, stored.accepted.value)],
  versions: serviceVersions((name) => services[name].lastCommitted),
})

/** Undefined if the transaction changes neither Paxos's keys nor the election's. */
export const tracedWrite = (ops: readonly Op[]): TracedEffect | undefined => {
  const emptiedAt = ops.findLastIndex(
    ({ type, prefix, key }) => type === 'eraseRange' && prefix === PAXOS_PREFIX && key === '',
  )
  const numbers: Partial<Record<keyof TracedNumbers, number>> = {}
  const versions = new Map<number, Buffer | undefined>()
  for (const op of ops.slice(emptiedAt + 1)) {
    if (op.type !== 'put' && op.type !== 'erase') continue
    const name = NUMBER_OF_KEY.get(combinedKey(op.prefix, op.key))
    const value = op.type === 'put' ? op.value : undefined
    if (name !== undefined) numbers[name] = Number(u64Of(value))
    else if (op.prefix === PAXOS_PREFIX && /^\d+$/.test(op.key)) versions.set(Number(op.key), value)
  }
  if (emptiedAt < 0 && versions.size + Object.keys(numbers).length === 0) return undefined
  return {
    action: 'Write',
    empties: emptiedAt >= 0,
    numbers,
    values: [...versions].flatMap(([version, value]) => (value ? [tracedValue(version, value)] : [])),
    erased: [...versions].flatMap(([version, value]) => (value ? [] : [version])),
  }
}
