/** OSDs as a test of the osdmap service sees them: their addresses, sessions and boots. */
import { type EntityAddr, entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import type { MOSDBoot } from '#ceph/message/osd-boot.ts'
import type { Session } from '#service/contract.ts'
import { FSID, type Harness, testSession, loggedIn } from './context.ts'
import { freshOsdmap } from './transcript.ts'

export const UUID = '9120b76e-31a3-47a8-a66e-f6e5ebc852b5'

export const addrOf = (osd: number, use: number): EntityAddr =>
  entityAddr('msgr2', '127.0.0.1', 6800 + 8 * (osd % 7000) + use, 1)

export const sessionOf = (osd: number): Session =>
  testSession({ ...loggedIn('osd', String(osd)), addrs: [addrOf(osd, 0)], socketAddr: addrOf(osd, 0) })

/** An OSD as it connects to a simulated monitor. */
export const peerOf = (osd: number) => ({
  type: ENTITY_TYPE.osd,
  num: BigInt(osd),
  identity: loggedIn('osd', String(osd)).identity,
  addrs: [addrOf(osd, 0)],
})

export const bootOf = (osd: number, changes: Partial<MOSDBoot['superblock']> = {}): MOSDBoot => ({
  _tag: 'MOSDBoot',
  version: 1n,
  superblock: {
    clusterFsid: FSID,
    whoami: osd,
    currentEpoch: 1,
    oldestMap: 0,
    newestMap: 0,
    weight: 0,
    compatFeatures: { compat: new Map(), roCompat: new Map(), incompat: new Map() },
    cleanThru: 0,
    mounted: 0,
    osdFsid: UUID,
    purgedSnapsLast: 0,
    lastPurgedSnapsScrub: UTIME_ZERO,
    mapTrimLowerBound: 0,
    ...changes,
  },
  hbBackAddrs: [addrOf(osd, 1)],
  clusterAddrs: [addrOf(osd, 2)],
  bootEpoch: 0,
  hbFrontAddrs: [addrOf(osd, 3)],
  metadata: new Map([['hostname', 'h1']]),
  osdFeatures: 0x3f01cfbdfffdffffn,
})

/** Ids start at 0, and all OSDs have the same uuid unless its boot message has another. */
export const withOsdsUp = (count: number, fields?: Parameters<typeof freshOsdmap>[0]): Harness<'osdmap'> => {
  const harness = freshOsdmap(fields)
  for (let osd = 0; osd < count; osd++) {
    harness.command({ prefix: 'osd create' })
    harness.message(bootOf(osd), sessionOf(osd))
  }
  return harness
}
