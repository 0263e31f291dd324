/** The config-key entries in the store. */
import type { StoreView } from '../../store/view.ts'
import type { CommandReply, Command } from '../contract.ts'
import { ERRNO } from '../errno.ts'
import { longReply, secretOutput } from '../long-reply.ts'
import { failed } from '../reply.ts'
import { KV_PREFIX } from './state.ts'
import type { Json } from '../../base/json.ts'

/** The error for a change without a key; an empty key is valid. */
export const NO_KEY: CommandReply = failed(ERRNO.EINVAL, 'must specify a key')

/**
 * The maximum size of the stored keys and values in one answer. Printed as JSON a text may be twice as long, and a client
 * that is 64 MiB behind in reading loses its connection. Ceph has no such limit.
 */
export const ANSWER_BYTES_MAX = 30 << 20
/** Added to the size of every key and value: a hundred thousand small keys take a second to read. */
const BYTES_PER_KEY = 256

/** Keys that start with `prefix`, and their values, in byte order. */
export function* keysFrom(
  store: StoreView,
  prefix: string,
): Generator<readonly [key: string, value: Buffer]> {
  for (const entry of store.range(KV_PREFIX, prefix)) {
    if (!entry[0].startsWith(prefix)) return
    yield entry
  }
}

/**
 * The result of `show` for every key that starts with `prefix`; the values themselves are not kept in memory. Undefined
 * when the keys and values exceed ANSWER_BYTES_MAX; reading stops there.
 */
export const answerFrom = <A>(
  store: StoreView,
  prefix: string,
  show: (value: Buffer) => A,
): ReadonlyMap<string, A> | undefined => {
  const answer = new Map<string, A>()
  let bytes = 0
  for (const [key, value] of keysFrom(store, prefix)) {
    bytes += BYTES_PER_KEY + key.length + value.length
    if (bytes > ANSWER_BYTES_MAX) return undefined
    answer.set(key, show(value))
  }
  return answer
}

/**
 * Output of config-key's lists: indented JSON when no format was requested, and a newline also after the compact form. `count` keys
 * and their values, if shown, have `bytes`.
 */
export const listOutput = (command: Command, value: Json, count: number, bytes: number): CommandReply =>
  longReply(
    secretOutput(command, value, { count, bytes, end: /^(json|xml)$/.test(command.format) ? '\n' : '' }),
  )
