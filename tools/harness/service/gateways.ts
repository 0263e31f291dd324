/** The service of NVMe-oF gateways in memory, and the beacons and sessions of gateways. */
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import type { Subsystem } from '#ceph/codec/type/nvmeof-subsystem.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import type { MNVMeofGwBeacon } from '#ceph/message/nvmeof-gw-beacon.ts'
import type { Context, Session } from '#service/contract.ts'
import { nvmeofgwService } from '#service/nvmeofgw/service.ts'
import { Harness, testSession } from './context.ts'
import { freshOsdmap } from './transcript.ts'

export const GROUP = { pool: 'p', group: 'g' }

/** A leader of release 20 that commits the gateways' map and the osdmap. */
export const freshGateways = (changes: Partial<Context> = {}): Harness<'nvmeofgw'> => {
  const { context } = freshOsdmap({ release: RELEASE.tentacle, ...changes })
  const quorum = { ...context.quorum, monFeatures: MON_FEATURE.nvmeofBeaconDiff }
  const services = { ...context.services, nvmeofgw: nvmeofgwService.initial }
  const harness = new Harness(nvmeofgwService, { ...context, quorum, services }, ['osdmap'])
  harness.propose(nvmeofgwService.createInitial(harness.context))
  harness.keepsLeaderState = true
  return harness
}

/** `n` is a gateway's number, and `run` counts its restarts. */
export const gatewaySession = (n: number, run = 0): Session =>
  testSession({ addrs: [entityAddr('any', '127.0.0.1', 0, 100 * run + n)], features: FEATURES_20 })

/** The address of the gateway's RADOS client. */
export const gatewayClient = (n: number, run = 0): string => `192.0.2.${n}:0/${run + 1}`

export const subsystemOf = (n: number, run = 0, anaGroupIds: readonly number[] = [1, 2, 3]): Subsystem => ({
  nqn: 'nqn.a',
  listeners: [{ family: 'IPv4', address: `192.0.2.${n}`, port: '4420' }],
  namespaces: anaGroupIds.map((anaGroupId) => ({ anaGroupId, nonce: gatewayClient(n, run) })),
  change: 'added',
})

export const beaconOf = (n: number, changes: Partial<MNVMeofGwBeacon> = {}): MNVMeofGwBeacon => ({
  _tag: 'MNVMeofGwBeacon',
  version: 0n,
  id: `gw${n}`,
  ...GROUP,
  subsystems: [subsystemOf(n)],
  availability: 'available',
  osdEpoch: 0,
  mapEpoch: 0,
  sequence: undefined,
  ...changes,
})
