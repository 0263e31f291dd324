/** What services write in a cluster of release 20: the first values of a real cluster, and how an upgraded one continues. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { msOfUtime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { optionsOfRelease } from '#ceph/config/release-defaults.ts'
import { decodeFsMap, fsMapBytes } from '#ceph/map/fs-map/fs-map.ts'
import { decodeNvmeofGwMap, nvmeofGwMapBytes } from '#ceph/map/nvmeof-gw-map/codec.ts'
import { decodeOsdMap, osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { put, putU64 } from '#ceph/store/transaction.ts'
import { configService } from '#service/config/service.ts'
import { mdsmapService } from '#service/mdsmap/service.ts'
import { mgrService } from '#service/mgr/service.ts'
import { mgrstatService } from '#service/mgrstat/service.ts'
import { nvmeofgwService } from '#service/nvmeofgw/service.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { Harness, testContext, testOptions } from '#tools/harness/service/context.ts'
import { freshGateways } from '#tools/harness/service/gateways.ts'

const recorded = (name: string): Buffer => fixture(`map/release-20/${name}.bin`)
const TENTACLE = { release: RELEASE.tentacle, options: optionsOfRelease(testOptions(), RELEASE.tentacle) }

const written = (harness: Pick<Harness<'mgr'>, 'context'>, prefix: string, key: string): Buffer => {
  const value = harness.context.store.get(prefix, key)
  assert.ok(value !== undefined, `${prefix}/${key}`)
  return value
}

describe('a new cluster of release 20', () => {
  it('begins with the same mgrmap as a real cluster', () => {
    const others = { osdmap: osdmapService.initial }
    const harness = Harness.created(mgrService, { ...TENTACLE, monmap: undefined as never }, others)
    assert.deepEqual(written(harness, 'mgr', '1'), recorded('mgr-1'))
  })

  // A monitor's clock counts milliseconds in a double, which is too coarse for the recorded nanoseconds.
  it('begins with the same fsmap as a real cluster', () => {
    const real = decoded(decodeFsMap, recorded('mdsmap-1'))
    assert.ok(real.btime !== undefined)
    const now = msOfUtime(real.btime)
    const others = { osdmap: osdmapService.initial }
    const harness = Harness.created(mdsmapService, { ...TENTACLE, now }, others)
    assert.deepEqual(written(harness, 'mdsmap', '1'), fsMapBytes({ ...real, btime: utimeOfMs(now) }))
  })

  it('begins with the same osdmap as a real cluster', () => {
    const real = decoded(decodeOsdMap, recorded('osdmap-full_1'))
    const now = msOfUtime(real.created)
    // The option with which that cluster was created.
    const options = optionsOfRelease(testOptions({ osd_crush_chooseleaf_type: '0' }), RELEASE.tentacle)
    const harness = Harness.created(osdmapService, { ...TENTACLE, options, fsid: real.fsid, now })
    const time = utimeOfMs(now)
    assert.deepEqual(
      written(harness, 'osdmap', 'full_1'),
      osdMapBytes({ ...real, created: time, modified: time }),
    )
  })

  it('begins with the same two maps of NVMe-oF gateways as a real cluster', () => {
    const harness = freshGateways()
    assert.deepEqual(written(harness, 'nvmeofgw', '1'), recorded('nvmeofgw-1'))
    harness.tick()
    assert.deepEqual(written(harness, 'nvmeofgw', '2'), recorded('nvmeofgw-2'))
    assert.equal(harness.state.lastCommitted, 2n)
  })

  it('writes health entries even for services without health checks', () => {
    const key = 'config'
    assert.ok(Harness.created(configService, TENTACLE).context.store.has('health', key))
    assert.ok(!Harness.created(configService).context.store.has('health', key))
  })
})

it('a recorded mgrstat value is re-encoded to the same bytes', () => {
  const harness = new Harness(mgrstatService, testContext({ mgrstat: mgrstatService.initial }, TENTACLE))
  harness.commit([
    put('mgrstat', '1', recorded('mgrstat-1')),
    putU64('mgrstat', 'first_committed', 1n),
    putU64('mgrstat', 'last_committed', 1n),
  ])
  harness.propose(mgrstatService.createPending(harness.context))
  assert.deepEqual(written(harness, 'mgrstat', '2'), recorded('mgrstat-1'))
})

it('a recorded map of NVMe-oF gateways in a failback is re-encoded to the same bytes', () => {
  const map = decoded(decodeNvmeofGwMap, recorded('nvmeofgw-failback'))
  const [group] = map.groups.values()
  assert.equal(group?.gateways.get('gw2')?.roles.get(2)?.mode, 'waitFailback')
  assert.deepEqual(nvmeofGwMapBytes(map), recorded('nvmeofgw-failback'))
})

describe('nvme-gw', () => {
  const harness = Harness.created(nvmeofgwService, TENTACLE)

  it('show replies for a group without gateways', () => {
    const { code, data } = harness.command({ prefix: 'nvme-gw show', pool: 'p', group: 'g', format: 'json' })
    assert.equal(code, 0)
    assert.deepEqual(JSON.parse(data.toString()), {
      ...{ epoch: 1, pool: 'p', group: 'g', beacon_diff_enabled: false, features: 'LB', 'num gws': 0 },
    })
  })
})
