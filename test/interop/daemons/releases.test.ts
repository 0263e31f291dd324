/** Tests whole clusters with a quorum of ours, with the daemons and the client of each installed release of Ceph. */
import { cephReleases } from '../../../tools/harness/real/ceph-release.ts'
import { firstPort } from '../ports.ts'
import { haveCeph } from '../real-mon.ts'
import { wholeCluster } from '../release-cluster.ts'

const port = firstPort(import.meta.filename)
for (const release of haveCeph() ? cephReleases() : [])
  wholeCluster(`a cluster of Ceph ${release.version}`, port, release, release)
