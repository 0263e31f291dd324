/**
 * Raises the cluster's release. Each Ceph monitor advertises its own release, and the monmap follows the oldest advertised release as soon
 * as all monitors are in the quorum. Monclave's monitors advertise the cluster's release, or monclave_release if that is newer.
 *
 * Differs (safe): the cluster's release does not rise while an OSD is too old or too new for it. Ceph raises it, and refuses that OSD's next
 * boot.
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::apply_mon_features.
 */
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { withRaisedRelease } from '#ceph/map/mon-map/edit.ts'
import { offeredMonFeatures, offeredRelease } from '#ceph/map/release.ts'
import type { Context, ServicePendings, UpdateResult } from '../contract.ts'
import { whyOsdsBlock } from '../osdmap/osd/release.ts'
import { clusterLog } from '../proposal/effects.ts'
import { withMonmap } from './change.ts'

/** Whether all monitors are in the quorum, so that raising the release cannot lock out an absent monitor. */
export const isFullQuorum = ({ monmap, quorum }: Pick<Context, 'monmap' | 'quorum'>): boolean =>
  quorum.ranks.length === monmap.ranks.length

/** For each monitor without a complete store: that it is no member yet, although it is running. */
export const syncingMonitors = ({ incompleteStores }: Context): ReadonlyMap<string, string> =>
  new Map(
    (incompleteStores?.() ?? []).map(({ name }) => [
      name,
      `mon.${name} is not in quorum until its store sync has finished`,
    ]),
  )

/** The release that all members advertised at the election, unless the leader's monclave_release has been lowered since. */
const advertisedRelease = ({ quorum, monmap, options }: Context): number =>
  Math.min(quorum.minRelease, offeredRelease(monmap, options))

/** Why the cluster must not rise to `release` yet; undefined if it may. */
export const whyBlocked = (context: Context, release: number): string | undefined =>
  whyOsdsBlock(context.services.osdmap.map, context.release, release)

export const warnOfBlockedRelease = (context: Context): UpdateResult | undefined => {
  const why = isFullQuorum(context) ? whyBlocked(context, advertisedRelease(context)) : undefined
  if (why === undefined) return undefined
  const text = `the cluster stays at release ${releaseName(context.release)}: ${why}`
  return { _tag: 'Replied', effects: [clusterLog('warn', text)] }
}

const advertisedFeatures = ({ quorum, monmap, options }: Context): bigint =>
  quorum.monFeatures & offeredMonFeatures(monmap, options)

/** Whether the members of the quorum advertise a release or features that the monmap lacks, and the OSDs allow them. */
export const isRisePending = (context: Context): boolean => {
  const { persistentFeatures, minMonRelease } = context.monmap
  if (minMonRelease === RELEASE.unknown) return false
  const release = advertisedRelease(context)
  const isAhead = release > minMonRelease || (advertisedFeatures(context) & ~persistentFeatures) !== 0n
  return isAhead && whyBlocked(context, release) === undefined
}

/** Proposes a rise that is due. Runs at each tick too, because the OSDs that block it are upgraded without an election. */
export const applyMonFeatures = (context: Context, { monmap }: ServicePendings): UpdateResult | undefined => {
  if (monmap.isChanged || !isFullQuorum(context) || !isRisePending(context)) return undefined
  const raised = withMonmap(monmap, (map) =>
    withRaisedRelease(map, advertisedRelease(context), advertisedFeatures(context)),
  )
  return { _tag: 'Prepared', pendings: { monmap: raised }, effects: [], afterCommit: [] }
}
