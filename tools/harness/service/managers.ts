/** The leader's mgr service with managers that send beacons; what it proposes is committed at once. */
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { emptyIncremental } from '#ceph/map/osd-map/incremental.ts'
import type { MMgrBeacon } from '#ceph/message/mgr-beacon.ts'
import type { ServiceEffect } from '#service/contract.ts'
import { mgrService } from '#service/mgr/service.ts'
import type { OsdmapPending, OsdmapState } from '#service/osdmap/state.ts'
import type { CommandJson } from './command-of.ts'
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

/** Each request returns the texts of its effects: lines of the cluster log, replies and refusals. */
export class ManagedCluster {
  readonly harness: Harness<'mgr'>

  constructor(options: Readonly<Record<string, string>> = {}) {
    // The mgr service reads only these fields of the osdmap service's state and pending value.
    const osdmap = { map: { osds: [] } } as unknown as OsdmapState
    const pending = { inc: emptyIncremental(FSID, 7, { sec: 0, nsec: 0 }) } as OsdmapPending
    this.harness = Harness.created(mgrService, { options: testOptions(options) }, { osdmap })
    this.harness.otherPendings = { osdmap: pending }
    this.harness.keepsLeaderState = true
  }

  get map(): MgrMap {
    return this.harness.state.map
  }

  /** The change of the osdmap in the last proposal. */
  get osdmap(): OsdmapPending | undefined {
    return this.harness.changed.osdmap
  }

  beacon(message: MMgrBeacon, sender = message.name): readonly string[] {
    return this.harness.message(message, testSession(loggedIn('mgr', sender))).flatMap(textOf)
  }

  /** Commits another map. */
  change(map: MgrMap): void {
    this.harness.propose({ ...this.harness.pending, map: { ...map, epoch: map.epoch + 1 } })
  }

  tick(): readonly string[] {
    return this.harness.tick().flatMap(textOf)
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

  command(fields: CommandJson): string {
    return this.harness.commandEffects(fields).flatMap(textOf).join()
  }
}

const textOf = (effect: ServiceEffect): readonly string[] => {
  if (effect._tag === 'ClusterLog') return [effect.text]
  if (effect._tag === 'Reply' && effect.message._tag === 'MMgrMap')
    return [`mgrmap ${effect.message.map.epoch}, active ${effect.message.map.activeGid}`]
  if (effect._tag === 'Refused') return [`refused: ${effect.refusal.why}`]
  return effect._tag === 'CommandReply' ? [effect.reply.text] : []
}
