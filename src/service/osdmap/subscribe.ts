/**
 * Builds the messages that deliver osdmaps to subscribers.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::check_osdmap_sub, send_incremental, build_incremental.
 */
import { expectDefined } from '#base/assert.ts'
import { memoize } from '#base/memo.ts'
import { itemsInBytes } from '#base/work.ts'
import { needsPreNautilusMaps } from '#ceph/codec/type/feature.ts'
import { missingMapFeatures } from '#ceph/map/osd-map/map-encoding.ts'
import { oldOsdMapBytes } from '#ceph/map/osd-map/old-codec.ts'
import { type OsdMap, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import type { MOSDMap } from '#ceph/message/osd-map.ts'
import type { Session, Subscription, SubscriptionReply, Context } from '../contract.ts'
import { reencodeFullMap, reencodeIncremental } from './reduced-map.ts'
import { areMapsWithheld } from './restored.ts'
import type { OsdmapState } from './state.ts'
import { fullMapBytes, incrementalMapBytes, readStoredMap } from './version.ts'

/** Serves a subscription to `osdmap` with the maps from epoch `start` on, or with the newest full map if `start` is 0. */
export const subscribeOsdmap = (
  context: Context,
  session: Session,
  { start, onetime }: Subscription,
): SubscriptionReply | undefined => {
  const { features } = session
  const { lastCommitted, map } = context.services.osdmap
  if (lastCommitted === 0n || start > lastCommitted) return undefined
  if (areMapsWithheld(context, session)) return undefined
  // Pre-Nautilus clients may skip epochs, so they get the newest full map. Ceph re-encodes incrementals for them, which saves little.
  if (needsPreNautilusMaps(features)) {
    const fulls = new Map([[map.epoch, oldOsdMapBytes(map)]])
    return { messages: [mapMessage(context, { fulls })], next: lastCommitted + 1n }
  }
  const missingFeatures = missingMapFeatures(map.requireOsdRelease, features)
  const requested = { start: Number(start), splitEpoch: splitEpochFor(map, session, start) }
  const { messages, last, bytes } = getCachedMaps({ context, missingFeatures }, requested)
  // A one-time subscriber subscribes again for the following epochs. Source: ceph OSD::handle_osd_map, Objecter::handle_osd_map.
  return {
    messages,
    next: BigInt(last) + 1n,
    items: itemsInBytes(bytes),
    isPartial: !onetime && last < lastCommitted,
  }
}

interface MapRequest {
  readonly start: number
  /** The epoch after which the reply is split into a second message (see `splitEpochFor`); 0 for no split. */
  readonly splitEpoch: number
}

/**
 * Returns the epoch at which the first message to a booting OSD must end; 0 if there is no such epoch.
 *
 * A booting OSD looks only at the last map of a message. If it was marked up and down again within one message, it would
 * wait forever. So its first message ends at the epoch in which it came up; the second shows that it is down, and it boots again.
 * The second is always sent: an OSD that already has the maps of the first drops it and requests nothing (OSD::handle_osd_map).
 *
 * Differs (safe): If an OSD is marked down before it has learned that it is up, it boots again. With Ceph's monitors it may stay
 * `booting` until it is restarted.
 * Source: ceph src/osd/OSD.cc OSD::_committed_osd_maps.
 */
const splitEpochFor = (map: OsdMap, { sender }: Session, start: bigint): number => {
  if (sender.kind !== 'osd' || start === 0n || osdIsUp(map, sender.id)) return 0
  const upFrom = map.osds[sender.id]?.info.upFrom ?? 0
  return upFrom >= start ? upFrom : 0
}

/** The context for reading maps for one peer. `missingFeatures` has the stored encoding's feature bits that the peer lacks. */
interface MapSource {
  readonly context: Context
  readonly missingFeatures: bigint
}

/** Limits on the number and total bytes of the replies cached for one epoch. The newest reply is kept whatever its size. */
const CACHED_REPLIES_MAX = 256
const CACHED_BYTES_MAX = 32 << 20

interface MapsReply {
  readonly messages: readonly MOSDMap[]
  readonly bytes: number
  /** The newest epoch in `messages`. */
  readonly last: number
}

/** Cached replies by request, the least recently used first. */
const replyCache = memoize(
  (_: OsdmapState) => ({ replies: new Map<string, MapsReply>(), bytes: 0 }),
  'inputs',
)

const totalMapBytes = (messages: readonly MOSDMap[]): number =>
  messages
    .flatMap(({ fulls, incrementals }) => [...fulls.values(), ...incrementals.values()])
    .reduce((sum, { length }) => sum + length, 0)

// Returns the messages for a request, from the cache if possible. After a commit or a power failure, thousands of subscribers need the
// same maps, so they share one message, which is encoded once.
const getCachedMaps = (source: MapSource, mapRequest: MapRequest): MapsReply => {
  const cache = replyCache(source.context.services.osdmap)
  const { replies } = cache
  const cacheKey = `${mapRequest.start} ${mapRequest.splitEpoch} ${source.missingFeatures}`
  let reply = replies.get(cacheKey)
  if (reply === undefined) {
    const messages = mapRequest.start === 0 ? [latestFullMessage(source)] : mapsFrom(source, mapRequest)
    const epochs = messages.flatMap(({ fulls, incrementals }) => [...fulls.keys(), ...incrementals.keys()])
    reply = { messages, bytes: totalMapBytes(messages), last: epochs.reduce((a, b) => Math.max(a, b)) }
    cache.bytes += reply.bytes
  }
  replies.delete(cacheKey)
  for (const [oldest, { bytes }] of replies) {
    if (replies.size < CACHED_REPLIES_MAX && cache.bytes <= CACHED_BYTES_MAX) break
    replies.delete(oldest)
    cache.bytes -= bytes
  }
  replies.set(cacheKey, reply)
  return reply
}

const mapMessage = (context: Context, maps: Partial<Pick<MOSDMap, 'fulls' | 'incrementals'>>): MOSDMap => {
  const { firstCommitted, lastCommitted } = context.services.osdmap
  return {
    _tag: 'MOSDMap',
    fsid: context.fsid,
    incrementals: new Map(),
    fulls: new Map(),
    oldest: Number(firstCommitted),
    newest: Number(lastCommitted),
    ...maps,
  }
}

const readFullMap = ({ context, missingFeatures }: MapSource, epoch: number): Buffer => {
  const { map } = context.services.osdmap
  return reencodeFullMap(
    expectDefined(fullMapBytes(context.store, epoch, map), `osdmap full_${epoch}`),
    missingFeatures,
    map,
  )
}

const readIncremental = ({ context, missingFeatures }: MapSource, epoch: number): Buffer | undefined => {
  const bytes = incrementalMapBytes(context.store, epoch)
  return bytes && reencodeIncremental(bytes, missingFeatures)
}

const latestFullMessage = (source: MapSource): MOSDMap => {
  const epoch = Number(source.context.services.osdmap.lastCommitted)
  return mapMessage(source.context, { fulls: new Map([[epoch, readFullMap(source, epoch)]]) })
}

/**
 * Builds one message of at most osd_map_message_max incrementals from `start` on, and a second if the first ends at `splitEpoch`.
 * If `start` is already trimmed, the oldest full map is sent before them.
 */
const mapsFrom = (source: MapSource, { start, splitEpoch }: MapRequest): readonly MOSDMap[] => {
  const { context } = source
  const first = Number(context.services.osdmap.firstCommitted)
  const last = Number(context.services.osdmap.lastCommitted)
  const mapsPerMessage = Math.max(1, context.options.int('osd_map_message_max'))
  const messages: MOSDMap[] = []
  let epoch = start
  if (epoch < first) {
    messages.push(mapMessage(context, { fulls: new Map([[first, readFullMap(source, first)]]) }))
    epoch = first + 1
  }
  while (epoch <= last) {
    const end = Math.min(epoch + mapsPerMessage - 1, splitEpoch >= epoch ? splitEpoch : last)
    const message = incrementalMessage(source, epoch, end)
    messages.push(message)
    epoch += message.incrementals.size + message.fulls.size
    if (epoch - 1 !== splitEpoch) break
  }
  return messages
}

/**
 * Builds the message for the epochs `from` to `to`. An epoch whose incremental is missing is sent as a full map. The message ends early
 * once it reaches osd_map_message_max_bytes. The first two epochs are always included, because each new epoch is pushed together with the
 * previous one (monitor/client/session/osdmap-push.ts).
 */
const incrementalMessage = (source: MapSource, from: number, to: number): MOSDMap => {
  const incrementals = new Map<number, Buffer>()
  const fulls = new Map<number, Buffer>()
  let bytesLeft = source.context.options.int('osd_map_message_max_bytes')
  for (let epoch = from; epoch <= to && (bytesLeft > 0 || epoch <= from + 1); epoch++) {
    const incremental = readIncremental(source, epoch)
    const bytes = incremental ?? readFullMap(source, epoch)
    const maps = incremental === undefined ? fulls : incrementals
    maps.set(epoch, bytes)
    bytesLeft -= bytes.length
  }
  return mapMessage(source.context, { incrementals, fulls })
}

/**
 * Builds a message with the requested ranges of full maps and incrementals, limited by osd_map_message_max and osd_map_message_max_bytes.
 * Source: OSDMonitor::preprocess_get_osdmap.
 */
export const mapsOfRanges = (
  context: Context,
  { features }: Session,
  full: readonly [first: number, last: number],
  inc: readonly [first: number, last: number],
): MOSDMap => {
  const { firstCommitted, lastCommitted, map } = context.services.osdmap
  const source = { context, missingFeatures: missingMapFeatures(map.requireOsdRelease, features) }
  let mapsLeft = context.options.int('osd_map_message_max')
  let bytesLeft = context.options.int('osd_map_message_max_bytes')
  const collect = (
    [first, last]: readonly [number, number],
    read: (epoch: number) => Buffer | undefined,
    weightOf: (epoch: number) => number = () => 1,
  ): ReadonlyMap<number, Buffer> => {
    const maps = new Map<number, Buffer>()
    const end = Math.min(Number(lastCommitted), last)
    for (
      let epoch = Math.max(Number(firstCommitted), first);
      epoch <= end && mapsLeft > 0 && bytesLeft > 0;
      epoch++
    ) {
      const bytes = read(epoch)
      // A restored store may have only the full map of an epoch, so a missing incremental is skipped.
      if (bytes === undefined) continue
      maps.set(epoch, bytes)
      mapsLeft -= 1
      bytesLeft -= bytes.length * weightOf(epoch)
    }
    return maps
  }
  // A pruned full map is costly to rebuild: its size counts toward osd_map_message_max_bytes once per stored map that must be read.
  const weightOf = (epoch: number): number =>
    1 + (readStoredMap(context.store, epoch)?.incrementals.length ?? 0)
  const fulls = collect(full, (epoch) => readFullMap(source, epoch), weightOf)
  return mapMessage(context, {
    fulls,
    incrementals: collect(inc, (epoch) => readIncremental(source, epoch)),
  })
}
