/** Reads and prints the config-key entries of the store. */
import type { Json } from '#base/json.ts'
import type { Work } from '#base/work.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { joinOutput } from '../command/long-reply.ts'
import { failed, structuredChunks } from '../command/reply.ts'
import type { CommandReply, Command } from '../contract.ts'
import { KV_PREFIX } from './state.ts'

/** The error for a `config-key set` or `rm` without the `key` argument; an empty key is valid. */
export const MISSING_KEY_ERROR = failed(ERRNO.EINVAL, 'must specify a key')

/**
 * The maximum size of the stored keys and values in one reply. JSON escaping may double the size, and a client with 64 MiB of unread data
 * loses its connection. Ceph has no such limit.
 */
export const REPLY_BYTES_MAX = 30 << 20
/** The overhead counted for each entry, because a hundred thousand small keys take a second to read. */
const BYTES_PER_KEY = 256

/** Iterates over the entries whose keys start with `prefix`, in byte order, beginning at the key `from`. */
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

/** The size of an entry, as it counts towards REPLY_BYTES_MAX. */
export const replyBytesOf = (key: string, value: Buffer): number => BYTES_PER_KEY + key.length + value.length

/** Formats the output of config-key listings: indented JSON if no format was requested. Every format ends with exactly one newline. */
export const listOutput = (command: Command, value: Json): Work<CommandReply> =>
  joinOutput(
    command,
    withoutEmptyLine(structuredChunks(command, value)),
    /^(json|xml)$/.test(command.format) ? '\n' : '',
  )

/** Indented XML and HTML end with an empty line, which is a separate chunk; this drops that chunk. */
function* withoutEmptyLine(chunks: Iterable<string>): Generator<string> {
  let last = ''
  for (const chunk of chunks) {
    if (chunk !== '\n' || !last.endsWith('\n')) yield chunk
    last = chunk
  }
}
