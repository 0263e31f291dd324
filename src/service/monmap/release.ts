/**
 * Raises the cluster's release. Each Ceph monitor advertises its own release, and the monmap follows the oldest advertised release as soon
 * as all monitors are in the quorum. Monclave's monitors advertise the cluster's release until `mon set-min-release` raises it.
 *
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::apply_mon_features.
 */
import { RELEASE } from '../../codec/type/release.ts'
import { withRaisedRelease } from '../../map/mon-map/edit.ts'
import type { Context, ServicePendings, UpdateResult } from '../contract.ts'
import { withMonmap } from './change.ts'

/** Whether all monitors are in the quorum, so that raising the release cannot lock out an absent monitor. */
export const isFullQuorum = ({ monmap, quorum }: Pick<Context, 'monmap' | 'quorum'>): boolean =>
  quorum.ranks.length === monmap.ranks.length

/**
 * When all monitors are in the quorum, proposes the min_mon_release and persistent features that all of them advertise and the monmap
 * lacks.
 */
export const applyMonFeatures = (context: Context, { monmap }: ServicePendings): UpdateResult | undefined => {
  const { quorum } = context
  const { persistentFeatures, minMonRelease } = context.monmap
  if (!isFullQuorum(context) || minMonRelease === RELEASE.unknown || monmap.isChanged) return undefined
  if (quorum.minRelease <= minMonRelease && (quorum.monFeatures & ~persistentFeatures) === 0n)
    return undefined
  return {
    _tag: 'Prepared',
    pendings: {
      monmap: withMonmap(monmap, (map) => withRaisedRelease(map, quorum.minRelease, quorum.monFeatures)),
    },
    effects: [],
    afterCommit: [],
  }
}
