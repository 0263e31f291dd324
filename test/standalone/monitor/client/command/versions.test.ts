import assert from 'node:assert/strict'
import { formatJson } from '#base/json.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { EMPTY_SERVICE_MAP, type Service } from '#ceph/map/service-map.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { finishWorkOn } from '#ceph/store/long-range.ts'
import { versionsJson } from '#monitor/operator/status/versions.ts'
import { LoneMonitor } from '#test/standalone/fuzz/lone-monitor.ts'
import { FSID, testContext } from '#tools/harness/service/context.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'

const serviceOf = (...versions: readonly (string | undefined)[]): Service => ({
  summary: '',
  daemons: new Map(
    versions.map((version, i) => [
      `d${i}`,
      {
        gid: BigInt(i),
        addr: entityAddr('msgr2', '127.0.0.1', 0),
        startEpoch: 1,
        startStamp: UTIME_ZERO,
        metadata: new Map(version === undefined ? [] : [['ceph_version', version]]),
        taskStatus: new Map(),
      },
    ]),
  ),
})

describe('`versions`', () => {
  it('counts gateways and other daemons of the service map, and no OSD twice', () => {
    const monitor = new LoneMonitor()
    const { state } = monitor
    const services = new Map([
      ['rgw', serviceOf('old', 'new', 'old')],
      ['rbd-mirror', serviceOf('old', undefined)],
      ['osd', serviceOf('old')],
    ])
    const mgrstat = { ...state.services.mgrstat, serviceMap: { ...EMPTY_SERVICE_MAP, services } }
    monitor.state = { ...state, services: { ...state.services, mgrstat } }
    const body = { version: 0n, fsid: FSID, cmd: ['{"prefix":"versions"}'], data: Buffer.alloc(0) }
    monitor.receive(
      monitor.connect(adminPeer(9999)),
      encodeMessage({ _tag: 'MMonCommand', ...body }, { tid: 1n }),
    )
    const reply = monitor.sent.find(({ message }) => message._tag === 'MMonCommandAck')?.message
    assert.ok(reply?._tag === 'MMonCommandAck')
    const shown = JSON.parse(reply.data.toString()) as Record<string, Record<string, number>>
    assert.deepEqual(Object.keys(shown), ['mon', 'mgr', 'osd', 'mds', 'rbd-mirror', 'rgw', 'overall'])
    assert.deepEqual(
      [shown['rgw'], shown['rbd-mirror']],
      [
        { new: 1, old: 2 },
        { old: 1, unknown: 1 },
      ],
    )
    assert.equal(shown['overall']?.['old'], 3)
  })

  it('omits NVMe-oF gateways from release 20 on', () => {
    const { services, store, monmap } = new LoneMonitor().state
    const serviceMap = { ...EMPTY_SERVICE_MAP, services: new Map([['nvmeof', serviceOf('gateway')]]) }
    const committed = { ...services, mgrstat: { ...services.mgrstat, serviceMap } }
    const shown = (release: number): string =>
      formatJson(finishWorkOn(store, versionsJson(testContext(committed, { release, store, monmap }))))
    assert.match(shown(RELEASE.squid), /gateway/)
    assert.doesNotMatch(shown(RELEASE.tentacle), /gateway/)
  })
})
