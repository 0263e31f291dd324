/** One real ceph-mon in a temporary directory, for tests that need a real peer. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { decodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { decoded } from '#tools/harness/decoded.ts'
import type { QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'

export interface RealMon extends QuorumCluster {
  readonly addrs: EntityAddrvec
  readonly keyring: Buffer
}

/** Whether the real programs are installed. */
export const haveCeph = (): boolean => {
  try {
    execFileSync('ceph-mon', ['--version'], { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}

/** Starts only monitor `a` of `cluster`, and reads what its peers need to connect. It does not wait for a quorum. */
export const startRealMon = (cluster: QuorumCluster): RealMon => {
  cluster.start('a')
  const read = (name: string): Buffer => readFileSync(join(cluster.directory, name))
  const { publicAddrs } = expectDefined(decoded(decodeMonMap, read('monmap')).mons.get('a'), 'mon.a')
  return { ...cluster, addrs: publicAddrs, keyring: read('keyring') }
}
