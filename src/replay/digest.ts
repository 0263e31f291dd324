/**
 * What a step has led to, as four hashes of 32 bits. They are computed after every step of a monitor that records, so their cost
 * does not grow with the state, and they depend on no secret: a replay has only stand-ins. Text and bytes that may hold one count
 * by their length. Log lines do not count.
 */
import { isMap } from '../base/shared-map.ts'
import { crc32c } from '../codec/crc32c.ts'
import type { EntityAddr } from '../codec/type/entity-addr.ts'
import type { MonitorEffect } from '../monitor/effect.ts'
import type { MonitorState } from '../monitor/state.ts'
import type { Op } from '../store/transaction.ts'

export const PARTS = ['state', 'writes', 'messages', 'timers'] as const
export type Part = (typeof PARTS)[number]
export type Digest = Readonly<Record<Part, number>>

type Fact = string | number | bigint

/** Folds over the part of the state that is hashed at every step. All of it is compared where a file of a recording begins. */
export const foldFacts = <A>(
  state: MonitorState,
  first: A,
  add: (all: A, fact: Fact, name: string) => A,
): A => {
  const { election, paxos, lease } = state
  let all = add(first, state.phase, 'phase')
  all = add(all, state.rank, 'rank')
  all = add(all, election.mode, 'election')
  all = add(all, election.epoch, 'epoch')
  all = add(all, paxos.mode, 'paxos')
  all = add(all, paxos.stored.firstCommitted, 'firstCommitted')
  all = add(all, paxos.stored.lastCommitted, 'lastCommitted')
  all = add(all, paxos.stored.acceptedPn, 'acceptedPn')
  all = add(all, lease.rule, 'leaseRule')
  all = add(all, paxos.leaseExpireMs, 'leaseExpireMs')
  all = add(all, lease.readUntilMs, 'readUntilMs')
  all = add(all, state.dirty.size, 'changedServices')
  all = add(all, state.sessions.size, 'sessions')
  all = add(all, state.waiters.size, 'waiting')
  return add(all, state.routed.size, 'forwarded')
}

/** One round of FNV-1a on a word, with a shift that lets high bits reach low ones. */
export const mixed = (hash: number, word: number): number => {
  const product = Math.imul(hash ^ word, 0x0100_0193)
  return product ^ (product >>> 15)
}

// Converting a bigint with `Number` takes several times as long.
const scratch = new DataView(new ArrayBuffer(8))

const withScratch = (hash: number): number =>
  mixed(mixed(hash, scratch.getInt32(0, true)), scratch.getInt32(4, true))

const withBigint = (hash: number, n: bigint): number => {
  scratch.setBigUint64(0, n, true)
  return withScratch(hash)
}

const withNumber = (hash: number, n: number): number => {
  // Not a number has several encodings.
  if ((n | 0) === n || Number.isNaN(n)) return mixed(hash, n | 0)
  scratch.setFloat64(0, n, true)
  return withScratch(hash)
}

const withText = (hash: number, text: string): number => {
  let next = hash
  for (let i = 0; i < text.length; i++) next = (Math.imul(next, 31) + text.charCodeAt(i)) | 0
  return mixed(next, text.length)
}

/** Hashes of names in the code, of which there are a few hundred. */
const names = new Map<string, number>()

const withName = (hash: number, name: string): number => {
  let own = names.get(name)
  if (own === undefined) names.set(name, (own = withText(0, name)))
  return mixed(hash, own)
}

const withFact = (hash: number, fact: Fact): number =>
  typeof fact === 'number'
    ? withNumber(hash, fact)
    : typeof fact === 'string'
      ? withName(hash, fact)
      : withBigint(hash, fact)

/** Numbers by their value, also in objects `depth` levels down; everything else by its size. */
const withFields = (hash: number, fields: object, depth: number): number => {
  let next = hash
  for (const name in fields) {
    // Any object may be read by the names of its fields.
    const value = (fields as Readonly<Record<string, unknown>>)[name]
    if (typeof value === 'number') next = withNumber(next, value)
    else if (typeof value === 'bigint') next = withBigint(next, value)
    else if (typeof value === 'string') next = mixed(next, value.length)
    else if (typeof value !== 'object' || value === null) next = mixed(next, value === true ? 1 : 0)
    else if (value instanceof Uint8Array) next = mixed(next, value.length)
    else if (Array.isArray(value)) next = mixed(next, value.length)
    else if (isMap(value) || value instanceof Set) next = mixed(next, value.size)
    else if (depth > 0) next = withFields(next, value, depth - 1)
  }
  return next
}

/** Prefixes of the store whose values hold no secret, and nothing that is computed from one. */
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

const withOp = (hash: number, op: Op): number => {
  const next = withText(withText(hash, op.prefix), op.key)
  if (op.type !== 'put') return withText(next, op.type === 'erase' ? '' : op.endKey)
  const { prefix, value } = op
  if (prefix === 'paxos' && value.length === 8) return mixed(next, value.readInt32LE())
  return mixed(next, PUBLIC_PREFIXES.has(prefix) ? crc32c(0, value) : value.length)
}

const withAddr = (hash: number, { sockaddr }: EntityAddr): number => {
  let next = hash
  for (let i = 0; i < sockaddr.length; i++) next = (Math.imul(next, 31) + (sockaddr[i] ?? 0)) | 0
  return next
}

type Sending = Extract<MonitorEffect, { readonly message: unknown }>

const withMessage = (hash: number, effect: Sending): number => {
  const { message, tid } = effect
  const to = effect._tag === 'Send' ? effect.connection : effect.addrs.reduce(withAddr, 0)
  const next = withName(withBigint(mixed(hash, to), tid), message._tag)
  // The length of a dump of `config-key` depends on the characters of its values.
  return message._tag === 'MMonCommandAck' && message.cmd[0]?.includes('config-key dump') === true
    ? mixed(next, message.result)
    : withFields(next, message, 1)
}

/** The hash that an effect counts in; undefined for one that does not count. */
export const partOf = ({ _tag: tag }: MonitorEffect): Exclude<Part, 'state'> | undefined => {
  if (tag === 'Log' || tag === 'Trace' || tag === 'ReadAhead') return undefined
  if (tag === 'Write') return 'writes'
  return tag === 'StartTimer' || tag === 'StopTimer' ? 'timers' : 'messages'
}

const withEffect = (hash: number, effect: MonitorEffect): number => {
  switch (effect._tag) {
    case 'Send':
    case 'SendToMon':
      return withMessage(hash, effect)
    case 'Write':
      return effect.transaction.ops.reduce(withOp, mixed(hash, effect.durable ? 2 : 1))
    case 'StartTimer':
      return withNumber(withName(hash, effect.timer), effect.ms)
    case 'StopTimer':
      return withName(hash, effect.timer)
    case 'AuthReplyReady':
      return withFields(withName(hash, effect.reply._tag), effect.reply, 0)
    default:
      return withFields(withName(hash, effect._tag), effect, 0)
  }
}

export const digestOf = (state: MonitorState, effects: readonly MonitorEffect[]): Digest => {
  let [writes, messages, timers] = [0, 0, 0]
  for (const effect of effects) {
    const part = partOf(effect)
    if (part === 'messages') messages = withEffect(messages, effect)
    else if (part === 'timers') timers = withEffect(timers, effect)
    else if (part === 'writes') writes = withEffect(writes, effect)
  }
  return { state: foldFacts(state, 0, withFact), writes, messages, timers }
}
