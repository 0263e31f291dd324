/**
 * The only monitor starts again from an old copy of its directory while the OSDs run. The OSDs adopt its osdmap as soon as it is newer than
 * theirs, and delete the pools that it lacks. So the monitor must not commit new osdmaps.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const GROUPS = 4
const EBUSY = 16

describe('a monitor that starts from an old backup', () => {
  let cluster: QuorumCluster
  let daemons: Daemons

  /** Placement groups that the OSD has, by its own account. */
  const groups = (): number => {
    const socket = `${cluster.directory}/ceph-osd.0.asok`
    const status = execFileSync('ceph', ['--admin-daemon', socket, 'status'], { encoding: 'utf8' })
    return (JSON.parse(status) as { num_pgs: number }).num_pgs
  }

  const createPool = async (name: string): Promise<void> => {
    const expected = groups() + GROUPS
    cluster.ok(['osd', 'pool', 'create', name, String(GROUPS)])
    await until(
      `the groups of pool ${name}`,
      () => groups() === expected,
      () => `${groups()} groups`,
    )
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours'], [...DAEMON_SETTINGS, 'osd pool default pg autoscale mode = off'])
    await waitForQuorum(cluster)
    daemons = new Daemons(cluster)
    daemons.makeOsd('0')
    daemons.start('osd', '0')
    const stat = (): string => cluster.ok(['osd', 'stat'])
    await until('the OSD up', () => stat().includes('1 up'), stat)
  })
  after(() => {
    daemons.stop()
    cluster.stop()
  })

  it('changes no osdmap and reports why, and the OSD keeps the pools that the monitor does not know', async () => {
    await createPool('older')
    const [directory, copy] = [cluster.dataDirectory('a'), `${cluster.directory}/copy`]
    cluster.kill('a')
    cpSync(directory, copy, { recursive: true })
    cluster.start('a')
    await createPool('newer')

    cluster.kill('a')
    rmSync(directory, { recursive: true })
    cpSync(copy, directory, { recursive: true })
    cluster.start('a')
    const health = (): string => cluster.ok(['health', 'detail'])
    await until('the reason', () => health().includes('MON_OSDMAP_OLDER_THAN_OSD'), health)
    assert.match(health(), /osd\.0 has osdmap \d+, but the monitors are at epoch \d+/)
    for (const flag of ['set', 'unset', 'set', 'unset', 'set', 'unset'])
      assert.equal(cluster.ceph(['osd', flag, 'noout']).code, EBUSY)
    assert.equal(groups(), 2 * GROUPS)
  })

  it('lets the OSD delete these pools once the operator accepts the loss', async () => {
    cluster.ok(['config', 'set', 'mon', 'monclave_accept_older_osdmap', '0'])
    const change = (): boolean => {
      for (const flag of ['set', 'unset']) cluster.ok(['osd', flag, 'noout'])
      return groups() === GROUPS
    }
    await until('the newer pool deleted', change, () => `${groups()} groups`)
  })
})
