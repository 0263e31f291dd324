/**
 * Validates the monmap for stretch mode: monitors are at two sites, and one more monitor, the tiebreaker, is at a third.
 *
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::try_enable_stretch_mode.
 */
import { byBytes } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { ELECTION_STRATEGY, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { failed } from '../command/reply.ts'
import type { CommandReply, Context } from '../contract.ts'
import { dividingBucketTypeOf } from '../osdmap/stretch/site.ts'

const refuse = (text: string): CommandReply => failed(ERRNO.EINVAL, text)

/** Returns an error reply if the monitors' locations do not allow stretch mode across buckets of type `divider`. */
export const siteProblem = (map: MonMap, tiebreaker: string, divider: string): CommandReply | undefined => {
  if (map.strategy !== ELECTION_STRATEGY.connectivity)
    return refuse('Monitors must use the connectivity strategy to enable stretch mode')
  if (!map.mons.has(tiebreaker)) return failed(ERRNO.ENOENT, `mon ${tiebreaker}does not seem to exist`)
  const names = [...map.mons.keys()].sort(byBytes)
  const siteOf = (name: string): string => map.mons.get(name)?.crushLoc.get(divider) ?? ''
  const monWithoutSite = names.find((name) => siteOf(name) === '')
  if (monWithoutSite !== undefined)
    return refuse(`Could not find location entry for ${divider} on monitor ${monWithoutSite}`)
  const sites = [...new Set(names.filter((name) => name !== tiebreaker).map(siteOf))]
  if (sites.length > 2)
    return refuse(`There are too many monitor buckets for stretch mode, found ${sites.slice(0, 3).join(',')}`)
  if (sites.length < 2)
    return refuse(
      'There are not enough monitor buckets for stretch mode; must have at least 2 plus the tiebreaker but only found ',
    )
  return sites.includes(siteOf(tiebreaker))
    ? refuse(
        `The named tiebreaker monitor ${tiebreaker} is in the same CRUSH bucket ${siteOf(tiebreaker)} as other monitors`,
      )
    : undefined
}

/**
 * Returns why monitor `name`, as it appears in `map`, cannot be a member of a stretch cluster; undefined if it can, or if stretch mode is
 * off.
 *
 * Differs (safe): in stretch mode, a monitor's location must name a site, and the tiebreaker must not be at a data site; otherwise
 * `mon add`, `mon set_location` and the monitor's request to join are refused. Ceph accepts both, and its leader then aborts at the next
 * election or site loss.
 * Source: ceph src/mon/Monitor.cc Monitor::do_stretch_mode_election_work, trigger_degraded_stretch_mode.
 */
export const memberProblem = (
  { services, monmap }: Context,
  map: MonMap,
  name: string,
): string | undefined => {
  if (!map.stretchModeEnabled) return undefined
  const divider = dividingBucketTypeOf(services.osdmap.map)
  const siteOf = (mon: string): string | undefined => map.mons.get(mon)?.crushLoc.get(divider)
  // After `monclave recover` or `restore`, the tiebreaker may be missing already.
  if (monmap.mons.has(map.tiebreakerMon) && !map.mons.has(map.tiebreakerMon))
    return `mon.${name} would replace the tiebreaker mon.${map.tiebreakerMon}`
  const site = siteOf(name)
  if (site === undefined)
    return `mon.${name} must have a location with a ${divider} in stretch mode, for example ${divider}=NAME`
  const isTiebreakerSiteShared =
    name === map.tiebreakerMon && map.ranks.some((other) => other !== name && siteOf(other) === site)
  return isTiebreakerSiteShared
    ? `mon.${name} is the tiebreaker, and ${divider} ${site} has other monitors: choose a ${divider} without any`
    : undefined
}

/** Returns `map` with `name` as the tiebreaker, which is disallowed as leader. */
export const withTiebreaker = (map: MonMap, name: string): MonMap => ({
  ...map,
  tiebreakerMon: name,
  disallowedLeaders: new Set([...map.disallowedLeaders, name]),
})
