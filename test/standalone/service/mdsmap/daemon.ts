/** A metadata server as the monitor sees it: it sends beacons and receives maps. */
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { MDS_COMPAT_DEFAULT, withInlineData } from '#ceph/map/fs-map/compat.ts'
import { daemonOf, filesystemOfDaemon } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDS_STATE, type MdsInfo } from '#ceph/map/fs-map/mds-info.ts'
import type { MMDSBeacon } from '#ceph/message/mds-beacon.ts'
import type { ServiceEffect, Session } from '#service/contract.ts'
import { FSID, testSession, loggedIn } from '#tools/harness/service/context.ts'
import type { FsCluster } from './fs-cluster.ts'

export const bootBeacon = (name: string, globalId: bigint): MMDSBeacon => ({
  _tag: 'MMDSBeacon',
  version: 0n,
  fsid: FSID,
  globalId,
  state: MDS_STATE.BOOT,
  seq: 1n,
  name,
  compat: withInlineData(MDS_COMPAT_DEFAULT),
  health: [],
  sysInfo: new Map([['hostname', 'h1']]),
  mdsFeatures: 0x3f01cfbdfffdffffn,
  fs: '',
})

export class Daemon {
  readonly name: string
  readonly gid: bigint
  readonly session: Session
  private readonly cluster: FsCluster
  private seq = 0n

  constructor(cluster: FsCluster, name: string, gid: number) {
    this.cluster = cluster
    this.name = name
    this.gid = BigInt(gid)
    const addr = entityAddr('msgr2', '127.0.0.1', 6800 + (gid % 1000), gid)
    this.session = testSession({
      ...loggedIn('mds', name),
      addrs: [addr],
      socketAddr: addr,
    })
  }

  get info(): MdsInfo | undefined {
    return daemonOf(this.cluster.map, this.gid)
  }

  get state(): number | undefined {
    return this.info?.state
  }

  /** Sends a beacon with the daemon's state in the map, except for `changes`; the daemon has seen the latest map. */
  beacon(changes: Partial<MMDSBeacon> = {}): readonly ServiceEffect[] {
    const { map } = this.cluster
    const epoch = filesystemOfDaemon(map, this.gid)?.mdsMap.epoch ?? map.standbyEpochs.get(this.gid) ?? 0
    this.seq += 1n
    const beacon: MMDSBeacon = {
      ...bootBeacon(this.name, this.gid),
      ...(this.info === undefined ? {} : { state: this.info.state, sysInfo: new Map() }),
      version: BigInt(epoch),
      seq: this.seq,
      ...changes,
    }
    return this.cluster.message(beacon, this.session)
  }

  /** Asks for one state after the other. */
  become(...states: readonly number[]): void {
    for (const state of states) this.beacon({ state })
  }

  static booted(cluster: FsCluster, name: string, gid: number): Daemon {
    const daemon = new Daemon(cluster, name, gid)
    daemon.beacon()
    return daemon
  }
}
