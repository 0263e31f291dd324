import assert from 'node:assert/strict'
import { HEALTH } from '#ceph/codec/type/health.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { EMPTY_PG_MAP_DIGEST, encodePgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { encodeServiceMap } from '#ceph/map/service-map.ts'
import type { MMonMgrReport } from '#ceph/message/mon-mgr-report.ts'
import type { ServiceEffect } from '#service/contract.ts'
import { storedHealth } from '#service/health/gather.ts'
import { BYTES_MAX } from '#service/mgrstat/report.ts'
import { mgrstatService } from '#service/mgrstat/service.ts'
import { Harness, testSession, loggedIn } from '#tools/harness/service/context.ts'

const ACTIVE = 10n
const EVENT = { message: 'm', progress: 0.5, addToCephS: true }

const newCluster = (): Harness<'mgrstat'> =>
  Harness.created(mgrstatService, {}, { mgr: { map: { activeGid: ACTIVE, activeName: 'x' } } as never })

const reportOf = (changes: Partial<MMonMgrReport> = {}): MMonMgrReport => ({
  _tag: 'MMonMgrReport',
  version: 0n,
  healthChecks: new Map([['PG_DEGRADED', { severity: HEALTH.WARN, summary: 's', detail: [], count: 1n }]]),
  serviceMapBytes: toBytes((w) =>
    encodeServiceMap(w, { epoch: 7, modified: { sec: 1, nsec: 0 }, services: new Map() }),
  ),
  progressEvents: new Map([['id', EVENT]]),
  gid: ACTIVE,
  digestBytes: toBytes((w) => encodePgMapDigest(w, { ...EMPTY_PG_MAP_DIGEST, numPg: 33n })),
  ...changes,
})

const send = (cluster: Harness<'mgrstat'>, report: MMonMgrReport, id = 'x'): readonly ServiceEffect[] => {
  return cluster.message(report, testSession(loggedIn('mgr', id)))
}

describe('the report of a manager', () => {
  it('is stored with its digest, service map, progress events and health checks', () => {
    const cluster = newCluster()
    send(cluster, reportOf())
    const { digest, serviceMap, progressEvents } = cluster.state
    assert.deepEqual([digest.numPg, serviceMap.epoch, [...progressEvents.keys()]], [33n, 7, ['id']])
    assert.deepEqual([...storedHealth(cluster.context.store, 'mgrstat').keys()], ['PG_DEGRADED'])
  })

  it('keeps the stored service map when it contains none', () => {
    const cluster = newCluster()
    send(cluster, reportOf())
    send(cluster, reportOf({ serviceMapBytes: Buffer.alloc(0) }))
    assert.equal(cluster.state.serviceMap.epoch, 7)
  })

  it('sends each service map to a subscriber once', () => {
    const cluster = newCluster()
    send(cluster, reportOf())
    assert.equal(cluster.subscribe('servicemap')?.next, 8n)
    send(cluster, reportOf())
    assert.equal(cluster.subscribe('servicemap', 8n), undefined)
  })

  it('is ignored unless it comes from the active manager', () => {
    const cluster = newCluster()
    const before = cluster.state
    send(cluster, reportOf({ gid: 11n }))
    send(cluster, reportOf(), 'y')
    assert.equal(cluster.state, before)
    send(cluster, reportOf({ gid: 0n }))
    assert.equal(cluster.state.digest.numPg, 33n)
  })

  const CASES: Readonly<Record<string, readonly [Partial<MMonMgrReport>, RegExp]>> = {
    'a broken digest': [{ digestBytes: reportOf().digestBytes.subarray(0, 100) }, /digest .* decoded/],
    'no digest': [{ digestBytes: Buffer.alloc(0) }, /digest .* decoded/],
    'a broken service map': [{ serviceMapBytes: Buffer.from([1]) }, /service map .* decoded/],
    'too large a service map': [{ serviceMapBytes: Buffer.alloc(BYTES_MAX.services + 1) }, /16777217 bytes/],
    'too many progress events': [
      { progressEvents: new Map(Array.from({ length: 20_000 }, (_, i) => [`${i}`, EVENT])) },
      /of its 20000 progress events/,
    ],
  }
  for (const [title, [changes, why]] of Object.entries(CASES))
    it(`is stored without one part when it has ${title}`, () => {
      const cluster = newCluster()
      const refused = send(cluster, reportOf(changes)).find((effect) => effect._tag === 'Refused')
      assert.match(refused?.refusal.why ?? '', why)
      assert.equal(cluster.state.digest.numPg, 'digestBytes' in changes ? 0n : 33n)
      assert.equal(cluster.state.serviceMap.epoch === 7, !('serviceMapBytes' in changes))
      assert.deepEqual([...storedHealth(cluster.context.store, 'mgrstat').keys()], ['PG_DEGRADED'])
    })

  it('keeps its statistics, and the first purged snapshots, when those are a million', () => {
    const cluster = newCluster()
    const intervals = Array.from({ length: 1 << 20 }, (_, i) => [BigInt(2 * i), 1n] as const)
    const digest = { ...EMPTY_PG_MAP_DIGEST, numPg: 5n, purgedSnaps: new Map([[1n, intervals]]) }
    send(cluster, reportOf({ digestBytes: toBytes((w) => encodePgMapDigest(w, digest)) }))
    const { numPg, purgedSnaps } = cluster.state.digest
    assert.deepEqual([numPg, purgedSnaps.get(1n)?.length], [5n, 100_000])
  })

  it('keeps every health check with its count, and short details whole, when the details of one are too long', () => {
    const cluster = newCluster()
    const check = (lines: number) => ({
      severity: HEALTH.WARN,
      summary: 's',
      detail: Array.from(
        { length: lines },
        (_, i) => `pg 1.${i} is stuck inactive for 5m, current state unknown`,
      ),
      count: BigInt(lines),
    })
    send(
      cluster,
      reportOf({
        healthChecks: new Map([
          ['A', check(100_000)],
          ['B', check(50)],
        ]),
      }),
    )
    const stored = storedHealth(cluster.context.store, 'mgrstat')
    const { detail = [], count } = stored.get('A') ?? {}
    assert.deepEqual([count, detail.at(-1)], [100_000n, `and ${100_001 - detail.length} more lines`])
    assert.deepEqual(stored.get('B'), check(50))
    assert.ok((cluster.context.store.get('health', 'mgrstat')?.length ?? Infinity) <= BYTES_MAX.health)
  })
})
