/**
 * The states of stretch mode, and the pool settings in each: healthy (both sites are required), degraded (one site is lost and the
 * other continues alone), and recovery (PGs recover onto the site that is back).
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::trigger_degraded_stretch_mode, trigger_recovery_stretch_mode,
 * trigger_healthy_stretch_mode; src/mon/MonmapMonitor.cc functions of the same names.
 */
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { StretchMode } from '#ceph/map/osd-map/osd-map.ts'
import { isStretchPool, type Pool, withOpsResent } from '#ceph/map/osd-map/pool.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import type { Context, Request, ServicePendings, UpdateResult } from '#service/contract.ts'
import type { MonmapPending } from '#service/monmap/state.ts'
import { nextPool, withInc, withPool } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { mandatoryMember } from './peering-bucket.ts'
import { dataSites, deadSites } from './site.ts'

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
  const { stretchMode } = context.services.osdmap.map
  const degradedMode = { ...stretchMode, degraded: stretchMode.bucketCount - 1, recovering: 0 }
  return {
    osdmap: withStretch(context, osdmap, degradedMode, (pool) => ({
      peeringCrushBucketCount: degradedMode.degraded,
      peeringCrushMandatoryMember: mandatoryMember(context.services.osdmap.map.crush, pool, remainingSite),
      minSize: Math.trunc(pool.minSize / 2),
    })),
    ...(lostMons.length === 0
      ? {}
      : { monmap: withMarkedDown(monmap, (map) => new Set([...map.stretchMarkedDownMons, ...lostMons])) }),
  }
}

/**
 * Why recovery stretch mode cannot begin now; undefined if it can. An OSD is served only by the monitors of its own site, so each
 * site with OSDs needs one in the quorum. The tiebreaker, or a former one, serves no site: with or without it, the other site is back.
 *
 * Differs (safe): A lost site recovers also while the tiebreaker is out of the quorum. Ceph then stays degraded, with half the min_size.
 * Differs (safe): Ceph crashes when recovery of a lost site is forced while a site has no monitor in the quorum; this monitor
 * waits.
 */
export const whyNoRecovery = (context: Context): string | undefined => {
  const { map } = context.services.osdmap
  if (!map.stretchMode.enabled || map.stretchMode.degraded === 0) return whyNotDegraded(map.stretchMode)
  if (map.stretchMode.recovering !== 0) return 'the cluster is already in recovery stretch mode'
  const monsByDeadSite = deadSites(context)
  const reasons = dataSites(map).flatMap((site) => {
    const mons = (monsByDeadSite.get(site) ?? []).filter((name) => name !== context.monmap.tiebreakerMon)
    return mons.length === 0
      ? []
      : `${site} has no monitor in the quorum; start ${mons.map((name) => `mon.${name}`).join(' or ')}`
  })
  return reasons.length === 0 ? undefined : reasons.join('; ')
}

/** Why healthy stretch mode cannot begin now; undefined if a recovery is under way. */
export const whyNotHealthy = (context: Context): string | undefined => {
  const { stretchMode } = context.services.osdmap.map
  if (!stretchMode.enabled || stretchMode.degraded === 0) return whyNotDegraded(stretchMode)
  return stretchMode.recovering === 0
    ? `recovery has not begun: ${whyNoRecovery(context) ?? "run 'ceph osd force_recovery_stretch_mode' first"}`
    : undefined
}

const whyNotDegraded = ({ enabled }: StretchMode): string =>
  enabled ? 'the cluster is already in healthy stretch mode' : 'stretch mode is not enabled'

/** Enters recovery stretch mode, in which PGs recover onto the site that was lost. */
export const enterRecoveryMode = (context: Context, { osdmap }: ServicePendings): Transition => {
  const { stretchMode } = context.services.osdmap.map
  if (whyNoRecovery(context) !== undefined) return undefined
  return { osdmap: withStretch(context, osdmap, { ...stretchMode, recovering: 1 }, () => ({})) }
}

/** Enters healthy stretch mode, in which PGs require both sites again. */
export const enterHealthyMode = (context: Context, { osdmap, monmap }: ServicePendings): Transition => {
  const { stretchMode } = context.services.osdmap.map
  if (whyNotHealthy(context) !== undefined) return undefined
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

/**
 * The reply to an operator who requests a transition. `whyNot` is the reason if there is no transition.
 *
 * Differs (output): `osd force_recovery_stretch_mode` and `osd force_healthy_stretch_mode` say why when they have no effect.
 */
export const transitionReply = (
  request: Request,
  text: string,
  transition: Transition,
  whyNot: string | undefined,
): UpdateResult =>
  transition === undefined
    ? replied(request, done(`${text} has no effect: ${whyNot}`))
    : prepared(request, transition, done(text))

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
  [...context.services.osdmap.map.pools]
    .filter(([, old]) => isStretchPool(old))
    .reduce(
      (next, [id]) => {
        const pool = nextPool(context, next, id)
        return withPool(next, id, withOpsResent({ ...pool, ...change(pool) }, pending.inc.epoch))
      },
      withInc(pending, { changeStretchMode: true, newStretchMode }),
    )
