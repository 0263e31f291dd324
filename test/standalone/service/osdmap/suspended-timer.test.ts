/** The timers and reports about failed OSDs, while a flag or a ratio keeps them from having an effect. */
import assert from 'node:assert/strict'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { osdIsIn, osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { FSID, type Harness, testOptions } from '#tools/harness/service/context.ts'
import { bootOf, sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

type Cluster = Harness<'osdmap'>
type Command = Parameters<Cluster['command']>[0]

const OSDS = 8
const OUT_INTERVAL_S = 600
const TICK_S = 5

const run = (cluster: Cluster, command: Command): void =>
  assert.equal(cluster.command(command).code, 0, JSON.stringify(command))

/** One OSD on each host. No OSD times out for lack of beacons. */
const newCluster = (): Cluster => {
  const cluster = withOsdsUp(OSDS, { options: testOptions({ mon_osd_report_timeout: '100000' }) })
  cluster.keepsLeaderState = true
  for (let id = 0; id < OSDS; id++)
    run(cluster, { prefix: 'osd crush add', id, weight: 1, args: ['root=default', `host=h${id}`] })
  run(cluster, { prefix: 'osd crush set-device-class', class: 'ssd', ids: ['0'] })
  return cluster
}

/** Ticks until `holds`, and returns the seconds that have passed; undefined after `limitS`. */
const secondsUntil = (cluster: Cluster, holds: () => boolean, limitS: number): number | undefined => {
  for (let seconds = 0; seconds <= limitS; seconds += TICK_S) {
    cluster.tick()
    if (holds()) return seconds
    cluster.wait(1000 * TICK_S)
  }
  return undefined
}

describe('an OSD that was down for long under `noout`', () => {
  const group = (who: string): readonly [Command, Command] => [
    { prefix: 'osd set-group', flags: 'noout', who: [who] },
    { prefix: 'osd unset-group', flags: 'noout', who: [who] },
  ]
  const CASES: readonly (readonly [string, readonly [Command, Command], number])[] = [
    ['of its host gets a whole new interval', group('h0'), OUT_INTERVAL_S],
    ['of its own gets a whole new interval', group('osd.0'), OUT_INTERVAL_S],
    ['of its device class gets a whole new interval', group('ssd'), OUT_INTERVAL_S],
    [
      'of a host that it then leaves gets a whole new interval',
      [group('h0')[0], { prefix: 'osd crush set', id: 0, weight: 1, args: ['root=default', 'host=h1'] }],
      OUT_INTERVAL_S,
    ],
    [
      'of the cluster is marked out at the next tick',
      [
        { prefix: 'osd set', key: 'noout' },
        { prefix: 'osd unset', key: 'noout' },
      ],
      0,
    ],
  ]
  for (const [title, [begin, end], seconds] of CASES)
    it(title, () => {
      const cluster = newCluster()
      const isOut = (): boolean => !osdIsIn(cluster.state.map, 0)
      run(cluster, begin)
      run(cluster, { prefix: 'osd down', ids: ['0'] })
      assert.equal(secondsUntil(cluster, isOut, 2 * OUT_INTERVAL_S), undefined)
      run(cluster, end)
      assert.equal(secondsUntil(cluster, isOut, 2 * OUT_INTERVAL_S), seconds)
    })
})

it('an OSD that mon_osd_min_in_ratio has spared, while others were marked out, gets a new interval', () => {
  const cluster = newCluster()
  run(cluster, { prefix: 'osd down', ids: ['0', '1', '2', '3'] })
  const isOut = (osd: number) => (): boolean => !osdIsIn(cluster.state.map, osd)
  assert.equal(secondsUntil(cluster, isOut(2), OUT_INTERVAL_S), OUT_INTERVAL_S)
  cluster.message({ ...bootOf(0), version: BigInt(cluster.state.map.epoch) }, sessionOf(0))
  assert.equal(secondsUntil(cluster, isOut(3), 2 * OUT_INTERVAL_S), OUT_INTERVAL_S)
})

describe('failure reports under `nodown`', () => {
  const report = (cluster: Cluster, targetOsd: number, reporters: readonly number[]): void => {
    const { map } = cluster.state
    const targetAddrs = unpackAddrs(osdOf(map, targetOsd).clientAddrs)
    const fields = { fsid: FSID, version: 1n, targetOsd, targetAddrs, epoch: map.epoch, failedForSeconds: 30 }
    for (const osd of reporters)
      cluster.message({ _tag: 'MOSDFailure', ...fields, flags: OSD_FAILURE.FAILED }, sessionOf(osd))
  }
  const restart = (cluster: Cluster): void => {
    run(cluster, { prefix: 'osd down', ids: ['1'] })
    cluster.message({ ...bootOf(1), version: BigInt(cluster.state.map.epoch) }, sessionOf(1))
    assert.ok(osdIsUp(cluster.state.map, 1))
  }
  const CASES: readonly (readonly [string, (cluster: Cluster) => void, boolean])[] = [
    ['count when the flag is unset', () => undefined, true],
    ['end when their reporter restarts', restart, false],
    ['end when their reporter fails', (cluster) => report(cluster, 1, [3, 4]), false],
    ['end when they are stale', (cluster) => secondsUntil(cluster, () => false, 600), false],
  ]
  for (const [title, happen, isMarkedDown] of CASES)
    it(title, () => {
      const cluster = newCluster()
      const isDown = (): boolean => !osdIsUp(cluster.state.map, 0)
      cluster.wait(100_000)
      run(cluster, { prefix: 'osd set', key: 'nodown' })
      report(cluster, 0, [1, 2])
      happen(cluster)
      assert.equal(secondsUntil(cluster, isDown, 10), undefined)
      run(cluster, { prefix: 'osd unset', key: 'nodown' })
      assert.equal(secondsUntil(cluster, isDown, 10) !== undefined, isMarkedDown)
    })
})
