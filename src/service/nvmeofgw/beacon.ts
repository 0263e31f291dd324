/**
 * Handles a gateway's beacon, on the leader. A new process sends `created` until it gets a map, and then reports its subsystems every
 * second. Beacons of version 2 are numbered and have only changes. After a gap, which each election causes, the gateway is asked for all
 * subsystems, and has no ANA group until they arrive.
 *
 * Source: `Restart`, `Beacon` and `OutOfOrder` in spec/MonNvmeof.tla; ceph src/mon/NVMeofGwMon.cc NVMeofGwMon::prepare_beacon.
 */
import { BLANK_ADDR, type EntityAddrvec, sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { Subsystem } from '#ceph/codec/type/nvmeof-subsystem.ts'
import { groupKey } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { MNVMeofGwBeacon } from '#ceph/message/nvmeof-gw-beacon.ts'
import type { MNVMeofGwMap } from '#ceph/message/nvmeof-gw-map.ts'
import type { Context, Request, ServiceEffect, UpdateResult } from '../contract.ts'
import { rejectAsInvalid } from '../proposal/effects.ts'
import {
  type GatewayPendings,
  GroupDraft,
  isAvailable,
  type Member,
  restartTimeout,
  resultOf,
  update,
} from './draft.ts'
import { failback } from './failback.ts'
import { markDown, postponeFailovers, withdraw } from './failover.ts'
import { isDeleting } from './membership.ts'
import { addrsOf, emptyMap, mapFor } from './publish.ts'
import { applyReport, reportedSubsystems, reportRefusal } from './report.ts'
import { BEACON_COUNT_MASK } from './state.ts'
import { checkBeacons, checkTimers } from './timeout.ts'

/** How long failovers wait for a gateway to send all its subsystems. */
const RESYNC_MS = 7000

/** A restarted gateway may have got the former address of another. */
const setAddrs = ({ members }: GroupDraft, member: Member, addrs: EntityAddrvec): void => {
  if (sameAddrvec(member.gateway.addrs, addrs)) return
  for (const other of members)
    if (sameAddrvec(other.gateway.addrs, addrs)) update(other, { addrs: [BLANK_ADDR] })
  update(member, { addrs })
}

const handleRestart = (draft: GroupDraft, member: Member, m: MNVMeofGwBeacon, addrs: EntityAddrvec): void => {
  const { steadyMs, options } = draft.context
  const { gateway, contact } = member
  if (isAvailable(member)) {
    withdraw(draft, member)
    postponeFailovers(draft)
  } else if (!gateway.hasStarted) {
    update(member, { hasStarted: true })
    setAddrs(draft, member, addrs)
    draft.mustPublish = true
    // A short absence suggests that all gateways are being redeployed, one after the other.
    const absenceMs = steadyMs - (contact.failedMs ?? -Infinity) + options.ms('mon_nvmeofgw_beacon_grace')
    if (absenceMs < options.ms('mon_nvmeofgw_skip_failovers_interval')) postponeFailovers(draft)
  }
  update(member, { availability: 'created', ...(gateway.subsystems.length > 0 && { subsystems: [] }) })
  contact.unreleased = []
  restartTimeout(draft, member)
  contact.isWatched = true
  contact.sequence = m.sequence ?? contact.sequence
  contact.isOutOfOrder &&= m.sequence === undefined
}

/** Whether the beacon follows the previous one. Records its number, or the gap. */
const acceptSequence = ({ contact }: Member, { sequence }: MNVMeofGwBeacon): boolean => {
  if (sequence === undefined) return true
  const isNext = sequence === contact.sequence + 1n || (sequence === 0n && contact.sequence === 0n)
  if (isNext) contact.sequence = sequence
  else contact.isOutOfOrder = true
  return isNext
}

const handleOutOfOrder = (draft: GroupDraft, member: Member, m: MNVMeofGwBeacon): void => {
  if (m.availability === 'available') postponeFailovers(draft, RESYNC_MS)
  // The gateway will report the epoch of the reply, although it does not apply that map.
  member.contact.releaseEpoch = draft.nextEpoch
  if (!member.contact.isWatched) return
  restartTimeout(draft, member)
  member.contact.isWatched = false
  withdraw(draft, member)
}

const handleAvailable = (draft: GroupDraft, member: Member, m: MNVMeofGwBeacon): void => {
  const { steadyMs, options } = draft.context
  for (const [ana, { mode, osdEpoch }] of member.gateway.roles)
    if (mode === 'waitBlocklist' && osdEpoch <= m.osdEpoch) draft.send(member, ana, 'Activate')
  if (isAvailable(member)) return
  update(member, { availability: 'available' })
  const delayMs = options.ms('mon_nvmeofgw_failback_delay')
  if (delayMs === 0) failback(draft, member)
  else member.contact.failbackMs = steadyMs + delayMs
}

const handleReport = (
  draft: GroupDraft,
  member: Member,
  m: MNVMeofGwBeacon,
  addrs: EntityAddrvec,
  subsystems: readonly Subsystem[],
): MNVMeofGwBeacon['availability'] => {
  const { contact } = member
  const availability = applyReport(member, m, subsystems)
  if (availability === 'available' && !sameAddrvec(member.gateway.addrs, addrs)) draft.mustPublish = true
  setAddrs(draft, member, addrs)
  restartTimeout(draft, member)
  contact.isMapCurrent = m.mapEpoch === draft.nextEpoch - 1
  if (contact.isOutOfOrder && m.sequence !== undefined) {
    contact.isOutOfOrder = false
    // Its epoch may be that of a map in which the previous leader has reported a gap.
    if (m.mapEpoch >= contact.releaseEpoch) contact.releaseEpoch = draft.nextEpoch
    draft.mustPublish ||= contact.unreleased.length > 0 && contact.releaseEpoch === draft.nextEpoch
  } else if (m.mapEpoch >= contact.releaseEpoch && m.mapEpoch < draft.nextEpoch) contact.unreleased = []
  if (availability === 'available') handleAvailable(draft, member, m)
  else if (contact.isWatched && availability === 'created') withdraw(draft, member)
  else if (contact.isWatched) markDown(draft, member)
  contact.isWatched = availability === 'available'
  return availability
}

/** Counts the beacon of an available gateway. Such a gateway needs an occasional reply, or it assumes that the monitors are lost. */
const isReplyDue = ({ options }: Context, { contact }: Member): boolean => {
  const count = contact.beaconCount
  contact.beaconCount = (count + 1) & BEACON_COUNT_MASK
  return count % Math.max(1, options.int('mon_nvmeofgw_beacons_till_ack')) === 0
}

const replyWith = (request: Request, message?: MNVMeofGwMap): readonly ServiceEffect[] => [
  message ? { _tag: 'Reply', request, message } : { _tag: 'NoReply', request },
]

export const prepareBeacon = (
  context: Context,
  pendings: GatewayPendings,
  request: Request,
  m: MNVMeofGwBeacon,
): UpdateResult => {
  const { session } = request
  const group = context.services.nvmeofgw.map.groups.get(groupKey(m))
  const committed = group?.gateways.get(m.id)
  const draft = new GroupDraft(context, pendings, m)
  const member = draft.member(m.id)
  if (!group || !committed || !member)
    return {
      _tag: 'Replied',
      effects: replyWith(request, m.availability === 'created' ? emptyMap(0) : undefined),
    }
  const subsystems = reportedSubsystems(member, m)
  const refusal = reportRefusal(session, subsystems === member.gateway.subsystems ? [] : subsystems)
  if (refusal !== undefined) return rejectAsInvalid(request, `beacon of NVMe-oF gateway ${m.id}: ${refusal}`)

  const finish = (reply?: MNVMeofGwMap): UpdateResult =>
    resultOf(pendings, draft.finish(), replyWith(request, reply))
  // A reply does not wait for the commit. It shows uncommitted state only to a gateway that has no ANA group in it.
  const replyFrom = (isPending: boolean, isOutOfOrder = false): MNVMeofGwMap =>
    mapFor(session, group, isPending ? member.gateway : committed, {
      id: m.id,
      sequence: member.contact.sequence,
      isOutOfOrder,
      features: pendings.nvmeofgw.map.features,
    })
  checkBeacons(draft)
  if (m.availability === 'created') {
    if (isDeleting(member)) return finish()
    handleRestart(draft, member, m, addrsOf(session))
    return finish(replyFrom(draft.mustPublish || committed.availability !== 'created'))
  }
  const isInOrder = acceptSequence(member, m)
  if (member.gateway.availability === 'unavailable') return finish(emptyMap(group.epoch))
  if (isInOrder && isDeleting(member)) return finish()
  if (!isInOrder) handleOutOfOrder(draft, member, m)
  const availability = isInOrder ? handleReport(draft, member, m, addrsOf(session), subsystems) : 'created'
  const hasChanged = draft.mustPublish || member.gateway.addrs !== committed.addrs
  checkTimers(draft)
  if (availability === 'created') return finish(replyFrom(hasChanged, !isInOrder))
  const isDue = availability === 'unavailable' || isReplyDue(context, member)
  return finish(isDue && !hasChanged ? replyFrom(false) : undefined)
}
