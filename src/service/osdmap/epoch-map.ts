/** Loads the osdmap epoch that a command requests, and caches command replies per map. */
import { expectDefined } from '#base/assert.ts'
import { memoize } from '#base/memo.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import { completeReply, longReply } from '../command/long-reply.ts'
import { failed } from '../command/reply.ts'
import type { Command, CommandReply, Context, Output } from '../contract.ts'
import { fullMapBytes, rebuildMap, type StoredMap, readStoredMap } from './version.ts'

/** Maximum number of cached replies per map. */
const CACHED_REPLIES_MAX = 8

const cachedReplies = memoize((_: OsdMap) => new Map<string, readonly [CommandReply, items: number]>())

/**
 * Returns the reply of `buildReply`, which must depend only on `map`. For a command without arguments, the reply is cached per map,
 * command prefix, format and `release`.
 */
export const cacheReplyPerMap = (
  map: OsdMap,
  command: Command,
  buildReply: () => Output,
  release = 0,
): Output => {
  if (command.fields.size > 0) return buildReply()
  const key = `${map.epoch} ${release} ${command.prefix} ${command.format}`
  return { key, work: cachedReply(cachedReplies(map), key, buildReply) }
}

/** Returns the cached reply, or builds and caches it. A cache hit yields as many work items as building the reply did. */
function* cachedReply(
  cache: ReturnType<typeof cachedReplies>,
  key: string,
  buildReply: () => Output,
): StoreWork<CommandReply> {
  const hit = cache.get(key)
  if (hit !== undefined) {
    yield hit[1]
    return hit[0]
  }
  const work = completeReply(buildReply())
  let [next, items] = [work.next(), 0]
  for (; next.done !== true; next = work.next()) {
    if (typeof next.value === 'number') items += next.value
    yield next.value
  }
  if (cache.size < CACHED_REPLIES_MAX) cache.set(key, [next.value, items])
  return next.value
}

type MapQuery = (map: OsdMap, bytes: () => Buffer) => Output

/**
 * Calls `run` with the map of epoch `requestedEpoch` (default: the newest) and a function that returns its bytes. For an old epoch
 * the call may happen in a later step, so `run` must not read the store.
 */
export const withMapOfEpoch = (
  context: Context,
  requestedEpoch: number | undefined,
  run: MapQuery,
): Output => {
  const { map } = context.services.osdmap
  const epoch = requestedEpoch ?? map.epoch
  if (epoch === map.epoch && epoch > 0)
    return run(map, () => expectDefined(fullMapBytes(context.store, epoch), `osdmap full_${epoch}`))
  const stored = readStoredMap(context.store, epoch)
  return stored === undefined
    ? failed(ERRNO.ENOENT, `there is no map for epoch ${epoch}`)
    : longReply(withOldMap(stored, map, run))
}

function* withOldMap(stored: StoredMap, newest: OsdMap, run: MapQuery): StoreWork<CommandReply> {
  const map = yield* rebuildMap(stored, newest)
  return yield* completeReply(
    run(map, () => (stored.incrementals.length === 0 ? stored.full : osdMapBytes(map))),
  )
}
