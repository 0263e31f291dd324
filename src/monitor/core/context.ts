/** The monitor's state as its services see it. */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeFeatureMap, type FeatureMap, mergeFeatureMaps } from '#ceph/codec/type/feature-map.ts'
import type { Options } from '#ceph/config/options.ts'
import { optionsOfRelease } from '#ceph/config/release-defaults.ts'
import { releaseOfCluster } from '#ceph/map/release.ts'
import type { Context, Session } from '#service/contract.ts'
import { QUEUED_REQUESTS_MAX } from '#service/message/grace.ts'
import { osdsAheadOf } from '../commit/osds-ahead.ts'
import { incompleteStoresOf } from '../commit/sync/incomplete.ts'
import { cephElectedMsOf } from '../detection/peer/ceph-term.ts'
import { faultsOf } from '../detection/peer/faults.ts'
import { backlogOf, isOverloaded } from '../detection/peer/pace.ts'
import { wallClockOf } from '../quorum/clock/majority-time.ts'
import { allowedSkew } from '../quorum/clock/skew.ts'
import { acceptedMoves } from './peer-address.ts'
import type { MonitorState } from './state.ts'
import type { Turn } from './turn.ts'

/**
 * Returns the effective options: the process's own, then those of the cluster's configuration database, then the defaults of the
 * cluster's release.
 */
export const optionsOf = (state: MonitorState): Options =>
  optionsOfRelease(state.config.options, releaseOf(state))

/** The cluster's Ceph release. */
export const releaseOf = ({ config, monmap }: MonitorState): number =>
  releaseOfCluster(monmap, config.options)

// Sessions and Clocks are classes for speed. A context is created several times per request, and an object literal with a getter or an
// iterator takes longer to create than all the rest of the context.

/** Iterates over the sessions without copying them: few services read the sessions, and there may be thousands. */
class Sessions implements Iterable<Session> {
  private readonly state: MonitorState

  constructor(state: MonitorState) {
    this.state = state
  }

  [Symbol.iterator](): Iterator<Session> {
    return this.state.sessions.values()
  }
}

class Clocks {
  readonly skews: Context['clocks']['skews']
  readonly latencies: Context['clocks']['latencies']
  private readonly state: MonitorState

  constructor(state: MonitorState) {
    this.skews = state.timecheck.skews
    this.latencies = state.timecheck.latencies
    this.state = state
  }

  get allowed(): number {
    return allowedSkew(this.state.lease.rule, this.state.config.options)
  }
}

/** Source: ceph src/mon/Monitor.cc Monitor::get_combined_feature_map. */
const connectedFeaturesOf = ({ features, peerFeatureMaps }: MonitorState): FeatureMap =>
  [...peerFeatureMaps.values()].reduce((map, bytes) => {
    const decoded = decodeFrom(decodeFeatureMap, bytes)
    return E.isRight(decoded) ? mergeFeatureMaps(map, decoded.right) : map
  }, features)

export const contextOf = (turn: Turn): Context => {
  const { state } = turn
  const { config, services } = state
  const release = releaseOf(state)
  const { now, majorityTime } = wallClockOf(turn)
  return {
    now,
    majorityTime,
    steadyMs: turn.steadyMs,
    startedMs: config.startedMs,
    entropy: turn.entropy,
    options: optionsOfRelease(config.options, release),
    store: state.store,
    fsid: config.fsid,
    self: { name: config.name, rank: state.rank, isLeader: state.phase === 'leader', addrs: config.addrs },
    quorum: state.quorum,
    cephElectedMs: cephElectedMsOf(state),
    services,
    monmap: state.monmap,
    release,
    monKeyring: config.keyring,
    globalIds: state.globalIds,
    usedPendingKeys: state.usedPendingKeys,
    sessions: new Sessions(state),
    connectedFeatures: () => connectedFeaturesOf(state),
    disk: state.disk,
    memoryShortage: state.memoryShortage,
    backup: state.backup,
    connections: state.tracker,
    clocks: new Clocks(state),
    otherQuorum: state.otherQuorum,
    refusedPeers: state.admission.refused,
    peerFaults: () => faultsOf(state),
    incompleteStores: () => incompleteStoresOf(state, turn.steadyMs),
    addrChanges: acceptedMoves(state),
    osdsAhead: osdsAheadOf(state),
    load: backlogOf(state) > QUEUED_REQUESTS_MAX ? 'behind' : isOverloaded(turn) ? 'overload' : 'usual',
  }
}
