/**
 * Handles MMonJoin, which a monitor sends when it has found the quorum but is missing from the monmap, or is listed without an address or
 * with a different CRUSH location.
 *
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::preprocess_join, prepare_join.
 */
import { sameEntries } from '#base/ordered.ts'
import { isBlankIp, printAddrvec, sameAddr } from '#ceph/codec/type/entity-addr.ts'
import { utimeOfMs, type Utime } from '#ceph/codec/type/utime.ts'
import { addMon, monInfo, removeMon } from '#ceph/map/mon-map/edit.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { MMonJoin } from '#ceph/message/mon-join.ts'
import type { QueryResult, Request, ServicePendings, UpdateResult, Context } from '../contract.ts'
import { clusterLog, ignoreRequest } from '../proposal/effects.ts'
import { withMonmap } from './change.ts'
import { memberProblem } from './stretch.ts'

export const preprocessJoin = (context: Context, request: Request, join: MMonJoin): QueryResult => {
  if (!hasNameAndAddrs(join) || isAlreadyMember(context.monmap, join)) return ignoreRequest(request)
  const mapAfterJoin = withJoined(context.monmap, join, utimeOfMs(context.now))
  const problem = memberProblem(context, mapAfterJoin, join.name)
  if (problem === undefined) return { _tag: 'NeedsUpdate' }
  const { name, addrs } = join
  const hasNoLocation = mapAfterJoin.mons.get(name)?.crushLoc.size === 0
  const why = hasNoLocation ? 'lacks a crush_location for stretch mode' : problem
  const text = `${name} attempted to join from ${name} ${printAddrvec(addrs)}; but ${why}`
  return { _tag: 'Replied', effects: [clusterLog('info', text), ...ignoreRequest(request).effects] }
}

// A monitor without a name or an address cannot join.
const hasNameAndAddrs = ({ name, addrs }: MMonJoin): boolean =>
  name !== '' && addrs.length > 0 && !addrs.some(isBlankIp)

const isAlreadyMember = (map: MonMap, { name, addrs, crushLoc, forceLoc }: MMonJoin): boolean => {
  const existing = map.mons.get(name)
  const [addr] = existing?.publicAddrs ?? []
  if (
    existing !== undefined &&
    addr !== undefined &&
    !isBlankIp(addr) &&
    !(forceLoc && !sameEntries(crushLoc, existing.crushLoc))
  )
    return true
  return monOfAddrs(map, addrs)?.name === name && (!forceLoc || crushLoc.size === 0)
}

export const prepareJoin = (
  { now }: Context,
  pendings: ServicePendings,
  request: Request,
  join: MMonJoin,
): UpdateResult =>
  pendings.monmap.isChanged
    ? { _tag: 'RetryAfterCommit' }
    : {
        _tag: 'Prepared',
        pendings: { monmap: withMonmap(pendings.monmap, (map) => withJoined(map, join, utimeOfMs(now))) },
        effects: [{ _tag: 'NoReply', request }],
        afterCommit: [],
      }

const withJoined = (map: MonMap, { name, addrs, crushLoc, forceLoc }: MMonJoin, now: Utime): MonMap => {
  const previousLocation =
    (monOfAddrs(map, addrs) ?? map.mons.get(name))?.crushLoc ?? new Map<string, string>()
  const replacedMons = [...map.mons.values()].filter(
    (mon) =>
      mon.name === name || mon.publicAddrs.some((monAddr) => addrs.some((addr) => sameAddr(monAddr, addr))),
  )
  const withoutReplacedMons = replacedMons.reduce((rest, mon) => removeMon(rest, mon.name), map)
  const mon = {
    ...monInfo(name, addrs),
    crushLoc: forceLoc || previousLocation.size === 0 ? crushLoc : previousLocation,
  }
  return addMon(withoutReplacedMons, mon, now)
}
