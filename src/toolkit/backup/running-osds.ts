/**
 * Fetches osdmaps from running OSDs. When an OSD receives a request for a PG that it does not host, it replies with the maps after the
 * sender's epoch, limited to the last `osd_map_share_max_epochs` epochs. For epoch 0, an OSD of Ceph 16.2.15 sends a full map.
 *
 * Source: ceph src/osd/OSD.cc OSD::ShardedOpWQ::_process, OSDService::send_incremental_map; src/messages/MOSDOp.h.
 */
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { encodeShardPgId } from '#ceph/codec/type/pg.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { osdIds, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { MOSDMap } from '#ceph/message/osd-map.ts'
import { PRIORITY, type RawMessage } from '#ceph/message/raw.ts'
import { isListening } from './alive.ts'
import type { QueryDaemon } from './daemon-link.ts'
import type { OsdmapSource } from './history.ts'
import { osdNames } from './text.ts'

/**
 * How many OSDs are queried. OSDs share new maps with each other within seconds, so a sample is likely to include the newest map. The
 * other OSDs later report their epochs to the monitor. Ceph's monitor does not wait for that, so for it all are queried.
 */
const QUERIED_OSDS_MAX = 32
/**
 * An OSD replies only if it has a newer map than the request, so a silent OSD is queried again with an older epoch. The store is often
 * ahead of all OSDs: the failure that ends a quorum also marks OSDs down, in a map that is accepted but never distributed.
 */
const LAG_EPOCHS_MAX = 8

export interface OsdQueryResult {
  readonly asked: number
  readonly replies: readonly (OsdmapSource & { readonly osd: number })[]
  readonly unreachable: readonly number[]
  /** OSDs that accept connections, but send no maps. */
  readonly listening: readonly number[]
}

const toOsdmapSource = (osd: number, replies: readonly MOSDMap[]): OsdQueryResult['replies'][number] => {
  const fulls = new Map(replies.flatMap((reply) => [...reply.fulls]))
  const incrementals = new Map(replies.flatMap((reply) => [...reply.incrementals]))
  return {
    osd,
    name: `osd.${osd}`,
    starts: [...fulls.keys()].sort((a, b) => a - b),
    neededFrom: 0,
    last: Math.max(0, ...replies.map(({ newest }) => newest)),
    full: (epoch) => fulls.get(epoch),
    incremental: (epoch) => incrementals.get(epoch),
  }
}

export const queryOsds = async (
  osdmap: OsdMap,
  ask: QueryDaemon,
  asksAll = false,
): Promise<OsdQueryResult> => {
  const up = osdIds(osdmap).filter((osd) => osdIsUp(osdmap, osd))
  const sampledOsds = up.filter((_, i) => asksAll || i % Math.ceil(up.length / QUERIED_OSDS_MAX) === 0)
  const addrsOf = (osd: number) => unpackAddrs(osdOf(osdmap, osd).clientAddrs)
  const fetchMapsSince = (osd: number, epoch: number): Promise<MOSDMap | undefined> =>
    ask({ type: ENTITY_TYPE.osd, addrs: addrsOf(osd) }, emptyReadMessage(epoch), (m) =>
      m._tag === 'MOSDMap' && m.fsid === osdmap.fsid ? m : undefined,
    )
  const probeResults = await Promise.all(
    sampledOsds.map(async (osd) => {
      const reply = await fetchMapsSince(osd, osdmap.epoch - 1)
      const isReachable = reply !== undefined || (await isListening(addrsOf(osd)))
      if (reply !== undefined || !isReachable) return { osd, reply, isReachable }
      return {
        osd,
        reply: await fetchMapsSince(osd, Math.max(1, osdmap.epoch - 1 - LAG_EPOCHS_MAX)),
        isReachable,
      }
    }),
  )
  const responders = probeResults.flatMap(({ osd, reply }) =>
    reply === undefined ? [] : [{ osd, reply, replies: [reply] }],
  )
  const [best] = responders.toSorted((a, b) => b.reply.newest - a.reply.newest)
  if (best !== undefined && best.reply.newest > osdmap.epoch) {
    const lastEpochOf = ({ fulls, incrementals }: MOSDMap): number =>
      Math.max(0, ...fulls.keys(), ...incrementals.keys())
    // Each reply contains only a few dozen epochs, so request the rest in a loop.
    for (let end = lastEpochOf(best.reply); end < best.reply.newest;) {
      const next = await fetchMapsSince(best.osd, end)
      if (next === undefined || lastEpochOf(next) <= end) break
      best.replies.push(next)
      end = lastEpochOf(next)
    }
    const full = await fetchMapsSince(best.osd, 0)
    if (full !== undefined) best.replies.push(full)
  }
  return {
    asked: sampledOsds.length,
    replies: responders.map(({ osd, replies }) => toOsdmapSource(osd, replies)),
    unreachable: probeResults.filter(({ isReachable }) => !isReachable).map(({ osd }) => osd),
    listening: probeResults
      .filter(({ reply, isReachable }) => isReachable && reply === undefined)
      .map(({ osd }) => osd),
  }
}

const CONNECTIONS_MAX = 500

/** Returns the OSDs that are up and accept connections. */
export const listeningOsds = async (osdmap: OsdMap): Promise<ReadonlySet<number>> => {
  const listening = new Set<number>()
  const queue = osdIds(osdmap)
    .filter((osd) => osdIsUp(osdmap, osd))
    .values()
  const probe = async (): Promise<void> => {
    for (const osd of queue)
      if (await isListening(unpackAddrs(osdOf(osdmap, osd).clientAddrs).slice(0, 1))) listening.add(osd)
  }
  await Promise.all(Array.from({ length: CONNECTIONS_MAX }, probe))
  return listening
}

const OSD_OP = { type: 42, version: 8, compat: 3 }
const FLAG_READ = 0x10
const NO_SUCH_POOL = 0x7fff_ffffn
const NO_BYTES = Buffer.alloc(0)

/** Builds an MOSDOp without operations, for a pool that does not exist. */
const emptyReadMessage = (epoch: number): RawMessage => {
  const front = toBytes((w) => {
    const zeros = (count: number): void => w.raw(Buffer.alloc(count))
    encodeShardPgId(w, { pool: NO_SUCH_POOL, seed: 0, shard: -1 })
    w.u32(0) // hash
    w.u32(epoch)
    w.u32(FLAG_READ)
    w.versioned(2, 2, () => zeros(21)) // reqid
    zeros(24 + 4 + 8) // trace, client_inc, mtime
    w.versioned(6, 3, () => {
      w.i64(NO_SUCH_POOL)
      w.i32(-1) // preferred OSD
      zeros(4 + 4) // key, namespace
      w.i64(-1n) // hash
    })
    zeros(4 + 2 + 8 + 8 + 4 + 4 + 8) // oid, ops, snapid, snap_seq, snaps, retry_attempt, features
  })
  return { ...OSD_OP, seq: 0n, tid: 1n, priority: PRIORITY.default, front, middle: NO_BYTES, data: NO_BYTES }
}

/** Summarizes the OSDs' replies for the user. */
export const printOsdQueryResult = ({ asked, replies, unreachable, listening }: OsdQueryResult): string =>
  asked === 0
    ? 'none was up'
    : `${replies.length} of ${asked} queried OSDs have replied` +
      (replies.length === 0 ? '' : `, with osdmaps up to ${Math.max(...replies.map(({ last }) => last))}`) +
      (unreachable.length === 0 ? '' : `; not reachable: ${osdNames(unreachable)}`) +
      (listening.length === 0
        ? ''
        : `; reachable, but hanging, restarted, behind or refusing the store's keys: ${osdNames(listening)}`)
