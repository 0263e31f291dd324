import assert from 'node:assert/strict'
import { HEALTH } from '#ceph/codec/type/health.ts'
import { diskHealth, type DiskUsage } from '#service/health/disk.ts'
import { memberHealth, quorumHealth } from '#service/health/member.ts'
import { testOptions, testContext } from '#tools/harness/service/context.ts'

const GIB = 2 ** 30

const found = (
  disk: Partial<DiskUsage> | undefined,
): readonly (readonly [string, number, readonly string[]])[] =>
  diskHealth(
    testContext(
      {},
      {
        disk:
          disk === undefined
            ? undefined
            : { totalBytes: 100 * GIB, availableBytes: 50 * GIB, storeBytes: 0, ...disk },
      },
    ),
  ).map(([code, { severity, detail }]) => [code, severity, detail])

describe('the disk of a monitor', () => {
  it('raises no check while there is room, or before its usage is known', () => {
    assert.deepEqual(found({ availableBytes: 31 * GIB }), [])
    assert.deepEqual(found(undefined), [])
  })

  it('is reported as low, then as critical, with percentages rounded down', () => {
    assert.deepEqual(found({ availableBytes: 30.99 * GIB }), [
      ['MON_DISK_LOW', HEALTH.WARN, ['mon.a has 30% avail']],
    ])
    assert.deepEqual(found({ availableBytes: 5.99 * GIB }), [
      ['MON_DISK_CRIT', HEALTH.ERR, ['mon.a has 5% avail']],
    ])
  })

  it('is not reported as low with the free space of monclave_data_avail_enough', () => {
    const disk = { totalBytes: 1000 * GIB, availableBytes: 40 * GIB, storeBytes: 0 }
    const codes = (enough: string): readonly string[] =>
      diskHealth(testContext({}, { disk, options: testOptions({ monclave_data_avail_enough: enough }) })).map(
        ([code]) => code,
      )
    assert.deepEqual([codes('0'), codes('41G'), codes('40G')], [['MON_DISK_CRIT'], ['MON_DISK_CRIT'], []])
  })

  it('raises MON_DISK_BIG when the store is too large', () => {
    assert.deepEqual(found({ storeBytes: 15 * GIB }), [
      ['MON_DISK_BIG', HEALTH.WARN, ['mon.a is 15 GiB >= mon_data_size_warn (15 GiB)']],
    ])
  })

  it('is reported by each monitor, and summarized by the leader in the order of ranks', () => {
    const disk = { totalBytes: 100, availableBytes: 20, storeBytes: 0 }
    const options = testOptions({ auth_allow_insecure_global_id_reclaim: 'false' })
    const of = (name: string) =>
      memberHealth({
        ...testContext({}, { disk, options }),
        self: { name, rank: 0, isLeader: false, addrs: [] },
      })
    const monmap = { ranks: ['a', 'b', 'c'] }
    const check = quorumHealth(
      new Map([
        [2, of('c')],
        [0, of('a')],
      ]),
      monmap,
    ).get('MON_DISK_LOW')
    assert.deepEqual(check, {
      severity: HEALTH.WARN,
      summary: 'mons a,c are low on available space',
      detail: ['mon.a has 20% avail', 'mon.c has 20% avail'],
      count: 2n,
    })
  })
})
