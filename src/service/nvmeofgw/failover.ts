/**
 * Failover: the ANA groups of a gateway that has failed go to the least loaded gateways, preferably at its own location.
 *
 * Differs (safe): An available NVMe-oF gateway at a location in disaster state is not blocklisted when another takes its ANA group. Ceph
 * blocklists it, and leaves it running.
 * Source: `Down` and `Failover` in spec/MonNvmeof.tla; ceph src/mon/NVMeofGwMap.cc process_gw_map_gw_down, find_failover_candidate.
 */
import { anaGroupsIn, type GroupDraft, isAvailable, isBusy, type Member, modeOf, update } from './draft.ts'
import { exclude, fence, isDown } from './fence.ts'

/** After `nvme-gw delete` or `disable`, the gateway has this long to finish its I/O, which a blocklist entry would fail. */
export const SHUTDOWN_MS = 5000

/** Postpones the group's failovers, because a gateway is expected to be back soon. */
export const postponeFailovers = (
  { context, members }: GroupDraft,
  ms = context.options.ms('mon_nvmeofgw_skip_failovers_interval'),
): void => {
  for (const { contact } of members) contact.failoverMs = context.steadyMs + ms
}

const isPostponed = ({ context }: GroupDraft, { contact }: Member): boolean =>
  contact.failoverMs > context.steadyMs

const chooseHeir = ({ members, disasters }: GroupDraft, location: string): Member | undefined => {
  const eligible = members.filter((member) => isAvailable(member) && !disasters.has(member.gateway.location))
  const near = eligible.filter(({ gateway }) => gateway.location === location)
  return (near.length > 0 ? near : eligible)
    .filter((member) => !isBusy(member))
    .sort((a, b) => anaGroupsIn(a, 'active').length - anaGroupsIn(b, 'active').length)[0]
}

/** Gives an ANA group of `failed` to another gateway, if one can take it now. Otherwise a later tick tries again. */
const handOver = (draft: GroupDraft, failed: Member, ana: number): void => {
  const heir = chooseHeir(draft, failed.gateway.location)
  if (heir === undefined || draft.inMode(ana, 'waitBlocklist') || !exclude(draft, heir, ana)) return
  draft.send(heir, ana, isDown(failed) && fence(draft, failed) ? 'TakeOver' : 'Activate')
  if (isDown(failed)) update(failed, { subsystems: [] })
}

/** Puts a role on standby, and cancels the failback that waits for it. */
const revoke = (draft: GroupDraft, member: Member, ana: number): void => {
  const owner = draft.inMode(ana, 'ownerWaitFailback')
  if (owner && modeOf(member.gateway, ana) === 'waitFailback') draft.send(owner, ana, 'Revoke')
  draft.send(member, ana, 'Revoke')
}

/** The gateway has failed, and must restart before it serves again. */
export const markDown = (draft: GroupDraft, member: Member): void => {
  const { gateway, contact } = member
  update(member, {
    availability: gateway.availability === 'deleting' ? 'deleting' : 'unavailable',
    hasStarted: false,
  })
  contact.failedMs = draft.context.steadyMs
  contact.sequence = 0n
  draft.mustPublish = true
  for (const [ana, { mode }] of gateway.roles) {
    revoke(draft, member, ana)
    if (mode === 'active' && !isPostponed(draft, member)) handOver(draft, member, ana)
  }
  if (member.gateway.subsystems.length === 0) contact.unreleased = []
}

/** The gateway is running, but cannot serve for now. */
export const withdraw = (draft: GroupDraft, member: Member): void => {
  update(member, { availability: 'created' })
  draft.mustPublish = true
  for (const ana of member.gateway.roles.keys()) revoke(draft, member, ana)
}

/** `Failover`: finds a gateway for the ANA group of an owner that cannot serve it, unless one is active. */
export const failover = (draft: GroupDraft, owner: Member): void => {
  const { ownAnaGroup, roles } = owner.gateway
  if (draft.inMode(ownAnaGroup, 'active') || isPostponed(draft, owner)) return
  for (const [ana, { mode }] of roles) {
    if (ana !== ownAnaGroup && mode !== 'active') continue
    draft.send(owner, ana, 'Revoke')
    handOver(draft, owner, ana)
  }
}
