/**
 * A working copy of one group of gateways, for the duration of one event. Handlers change the copy, and `finish` returns new pending
 * values; nothing that was passed in is changed. A group has at most 16 gateways, and a beacon reads no other group.
 *
 * Differs (output): The epoch of a group of NVMe-oF gateways grows by one for each commit that concerns them. In Ceph it may grow by more,
 * and for changes of other groups.
 */
import { byBytes, sameEntries, sortedEntries, withEntry, withoutEntry } from '#base/ordered.ts'
import {
  type Gateway,
  type GatewayGroup,
  groupKey,
  type GroupName,
  isServing,
  type RoleMode,
} from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { Context, ServiceEffect, ServicePendings, UpdateResult } from '../contract.ts'
import { latestNow } from '../proposal/time.ts'
import { stepRole } from './machine.ts'
import { BEACON_COUNT_MASK, type Contact } from './state.ts'
import type { NvmeofAction } from './transitions.ts'

/** A failover proposes a new osdmap together with the gateways' map. */
export type GatewayPendings = Pick<ServicePendings, 'nvmeofgw' | 'osdmap'>

export interface Member {
  readonly id: string
  gateway: Gateway
  readonly contact: { -readonly [Field in keyof Contact]: Contact[Field] }
}

export const modeOf = ({ roles }: Gateway, ana: number): RoleMode => roles.get(ana)?.mode ?? 'standby'

export const anaGroupsIn = ({ gateway }: Member, mode: RoleMode): readonly number[] =>
  [...gateway.roles.keys()].filter((ana) => modeOf(gateway, ana) === mode)

export const isAvailable = ({ gateway }: Member): boolean => gateway.availability === 'available'

/** Whether the gateway takes part in a failover or failback. */
export const isBusy = ({ gateway }: Member): boolean =>
  [...gateway.roles.values()].some(({ mode }) => mode !== 'active' && mode !== 'standby')

/** Changes stored fields. Equal values keep the gateway's identity, and so cause no commit. */
export const update = (member: Member, change: Partial<Gateway>): void => {
  if (Object.entries(change).some(([field, value]) => Reflect.get(member.gateway, field) !== value))
    member.gateway = { ...member.gateway, ...change }
}

export const restartTimeout = ({ context }: GroupDraft, { contact }: Member): void => {
  contact.watch = { atMs: context.steadyMs }
}

export const newContact = ({ steadyMs }: Context): Contact => ({
  watch: { atMs: steadyMs },
  isWatched: false,
  isMapCurrent: false,
  beaconCount: 0,
  sequence: 0n,
  isOutOfOrder: false,
  unreleased: [],
  releaseEpoch: 0,
  failoverMs: steadyMs,
  failbackMs: steadyMs,
  failedMs: undefined,
  deletedMs: steadyMs,
})

/** `NewLeader`: the leader does not know who has last served an ANA group that nobody serves now, so it may have been any gateway. */
const inheritedContact = (
  context: Context,
  { gateways, epoch }: GatewayGroup,
  gateway: Gateway,
): Contact => ({
  ...newContact(context),
  isWatched: gateway.availability === 'available',
  isMapCurrent: gateway.isMapCurrent,
  beaconCount: context.options.int('mon_nvmeofgw_beacons_till_ack') & BEACON_COUNT_MASK,
  isOutOfOrder: true,
  unreleased:
    gateway.subsystems.length === 0
      ? []
      : [...gateway.roles.keys()].filter(
          (ana) => ![...gateways.values()].some((other) => isServing(modeOf(other, ana))),
        ),
  releaseEpoch: epoch,
})

export class GroupDraft {
  readonly context: Context
  /** By id, ascending: the first of equally good gateways is chosen. */
  members: readonly Member[]
  readonly disasters: Map<string, boolean>
  osdmap: GatewayPendings['osdmap']
  checkedMs: number
  /** Whether the gateways must get a new map, which then has `nextEpoch`. */
  mustPublish = false
  readonly nextEpoch: number
  private readonly before: GatewayGroup
  private readonly pending: GatewayPendings['nvmeofgw']

  constructor(context: Context, { nvmeofgw, osdmap }: GatewayPendings, { pool, group }: GroupName) {
    const key = groupKey({ pool, group })
    const { groups, epoch } = nvmeofgw.map
    const known = nvmeofgw.leaderState?.get(key)
    this.context = context
    this.pending = nvmeofgw
    this.osdmap = osdmap
    this.before = groups.get(key) ?? { pool, group, epoch, gateways: new Map(), disasters: new Map() }
    this.nextEpoch = (context.services.nvmeofgw.map.groups.get(key) ?? this.before).epoch + 1
    this.disasters = new Map(this.before.disasters)
    this.checkedMs = known?.checkedMs ?? context.steadyMs
    this.members = [...this.before.gateways].map(([id, gateway]) => ({
      id,
      gateway,
      contact: { ...(known?.contacts.get(id) ?? inheritedContact(context, this.before, gateway)) },
    }))
  }

  member(id: string): Member | undefined {
    return this.members.find((member) => member.id === id)
  }

  /** The first gateway that has this mode for the ANA group. */
  inMode(ana: number, mode: RoleMode): Member | undefined {
    return this.members.find(({ gateway }) => modeOf(gateway, ana) === mode)
  }

  at(location: string): readonly Member[] {
    return this.members.filter(({ gateway }) => gateway.location === location)
  }

  /** Sends an event to the statechart of a role. No mode changes in any other way. */
  send(member: Member, ana: number, event: NvmeofAction): void {
    const { gateway, contact } = member
    const old = gateway.roles.get(ana)
    if (old === undefined) return
    let role = stepRole(old, event, latestNow(this.context))
    if (role === old) return
    if (isServing(role.mode)) {
      role = { ...role, osdEpoch: role.mode === 'waitBlocklist' ? this.osdmap.inc.epoch : 0 }
      contact.unreleased = contact.unreleased.filter((other) => other !== ana)
    } else if (isServing(old.mode)) {
      contact.unreleased = [...contact.unreleased, ana]
      contact.releaseEpoch = this.nextEpoch
    }
    update(member, { roles: new Map(gateway.roles).set(ana, role) })
    this.mustPublish = true
  }

  /** The new pending values. The map keeps its identity if nothing in it has changed. */
  finish(): GatewayPendings {
    const { before, members, disasters, checkedMs, osdmap } = this
    const { map, leaderState = new Map<string, never>() } = this.pending
    const key = groupKey(before)
    const put = <A>(all: ReadonlyMap<string, A>, value: A): ReadonlyMap<string, A> =>
      members.length === 0 ? withoutEntry(all, key) : withEntry(all, key, value)
    const gateways = new Map(sortedEntries(new Map(members.map(({ id, gateway }) => [id, gateway])), byBytes))
    const contacts = new Map(members.map(({ id, contact }) => [id, contact]))
    const epoch = this.mustPublish ? this.nextEpoch : before.epoch
    const isSame =
      epoch === before.epoch &&
      sameEntries(gateways, before.gateways) &&
      sameEntries(disasters, before.disasters)
    return {
      osdmap,
      nvmeofgw: {
        map: isSame ? map : { ...map, groups: put(map.groups, { ...before, epoch, gateways, disasters }) },
        leaderState: put(leaderState, { checkedMs, contacts }),
      },
    }
  }
}

/** Runs `change` on a draft of each group. */
export const changeGroups = (
  context: Context,
  pendings: GatewayPendings,
  change: (draft: GroupDraft, key: string) => void,
): GatewayPendings =>
  [...pendings.nvmeofgw.map.groups].reduce((current, [key, group]) => {
    const draft = new GroupDraft(context, current, group)
    change(draft, key)
    return draft.finish()
  }, pendings)

/** Proposes the maps that have changed, if any. */
export const resultOf = (
  before: GatewayPendings,
  { nvmeofgw, osdmap }: GatewayPendings,
  effects: readonly ServiceEffect[] = [],
  afterCommit: readonly ServiceEffect[] = [],
): UpdateResult =>
  nvmeofgw.map === before.nvmeofgw.map && osdmap === before.osdmap
    ? { _tag: 'Replied', pendings: { nvmeofgw }, effects: [...effects, ...afterCommit] }
    : {
        _tag: 'Prepared',
        pendings: { nvmeofgw, ...(osdmap !== before.osdmap && { osdmap }) },
        effects,
        afterCommit,
      }
