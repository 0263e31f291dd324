/**
 * The records in which a leader commits its timers for its successors. Ceph's programs neither read, sync nor scrub their prefix.
 *
 * Keys: monclave_timer/services and monclave_timer/scrub, in JSON.
 */
import type * as t from 'io-ts'
import { decodeJson } from '#base/decode-json.ts'
import { put } from '#ceph/store/transaction.ts'
import type { Turn } from '../core/turn.ts'

export const TIMER_PREFIX = 'monclave_timer'

interface TimerRecord<A> {
  readonly key: string
  readonly type: t.Type<A>
}

/** Returns undefined if the record is missing or has another release's format; its timers then start again. */
export const readTimerRecord = <A>({ state }: Turn, { key, type }: TimerRecord<A>): A | undefined => {
  const bytes = state.store.get(TIMER_PREFIX, key)
  if (bytes === undefined) return undefined
  return decodeJson(type, bytes)
}

/** Adds the record to the next proposal, without causing one. */
export const writeTimerRecord = <A>(turn: Turn<'commit'>, { key }: TimerRecord<A>, value: A): void => {
  const others = turn.state.extraOps.filter((op) => op.prefix !== TIMER_PREFIX || op.key !== key)
  turn.update({ extraOps: [...others, put(TIMER_PREFIX, key, Buffer.from(JSON.stringify(value)))] })
}
