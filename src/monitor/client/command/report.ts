/** `report [tag…]`: dumps the cluster's state as one JSON document. Source: ceph src/mon/Monitor.cc Monitor::handle_command. */
import type { JsonRecord } from '#base/json.ts'
import { byBigint, byNumber, sortedEntries } from '#base/ordered.ts'
import { mapWorkResult } from '#base/work.ts'
import { crc32c } from '#ceph/codec/crc32c.ts'
import { type PgId, printPgId } from '#ceph/codec/type/pg.ts'
import { printUtime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { uuidOfBytes, UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { crushMapJson } from '#ceph/map/crush/dump.ts'
import { monMapJson } from '#ceph/map/mon-map/print.ts'
import { osdMapDump } from '#ceph/map/osd-map/dump.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { digestJson } from '#ceph/map/pg-map-digest/dump.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import { ownRelease } from '#monitor/core/release.ts'
import { longReply, longStructured } from '#service/command/long-reply.ts'
import type { ServiceStates } from '#service/contract.ts'
import { healthOf } from '#service/health/gather.ts'
import { healthJson } from '#service/health/status.ts'
import { fsMapJson } from '#service/mdsmap/fs-map-text.ts'
import { serviceMapJson } from '#service/mgrstat/service-summary.ts'
import { type CleanEpochs, lowestCleanEpoch } from '#service/osdmap/clean-epochs.ts'
import { type OsdLeaderState, minLastEpochClean } from '#service/osdmap/leader-state.ts'
import { pinnedEpochs, type PinnedEpochs } from '#service/osdmap/manifest.ts'
import { osdMetadataList } from '#service/osdmap/osd/metadata.ts'
import { monitorCommand } from './monitor-command.ts'

// Ceph's seed for the checksum of a report: the old monitor port.
const REPORT_CRC_SEED = 6789

// Joins the tags with spaces. If there are several words, the last word is omitted, as in Ceph.
const tagOf = (tags: readonly string[]): string => {
  const text = tags.join(' ')
  return text.includes(' ') ? text.slice(0, text.lastIndexOf(' ')) : text
}

// Differs (output): A peon handles `ceph report` itself, with empty lists of clean epochs; Ceph's peon forwards it to the leader.
const cleanEpochsJson = (leaderState: OsdLeaderState | undefined, map: OsdMap): JsonRecord => ({
  min_last_epoch_clean: leaderState === undefined ? map.epoch : minLastEpochClean(leaderState, map),
  last_epoch_clean: {
    per_pool: sortedEntries(leaderState?.cleanEpochs ?? new Map<bigint, CleanEpochs>(), byBigint).map(
      ([pool, epochs]) => ({
        poolid: pool,
        floor: lowestCleanEpoch(epochs, map.pools.get(pool)?.pgNum ?? 0),
      }),
    ),
  },
  osd_epochs: sortedEntries(leaderState?.osdEpochs ?? new Map<number, number>(), byNumber).map(
    ([id, epoch]) => ({
      id,
      epoch,
    }),
  ),
})

// Lists the epochs whose full osdmaps survived pruning.
const manifestJson = (pinned: PinnedEpochs): JsonRecord =>
  pinned.length === 0
    ? {}
    : {
        osdmap_manifest: {
          first_pinned: pinned[0] ?? 0,
          last_pinned: pinned.at(-1) ?? 0,
          pinned_maps: pinned,
        },
      }

/** The fields that Ceph 20 added to the report. */
const tentacleFieldsJson = ({ logm, mgrstat }: ServiceStates): JsonRecord => ({
  logm_first_committed: logm.firstCommitted,
  logm_last_committed: logm.lastCommitted,
  mgrstat_first_committed: mgrstat.firstCommitted,
  mgrstat_last_committed: mgrstat.lastCommitted,
  pool_pg_unavailable_map: sortedEntries(
    mgrstat.digest.unavailablePgs ?? new Map<bigint, readonly PgId[]>(),
    byBigint,
  ).map(([pool, pgs]) => ({ poolid: String(pool), pgs: pgs.map(printPgId) })),
})

export const report = monitorCommand({
  signature: 'report name=tags,type=CephString,n=N,req=false',
  help: 'report full status of cluster, optional title tag strings',
  module: 'mon',
  perms: 'r',
  run: (state, context, command) => {
    const fingerprint = state.store.get('monitor', 'cluster_fingerprint')
    const { auth, mdsmap, mgrstat, monmap, osdmap } = state.services
    const { stored } = state.paxos
    const { release } = context
    const { version, commit } = ownRelease(state)
    const health = healthOf(context)
    const pinned = pinnedEpochs(context.store)
    function* buildReport(): StoreWork<JsonRecord> {
      return {
        cluster_fingerprint: fingerprint === undefined ? UUID_ZERO : uuidOfBytes(fingerprint),
        version,
        commit,
        timestamp: printUtime(utimeOfMs(context.now)),
        tag: tagOf(command.args.tags),
        health: healthJson(health, true),
        monmap_first_committed: monmap.firstCommitted,
        monmap_last_committed: monmap.lastCommitted,
        monmap: monMapJson(state.monmap),
        quorum: state.quorum.ranks,
        osdmap: yield* osdMapDump(osdmap.map, release),
        osd_metadata: yield* osdMetadataList(context),
        osdmap_clean_epochs: cleanEpochsJson(state.pendings?.osdmap.leaderState, osdmap.map),
        osdmap_first_committed: osdmap.firstCommitted,
        osdmap_last_committed: osdmap.lastCommitted,
        crushmap: yield* crushMapJson(osdmap.map.crush, release),
        ...manifestJson(pinned),
        fsmap: fsMapJson(mdsmap.map, release),
        mdsmap_first_committed: mdsmap.firstCommitted,
        mdsmap_last_committed: mdsmap.lastCommitted,
        auth: {
          first_committed: auth.firstCommitted,
          last_committed: auth.lastCommitted,
          num_secrets: auth.keys.secrets.size,
        },
        ...digestJson(mgrstat.digest),
        servicemap: serviceMapJson(mgrstat.serviceMap),
        paxos: {
          first_committed: stored.firstCommitted,
          last_committed: stored.lastCommitted,
          last_pn: stored.lastPn,
        },
        ...(release >= SINCE.longerReport ? tentacleFieldsJson(state.services) : {}),
      }
    }
    return longReply(
      mapWorkResult(longStructured(command, buildReport()), (reply) => ({
        ...reply,
        text: `report ${crc32c(REPORT_CRC_SEED, reply.data)}`,
      })),
    )
  },
})
