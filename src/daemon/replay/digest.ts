/**
 * Summarizes the result of a step as four 32-bit hashes. They are computed after every recorded step, so their cost must not grow with the
 * state. They must not depend on secrets either, because a replay has only redacted values: of text and bytes that may hold a secret, only
 * the length is hashed. Log lines are not hashed.
 */
import { isMap } from '#base/shared-map.ts'
import { crc32c } from '#ceph/codec/crc32c.ts'
import type { EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import type { MMonCommandAck } from '#ceph/message/mon-command.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'

export const DIGEST_PARTS = ['state', 'writes', 'messages', 'timers'] as const
export type DigestPart = (typeof DIGEST_PARTS)[number]
export type Digest = Readonly<Record<DigestPart, number>>

type StateField = string | number | bigint

type Fold = <A>(state: MonitorState, first: A, add: (all: A, fact: StateField, name: string) => A) => A

const foldRole: Fold = ({ phase, rank, election }, first, add) => {
  let all = add(first, phase, 'phase')
  all = add(all, rank, 'rank')
  all = add(all, election.mode, 'election')
  return add(all, election.epoch, 'epoch')
}

const foldPaxos: Fold = ({ paxos, lease }, first, add) => {
  let all = add(first, paxos.mode, 'paxos')
  all = add(all, paxos.stored.firstCommitted, 'firstCommitted')
  all = add(all, paxos.stored.lastCommitted, 'lastCommitted')
  all = add(all, paxos.stored.acceptedPn, 'acceptedPn')
  all = add(all, lease.rule, 'leaseRule')
  all = add(all, paxos.leaseExpireMs, 'leaseExpireMs')
  return add(all, lease.readUntilMs, 'readUntilMs')
}

const foldCounts: Fold = ({ dirty, sessions, waiters, routed }, first, add) => {
  let all = add(first, dirty.size, 'changedServices')
  all = add(all, sessions.size, 'sessions')
  all = add(all, waiters.size, 'waiting')
  return add(all, routed.size, 'forwarded')
}

/** Folds over the part of the state that is hashed at every step. The whole state is compared only at the start of each recording file. */
export const foldStateFields: Fold = (state, first, add) =>
  foldCounts(state, foldPaxos(state, foldRole(state, first, add), add), add)

/** One round of FNV-1a on a word, with a shift that lets high bits reach low ones. */
export const mixWord = (hash: number, word: number): number => {
  const product = Math.imul(hash ^ word, 0x0100_0193)
  return product ^ (product >>> 15)
}

// A scratch buffer for splitting a 64-bit value into words. Converting a bigint with `Number` takes several times as long.
const scratch = new DataView(new ArrayBuffer(8))

const mixScratch = (hash: number): number =>
  mixWord(mixWord(hash, scratch.getInt32(0, true)), scratch.getInt32(4, true))

const mixBigint = (hash: number, n: bigint): number => {
  scratch.setBigUint64(0, n, true)
  return mixScratch(hash)
}

const mixNumber = (hash: number, n: number): number => {
  // NaN is hashed as 0, because it has several bit patterns.
  if ((n | 0) === n || Number.isNaN(n)) return mixWord(hash, n | 0)
  scratch.setFloat64(0, n, true)
  return mixScratch(hash)
}

const mixText = (hash: number, text: string): number => {
  let next = hash
  for (let i = 0; i < text.length; i++) next = (Math.imul(next, 31) + text.charCodeAt(i)) | 0
  return mixWord(next, text.length)
}

/** Cached hashes of string constants, such as tags, modes and timer names. There are only a few hundred. */
const nameHashes = new Map<string, number>()

const mixName = (hash: number, name: string): number => {
  let nameHash = nameHashes.get(name)
  if (nameHash === undefined) nameHashes.set(name, (nameHash = mixText(0, name)))
  return mixWord(hash, nameHash)
}

const mixStateField = (hash: number, value: StateField): number =>
  typeof value === 'number'
    ? mixNumber(hash, value)
    : typeof value === 'string'
      ? mixName(hash, value)
      : mixBigint(hash, value)

/** Hashes an object's fields: numbers by value, nested objects down to `depth` levels, and everything else by size. */
const mixFields = (hash: number, fields: object, depth: number): number => {
  let next = hash
  for (const name in fields) {
    // The cast is safe: any object can be indexed by the names of its fields.
    const value = (fields as Readonly<Record<string, unknown>>)[name]
    if (typeof value === 'number') next = mixNumber(next, value)
    else if (typeof value === 'bigint') next = mixBigint(next, value)
    else if (typeof value === 'string') next = mixWord(next, value.length)
    else if (typeof value !== 'object' || value === null) next = mixWord(next, value === true ? 1 : 0)
    else if (value instanceof Uint8Array) next = mixWord(next, value.length)
    else if (Array.isArray(value)) next = mixWord(next, value.length)
    else if (isMap(value) || value instanceof Set) next = mixWord(next, value.size)
    else if (depth > 0) next = mixFields(next, value, depth - 1)
  }
  return next
}

/** Store prefixes whose values hold no secret, and nothing that is computed from one. */
const PUBLIC_PREFIXES: ReadonlySet<string> = new Set([
  'health',
  'mdsmap',
  'mgr',
  'mgrstat',
  'monitor',
  'monmap',
  'osd_pg_creating',
  'osd_snap',
  'osdmap',
])

const mixOp = (hash: number, op: Op): number => {
  const next = mixText(mixText(hash, op.prefix), op.key)
  if (op.type !== 'put') return mixText(next, op.type === 'erase' ? '' : op.endKey)
  const { prefix, value } = op
  if (prefix === 'paxos' && value.length === 8) return mixWord(next, value.readInt32LE())
  return mixWord(next, PUBLIC_PREFIXES.has(prefix) ? crc32c(0, value) : value.length)
}

const mixAddr = (hash: number, { sockaddr }: EntityAddr): number => {
  let next = hash
  for (let i = 0; i < sockaddr.length; i++) next = (Math.imul(next, 31) + (sockaddr[i] ?? 0)) | 0
  return next
}

type SendEffect = Extract<MonitorEffect, { readonly message: unknown }>

const mixMessage = (hash: number, to: number, { message, tid }: SendEffect): number => {
  const next = mixName(mixBigint(mixWord(hash, to), tid), message._tag)
  return message._tag === 'MMonCommandAck' && isConfigKeyDump(message)
    ? mixWord(next, message.result)
    : mixFields(next, message, 1)
}

/** Whether this is the reply to `config-key dump`, whose length depends on the characters of secret values and so cannot be hashed. */
const isConfigKeyDump = ({ data, cmd }: MMonCommandAck): boolean =>
  data.length > 0 && cmd[0]?.includes('config-key dump') === true

/** Whether effects with this tag are included in the digest. */
export const isHashed = (tag: MonitorEffect['_tag']): boolean =>
  tag !== 'Log' && tag !== 'Trace' && tag !== 'ReadAhead' && tag !== 'Yield' && tag !== 'StartJob'

export const stateHashOf = (state: MonitorState): number => foldStateFields(state, 0, mixStateField)

/** Computes `stateHashOf` for successive states. Most steps change few parts, and reading the other parts would cause CPU cache misses. */
export class StateHasher {
  private last: MonitorState | undefined
  /** The hash after each of the three folds. */
  private role = 0
  private paxos = 0
  private all = 0

  next(state: MonitorState): number {
    const { last } = this
    this.last = state
    let isSame = last?.election === state.election && last.phase === state.phase && last.rank === state.rank
    if (!isSame) this.role = foldRole(state, 0, mixStateField)
    isSame &&= last?.paxos === state.paxos && last.lease === state.lease
    if (!isSame) this.paxos = foldPaxos(state, this.role, mixStateField)
    isSame &&=
      last?.dirty === state.dirty &&
      last.sessions === state.sessions &&
      last.waiters === state.waiters &&
      last.routed === state.routed
    if (!isSame) this.all = foldCounts(state, this.paxos, mixStateField)
    return this.all
  }
}

/** Computes a step's digest. `state` is the `stateHashOf` of the state after the step. */
export const computeDigest = (state: number, effects: readonly MonitorEffect[]): Digest => {
  let writes = 0
  let messages = 0
  let timers = 0
  for (const effect of effects) {
    // The tag is read once: with so many kinds of effects, each property access is a slow, megamorphic lookup.
    const { _tag: tag } = effect
    if (!isHashed(tag)) continue
    if (tag === 'Send') messages = mixMessage(messages, effect.connection, effect)
    else if (tag === 'SendToMon') messages = mixMessage(messages, effect.addrs.reduce(mixAddr, 0), effect)
    else if (tag === 'Write')
      writes = effect.transaction.ops.reduce(mixOp, mixWord(writes, effect.durable ? 2 : 1))
    else if (tag === 'StartTimer') timers = mixNumber(mixName(timers, effect.timer), effect.ms)
    else if (tag === 'StopTimer') timers = mixName(timers, effect.timer)
    else if (tag === 'AuthReplyReady')
      messages = mixFields(mixName(messages, effect.reply._tag), effect.reply, 0)
    else messages = mixFields(mixName(messages, tag), effect, 0)
  }
  return { state, writes, messages, timers }
}
