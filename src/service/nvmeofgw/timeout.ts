/**
 * The timeouts of a group, which are checked at each tick and at each beacon of one of its gateways.
 *
 * Differs (timing): After a pause of the leader, the beacon timeouts of NVMe-oF gateways start again. In Ceph, the first beacon after a
 * pause longer than mon_nvmeofgw_beacon_grace can fail all gateways.
 * Differs (timing): The beacon of an unknown NVMe-oF gateway, or of one in another group, does not make a gateway time out before the next
 * tick, as it does in Ceph.
 * Source: ceph src/mon/NVMeofGwMon.cc check_beacon_timeout; src/mon/NVMeofGwMap.cc update_active_timers; pull request 70319.
 */
import { isAtLeast } from '#ceph/map/ceph-version.ts'
import { configuredInfoOf } from '#ceph/map/release.ts'
import type { Context } from '../contract.ts'
import {
  afterElection,
  assumedBeacon,
  type Grace,
  inheritedWatch,
  isOverdue,
  timersOf,
} from '../message/beacon-timeout.ts'
import { extraElectionGraceMs, extraMgrMdsGraceMs } from '../message/grace.ts'
import { type ServiceTimers, type Timer, timerIfSet } from '../message/timers.ts'
import { earliestNow } from '../proposal/time.ts'
import { changeGroups, GroupDraft, type Member } from './draft.ts'
import { finishFailback } from './failback.ts'
import { markDown } from './failover.ts'
import { isDown } from './fence.ts'
import { isDeleting } from './membership.ts'

/** A check that comes this much later than the next tick was due shows that the leader has paused. */
const PAUSE_MS_MIN = 1000

/** A gateway that has withdrawn may fall silent, unless others wait for it to release an ANA group. */
const mustSendBeacons = (member: Member): boolean =>
  member.contact.isWatched || (member.contact.unreleased.length > 0 && !isDown(member))

/** From 20.2.5 on, any gateway in the state `created` times out too, once it has an address: one that is still being deployed has none. */
const isCreatedWatched = ({ release, options }: Context, { gateway }: Member): boolean =>
  gateway.availability === 'created' &&
  gateway.addrs.length > 0 &&
  isAtLeast(configuredInfoOf(release, options).version, [20, 2, 5])

const isWatched = (context: Context, member: Member): boolean =>
  mustSendBeacons(member) || isCreatedWatched(context, member)

export const gatewayGrace = (context: Context): Grace => {
  const graceMs = context.options.ms('mon_nvmeofgw_beacon_grace')
  return {
    ...afterElection(context, graceMs, extraElectionGraceMs(context, graceMs)),
    graceMs,
    loadMs: extraMgrMdsGraceMs(context.load),
  }
}

/** `BeaconTimeout`. */
export const checkBeacons = (draft: GroupDraft): void => {
  const { context } = draft
  const hasPaused =
    context.steadyMs - draft.checkedMs > context.options.ms('mon_tick_interval') + PAUSE_MS_MIN
  const grace = gatewayGrace(context)
  draft.checkedMs = context.steadyMs
  for (const member of draft.members) {
    if (hasPaused) member.contact.watch = assumedBeacon(context)
    if (!isOverdue(context, grace, member.contact.watch)) continue
    if (!isWatched(context, member)) continue
    member.contact.isWatched = false
    markDown(draft, member)
  }
}

/** `FailbackTimeout` and `BlocklistTimeout`. */
export const expireTimer = (draft: GroupDraft, member: Member, ana: number): void => {
  const mode = member.gateway.roles.get(ana)?.mode
  if (mode === 'waitFailback') finishFailback(draft, member, ana)
  if (mode === 'waitBlocklist') markDown(draft, member)
}

/** The timers of roles are stored in the map, with a time of day. */
export const checkTimers = (draft: GroupDraft): void => {
  for (const member of draft.members)
    for (const [ana, { timer }] of member.gateway.roles)
      if (timer?.isRunning === true && timer.endMs <= earliestNow(draft.context))
        expireTimer(draft, member, ana)
}

const deletedName = (key: string, member: Member): string => `nvmeofgw deleted ${key} ${member.id}`

const watchName = (key: string, member: Member): string => `nvmeofgw ${key} ${member.id}`

/** Hands over for how long gateways have been `deleting`, or have not been heard; see ../message/beacon-timeout.ts. */
export const gatewayTimers: ServiceTimers = {
  running: (context, pendings) =>
    [...pendings.nvmeofgw.map.groups].flatMap(([key, group]) =>
      new GroupDraft(context, pendings, group).members.flatMap((member): readonly Timer[] => [
        ...timerIfSet(deletedName(key, member), isDeleting(member) ? member.contact.deletedMs : undefined),
        ...(isWatched(context, member)
          ? timersOf(context, gatewayGrace(context), watchName(key, member), member.contact.watch)
          : []),
      ]),
    ),
  resume: (context, pendings, inherited) => ({
    ...pendings,
    ...changeGroups(context, pendings, ({ members }, key) => {
      for (const member of members) {
        const deletedMs = inherited.isComplete ? inherited.sinceMs.get(deletedName(key, member)) : undefined
        member.contact.watch = inheritedWatch(context, inherited, watchName(key, member))
        member.contact.deletedMs = deletedMs ?? context.steadyMs
      }
    }),
  }),
}
