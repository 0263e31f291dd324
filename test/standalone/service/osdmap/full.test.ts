/** How a full OSD changes the flags of its pools, which clients obey. */
import assert from 'node:assert/strict'
import { OSD_STATE, poolFlagNames } from '#ceph/map/osd-map/constant.ts'
import { type Harness, testOptions } from '#tools/harness/service/context.ts'
import { sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

const report = (harness: Harness<'osdmap'>, osd: number, state: number): void => {
  harness.message({ _tag: 'MOSDFull', version: 1n, mapEpoch: 1, state }, sessionOf(osd))
}

const fullnessOf = (harness: Harness<'osdmap'>, name: string): readonly string[] => {
  const { pools, poolNames } = harness.state.map
  const id = [...poolNames].find(([, known]) => known === name)?.[0]
  return poolFlagNames(pools.get(id ?? 0n)?.flags ?? 0n).filter((flag) => flag.includes('full'))
}

const withPools = (options: Readonly<Record<string, string>> = {}): Harness<'osdmap'> => {
  const harness = withOsdsUp(2, { options: testOptions(options) })
  // osd.0 serves one pool, osd.1 the other.
  for (const osd of [0, 1]) {
    const weight = { id: osd, weight: 1, args: [`root=r${osd}`] }
    assert.equal(harness.command({ prefix: 'osd crush add', ...weight }).code, 0)
    harness.command({
      prefix: 'osd crush rule create-replicated',
      name: `rule${osd}`,
      root: `r${osd}`,
      type: 'osd',
    })
    const pool = { pool: `p${osd}`, pg_num: 1, size: 1, rule: `rule${osd}`, yes_i_really_mean_it: true }
    assert.equal(harness.command({ prefix: 'osd pool create', ...pool }).code, 0)
  }
  return harness
}

describe('an OSD that is nearly full', () => {
  it('empties the trash of the pools that use it, and keeps further such pools out of the trash', () => {
    const harness = withPools({ mon_allow_pool_delete: 'true', monclave_pool_trash: '3600' })
    const remove = (pool: string) =>
      harness.command({ prefix: 'osd pool rm', pool, pool2: pool, yes_i_really_really_mean_it: true })
    const names = (): readonly string[] => [...harness.state.map.poolNames.values()]
    remove('p0')
    report(harness, 1, OSD_STATE.NEARFULL)
    harness.tick()
    assert.match(remove('p1').text, /cannot go into the trash, because its OSDs are nearly full/)
    assert.deepEqual(names(), ['.trash.1.p0', 'p1'])
    report(harness, 0, OSD_STATE.NEARFULL)
    harness.tick()
    assert.deepEqual(names(), ['p1'])
  })
})

describe('a full OSD', () => {
  it('marks as full only the pools that may use it', () => {
    const harness = withPools()
    for (const [state, flags] of [
      [OSD_STATE.NEARFULL, ['nearfull']],
      [OSD_STATE.BACKFILLFULL, ['backfillfull']],
      [OSD_STATE.FULL, ['full']],
      [0, []],
    ] as const) {
      report(harness, 0, state)
      assert.deepEqual(fullnessOf(harness, 'p0'), flags)
      assert.deepEqual(fullnessOf(harness, 'p1'), [])
    }
  })

  it('does not affect its pools when it is out', () => {
    const harness = withPools()
    report(harness, 0, OSD_STATE.FULL)
    harness.command({ prefix: 'osd out', ids: ['0'] })
    assert.deepEqual(fullnessOf(harness, 'p0'), [])
  })
})
