/**
 * HealthMonitor: the leader's health checks of the quorum, each monitor's checks of itself, and the operator's mutes.
 *
 * Keys: health/quorum, health/leader, health/mutes, and health/health, which merges the first two; the service stores no
 * value per version.
 * Source: ceph src/mon/HealthMonitor.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import { decodeFrom, type Reader } from '#ceph/codec/reader.ts'
import {
  decodeHealthCheckMap,
  encodeHealthCheckMap,
  type HealthCheckMap,
  NO_HEALTH_CHECKS,
} from '#ceph/codec/type/health.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { MMonHealthChecks } from '#ceph/message/mon-health-checks.ts'
import { put, type Op } from '#ceph/store/transaction.ts'
import type {
  PaxosService,
  Request,
  ServiceEffect,
  ServicePendings,
  UpdateResult,
  Context,
} from '../contract.ts'
import { dispatchMessages } from '../message/message-handler.ts'
import { movedHealth } from '../monmap/moved.ts'
import { checkUntrimmedMaps } from '../osdmap/untrimmed.ts'
import { clusterLog, ignoreRequest } from '../proposal/effects.ts'
import { putHealth, putLastCommitted } from '../proposal/encode.ts'
import { earliestNow } from '../proposal/time.ts'
import { leaderHealth, updateIncompleteSince } from './checks.ts'
import { decodeMutes, decodeQuorumChecks, encodeMutes, encodeQuorumChecks, sameChecks } from './codec.ts'
import { filestoreHealth, filestoreCountOf } from './filestore.ts'
import { gatherHealth } from './gather.ts'
import { historyHealth } from './history.ts'
import { incompleteStoreHealth } from './incomplete-store.ts'
import { linkHealth } from './link.ts'
import { memberHealth, quorumHealth } from './member.ts'
import { checkMutes } from './mutes.ts'
import { netsplitHealth, updateNetsplits } from './netsplit.ts'
import { oldVersionHealth, UNCHECKED_VERSIONS } from './old-version.ts'
import { slowDiskHealth } from './slow-disk.ts'
import { splitHealth } from './split.ts'
import { INITIAL_HEALTH_STATE, type HealthPending, type HealthState } from './state.ts'
import { mergeHealth } from './status.ts'
import { vaultHealth } from './vault.ts'

const readHealthKey = <A>(context: Context, key: string, decode: (r: Reader) => A, fallback: A): A => {
  const bytes = context.store.get('health', key)
  const value = bytes === undefined ? undefined : decodeFrom(decode, bytes)
  return value !== undefined && E.isRight(value) ? value.right : fallback
}

const updateFromPaxos = (context: Context, state: HealthState): HealthState => {
  const lastCommitted = context.store.u64('health', 'last_committed')
  if (lastCommitted === state.lastCommitted) return state
  return {
    firstCommitted: context.store.u64('health', 'first_committed'),
    lastCommitted,
    quorumChecks: readHealthKey(context, 'quorum', decodeQuorumChecks, new Map()),
    leaderChecks: readHealthKey(context, 'leader', decodeHealthCheckMap, new Map()),
    mutes: readHealthKey(context, 'mutes', decodeMutes, new Map()),
  }
}

const createPending = (context: Context, previous?: HealthPending): HealthPending => {
  const { lastCommitted, quorumChecks, leaderChecks, mutes } = context.services.health
  const { netsplits, versions } = previous ?? {
    netsplits: new Map(),
    versions: { ...UNCHECKED_VERSIONS, filestores: filestoreCountOf(leaderChecks) },
  }
  return {
    version: lastCommitted + 1n,
    quorumChecks,
    leaderChecks,
    mutes,
    netsplits,
    versions,
    incompleteSinceMs: previous?.incompleteSinceMs,
  }
}

const encodePending = (context: Context, pending: HealthPending): readonly Op[] => [
  ...putLastCommitted(context, 'health', pending.version),
  put(
    'health',
    'quorum',
    toBytes((w) => encodeQuorumChecks(w, pending.quorumChecks)),
  ),
  put(
    'health',
    'leader',
    toBytes((w) => encodeHealthCheckMap(w, pending.leaderChecks)),
  ),
  put(
    'health',
    'mutes',
    toBytes((w) => encodeMutes(w, pending.mutes)),
  ),
  putHealth(
    'health',
    mergeHealth([quorumHealth(pending.quorumChecks, context.monmap), pending.leaderChecks]),
  ),
]

const proposePending = (pending: HealthPending): UpdateResult => ({
  _tag: 'Prepared',
  pendings: { health: pending },
  effects: [],
  afterCommit: [],
})

/** Returns the checks that each quorum member last reported, with this monitor's own checks recomputed. */
const currentMemberChecks = (
  context: Context,
  checks: ReadonlyMap<number, HealthCheckMap>,
): ReadonlyMap<number, HealthCheckMap> => {
  const { quorum, self } = context
  const ranksOutOfQuorum = [...checks.keys()].filter((rank) => !quorum.ranks.includes(rank))
  const memberChecks = ranksOutOfQuorum.reduce(withoutEntry, checks)
  const ownChecks = memberHealth(context)
  return sameChecks(memberChecks.get(self.rank) ?? NO_HEALTH_CHECKS, ownChecks)
    ? memberChecks
    : withEntry(memberChecks, self.rank, ownChecks)
}

/** Runs the checks again; returns undefined if nothing changed. */
const refreshChecks = (context: Context, pendings: ServicePendings): UpdateResult | undefined => {
  const { health: pending, osdmap } = pendings
  const { versions } = pending
  const netsplits = updateNetsplits(context, pending.netsplits)
  const incompleteSinceMs = updateIncompleteSince(context, pending.incompleteSinceMs)
  const faults = context.peerFaults()
  const leaderChecks = new Map([
    ...oldVersionHealth(context, versions),
    ...filestoreHealth(context, versions.filestores),
    ...leaderHealth(context, incompleteSinceMs),
    ...splitHealth(context),
    ...historyHealth(context),
    ...slowDiskHealth(faults),
    ...linkHealth(faults),
    ...incompleteStoreHealth(context.incompleteStores?.() ?? []),
    ...movedHealth(context, pendings),
    ...vaultHealth(context),
    ...checkUntrimmedMaps(context, osdmap.leaderState),
    ...netsplitHealth(context, netsplits),
  ])
  const quorumChecks = currentMemberChecks(context, pending.quorumChecks)
  const { mutes, lines } = checkMutes(pending.mutes, gatherHealth(context), earliestNow(context))
  const areChecksUnchanged =
    sameChecks(leaderChecks, pending.leaderChecks) && quorumChecks === pending.quorumChecks
  if (areChecksUnchanged && mutes === pending.mutes)
    return netsplits === pending.netsplits && incompleteSinceMs === pending.incompleteSinceMs
      ? undefined
      : { _tag: 'Replied', effects: [], pendings: { health: { ...pending, netsplits, incompleteSinceMs } } }
  return {
    _tag: 'Prepared',
    pendings: { health: { ...pending, quorumChecks, leaderChecks, mutes, netsplits, incompleteSinceMs } },
    effects: lines.map((text) => clusterLog('info', text)),
    afterCommit: [],
  }
}

/**
 * Runs the checks on a new leader immediately, and logs the overall health after the result is committed. The monitor of a single-monitor
 * cluster waits for its tick and does not log. In a new cluster the checks are not run yet.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::win_election.
 */
const onActive = (context: Context, pendings: ServicePendings): UpdateResult | undefined => {
  if (context.monmap.ranks.length === 1) return undefined
  const report: readonly ServiceEffect[] = [{ _tag: 'LogOverallHealth' }]
  const isNewCluster = context.services.health.lastCommitted === 1n && context.monmap.epoch <= 1
  const refreshResult = isNewCluster ? undefined : refreshChecks(context, pendings)
  return refreshResult?._tag === 'Prepared'
    ? { ...refreshResult, afterCommit: report }
    : { _tag: 'Replied', effects: report }
}

/** Stores the health checks that a member of the quorum reports about itself. */
const prepareChecks = (
  _context: Context,
  { health }: ServicePendings,
  request: Request,
  message: MMonHealthChecks,
): UpdateResult => {
  const { sender } = request.session
  if (sender.kind !== 'mon') return ignoreRequest(request)
  return proposePending({
    ...health,
    quorumChecks: withEntry(health.quorumChecks, sender.rank, message.healthChecks),
  })
}

export const healthService: PaxosService<'health'> = {
  name: 'health',
  initial: INITIAL_HEALTH_STATE,
  reads: ['health'],
  updateFromPaxos,
  createInitial: (context) => createPending(context),
  createPending,
  encodePending,
  ...dispatchMessages({ MMonHealthChecks: { update: prepareChecks } }),
  tick: refreshChecks,
  onActive,
}
