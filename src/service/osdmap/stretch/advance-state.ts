/**
 * On the leader: the automatic transitions to degraded, recovery and healthy stretch mode. A site is lost when both
 * its monitors and its OSDs are unreachable: if only the monitors or only the OSDs are, the site may merely be partitioned.
 *
 * Differs (timing): in stretch mode, the state of the sites is checked after each osdmap, election and tick; Ceph checks it only on certain
 * events.
 * Differs (safe): in stretch mode, a site that is missing from the CRUSH map is never declared lost, nor chosen to continue alone. Ceph's
 * leader can abort in that case.
 * Differs (safe): in stretch mode, a site without a monitor in the monmap is declared lost when its OSDs are down. Ceph never declares it
 * lost, and PGs stay inactive.
 * Source: ceph src/mon/Monitor.cc Monitor::maybe_go_degraded_stretch_mode, src/mon/OSDMonitor.cc
 * OSDMonitor::update_from_paxos, try_end_recovery_stretch_mode.
 */
import { devicesUnder, itemIdOfName } from '#ceph/map/crush/location.ts'
import { osdIds, osdIsDown, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import type { Context, ServicePendings, UpdateResult } from '#service/contract.ts'
import { correctDegradedPools } from './degraded-pools.ts'
import { deadSites, liveSites, siteOfMon, siteOfOsd, sitesWithoutMons } from './site.ts'
import { enterDegradedMode, enterHealthyMode, enterRecoveryMode, type Transition } from './transition.ts'

/** Moves a stretched cluster to its next state when the conditions for that state are met. */
export const advanceStretchState = (
  context: Context,
  pendings: ServicePendings,
): UpdateResult | undefined => {
  const { stretchMode } = context.services.osdmap.map
  if (!stretchMode.enabled || !context.monmap.stretchModeEnabled || pendings.monmap.isChanged)
    return undefined
  const transition = nextTransition(context, pendings)
  return transition === undefined
    ? undefined
    : { _tag: 'Prepared', pendings: transition, effects: [], afterCommit: [] }
}

const nextTransition = (context: Context, pendings: ServicePendings): Transition => {
  const { degraded, recovering } = context.services.osdmap.map.stretchMode
  if (degraded === 0) return checkSiteLoss(context, pendings)
  const corrected = correctDegradedPools(context, pendings)
  if (corrected !== undefined) return corrected
  if (recovering === 0) return isLostSiteBack(context) ? enterRecoveryMode(context, pendings) : undefined
  return hasRecovered(context, pendings) ? enterHealthyMode(context, pendings) : undefined
}

const checkSiteLoss = (context: Context, pendings: ServicePendings): Transition => {
  const { services, monmap } = context
  const { map } = services.osdmap
  const tiebreaker = siteOfMon(map, monmap, monmap.tiebreakerMon)
  const monsByDeadSite = deadSites(context)
  const lostSites = [...monsByDeadSite.keys(), ...sitesWithoutMons(context)].filter((site) => {
    const bucket = itemIdOfName(map.crush, site)
    return (
      site !== tiebreaker &&
      bucket !== undefined &&
      devicesUnder(map.crush, bucket).every((osd) => osdIsDown(map, osd))
    )
  })
  const [survivingSite, ...otherLiveSites] = [...liveSites(context)].filter((site) => site !== tiebreaker)
  const bucket = survivingSite === undefined ? undefined : itemIdOfName(map.crush, survivingSite)
  return lostSites.length !== 1 || bucket === undefined || otherLiveSites.length > 0
    ? undefined
    : enterDegradedMode(
        context,
        pendings,
        bucket,
        lostSites.flatMap((site) => monsByDeadSite.get(site) ?? []),
      )
}

// Differs (safe): Recovery of a lost site waits until both sites have an OSD that is up. In Ceph the boot of any OSD can start it.
const isLostSiteBack = ({ services, options }: Context): boolean => {
  const { map } = services.osdmap
  const osds = osdIds(map)
  const upOsds = osds.filter((osd) => osdIsUp(map, osd))
  if (upOsds.length / osds.length <= options.float('mon_stretch_cluster_recovery_ratio')) return false
  return new Set(upOsds.flatMap((osd) => siteOfOsd(map, osd) ?? [])).size >= map.stretchMode.bucketCount
}

const hasRecovered = ({ services, steadyMs, options }: Context, { osdmap }: ServicePendings): boolean => {
  const { recoveringSinceMs } = osdmap.leaderState
  if (recoveringSinceMs === undefined) return false
  if (steadyMs - recoveringSinceMs <= options.ms('mon_stretch_recovery_min_wait')) return false
  const { numPg, numPgActive, pgSum } = services.mgrstat.digest
  return numPgActive === numPg && pgSum.stats.numObjectsDegraded === 0n
}
