/** `mon_status` and `quorum_status`. Source: ceph src/mon/Monitor.cc get_mon_status, _quorum_status. */
import type { Json, JsonRecord } from '#base/json.ts'
import { byBytes, byNumber, sortedEntries } from '#base/ordered.ts'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { addrvecJson } from '#ceph/codec/type/entity-addr-json.ts'
import { entityTypeName } from '#ceph/codec/type/entity-name.ts'
import { monRequiredFeatures, releaseOfFeatures } from '#ceph/codec/type/feature.ts'
import type { FeatureMap } from '#ceph/codec/type/feature-map.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { printUtime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { requiredMonFeatures } from '#ceph/map/mon-map/edit.ts'
import { monFeatureNames } from '#ceph/map/mon-map/mon-feature.ts'
import { monMapJson } from '#ceph/map/mon-map/print.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { releaseOf } from '#monitor/core/context.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { type Instant, timeOfDayMs } from '#monitor/core/steady-clock.ts'
import { isWithdrawn } from '#monitor/detection/peer/access.ts'
import { faultsOf } from '#monitor/detection/peer/faults.ts'
import { stallsOf } from '#monitor/detection/peer/stalls.ts'
import { whyPreVoteIsOff } from '#monitor/detection/peer/support.ts'
import { describeLinks } from '#service/health/link.ts'
import { describeHungDisk } from '#service/health/slow-disk.ts'

/** Whole seconds since the quorum formed. */
export const quorumAgeSeconds = (state: MonitorState, steadyMs: number): number =>
  Math.max(0, Math.floor((steadyMs - state.quorum.sinceMs) / 1000))

export const quorumNames = ({ quorum, monmap }: Pick<MonitorState, 'quorum' | 'monmap'>): readonly string[] =>
  quorum.ranks.map((rank) => monmap.ranks[rank] ?? '')

const quorumAge = (state: MonitorState, steadyMs: number): JsonRecord =>
  state.quorum.ranks.length === 0 ? {} : { quorum_age: quorumAgeSeconds(state, steadyMs) }

export const quorumStatusJson = (state: MonitorState, steadyMs: number): JsonRecord => ({
  election_epoch: state.election.epoch,
  quorum: state.quorum.ranks,
  quorum_names: quorumNames(state),
  quorum_leader_name: state.quorum.ranks.length === 0 ? '' : (state.monmap.ranks[state.quorum.leader] ?? ''),
  ...quorumAge(state, steadyMs),
  features: {
    quorum_con: state.quorum.conFeatures.toString(),
    quorum_mon: monFeatureNames(state.quorum.monFeatures),
  },
  monmap: monMapJson(state.monmap),
})

export const monStatusJson = (state: MonitorState, at: Instant): JsonRecord => ({
  name: state.config.name,
  rank: state.rank,
  state: state.phase,
  election_epoch: state.election.epoch,
  // `uptime` is in milliseconds.
  ...(releaseOf(state) < SINCE.monUptime
    ? {}
    : { uptime: Math.max(0, Math.floor(at.steadyMs - state.config.startedMs)) }),
  quorum: state.quorum.ranks,
  ...quorumAge(state, at.steadyMs),
  features: {
    required_con: monRequiredFeatures(releaseOf(state)).toString(),
    required_mon: monFeatureNames(requiredMonFeatures(state.monmap)),
    quorum_con: state.quorum.conFeatures.toString(),
    quorum_mon: monFeatureNames(state.quorum.monFeatures),
  },
  outside_quorum: [...state.outsideQuorum].sort(byBytes),
  extra_probe_peers: [...state.extraProbePeers.values()].map(addrvecJson),
  sync_provider: [...state.sync.providers].map(([cookie, provider]) => ({
    cookie,
    timeout: printUtime(utimeOfMs(timeOfDayMs(at, provider.deadlineMs))),
    last_committed: provider.lastCommitted,
  })),
  ...syncJson(state),
  ...(state.admission.blocked && { quorum_blocked: { ...state.admission.blocked } }),
  ...(state.quorum.ranks.length > 0 && state.admission.isAbstainingMember && { catching_up: true }),
  ...(isWithdrawn(state) && { left_out: whyLeftOut(state) }),
  ...stallsJson(state),

  ...paceJson(state),
  ...preVoteJson(state),
  ...commitDelaysJson(state),
  monmap: monMapJson(state.monmap),
  feature_map: featureMapJson(state.features, releaseOf(state)),
  stretch_mode: state.monmap.stretchModeEnabled,
})

const whyLeftOut = (state: MonitorState): readonly string[] => [
  ...(state.peers.disk.hangs ? [describeHungDisk(state.config.name)] : []),
  ...describeLinks(faultsOf(state).downLinks),
]

/** The monitors and links that have stalled recently, even once. */
const stallsJson = (state: MonitorState): JsonRecord => {
  const stalls = stallsOf(state).map(({ name, cause, peer, longestMs, timeoutMs }) => ({
    name,
    cause,
    ...(peer !== undefined && { peer }),
    longest_ms: longestMs,
    timeout_ms: timeoutMs,
  }))
  return stalls.length > 0 ? { stalls } : {}
}

/** Why a lost peer is noticed later than usual, and after how long. */
const paceJson = ({ peers: { pace }, monmap }: MonitorState): JsonRecord =>
  pace.cause === 'none' || monmap.ranks.length === 1
    ? {}
    : { slow_pace: { cause: pace.cause, silence_ms: Math.round(pace.silenceMs) } }

const preVoteJson = (state: MonitorState): JsonRecord => {
  const reason = whyPreVoteIsOff(state)
  return reason === undefined ? {} : { pre_vote_off: reason }
}

/** On a leader with peons: what each member has added to the last commit, beyond the time that a majority has needed. */
const commitDelaysJson = ({ peers: { commits }, monmap }: MonitorState): JsonRecord =>
  commits.members.size === 0
    ? {}
    : {
        commit_delays: sortedEntries(commits.members, byNumber).map(([rank, { addedMs }]) => ({
          name: monmap.ranks[rank] ?? '',
          added_ms: Math.round(addedMs),
        })),
      }

const syncJson = ({ phase, sync }: MonitorState): JsonRecord =>
  phase !== 'synchronizing' || sync.requester === undefined
    ? {}
    : {
        sync: {
          sync_provider: printAddrvec(sync.requester.provider),
          sync_cookie: 'cookie' in sync.requester ? sync.requester.cookie : 0n,
          sync_start_version: 'cookie' in sync.requester ? sync.requester.startVersion : 0n,
        },
      }

/** Peer type → the features of its sessions. Source: ceph src/mon/mon_types.h FeatureMap::dump. */
export const featureMapJson = (map: FeatureMap, clusterRelease: number): ReadonlyMap<string, Json> =>
  new Map(
    sortedEntries(map, byNumber).map(([type, counts]) => [
      entityTypeName(type),
      [...counts].map(([features, num]) => ({
        features: `0x${features.toString(16)}`,
        release: releaseName(releaseOfFeatures(features, clusterRelease)),
        num,
      })),
    ]),
  )
