/**
 * The actions of spec/MonNvmeof.tla, taken by the production handlers. This file has only their environment: the gateways' processes,
 * commits, and the moments at which timers expire. The clock stands still.
 */
import { expectDefined } from '#base/assert.ts'
import { addrOfKey } from '#ceph/codec/type/addr-key.ts'
import { printAddrNoType } from '#ceph/codec/type/entity-addr.ts'
import { isServing } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { MNVMeofGwBeacon } from '#ceph/message/nvmeof-gw-beacon.ts'
import type { Context } from '#service/contract.ts'
import { prepareBeacon } from '#service/nvmeofgw/beacon.ts'
import {
  anaGroupsIn,
  type GatewayPendings,
  GroupDraft,
  isAvailable,
  type Member,
  modeOf,
  update,
} from '#service/nvmeofgw/draft.ts'
import { postponeFailovers } from '#service/nvmeofgw/failover.ts'
import { isDown } from '#service/nvmeofgw/fence.ts'
import { addGateway, deleteGateway, isDeleting, removeGateway } from '#service/nvmeofgw/membership.ts'
import { assignAnaGroup } from '#service/nvmeofgw/tick.ts'
import { checkBeacons, expireTimer } from '#service/nvmeofgw/timeout.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import {
  beaconOf,
  freshGateways,
  gatewayClient,
  gatewaySession,
  GROUP,
} from '#tools/harness/service/gateways.ts'
import { gatewaysText } from './text.ts'

export interface NvmeofBounds {
  readonly size: number
  readonly faults: readonly string[]
  readonly maxFaults: number
}

interface Process {
  readonly n: number
  readonly isSilent: boolean
  readonly writes: readonly number[]
  /** The newest epoch that must not count as a release. */
  readonly staleEpoch: number
}

export interface NvmeofWorld {
  readonly bounds: NvmeofBounds
  readonly context: Context
  readonly pendings: GatewayPendings
  readonly processes: readonly Process[]
  readonly faults: number
}

const draftOf = ({ context, pendings }: NvmeofWorld): GroupDraft => new GroupDraft(context, pendings, GROUP)
const memberOf = (draft: GroupDraft, n: number): Member => expectDefined(draft.member(`gw${n}`), `gw${n}`)

const servedBy = (draft: GroupDraft, n: number): readonly number[] =>
  [...(draft.member(`gw${n}`)?.gateway.roles ?? [])].flatMap(([ana, { mode }]) =>
    isServing(mode) ? [ana + 1] : [],
  )

const withProcess = (world: NvmeofWorld, n: number, change: Partial<Process>): NvmeofWorld => ({
  ...world,
  processes: world.processes.map((process) => (process.n === n ? { ...process, ...change } : process)),
})

/** Commits the pending values, ends all delays, and updates what each process can write for. */
const commit = (world: NvmeofWorld, pendings: GatewayPendings): NvmeofWorld => {
  const { context } = world
  const [before, after] = [draftOf(world), draftOf({ ...world, pendings })]
  for (const member of after.members) {
    Object.assign(member.contact, { failoverMs: 0, failbackMs: 0, watch: { atMs: context.steadyMs } })
    update(member, { isMapCurrent: member.contact.isMapCurrent })
  }
  const { nvmeofgw } = after.finish()
  const fenced = [...pendings.osdmap.inc.newBlocklist.keys()].map((key) => printAddrNoType(addrOfKey(key)))
  const processes = world.processes.map(({ n, isSilent, writes, staleEpoch }) => {
    const served = servedBy(after, n)
    const kept = fenced.includes(gatewayClient(n)) ? [] : writes.filter((ana) => after.member(`gw${ana}`))
    const hasLost = servedBy(before, n).some((ana) => !served.includes(ana))
    return {
      n,
      isSilent,
      writes: [...new Set([...kept, ...served])],
      staleEpoch: hasLost ? before.nextEpoch - 1 : staleEpoch,
    }
  })
  const services = { ...context.services, nvmeofgw: { ...context.services.nvmeofgw, map: nvmeofgw.map } }
  return {
    ...world,
    context: { ...context, services },
    pendings: { ...world.pendings, nvmeofgw },
    processes,
  }
}

const handle = (world: NvmeofWorld, handler: (draft: GroupDraft) => void): NvmeofWorld => {
  const draft = draftOf(world)
  handler(draft)
  return commit(world, draft.finish())
}

/** By default the beacon is in order, and has the newest epochs. */
const send = (world: NvmeofWorld, n: number, changes: Partial<MNVMeofGwBeacon> = {}): NvmeofWorld => {
  const draft = draftOf(world)
  const { sequence, isOutOfOrder } = memberOf(draft, n).contact
  const mapEpoch = draft.nextEpoch - 1
  const message = beaconOf(n, {
    sequence: sequence + 1n,
    mapEpoch,
    osdEpoch: draft.osdmap.inc.epoch,
    ...changes,
  })
  const request = { session: gatewaySession(n), message, tid: 0n, command: undefined }
  const { pendings } = prepareBeacon(world.context, world.pendings, request, message)
  return commit(isOutOfOrder ? withProcess(world, n, { staleEpoch: message.mapEpoch }) : world, {
    ...world.pendings,
    ...pendings,
  })
}

export const initialNvmeofWorld = (bounds: NvmeofBounds): NvmeofWorld => {
  const { context, pending } = freshGateways()
  const processes = Array.from({ length: bounds.size }, (_, at) => ({
    n: at + 1,
    isSilent: false,
    writes: [],
    staleEpoch: 0,
  }))
  const pendings = { nvmeofgw: pending, osdmap: osdmapService.createPending(context) }
  let world: NvmeofWorld = { bounds, context, pendings, processes, faults: 0 }
  for (const { n } of processes) world = handle(world, (draft) => addGateway(draft, `gw${n}`))
  for (const { n } of processes) world = send(world, n)
  return world
}

export const nvmeofText = (world: NvmeofWorld): string => {
  const draft = draftOf(world)
  const gateways = world.processes.map(({ n, isSilent, writes }) => {
    const { gateway, contact } = draft.member(`gw${n}`) ?? {}
    return {
      ...contact,
      isSilent,
      writes,
      availability: gateway?.availability ?? 'removed',
      modes: world.processes.map((_, ana) => (gateway ? modeOf(gateway, ana) : 'standby')),
      hasClients: gateway !== undefined && gateway.subsystems.length > 0,
      unreleased: contact?.unreleased.map((ana) => ana + 1) ?? [],
    }
  })
  return gatewaysText(gateways, world.faults)
}

type Move = readonly [action: string, take: () => NvmeofWorld, isFault?: boolean]

const timeOut = (isPostponed: boolean) => (draft: GroupDraft, member: Member) => {
  if (isPostponed) postponeFailovers(draft)
  member.contact.watch = { atMs: 0 }
  checkBeacons(draft)
}

function* movesOf(world: NvmeofWorld, { n, isSilent, staleEpoch }: Process): Generator<Move> {
  const draft = draftOf(world)
  const member = draft.member(`gw${n}`)
  if (member === undefined) return
  const { isOutOfOrder, sequence } = member.contact
  const run = (handler: (copy: GroupDraft, own: Member) => void) => () =>
    handle(world, (copy) => handler(copy, memberOf(copy, n)))
  if (!isSilent && !isDown(member)) {
    const stale = {
      mapEpoch: Math.min(staleEpoch, draft.nextEpoch - 2),
      osdEpoch: draft.osdmap.inc.epoch - 1,
    }
    yield ['Beacon', () => send(isOutOfOrder ? world : withProcess(world, n, { writes: [] }), n)]
    yield ['StaleBeacon', () => send(world, n, stale), true]
    yield ['OutOfOrder', () => send(world, n, { sequence: sequence + 2n }), !isOutOfOrder]
    yield ['Silence', () => withProcess(world, n, { isSilent: true }), true]
  } else if (!isDeleting(member)) {
    const restarted = withProcess(world, n, { isSilent: false, writes: [] })
    yield ['Restart', () => send(restarted, n, { availability: 'created', sequence: 0n })]
    for (const isPostponed of [false, true]) yield ['BeaconTimeout', run(timeOut(isPostponed))]
  }
  yield [isAvailable(member) ? 'Failback' : 'Failover', run(assignAnaGroup)]
  const expire = (ana: number) => run((copy, own) => expireTimer(copy, own, ana))
  for (const ana of anaGroupsIn(member, 'waitBlocklist')) yield ['BlocklistTimeout', expire(ana), true]
  for (const ana of anaGroupsIn(member, 'waitFailback')) yield ['FailbackTimeout', expire(ana)]
  if (isDeleting(member)) yield ['Remove', run(removeGateway)]
  else if (draft.members.some((other) => other !== member && !isDeleting(other)))
    yield ['Delete', run(deleteGateway), true]
}

export const nvmeofSuccessors = (
  world: NvmeofWorld,
): readonly (readonly [{ readonly action: string }, NvmeofWorld])[] => {
  const { bounds, pendings, faults } = world
  const text = nvmeofText(world)
  const moves: readonly Move[] = [
    ...world.processes.flatMap((process) => [...movesOf(world, process)]),
    ['NewLeader', () => commit(world, { ...pendings, nvmeofgw: { map: pendings.nvmeofgw.map } }), true],
  ]
  return moves.flatMap(([action, take, isFault = false]) => {
    if (isFault && (faults >= bounds.maxFaults || !bounds.faults.includes(action))) return []
    const next = take()
    return nvmeofText(next) === text
      ? []
      : [[{ action }, { ...next, faults: faults + Number(isFault) }] as const]
  })
}

/** `OneWriter`. */
export const hasOneWriter = ({ processes }: NvmeofWorld): boolean => {
  const all = processes.flatMap(({ writes }) => writes)
  return new Set(all).size === all.length
}
