import assert from 'node:assert/strict'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { NO_OBJECTS, type ObjectStatSum } from '#ceph/map/pg-map-digest/object-stat-sum.ts'
import { EMPTY_PG_MAP_DIGEST, type PgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { NO_POOL_STAT } from '#ceph/map/pg-map-digest/pool-stat.ts'
import type { ServiceDaemon, ServiceMap } from '#ceph/map/service-map.ts'
import { printServices, printTasks } from '#service/mgrstat/service-summary.ts'
import { pgMapSummaryJson, printPgMapSummary } from '#service/mgrstat/summary.ts'

const digestOf = (sum: Partial<ObjectStatSum>, delta: Partial<ObjectStatSum>): PgMapDigest => ({
  ...EMPTY_PG_MAP_DIGEST,
  numPg: 4n,
  numPgActive: 4n,
  numPgByState: new Map([
    [1n << 1n, 1],
    [(1n << 1n) | (1n << 2n), 3],
  ]),
  pgSum: { ...NO_POOL_STAT, stats: { ...NO_OBJECTS, ...sum } },
  pgSumDelta: { ...NO_POOL_STAT, stats: { ...NO_OBJECTS, ...delta } },
  stampDelta: { sec: 4, nsec: 0 },
})

describe('the data section of the status', () => {
  const busy = digestOf(
    { numObjects: 100n, numObjectCopies: 300n, numObjectsDegraded: 30n, numObjectsMisplaced: 3n },
    { numRd: 40n, numRdKb: 4096n, numObjectsRecovered: 8n, numBytesRecovered: 8192n },
  )

  it('shows degraded and misplaced objects, and the rates of clients and recovery', () => {
    assert.equal(
      printPgMapSummary(busy).split('pgs:     ')[1],
      [
        '30/300 objects degraded (10.000%)',
        '             3/300 objects misplaced (1.000%)',
        '             3 active+clean',
        '             1 active',
        '',
        ' ',
        '  io:',
        '    client:   1 MiB/s rd, 10 op/s rd, 0 op/s wr',
        '    recovery: 2 KiB/s, 2 objects/s',
        '',
      ].join('\n'),
    )
  })

  it('has the same numbers in JSON', () => {
    const { degraded_objects, misplaced_total, read_bytes_sec, recovering_bytes_per_sec } =
      pgMapSummaryJson(busy)
    assert.deepEqual(
      [degraded_objects, misplaced_total, read_bytes_sec, recovering_bytes_per_sec],
      [30n, 300n, 1048576n, 2048n],
    )
  })

  it('has no rates when statistics go backwards', () => {
    assert.doesNotMatch(printPgMapSummary(digestOf({}, { numRd: -5n, numRdKb: -5n })), /io:/)
  })
})

describe('services in the status', () => {
  const daemon = (host: string, taskStatus: readonly (readonly [string, string])[] = []): ServiceDaemon => ({
    gid: 1n,
    addr: entityAddr('any', '127.0.0.1', 0),
    startEpoch: 1,
    startStamp: { sec: 1, nsec: 0 },
    metadata: new Map([
      ['hostname', host],
      ['daemon_type', 'gateway'],
    ]),
    taskStatus: new Map(taskStatus),
  })
  const map: ServiceMap = {
    epoch: 1,
    modified: { sec: 1, nsec: 0 },
    services: new Map([
      [
        'iscsi',
        {
          summary: '',
          daemons: new Map([
            ['a', daemon('h', [['scan', 'idle']])],
            ['b', daemon('h')],
          ]),
        },
      ],
      ['osd', { summary: '', daemons: new Map([['0', daemon('h')]]) }],
      ['rgw', { summary: 'well', daemons: new Map() }],
    ]),
  }

  it('are counted by type and host, without the cluster’s own daemons', () => {
    assert.equal(printServices(map, 5), '    iscsi: 2 gateways active (1 hosts)\n    rgw:   well\n')
  })

  it('show the tasks of their daemons', () => {
    assert.equal(printTasks(map), '\n \n  task status:\n    scan:\n        iscsi.a: idle\n')
  })
})
