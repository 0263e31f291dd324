/** OSDs of one release in a cluster of another. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { FEATURES_16, FEATURES_17, FEATURES_18, FEATURES_19, FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import type { MOSDMap } from '#ceph/message/osd-map.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { FSID, type Harness, testSession } from '#tools/harness/service/context.ts'
import { bootOf, sessionOf } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'
import { monMapOf } from '../small-monmap.ts'

const TENTACLE = { release: RELEASE.tentacle, monmap: { ...monMapOf(FSID), minMonRelease: RELEASE.tentacle } }

/** A cluster that was created with release 16. */
const upgraded = (): Harness<'osdmap'> => {
  const harness = freshOsdmap()
  harness.context = { ...harness.context, ...TENTACLE }
  return harness
}

const boot = (harness: Harness<'osdmap'>, osd: number, release: string, features: bigint): string => {
  harness.command({ prefix: 'osd create' })
  const message = { ...bootOf(osd), osdFeatures: features, metadata: new Map([['ceph_release', release]]) }
  const effects = harness.message(message, sessionOf(osd))
  return effects.flatMap((effect) => (effect._tag === 'ClusterLog' ? [effect.text] : [])).join()
}

const require = (harness: Harness<'osdmap'>, release: string, sure = false): string =>
  harness.command({ prefix: 'osd require-osd-release', release, yes_i_really_mean_it: sure }).text

describe('osd require-osd-release in a cluster of release 20', () => {
  it('accepts the cluster’s own release, refuses those more than two older, and cannot be lowered', () => {
    const harness = upgraded()
    assert.equal(require(harness, 'octopus', true), 'not supported for this release')
    assert.equal(require(harness, 'quincy', true), 'not supported for this release')
    assert.equal(require(harness, 'tentacle', true), '')
    assert.equal(harness.state.map.requireOsdRelease, RELEASE.tentacle)
    assert.equal(require(harness, 'tentacle'), '')
    assert.match(require(harness, 'squid', true), /cannot be lowered/)
  })

  it('is refused while the cluster has older OSDs, even with the confirmation flag', () => {
    const harness = upgraded()
    boot(harness, 0, 'pacific', FEATURES_16)
    assert.match(require(harness, 'reef'), /refers to a very old Ceph release/)
    assert.match(require(harness, 'reef', true), /older than reef: osd\.0 \(pacific\)/)
    assert.equal(harness.state.map.requireOsdRelease, RELEASE.pacific)
  })
})

describe('an OSD that boots', () => {
  it('is refused when it is much newer than the map requires', () => {
    const harness = upgraded()
    assert.match(
      boot(harness, 0, 'tentacle', FEATURES_20),
      /^disallowing boot of squid\+ OSD osd\.0 .* because require_osd_release < quincy$/,
    )
    assert.ok(!osdIsUp(harness.state.map, 0))
    require(harness, 'reef', true)
    boot(harness, 0, 'tentacle', FEATURES_20)
    assert.ok(osdIsUp(harness.state.map, 0))
  })

  it('is admitted with any release if it has been up, in a cluster that was raised too far', () => {
    const harness = upgraded()
    boot(harness, 0, 'pacific', FEATURES_16)
    harness.command({ prefix: 'osd down', ids: ['0'] })
    const version = BigInt(harness.state.map.epoch)
    harness.message({ ...bootOf(0), version, osdFeatures: FEATURES_20 }, sessionOf(0))
    assert.ok(osdIsUp(harness.state.map, 0))
  })

  it('is refused when it is older than the map requires', () => {
    const harness = freshOsdmap(TENTACLE)
    assert.match(boot(harness, 0, 'pacific', FEATURES_16), /^disallowing boot of OSD osd\.0 .* runs pacific/)
    assert.ok(!osdIsUp(harness.state.map, 0))
  })
})

describe('OSDs in a cluster of release 17 or 19', () => {
  const clusterOf = (release: number, requireOsdRelease: number): Harness<'osdmap'> => {
    const harness = freshOsdmap({ release, monmap: { ...monMapOf(FSID), minMonRelease: release } })
    const { osdmap } = harness.context.services
    const committed = { ...osdmap, map: { ...osdmap.map, requireOsdRelease } }
    harness.context = { ...harness.context, services: { ...harness.context.services, osdmap: committed } }
    return harness
  }

  // The cluster's release, what its map requires, the OSD's release and features, and the refusal.
  for (const [release, required, name, features, refusal] of [
    [17, 15, 'quincy', FEATURES_17, ''],
    [17, 14, 'quincy', FEATURES_17, 'disallowing boot of quincy+ OSD because require_osd_release < octopus'],
    [
      17,
      13,
      'pacific',
      FEATURES_16,
      'disallowing boot of pacific+ OSD because require_osd_release < nautilus',
    ],
    [19, 17, 'squid', FEATURES_19, ''],
    [19, 16, 'squid', FEATURES_19, 'disallowing boot of squid+ OSD because require_osd_release < quincy'],
    [19, 16, 'reef', FEATURES_18, ''],
    [19, 15, 'reef', FEATURES_18, 'disallowing boot of reef+ OSD because require_osd_release < pacific'],
    [19, 16, 'pacific', FEATURES_16, ''],
    [20, 17, 'quincy', FEATURES_17, ''],
    [
      19,
      17,
      'pacific',
      FEATURES_16,
      'disallowing boot of OSD because the osd lacks CEPH_FEATURE_SERVER_QUINCY',
    ],
  ] as const)
    it(`of release ${name} ${refusal === '' ? 'boot' : 'are refused'} in one of ${release} that requires ${required}`, () => {
      const said = boot(clusterOf(release, required), 0, name, features)
      assert.equal(said.startsWith('disallowing') ? said.replace(/ osd\.0 \S+/, '') : '', refusal)
    })

  it('can be required to have the release of the cluster', () => {
    for (const [release, name, tooOld] of [
      [RELEASE.quincy, 'quincy', undefined],
      [RELEASE.squid, 'squid', 'pacific'],
    ] as const) {
      const harness = clusterOf(release, release - 1)
      if (tooOld !== undefined) assert.equal(require(harness, tooOld, true), 'not supported for this release')
      assert.equal(require(harness, name, true), '')
      assert.equal(harness.state.map.requireOsdRelease, release)
    }
  })
})

describe('a crimson OSD', () => {
  it('is refused', () => {
    const harness = freshOsdmap(TENTACLE)
    harness.command({ prefix: 'osd create' })
    const metadata = new Map([
      ['ceph_release', 'tentacle'],
      ['osd_type', 'crimson'],
    ])
    const effects = harness.message({ ...bootOf(0), osdFeatures: FEATURES_20, metadata }, sessionOf(0))
    assert.ok(
      effects.some(
        (effect) => effect._tag === 'ClusterLog' && /^Disallowing boot of crimson-osd/.test(effect.text),
      ),
    )
    assert.ok(!osdIsUp(harness.state.map, 0))
  })
})

describe('a subscriber of release 16', () => {
  const harness = freshOsdmap(TENTACLE)
  harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 1, size: 1 })
  const mapsFor = (features: bigint, start: bigint): MOSDMap => {
    const subscription = { what: 'osdmap', start, onetime: false }
    const reply = osdmapService.subscribe?.(harness.context, testSession({ features }), subscription)
    const [message] = reply?.messages ?? []
    assert.ok(message?._tag === 'MOSDMap')
    return message
  }

  it('is sent full maps in an encoding that it can read', () => {
    const stored = harness.context.store.get('osdmap', 'full_2')
    assert.deepEqual(mapsFor(FEATURES_20, 0n).fulls.get(2), stored)
    const reduced = mapsFor(FEATURES_16, 0n).fulls.get(2)
    assert.ok(reduced !== undefined && stored !== undefined && !reduced.equals(stored))
    const [its, ours] = [osdMapOf(reduced), osdMapOf(stored)]
    assert.ok(E.isRight(its))
    assert.deepEqual(its, ours)
  })

  it('is sent incrementals that declare the features of their encoding', () => {
    const bytes = mapsFor(FEATURES_16, 2n).incrementals.get(2)
    const inc = bytes && incrementalOf(bytes)
    assert.ok(inc !== undefined && E.isRight(inc))
    assert.equal(inc.right.encodeFeatures, 0x0f00088090212a04n)
    assert.deepEqual(mapsFor(FEATURES_20, 2n).incrementals.get(2), harness.context.store.get('osdmap', '2'))
  })
})
