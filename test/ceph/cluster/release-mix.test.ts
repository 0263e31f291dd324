/**
 * Tests whole clusters with a quorum of ours: one with daemons of the oldest and the newest release, and one with the
 * newest only.
 */
import { cephReleases } from '#tools/harness/real/ceph-release.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'
import { wholeCluster } from './release-cluster.ts'

const port = firstPort(import.meta.filename)
const [oldest, ...newer] = haveCeph() ? cephReleases() : []
const newest = newer.at(-1)
if (oldest !== undefined && newest !== undefined) {
  wholeCluster(`a cluster of Ceph ${oldest.version} and ${newest.version} @nightly`, port, oldest, newest)
  wholeCluster(`a cluster of release ${newest.version}, with its own daemons`, port, newest, newest, newest)
}
