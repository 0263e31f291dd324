/** Tests whole clusters with a quorum of ours, with the daemons and the client of each installed release of Ceph. */
import { nightlyIf } from '#tools/harness/nightly.ts'
import { cephReleases } from '#tools/harness/real/ceph-release.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'
import { wholeCluster } from './release-cluster.ts'

const port = firstPort(import.meta.filename)
const releases = haveCeph() ? cephReleases() : []
for (const release of releases)
  wholeCluster(
    `a cluster of Ceph ${release.version}${nightlyIf(release !== releases.at(-1))}`,
    port,
    release,
    release,
  )
