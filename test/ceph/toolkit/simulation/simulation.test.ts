/** Simulated OSDs with Ceph's own manager and client. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { type Cluster, startCluster } from '#toolkit/library/monclave.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

/** So short that the last test needs keys that did not exist at the start. */
const TICKET_SECONDS = 4

describe('a cluster with simulated OSDs', () => {
  let cluster: Cluster
  let startedMs: number

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = await startCluster({
      monitors: 1,
      simulate: 12,
      options: { auth_service_ticket_ttl: TICKET_SECONDS },
    })
    startedMs = performance.now()
  })

  after(() => (haveCeph() ? cluster.stop() : undefined))

  const client = (program: string, line: string): { readonly stdout: string; readonly stderr: string } =>
    spawnSync(program, ['-c', cluster.conf, ...line.split(' ')], { encoding: 'utf8', timeout: 60_000 })
  const untilPgs = async (pattern: RegExp): Promise<void> => {
    const summary = (): string => client('ceph', 'pg stat').stdout
    await until(`the PGs are ${pattern.source}`, () => pattern.test(summary()), summary)
  }

  it('has degraded PGs while a host is stopped, which backfill when it is out', async () => {
    await untilPgs(/ (\d+) active\+clean;/)
    assert.equal((await cluster.simulation.stop('host1')).up, 10)
    await untilPgs(/active\+undersized\+degraded[,;]/)
    await cluster.command('osd out', { ids: ['2', '3'] })
    await untilPgs(/active\+undersized\+degraded\+remapped\+backfilling/)
    await cluster.simulation.setRate('10T')
    await untilPgs(/^(\d+) pgs: \1 active\+clean;/)
    assert.equal((await cluster.simulation.start('osd.2', '3')).up, 12)
  })

  it('fills a pool, and refuses an amount that does not fit and an unknown host', async () => {
    await cluster.simulation.fill('data', '3T')
    await untilPgs(/3\.0 TiB data, 9\.0 TiB used/)
    await assert.rejects(cluster.simulation.fill('data', '101%'), /does not fit/)
    await assert.rejects(cluster.simulation.stop('host99'), /'host99' is neither a simulated OSD/)
  })

  it('returns errors to a client’s requests to OSDs, also after the service keys have rotated', async () => {
    await until(
      'three keys have expired',
      () => performance.now() > startedMs + 4 * TICKET_SECONDS * 1000,
      String,
    )
    assert.match(client('rados', '-p data put x /etc/passwd').stderr, /^error putting data\/x: \(95\)/)
    assert.match(client('rados', '-p data get x -').stderr, /^error getting data\/x: \(2\)/)
    assert.match(client('rados', '-p data ls').stderr, /Operation not supported/)
    assert.match(client('ceph', 'tell osd.0 version').stderr, /^Error ENOTSUP/)
  })
})
