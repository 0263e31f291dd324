import assert from 'node:assert/strict'
import {
  FEATURE,
  FEATURES_16,
  FEATURES_18,
  FEATURES_20,
  featuresOfRelease,
  hasFeature,
  OSDMAP_FEATURES,
  releaseOfFeatures,
} from '#ceph/codec/type/feature.ts'
import { RELEASE, releaseName, releaseOfName } from '#ceph/codec/type/release.ts'
import { monFeatureNames, monFeatureOfName, releaseOfMonFeatures } from '#ceph/map/mon-map/mon-feature.ts'

const MON_FEATURES_16 = 0xffn

describe('features', () => {
  it('that select the encoding of an OSDMap are the ones that the incrementals of a running cluster carry', () => {
    assert.equal(OSDMAP_FEATURES, 0x0f00088010212a04n)
  })

  it('that 16.2.15 advertises are all those of its release except OS_PERF_STAT_NS', () => {
    const missing = Object.entries(FEATURE).filter(([, mask]) => !hasFeature(FEATURES_16, mask))
    assert.deepEqual(
      missing.map(([name]) => name),
      ['OS_PERF_STAT_NS', 'SERVER_QUINCY', 'CRUSH_MSR', 'SERVER_SQUID', 'SERVER_TENTACLE', 'SERVER_UMBRELLA'],
    )
    assert.equal(FEATURES_16, 4540138314316775423n)
  })

  it('are present only when the bits of their incarnation are set too', () => {
    assert.ok(!hasFeature(1n << 2n, FEATURE.SERVER_NAUTILUS))
    assert.equal(FEATURE.STRETCH_MODE, 0x0200000110000000n)
  })

  // `ceph features` of 16.2.15 calls its own clients luminous.
  it('identify the oldest release with the same feature bits', () => {
    assert.equal(releaseName(releaseOfFeatures(FEATURES_16, RELEASE.pacific)), 'luminous')
    assert.equal(releaseOfFeatures(0n, RELEASE.pacific), RELEASE.unknown)
    for (const release of [
      RELEASE.argonaut,
      RELEASE.firefly,
      RELEASE.hammer,
      RELEASE.jewel,
      RELEASE.luminous,
    ])
      assert.equal(releaseOfFeatures(featuresOfRelease(release), RELEASE.pacific), release)
    assert.equal(featuresOfRelease(RELEASE.pacific), featuresOfRelease(RELEASE.luminous))
  })

  // `ceph features` of 18.2.7 calls its own clients reef, that of 20.2.4 squid; 16.2.15 knows neither.
  it('identify releases up to that of the cluster', () => {
    const looks = (features: bigint, ofCluster: number): string =>
      releaseName(releaseOfFeatures(features, ofCluster))
    assert.equal(looks(FEATURES_18, RELEASE.reef), 'reef')
    assert.equal(looks(FEATURES_20, RELEASE.tentacle), 'squid')
    // Ceph says so too: 16.2.15 advertises that bit.
    assert.equal(looks(FEATURES_16, RELEASE.tentacle), 'reef')
    assert.equal(looks(FEATURES_20, RELEASE.pacific), 'luminous')
  })
})

describe('monitor features', () => {
  it('have the names that ceph mon feature ls prints', () => {
    const names = [
      'kraken',
      'luminous',
      'mimic',
      'osdmap-prune',
      'nautilus',
      'octopus',
      'pacific',
      'elector-pinging',
    ]
    assert.deepEqual(monFeatureNames(MON_FEATURES_16), names)
    assert.equal(monFeatureOfName('elector-pinging'), 0x80n)
    assert.equal(monFeatureOfName('x'), undefined)
  })

  it('identify the release', () => {
    assert.equal(releaseOfMonFeatures(MON_FEATURES_16), RELEASE.pacific)
    assert.equal(releaseOfMonFeatures(0n), RELEASE.unknown)
  })
})

describe('releases', () => {
  it('are converted between numbers and names', () => {
    assert.equal(releaseName(16), 'pacific')
    assert.equal(releaseOfName('pacific'), 16)
    assert.equal(releaseOfName('unknown'), undefined)
    assert.equal(releaseName(99), 'unknown')
  })
})
