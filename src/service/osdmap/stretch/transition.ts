/**
 * The states of stretch mode, and the pool settings in each: healthy (both sites are required), degraded (one site is lost and the
 * other continues alone), and recovery (PGs recover onto the site that is back).
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::trigger_degraded_stretch_mode, trigger_recovery_stretch_mode,
 * trigger_healthy_stretch_mode; src/mon/MonmapMonitor.cc functions of the same names.
 */
import { CRUSH_ITEM_NONE } from '../../../map/crush/crush-map.ts'
import type { MonMap } from '../../../map/mon-map/mon-map.ts'
import type { StretchMode } from '../../../map/osd-map/osd-map.ts'
import { isStretchPool, type Pool, withOpsResent } from '../../../map/osd-map/pool.ts'
import type { Context, Request, ServicePendings, UpdateResult } from '../../contract.ts'
import type { MonmapPending } from '../../monmap/state.ts'
import { replied, done, prepared } from '../../reply.ts'
import { nextPool, withInc, withPool } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { deadSites } from './site.ts'

/** The pending changes; undefined when the current state does not allow the transition. */
export type Transition = Partial<Pick<ServicePendings, 'osdmap' | 'monmap'>> | undefined

/**
 * Enters degraded stretch mode: the site `remainingSite` continues alone, and the other site's monitors `lostMons` cannot become leader.
 */
export const enterDegradedMode = (
  context: Context,
  { osdmap, monmap }: ServicePendings,
  remainingSite: number,
  lostMons: readonly string[],
): Transition => {
  const { stretchMode } = context.committed.osdmap.map
  const degradedMode = { ...stretchMode, degraded: stretchMode.bucketCount - 1, recovering: 0 }
  return {
    osdmap: withStretch(context, osdmap, degradedMode, ({ minSize }) => ({
      peeringCrushBucketCount: degradedMode.degraded,
      peeringCrushMandatoryMember: remainingSite,
      minSize: Math.trunc(minSize / 2),
    })),
    ...(lostMons.length === 0
      ? {}
      : { monmap: withMarkedDown(monmap, (map) => new Set([...map.stretchMarkedDownMons, ...lostMons])) }),
  }
}

/**
 * Enters recovery stretch mode, in which PGs recover onto the site that was lost.
 * Differs (safe): Ceph crashes when recovery of a lost site starts while a site has no monitor in the quorum; this monitor
 * waits.
 */
export const enterRecoveryMode = (context: Context, { osdmap }: ServicePendings): Transition => {
  const { stretchMode } = context.committed.osdmap.map
  if (!stretchMode.enabled || stretchMode.degraded === 0 || stretchMode.recovering !== 0) return undefined
  if (deadSites(context).size > 0) return undefined
  return { osdmap: withStretch(context, osdmap, { ...stretchMode, recovering: 1 }, () => ({})) }
}

/** Enters healthy stretch mode, in which PGs require both sites again. Returns undefined unless a recovery is under way. */
export const enterHealthyMode = (context: Context, { osdmap, monmap }: ServicePendings): Transition => {
  const { stretchMode } = context.committed.osdmap.map
  if (!stretchMode.enabled || stretchMode.degraded === 0 || stretchMode.recovering === 0) return undefined
  return {
    osdmap: withStretch(context, osdmap, { ...stretchMode, degraded: 0, recovering: 0 }, () => ({
      peeringCrushBucketCount: stretchMode.bucketCount,
      peeringCrushMandatoryMember: CRUSH_ITEM_NONE,
      minSize: context.options.int('mon_stretch_pool_min_size'),
    })),
    ...(monmap.map.stretchMarkedDownMons.size === 0
      ? {}
      : { monmap: withMarkedDown(monmap, () => new Set()) }),
  }
}

/** The reply to an operator who requests a transition. */
export const transitionReply = (request: Request, transition: Transition, text: string): UpdateResult =>
  transition === undefined ? replied(request, done(text)) : prepared(request, transition, done(text))

const withMarkedDown = (
  { map }: MonmapPending,
  down: (map: MonMap) => ReadonlySet<string>,
): MonmapPending => ({ map: { ...map, stretchMarkedDownMons: down(map) }, isChanged: true })

// Sets the stretch mode and changes every stretched pool. last_force_op_resend makes clients resend the operations that they sent under
// the old settings.
const withStretch = (
  context: Context,
  pending: OsdmapPending,
  newStretchMode: StretchMode,
  change: (pool: Pool) => Partial<Pool>,
): OsdmapPending =>
  [...context.committed.osdmap.map.pools]
    .filter(([, old]) => isStretchPool(old))
    .reduce(
      (next, [id]) => {
        const pool = nextPool(context, next, id)
        return withPool(next, id, withOpsResent({ ...pool, ...change(pool) }, pending.inc.epoch))
      },
      withInc(pending, { changeStretchMode: true, newStretchMode }),
    )
