/** Rules of releases 17 and 19, as the source of 17.2.9 and 19.2.9 has them. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { clientFeaturesForRelease } from '#ceph/map/fs-map/client-feature.ts'
import { withOsdsUp } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const { quincy, reef, squid, tentacle } = RELEASE

describe('release 17', () => {
  it("creates a manager's pool without a confirmation, unlike release 18", () => {
    const pools = [quincy, reef].map((release) => {
      const harness = freshOsdmap({ release })
      harness.command({ prefix: 'osd pool create', pool: '.mgr', pg_num: 1 })
      return [...harness.state.map.poolNames.values()]
    })
    assert.deepEqual(pools, [['.mgr'], []])
  })

  it('counts PGs by CRUSH rule', () => {
    const reply = freshOsdmap({ release: quincy }).command({
      prefix: 'osd pool create',
      pool: 'p',
      pg_num: 1024,
    })
    assert.match(reply.text, /root OSDs by crush rule/)
  })

  it('starts an autoscaled pool with one PG', () => {
    const harness = freshOsdmap({ release: quincy })
    harness.command({ prefix: 'osd pool create', pool: 'p' })
    assert.equal(harness.state.map.pools.get(1n)?.pgNumTarget, 1)
  })
})

describe('release 19', () => {
  it('has read_ratio', () => {
    const harness = freshOsdmap({ release: squid })
    harness.command({ prefix: 'osd pool create', pool: 'p' })
    assert.equal(harness.command({ prefix: 'osd pool set', pool: 'p', var: 'read_ratio', val: '70' }).code, 0)
    assert.equal(
      harness.command({ prefix: 'osd pool get', pool: 'p', var: 'read_ratio' }).data.toString(),
      'read_ratio: 70\n',
    )
  })

  it('takes only the pool in `osd pool stretch unset`', () => {
    const harness = freshOsdmap({ release: squid })
    harness.command({ prefix: 'osd pool create', pool: 'p' })
    const { map } = harness.state
    const pools = new Map([...map.pools].map(([id, pool]) => [id, { ...pool, peeringCrushBucketCount: 2 }]))
    const osdmap = { ...harness.state, map: { ...map, pools } }
    harness.context = { ...harness.context, services: { ...harness.context.services, osdmap } }
    assert.equal(harness.command({ prefix: 'osd pool stretch unset', pool: 'p' }).code, 0)
    const pool = harness.state.map.pools.get(1n)
    assert.deepEqual([pool?.peeringCrushBucketCount, pool?.size], [0, 3])
  })

  it('calls require_osd_release very old three releases back, which release 20 does not', () => {
    const isVeryOld = [squid, tentacle].map((release) => {
      const harness = withOsdsUp(1)
      const osdmap = { ...harness.state, map: { ...harness.state.map, requireOsdRelease: release - 3 } }
      harness.context = { ...harness.context, release, services: { ...harness.context.services, osdmap } }
      return harness.command({ prefix: 'osd require-osd-release', release: 'reef' }).text.includes('very old')
    })
    assert.deepEqual(isVeryOld, [true, false])
  })
})

it('each release knows the features of its CephFS clients', () => {
  assert.deepEqual(
    [quincy, reef, squid].map((release) => clientFeaturesForRelease(release).at(-1)),
    ['has_owner_uidgid', 'client_mds_auth_caps', 'blockdiff'],
  )
})
