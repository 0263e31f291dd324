/**
 * What a step has led to, as four hashes of 32 bits. They are computed after every step of a monitor that records, so their cost
 * does not grow with the state, and they depend on no secret: a replay has only stand-ins. Text and bytes that may hold one count
 * by their length. Log lines do not count.
 */
import { crc32c } from '../codec/crc32c.ts'
import type { EntityAddr } from '../codec/type/entity-addr.ts'
import type { MonitorEffect } from '../monitor/effect.ts'
import type { MonitorState } from '../monitor/state.ts'
import type { Op } from '../store/transaction.ts'

export const PARTS = ['state', 'writes', 'messages', 'timers'] as const
export type Part = (typeof PARTS)[number]
export type Digest = Readonly<Record<Part, number>>

type Fact = string | number | bigint

/** The part of the state that is hashed at every step. All of it is compared where a file of a recording begins. */
export const factsOf = (state: MonitorState): Readonly<Record<string, Fact>> => {
  const { election, paxos, lease } = state
  return {
    phase: state.phase,
    rank: state.rank,
    election: election.mode,
    epoch: election.epoch,
    paxos: paxos.mode,
    firstCommitted: paxos.stored.firstCommitted,
    lastCommitted: paxos.stored.lastCommitted,
    acceptedPn: paxos.stored.acceptedPn,
    leaseRule: lease.rule,
    leaseExpireMs: paxos.leaseExpireMs,
    readUntilMs: lease.readUntilMs,
    changedServices: state.dirty.size,
    sessions: state.sessions.size,
    waiting: state.waiters.size,
    forwarded: state.routed.size,
  }
}

/** One round of FNV-1a on a word, with a shift that lets high bits reach low ones. */
export const mixed = (hash: number, word: number): number => {
  const product = Math.imul(hash ^ word, 0x0100_0193)
  return product ^ (product >>> 15)
}

const WORD = 2 ** 32

/** Fractions count to a thousandth. */
const withNumber = (hash: number, n: number): number =>
  (n | 0) === n ? mixed(hash, n) : mixed(mixed(hash, (n * 1000) | 0), (n / WORD) | 0)

const withText = (hash: number, text: string): number => {
  let next = hash
  for (let i = 0; i < text.length; i++) next = Math.imul(next, 31) + text.charCodeAt(i)
  return mixed(next, text.length)
}

const withFact = (hash: number, fact: Fact): number =>
  typeof fact === 'string' ? withText(hash, fact) : withNumber(hash, Number(fact))

/** Numbers by their value, also in objects `depth` levels down; everything else by its size. */
const withFields = (hash: number, fields: object, depth: number): number => {
  let next = hash
  for (const value of Object.values<unknown>(fields as Readonly<Record<string, unknown>>))
    if (typeof value === 'string') next = mixed(next, value.length)
    else if (typeof value !== 'object') next = withNumber(next, Number(value))
    else if (value === null) next = mixed(next, 0)
    else if (value instanceof Uint8Array || Array.isArray(value)) next = mixed(next, value.length)
    else if ('size' in value) next = mixed(next, Number(value.size))
    else if (depth > 0) next = withFields(next, value, depth - 1)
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

const withAddr = (hash: number, { sockaddr }: EntityAddr): number => crc32c(hash >>> 0, sockaddr)

type Sending = Extract<MonitorEffect, { readonly message: unknown }>

const withMessage = (hash: number, effect: Sending): number => {
  const { message, tid } = effect
  const to = effect._tag === 'Send' ? effect.connection : effect.addrs.reduce(withAddr, 0)
  const next = withText(withNumber(mixed(hash, to), Number(tid)), message._tag)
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
      return withNumber(withText(hash, effect.timer), effect.ms)
    case 'StopTimer':
      return withText(hash, effect.timer)
    case 'AuthReplyReady':
      return withFields(withText(hash, effect.reply._tag), effect.reply, 0)
    default:
      return withFields(withText(hash, effect._tag), effect, 0)
  }
}

export const digestOf = (state: MonitorState, effects: readonly MonitorEffect[]): Digest => {
  const digest = {
    state: Object.values(factsOf(state)).reduce(withFact, 0),
    writes: 0,
    messages: 0,
    timers: 0,
  }
  for (const effect of effects) {
    const part = partOf(effect)
    if (part !== undefined) digest[part] = withEffect(digest[part], effect)
  }
  return digest
}
