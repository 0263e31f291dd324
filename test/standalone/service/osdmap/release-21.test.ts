/** Release 21, against what ceph-mon 21.2.2 has stored. In that recording, 20.2.4 wrote the osdmaps up to epoch 12. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { encodeCompatSet } from '#ceph/codec/type/compat-set.ts'
import { FEATURES_16, FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { compatOfMonFeatures } from '#ceph/codec/type/mon-compat.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { hasUnknownFields } from '#ceph/codec/unknown-fields.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { optionsOfRelease } from '#ceph/config/release-defaults.ts'
import { decodeMonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { osdMapBytes, packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import { poolFlagNames } from '#ceph/map/osd-map/constant.ts'
import { incrementalBytes, incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import { missingMapFeatures } from '#ceph/map/osd-map/map-encoding.ts'
import { releaseInfoOf } from '#ceph/map/release.ts'
import { profileHealth } from '#service/osdmap/erasure/profile-health.ts'
import { decodeCreatingPgs, encodeCreatingPgs } from '#service/osdmap/pg/creating-pgs/creating-pgs.ts'
import { reencodeFullMap } from '#service/osdmap/reduced-map.ts'
import { incrementalMapBytes } from '#service/osdmap/version.ts'
import { applyAll, right } from '#test/standalone/ceph/map/osd-map/sequence.ts'
import { testOptions } from '#tools/harness/service/context.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const { tentacle, umbrella } = RELEASE
const recorded = (name: string): Buffer => readFileSync(`test/fixture/map/release-21/${name}`)
const INCREMENTALS = Array.from({ length: 26 }, (_, i) =>
  recorded(`inc.${String(i + 1).padStart(3, '0')}.bin`),
)
const SURE = { yes_i_really_mean_it: true }

const clusterOf = (release: number, settings: Readonly<Record<string, string>> = {}) => {
  const optionsWith = (now: number, more = {}) => optionsOfRelease(testOptions({ ...settings, ...more }), now)
  const harness = freshOsdmap({ release, options: optionsWith(release) })
  const run = (prefix: string, fields: object = {}) => harness.command({ prefix, ...fields })
  return {
    harness,
    run,
    create: (pool: string, profile?: string) =>
      run('osd pool create', {
        pool,
        pg_num: 1,
        ...(profile && { pool_type: 'erasure', erasure_code_profile: profile }),
      }),
    set: (pool: string, name: string, val = 'true', more = {}) =>
      run('osd pool set', { pool, var: name, val, ...more }),
    profile: (name: string, text: string, more = {}) =>
      run('osd erasure-code-profile set', { name, profile: text.split(' '), ...more }),
    upgrade: (more = {}): void => {
      harness.context = {
        ...harness.context,
        release: umbrella,
        options: optionsWith(umbrella, more),
        monmap: { ...harness.context.monmap, minMonRelease: umbrella },
      }
    },
  }
}

/** Sends the commands of the recording. */
const replayed = () => {
  const cluster = clusterOf(tentacle, { osd_pool_default_size: '1', osd_crush_chooseleaf_type: '0' })
  const { run, create, set, profile, upgrade } = cluster
  const createOptimized = (pool: string, name: string) => [
    create(pool, name),
    set(pool, 'allow_ec_optimizations'),
  ]
  create('rep')
  profile('lrc', 'plugin=lrc k=4 m=2 l=3')
  profile('map', 'plugin=isa k=2 m=1 mapping=_DD')
  create('ec', 'default')
  createOptimized('fast', 'default')
  createOptimized('mapped', 'map')
  upgrade()
  create('lrc', 'lrc')
  create('ec-between', 'default')
  run('osd require-osd-release', { release: 'umbrella', ...SURE })
  create('rep2')
  create('ec2', 'default')
  createOptimized('fast2', 'default')
  createOptimized('mapped2', 'map')
  upgrade({ osd_pool_default_flag_ec_optimizations: 'true' })
  create('fast3', 'default')
  set('rep2', 'set_pool_flags', '16', SURE)
  profile('wide', 'plugin=isa k=4 m=5')
  profile('br', 'plugin=jerasure technique=blaum_roth k=2 m=2 w=7', { force: true, ...SURE })
  return cluster
}

describe('what ceph-mon 21.2.2 has stored', () => {
  it('comes back byte for byte: 26 epochs with their checksums, and the last map', () => {
    const map = applyAll(INCREMENTALS)
    assert.deepEqual([osdMapBytes(map), hasUnknownFields(map)], [recorded('full.026.bin'), false])
  })

  it('comes back byte for byte: the creating PGs, the monmap and the features of the store', () => {
    const creating = right(decodeFrom(decodeCreatingPgs, recorded('osd_pg_creating.creating.bin')))
    assert.deepEqual(
      toBytes((w) => encodeCreatingPgs(w, creating)),
      recorded('osd_pg_creating.creating.bin'),
    )
    const monmap = right(decodeFrom(decodeMonMap, recorded('monmap.2.bin')))
    assert.deepEqual(monMapBytes(monmap), recorded('monmap.2.bin'))
    assert.equal(monmap.persistentFeatures, releaseInfoOf(umbrella).monFeatures)
    const compat = compatOfMonFeatures(monmap.persistentFeatures)
    assert.deepEqual(
      toBytes((w) => encodeCompatSet(w, compat)),
      recorded('monitor.feature_set.bin'),
    )
  })

  it('is what the same commands store here, apart from the fsid and the times', () => {
    const { harness, run } = replayed()
    assert.equal(harness.state.map.epoch, INCREMENTALS.length)
    for (const bytes of INCREMENTALS.slice(1)) {
      const stored = right(incrementalOf(bytes))
      // Ceph appends two default tunables of multi-step rules to the CRUSH map of an incremental; the full map has neither.
      const theirs = { ...stored, crush: stored.crush.subarray(0, Math.max(0, stored.crush.length - 8)) }
      const ours = right(incrementalOf(incrementalMapBytes(harness.context.store, theirs.epoch)!))
      const newPools = new Map(
        [...ours.newPools].map(([id, pool]) => [
          id,
          { ...pool, createTime: theirs.newPools.get(id)!.createTime },
        ]),
      )
      const aligned = { ...ours, fsid: theirs.fsid, modified: theirs.modified, newPools }
      assert.deepEqual(aligned, theirs)
      assert.deepEqual(incrementalBytes(aligned, 0), incrementalBytes(theirs, 0))
    }
    assert.equal(
      run('osd pool ls', { detail: 'detail' }).data.toString().trim(),
      recorded('pools.txt').toString().trim(),
    )
    const poolsOf = (text: Buffer): string =>
      JSON.stringify(
        (JSON.parse(text.toString()) as { pools: object[] }).pools.map((pool) => ({
          ...pool,
          create_time: 0,
        })),
      )
    assert.equal(poolsOf(run('osd dump', { format: 'json' }).data), poolsOf(recorded('dump.json')))
    assert.ok([...harness.state.creatingPgs.pgs.values()].at(-1)?.history.rebuildTimes !== undefined)
  })

  it('reaches older clients without the new fields, and without split_reads', () => {
    for (const features of [FEATURES_20, FEATURES_16]) {
      const bytes = reencodeFullMap(recorded('full.026.bin'), missingMapFeatures(umbrella, features))
      const { flags, shardMapping, dataShardCount } = right(packedOsdMapOf(bytes)).pools.get(10n)!
      assert.deepEqual(
        [poolFlagNames(flags).join(), shardMapping, dataShardCount],
        ['hashpspool,creating,ec_optimizations,supports_omap', undefined, undefined],
      )
    }
  })
})

describe('release 21', () => {
  it('shows the shard counts and supports_omap', () => {
    const { run } = replayed()
    const get = (pool: string, name: string) => run('osd pool get', { pool, var: name })
    assert.deepEqual(
      [get('lrc', 'ec_coding_shard_count'), get('ec', 'supports_omap'), get('fast', 'supports_omap')].map(
        ({ data }) => data.toString(),
      ),
      ['ec_coding_shard_count: 4\n', 'supports_omap: false\n', 'supports_omap: true\n'],
    )
    assert.equal(get('rep', 'ec_data_shard_count').code, -13)
  })

  it('changes raw flags only with a confirmation', () => {
    const { create, set, harness } = clusterOf(umbrella)
    create('p')
    assert.deepEqual(
      [{}, SURE].map((more) => set('p', 'unset_pool_flags', '1', more).code),
      [-22, 0],
    )
    assert.equal(
      poolFlagNames(harness.state.map.pools.get(1n)!.flags).join(),
      'creating,split_reads,supports_omap',
    )
  })

  it('switches an isa profile to cauchy just beyond the limits of reed_sol_van', () => {
    const { profile } = clusterOf(umbrella)
    const replies = ['k=21 m=4', 'k=22 m=4', 'k=2 m=5', 'k=33 m=2'].map((text, i) =>
      profile(`p${i}`, `plugin=isa ${text}`),
    )
    assert.deepEqual(
      replies.map(({ code, text }) => `${code} ${text.includes('Cauchy')}`),
      ['0 false', '0 true', '0 true', '-22 false'],
    )
  })

  it('needs a prime w + 1 for blaum_roth, or both confirmations, and warns of such profiles', () => {
    const { profile, harness } = clusterOf(umbrella)
    const codeOf = (w: number, more = {}) =>
      profile(`w${w}`, `plugin=jerasure technique=blaum_roth k=2 m=2 w=${w}`, more).code
    assert.deepEqual(profileHealth(harness.context), [])
    assert.deepEqual(
      [
        codeOf(2),
        codeOf(256),
        codeOf(6),
        codeOf(7),
        codeOf(7, SURE),
        codeOf(7, { force: true }),
        codeOf(7, { force: true, ...SURE }),
      ],
      [-22, -22, 0, -22, -1, -1, 0],
    )
    assert.deepEqual(
      profileHealth(harness.context).map(([code, { count }]) => `${code} ${count}`),
      ['BLAUM_ROTH_W_IS_NOT_PRIME 1', 'DEPRECATED_EC_PLUGIN 2'],
    )
  })

  it("lets the PG count of crimson's pools rise if that is allowed, and never fall", () => {
    const { run, set, harness, upgrade } = clusterOf(umbrella, {
      osd_pool_default_crimson: 'true',
      crimson_allow_pg_split: 'false',
    })
    const { context, state } = harness
    const osdmap = { ...state, map: { ...state.map, allowCrimson: true } }
    harness.context = { ...context, services: { ...context.services, osdmap } }
    run('osd pool create', { pool: 'p', pg_num: 4 })
    assert.equal(
      poolFlagNames(harness.state.map.pools.get(1n)!.flags).join(),
      'hashpspool,creating,crimson,supports_omap',
    )
    assert.deepEqual(
      ['2', '8'].map((count) => set('p', 'pg_num', count).code),
      [-95, -1],
    )
    upgrade({ crimson_allow_pg_split: 'true' })
    assert.deepEqual(
      ['2', '8'].map((count) => set('p', 'pg_num', count).code),
      [-95, 0],
    )
  })
})
