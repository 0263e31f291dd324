/** The osdmap of the epoch that a command asks about. */
import { ForgetfulMap } from '../../base/forgetful-map.ts'
import { known } from '../../base/assert.ts'
import { osdMapBytes } from '../../map/osd-map/codec.ts'
import type { OsdMap } from '../../map/osd-map/osd-map.ts'
import type { StoreWork } from '../../store/long-range.ts'
import type { Command, CommandReply, Context } from '../contract.ts'
import { ERRNO } from '../errno.ts'
import { completed, longReply } from '../long-reply.ts'
import { failed } from '../reply.ts'
import { fullMapBytes, mapOf, type StoredMap, storedMap } from './version.ts'

/** Maximum number of cached replies per map. */
const KEPT_REPLIES_MAX = 8

const keptReplies = new ForgetfulMap<OsdMap, Map<string, CommandReply>>()

/** The reply that `make` builds from `map`; for a command without arguments it is cached per map, format and `release`. */
export const oncePerMap = (
  map: OsdMap,
  command: Command,
  make: () => CommandReply,
  release = 0,
): CommandReply => {
  if (command.fields.size > 0) return make()
  const kept = keptReplies.get(map) ?? new Map<string, CommandReply>()
  keptReplies.set(map, kept)
  const name = `${release} ${command.prefix} ${command.format}`
  const reply = kept.get(name) ?? make()
  if (kept.size < KEPT_REPLIES_MAX) kept.set(name, reply)
  return reply
}

type Run = (map: OsdMap, bytes: () => Buffer) => CommandReply

/**
 * Calls `run` with the map of epoch `asked` (default: the newest) and a function that returns its bytes. For an old epoch that may
 * be in a later step, so `run` must not read the store.
 */
export const withMapOfEpoch = (context: Context, asked: number | undefined, run: Run): CommandReply => {
  const { map } = context.committed.osdmap
  const epoch = asked ?? map.epoch
  if (epoch === map.epoch && epoch > 0)
    return run(map, () => known(fullMapBytes(context.store, epoch), `osdmap full_${epoch}`))
  const stored = storedMap(context.store, epoch)
  return stored === undefined
    ? failed(ERRNO.ENOENT, `there is no map for epoch ${epoch}`)
    : longReply(withOldMap(stored, map, run))
}

function* withOldMap(stored: StoredMap, newest: OsdMap, run: Run): StoreWork<CommandReply> {
  const map = yield* mapOf(stored, newest)
  return yield* completed(run(map, () => (stored.incrementals.length === 0 ? stored.full : osdMapBytes(map))))
}
