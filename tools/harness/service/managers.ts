/** The leader's mgr service with managers that send beacons; what it proposes is committed at once. */
import assert from 'node:assert/strict'
import { entityAddr } from '../../../src/codec/type/entity-addr.ts'
import { emptyIncremental } from '../../../src/map/osd-map/incremental.ts'
import type { MgrMap } from '../../../src/map/mgr-map/mgr-map.ts'
import type { MMgrBeacon } from '../../../src/message/mgr-beacon.ts'
import type { ServiceEffect, ServicePendings, UpdateResult } from '../../../src/service/contract.ts'
import { mgrService } from '../../../src/service/mgr/service.ts'
import type { MgrPending } from '../../../src/service/mgr/state.ts'
import type { OsdmapPending } from '../../../src/service/osdmap/state.ts'
import { goodCommand } from './command-of.ts'
import { FSID, Harness, testOptions, testSession, loggedIn } from './context.ts'

export const beaconOf = (name: string, gid: bigint, changes: Partial<MMgrBeacon> = {}): MMgrBeacon => ({
  _tag: 'MMgrBeacon',
  version: 0n,
  serverAddrs: [],
  gid,
  available: false,
  name,
  fsid: FSID,
  commandDescs: [],
  metadata: new Map([['hostname', 'h']]),
  services: new Map(),
  modules: [],
  mgrFeatures: 1n,
  clients: [],
  ...changes,
})

/** As an active manager reports itself once it has started. */
export const startedOf = (name: string, gid: bigint, changes: Partial<MMgrBeacon> = {}): MMgrBeacon =>
  beaconOf(name, gid, {
    available: true,
    serverAddrs: [entityAddr('msgr2', '127.0.0.1', 6800, Number(gid))],
    clients: [{ name: 'rbd', addrs: [entityAddr('any', '127.0.0.1', 0, 1000 + Number(gid))] }],
    ...changes,
  })

export class ManagedCluster {
  readonly harness: Harness<'mgr'>
  /** Of the last proposal. */
  osdmap: OsdmapPending | undefined
  private pending: MgrPending

  constructor(options: Readonly<Record<string, string>> = {}) {
    const osdmap = { map: { osds: [] } } as never
    this.harness = Harness.created(mgrService, { options: testOptions(options) }, { osdmap })
    this.pending = mgrService.createPending(this.harness.context)
  }

  get map(): MgrMap {
    return this.harness.state.map
  }

  /** Texts for the cluster log and of refusals. */
  private apply(result: UpdateResult | undefined): readonly string[] {
    assert.ok(result?._tag === 'Prepared' || result?._tag === 'Replied')
    this.pending = result.pendings?.mgr ?? this.pending
    this.osdmap = result.pendings?.osdmap
    if (result._tag === 'Prepared') {
      this.harness.propose(this.pending)
      this.pending = mgrService.createPending(this.harness.context, this.pending)
    }
    return [...result.effects, ...(result._tag === 'Prepared' ? result.afterCommit : [])].flatMap(textOf)
  }

  private get pendings(): ServicePendings {
    const osdmap = { inc: emptyIncremental(FSID, 7, { sec: 0, nsec: 0 }) }
    return { mgr: this.pending, osdmap } as unknown as ServicePendings
  }

  beacon(message: MMgrBeacon, sender = message.name): readonly string[] {
    const session = testSession(loggedIn('mgr', sender))
    const request = { session, message, tid: 1n, command: undefined }
    return this.apply(mgrService.prepareUpdate(this.harness.context, this.pendings, request))
  }

  /** Commits another map. */
  change(map: MgrMap): void {
    this.pending = { ...this.pending, map: { ...map, epoch: map.epoch + 1 } }
    this.harness.propose(this.pending)
    this.pending = mgrService.createPending(this.harness.context, this.pending)
  }

  tick(): readonly string[] {
    return this.apply(mgrService.tick?.(this.harness.context, this.pendings))
  }

  /** `seconds` pass in steps of mon_tick_interval; `beacons` arrive in each step. */
  pass(seconds: number, beacons: readonly MMgrBeacon[]): readonly string[] {
    const texts: string[] = []
    for (let left = seconds; left > 0; left -= 5) {
      this.harness.wait(5000)
      for (const beacon of beacons) texts.push(...this.beacon(beacon))
      texts.push(...this.tick())
    }
    return texts
  }

  command(fields: Readonly<Record<string, unknown>>): string {
    const { known, command } = goodCommand(fields, this.harness.context.release)
    const request = { session: testSession(), message: beaconOf('', 0n), tid: 1n, command }
    return this.apply(known.update?.(this.harness.context, this.pendings, request, command)).join()
  }
}

const textOf = (effect: ServiceEffect): readonly string[] => {
  if (effect._tag === 'ClusterLog') return [effect.text]
  if (effect._tag === 'Reply' && effect.message._tag === 'MMgrMap')
    return [`mgrmap ${effect.message.map.epoch}, active ${effect.message.map.activeGid}`]
  if (effect._tag === 'Refused') return [`refused: ${effect.refusal.why}`]
  return effect._tag === 'CommandReply' ? [effect.reply.text] : []
}
