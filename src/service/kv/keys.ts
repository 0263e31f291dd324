/** The config-key entries in the store. */
import type { StoreView } from '../../store/view.ts'
import type { CommandReply, Command } from '../contract.ts'
import { ERRNO } from '../errno.ts'
import { outputOf } from '../long-reply.ts'
import { failed, structuredPieces } from '../reply.ts'
import { KV_PREFIX } from './state.ts'
import type { Json } from '../../base/json.ts'
import type { Work } from '../../base/work.ts'

/** The error for a change without a key; an empty key is valid. */
export const NO_KEY: CommandReply = failed(ERRNO.EINVAL, 'must specify a key')

/**
 * The maximum size of the stored keys and values in one reply. Printed as JSON a text may be twice as long, and a client
 * that is 64 MiB behind in reading loses its connection. Ceph has no such limit.
 */
export const ANSWER_BYTES_MAX = 30 << 20
/** Added to the size of every key and value: a hundred thousand small keys take a second to read. */
const BYTES_PER_KEY = 256

/** Keys that start with `prefix`, and their values, in byte order, beginning at the key `from`. */
export function* keysFrom(
  store: StoreView,
  prefix: string,
  from = prefix,
): Generator<readonly [key: string, value: Buffer]> {
  for (const entry of store.range(KV_PREFIX, from)) {
    if (!entry[0].startsWith(prefix)) return
    yield entry
  }
}

/** The size of an entry, as it counts towards ANSWER_BYTES_MAX. */
export const answerBytesOf = (key: string, value: Buffer): number => BYTES_PER_KEY + key.length + value.length

/** All keys that start with `prefix`, and their values. Undefined when they exceed ANSWER_BYTES_MAX; reading stops there. */
export const answerFrom = (store: StoreView, prefix: string): ReadonlyMap<string, Buffer> | undefined => {
  const answer = new Map<string, Buffer>()
  let bytes = 0
  for (const [key, value] of keysFrom(store, prefix)) {
    bytes += answerBytesOf(key, value)
    if (bytes > ANSWER_BYTES_MAX) return undefined
    answer.set(key, value)
  }
  return answer
}

/** Output of config-key's lists: indented JSON when no format was requested, and one newline at the end of every form. */
export const listOutput = (command: Command, value: Json): Work<CommandReply> =>
  outputOf(
    command,
    withoutEmptyLine(structuredPieces(command, value)),
    /^(json|xml)$/.test(command.format) ? '\n' : '',
  )

/** Indented XML and HTML end with an empty line, which is a separate chunk; this drops that chunk. */
function* withoutEmptyLine(pieces: Iterable<string>): Generator<string> {
  let last = ''
  for (const piece of pieces) {
    if (piece !== '\n' || !last.endsWith('\n')) yield piece
    last = piece
  }
}
