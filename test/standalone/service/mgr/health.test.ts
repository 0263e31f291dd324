import assert from 'node:assert/strict'
import { HEALTH } from '#ceph/codec/type/health.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { mgrHealth } from '#service/mgr/health.ts'
import { mgrService } from '#service/mgr/service.ts'
import { Harness, testOptions } from '#tools/harness/service/context.ts'

const START_SEC = Date.UTC(2026, 10, 23) / 1000
const GRACE_SEC = 120

const clusterOf = (osds: number): Harness<'mgr'> => {
  const osdmap = { map: { osds: Array.from({ length: osds }, () => ({ state: OSD_STATE.EXISTS })) } }
  return Harness.created(
    mgrService,
    {
      monmap: { created: { sec: START_SEC, nsec: 0 }, ranks: ['a'] } as never,
      options: testOptions({ mon_mgr_mkfs_grace: String(GRACE_SEC) }),
    },
    { osdmap: osdmap as never },
  )
}

const found = ({ context, service }: Harness<'mgr'>): readonly (readonly [string, number])[] =>
  [...mgrHealth(context, service.createPending(context))].map(([code, { severity }]) => [code, severity])

const tick = ({ context, service }: Harness<'mgr'>): string | undefined =>
  service.tick?.(context, { mgr: service.createPending(context) } as never)?._tag

describe('a cluster without a manager', () => {
  it('raises MGR_DOWN when it has OSDs and the grace period of a new cluster is over', () => {
    const cluster = clusterOf(1)
    cluster.wait(GRACE_SEC * 1000)
    assert.deepEqual([found(cluster), tick(cluster)], [[], 'Replied'])
    cluster.wait(1)
    assert.deepEqual([found(cluster), tick(cluster)], [[['MGR_DOWN', HEALTH.WARN]], 'Prepared'])
  })

  it('stays healthy while it has no OSDs', () => {
    const cluster = clusterOf(0)
    cluster.wait(10 * GRACE_SEC * 1000)
    assert.deepEqual([found(cluster), tick(cluster)], [[], 'Replied'])
  })

  it('commits the health check only once', () => {
    const cluster = clusterOf(1)
    cluster.wait(GRACE_SEC * 1000 + 1)
    cluster.propose(cluster.service.createPending(cluster.context))
    assert.equal(tick(cluster), 'Replied')
  })

  it('that had one before raises MGR_DOWN as an error after 60 seconds', () => {
    const cluster = clusterOf(1)
    cluster.wait(GRACE_SEC * 1000 + 1)
    const hadOne = (sinceMs: number): Harness<'mgr'> => {
      const { context, state } = cluster
      const mgr = { ...state, everHadActive: true, inactiveSinceMs: context.now - sinceMs }
      return new Harness(mgrService, { ...context, services: { ...context.services, mgr } })
    }
    assert.deepEqual(found(hadOne(60_000)), [['MGR_DOWN', HEALTH.WARN]])
    assert.deepEqual(found(hadOne(60_001)), [['MGR_DOWN', HEALTH.ERR]])
  })
})
