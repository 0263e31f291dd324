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
import { extraElectionGraceMs, extraMgrMdsGraceMs, isMonMissing } from '../message/grace.ts'
import { type ServiceTimers, type Timer, timerIfSet, UNHEARD } from '../message/timers.ts'
import { earliestNow } from '../proposal/time.ts'
import { changeGroups, GroupDraft, type Member, restartTimeout } from './draft.ts'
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

/** `BeaconTimeout`. */
export const checkBeacons = (draft: GroupDraft): void => {
  const { steadyMs, options, load } = draft.context
  const hasPaused = steadyMs - draft.checkedMs > options.ms('mon_tick_interval') + PAUSE_MS_MIN
  const graceMs = options.ms('mon_nvmeofgw_beacon_grace') + extraMgrMdsGraceMs(load)
  draft.checkedMs = steadyMs
  for (const member of draft.members) {
    if (hasPaused && member.contact.heardMs < steadyMs) restartTimeout(draft, member)
    if (steadyMs - member.contact.heardMs <= graceMs) continue
    if (!isWatched(draft.context, member)) continue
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

const unheardName = (key: string, member: Member): string => `${UNHEARD} nvmeofgw ${key} ${member.id}`

/** Hands over for how long gateways have been `deleting`, or have not been heard; see ../beacon-timeout.ts. */
export const gatewayTimers: ServiceTimers = {
  running: (context, pendings) =>
    [...pendings.nvmeofgw.map.groups].flatMap(([key, group]) =>
      new GroupDraft(context, pendings, group).members.flatMap((member): readonly Timer[] => [
        ...timerIfSet(deletedName(key, member), isDeleting(member) ? member.contact.deletedMs : undefined),
        ...timerIfSet(
          unheardName(key, member),
          isWatched(context, member) ? member.contact.unheardSinceMs : undefined,
        ),
      ]),
    ),
  resume: (context, pendings, { sinceMs, isComplete }) => ({
    ...pendings,
    ...changeGroups(context, pendings, ({ members }, key) => {
      const { steadyMs, options } = context
      const inherited = (name: string): number => (isComplete ? sinceMs.get(name) : undefined) ?? steadyMs
      const extraMs = extraElectionGraceMs(context, options.ms('mon_nvmeofgw_beacon_grace'))
      for (const member of members) {
        const { contact } = member
        contact.unheardSinceMs = inherited(unheardName(key, member))
        contact.heardMs = Math.min(
          steadyMs + (isMonMissing(context) ? extraMs : 0),
          contact.unheardSinceMs + extraMs,
        )
        contact.deletedMs = inherited(deletedName(key, member))
      }
    }),
  }),
}
