/** For each subscription, how a subscriber builds its state from the messages, and which of its fields are epochs. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { LogEntry } from '#ceph/codec/type/log-entry.ts'
import { printPgId } from '#ceph/codec/type/pg.ts'
import { decodeFsMap } from '#ceph/map/fs-map/fs-map.ts'
import { decodeMdsMap, DEFAULT_MDS_EXTRAS, type MdsMap } from '#ceph/map/fs-map/mds-map.ts'
import { decodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { applyIncremental } from '#ceph/map/osd-map/apply.ts'
import { decodeOsdMap } from '#ceph/map/osd-map/codec.ts'
import { decodeIncremental } from '#ceph/map/osd-map/incremental-codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Message } from '#ceph/message/message.ts'
import { decodePastIntervals, type PastIntervals } from '#service/osdmap/pg/creating-pgs/past-intervals.ts'
import { decodePgHistory } from '#service/osdmap/pg/creating-pgs/pg-history.ts'
import { decoded } from '../harness/decoded.ts'
import { parsed } from './compare.ts'
import type { EpochFields, Timeline } from './timeline.ts'

export interface Feed {
  /** The subscriptions, if they are not just the feed's name. */
  readonly names?: readonly string[]
  readonly epochs?: EpochFields
  /** The subscriber's state after a message; undefined for a message of another feed. */
  readonly receive: (m: Message, timeline: Timeline) => object | undefined
  /** The version with which a new connection continues. The default is the newest. */
  readonly next?: () => bigint
}

const MDS_EPOCHS: EpochFields = {
  fsmap: /^(epoch|lastFailure|inc|standbyEpochs)$/,
  osdmap: /^lastFailureOsdEpoch$/,
}

const counted = <A extends { readonly epoch: number }>(timeline: Timeline, counter: string, map: A): A => {
  timeline.reach(counter, map.epoch)
  return map
}

const osdmap = (): Feed => {
  let map: OsdMap | undefined
  /** The map has these only for its own epoch, but OSDs act on those of each. */
  let snaps = {}
  return {
    epochs: {
      osdmap: /epoch|^(lastChange|lastForceOpResend\w*|lastClean\w+|upFrom|upThru|downAt|lostAt)$/i,
      crush: /^crushVersion$/,
    },
    next: () => BigInt(map === undefined ? 0 : map.epoch + 1),
    receive: (m, timeline) => {
      if (m._tag !== 'MOSDMap') return undefined
      for (const bytes of m.fulls.values()) map = decoded(decodeOsdMap, bytes)
      assert.ok(map, 'the first osdmap is not a full one')
      for (const bytes of m.incrementals.values()) {
        const next = applyIncremental(map, decoded(decodeIncremental, bytes))
        assert.ok(E.isRight(next), `the incremental after osdmap ${map.epoch} does not apply`)
        map = next.right
        timeline.time(map.modified)
        for (const name of ['newRemovedSnaps', 'newPurgedSnaps'] as const)
          if (map[name].size > 0) snaps = { ...snaps, [name]: { epoch: map.epoch, snaps: map[name] } }
      }
      timeline.reach('crush', map.crushVersion)
      return { ...counted(timeline, 'osdmap', map), ...snaps }
    },
  }
}

/** Names an interval's end by the epoch that follows it. Its last epoch may belong to any earlier step, since a step takes several. */
const withEnd = <A extends { readonly last: number }>({ last, ...rest }: A) => ({
  ...rest,
  end: last === 0 ? 0 : last + 1,
})
const withEnds = (past: PastIntervals) => withEnd({ ...past, intervals: past.intervals.map(withEnd) })

/** The PGs that an OSD has been told to create. It ignores a repeated request. */
const pgCreates = (): Feed => {
  const pgs = new Map<string, object>()
  return {
    epochs: { osdmap: /epoch|Since$|^(first|end|lastInterval\w+)$/i },
    receive: (m) => {
      if (m._tag !== 'MOSDPGCreate2') return undefined
      for (const { pg, history, pastIntervals, ...rest } of m.pgs) {
        const name = `${printPgId(pg)}s${pg.shard}`
        if (pgs.has(name)) continue
        pgs.set(name, {
          ...rest,
          history: decoded(decodePgHistory, history),
          pastIntervals: withEnds(decoded(decodePastIntervals, pastIntervals)),
        })
      }
      return new Map(pgs)
    },
  }
}

/** With defaults for the fields that an older encoding lacks, as an MDS decodes it. Standbys get such an encoding from us. */
const mdsMapOf = (bytes: Buffer): MdsMap => {
  const map = decoded(decodeMdsMap, bytes)
  return {
    ...map,
    extras: { ...DEFAULT_MDS_EXTRAS, quiesceDb: { leader: 0n, members: new Set() }, ...map.extras },
  }
}

/** An older map is ignored. Source: ceph src/mds/MDSDaemon.cc MDSDaemon::handle_mds_map. */
const mdsmap = (): Feed => {
  let epoch = 0
  return {
    epochs: MDS_EPOCHS,
    receive: (m) => {
      if (m._tag !== 'MMDSMap' || m.epoch <= epoch) return undefined
      epoch = m.epoch
      return mdsMapOf(m.mdsmapBytes)
    },
  }
}

/** The messages do not name the id, so the maps are kept by the names of their file systems. */
const mdsmapsById = (): Feed => {
  const maps = new Map<string, MdsMap>()
  return {
    names: [1, 2, 3, 4].map((id) => `mdsmap.${id}`),
    epochs: MDS_EPOCHS,
    receive: (m) => {
      if (m._tag !== 'MMDSMap') return undefined
      const map = mdsMapOf(m.mdsmapBytes)
      return new Map(maps.set(map.fsName, map))
    },
  }
}

/** Not all keys: `config-history/` differs from the first commit on; see service/config/first-options.ts. */
const keyValues = (): Feed => {
  const values = new Map<string, Buffer>()
  return {
    names: ['kv:a', 'kv:rbd/', 'kv:config/osd', 'kv:config/client'],
    receive: (m) => {
      if (m._tag !== 'MKVData') return undefined
      if (!m.incremental) for (const key of values.keys()) if (key.startsWith(m.prefix)) values.delete(key)
      for (const [key, value] of m.data)
        if (value === undefined) values.delete(key)
        else values.set(key, value)
      return new Map(values)
    },
  }
}

/** Only the lines of daemons. A monitor commits its own lines on a timer, so `--wide` compares those at the end. */
const clusterLog = (): Feed => {
  const lines = new Map<bigint, LogEntry>()
  let next = 1n
  return {
    next: () => next,
    receive: (m) => {
      if (m._tag !== 'MLog') return undefined
      next = m.version + 1n
      for (const entry of m.entries) if (entry.name.type === ENTITY_TYPE.osd) lines.set(entry.seq, entry)
      return new Map(lines)
    },
  }
}

/** Each subscriber makes its own feeds. */
export const FEEDS: Readonly<Record<string, () => Feed>> = {
  osdmap,
  osd_pg_creates: pgCreates,
  monmap: () => ({
    epochs: { monmap: /^epoch$/ },
    receive: (m, timeline) =>
      m._tag === 'MMonMap' ? counted(timeline, 'monmap', decoded(decodeMonMap, m.monmapBytes)) : undefined,
  }),
  fsmap: () => ({
    epochs: MDS_EPOCHS,
    receive: (m, timeline) =>
      m._tag === 'MFSMap' ? counted(timeline, 'fsmap', decoded(decodeFsMap, m.fsmapBytes)) : undefined,
  }),
  'fsmap.user': () => ({ epochs: MDS_EPOCHS, receive: (m) => (m._tag === 'MFSMapUser' ? m : undefined) }),
  mdsmap,
  'mdsmap.ID': mdsmapsById,
  mgrmap: () => ({
    epochs: { mgrmap: /^epoch$/, osdmap: /^lastFailureOsdEpoch$/ },
    receive: (m, timeline) => (m._tag === 'MMgrMap' ? counted(timeline, 'mgrmap', m.map) : undefined),
  }),
  mgrdigest: () => ({
    epochs: { monmap: /^epoch$/ },
    receive: (m) =>
      m._tag === 'MMgrDigest' ? { status: parsed(m.monStatusJson), health: parsed(m.healthJson) } : undefined,
  }),
  // The manager numbers its epochs, so they are equal.
  servicemap: () => ({ receive: (m) => (m._tag === 'MServiceMap' ? m.serviceMap : undefined) }),
  config: () => ({ receive: (m) => (m._tag === 'MConfig' ? m.config : undefined) }),
  kv: keyValues,
  'log-info': clusterLog,
  'log-warn': clusterLog,
}

/** The feeds of each client. Two that have the same type of message need different clients. Daemons name theirs in `Sent`. */
export const CLIENT_FEEDS: Readonly<Record<string, readonly string[]>> = {
  'client.admin': 'osdmap monmap fsmap mdsmap mgrmap mgrdigest servicemap kv log-info'.split(' '),
  'client.rw': ['fsmap.user', 'mdsmap.ID', 'config', 'log-warn'],
}

/** The fields that are not compared, as `feed path`. */
export const FEED_MASKS: readonly RegExp[] = [
  // The seconds for which the OSD was down, by the clock.
  /^osdmap .*\.laggyIntervalSec$/,
  // They describe the process: its age, its elections and its connections.
  /^mgrdigest \.status\.(uptime|quorum_age|election_epoch|feature_map)/,
  // Monclave's additions about its peers, which depend on timing; see monitor/operator/status/mon-status.ts.
  /^mgrdigest \.status\.(commit_delays|catching_up|left_out|pre_vote|slow_pace|stalls)/,
]
