/** Tests a stretched cluster after `recover` or `restore` has removed monitors. */
import assert from 'node:assert/strict'
import { itemIdOfName } from '#ceph/map/crush/location.ts'
import { withOnlyMons } from '#ceph/map/mon-map/edit.ts'
import { isDisallowedLeader, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { mayServeOsd } from '#service/osdmap/stretch/site.ts'
import {
  BOTH,
  EAST,
  goDown,
  monMap,
  poolOf,
  stretch,
  stretchedSites,
  twoSites,
  useMonMap,
  useQuorum,
  WEST,
} from '#test/standalone/service/osdmap/two-sites.ts'
import { stretchRows } from '#toolkit/backup/stretch.ts'
import type { Harness } from '#tools/harness/service/context.ts'
import { bootOf, sessionOf } from '#tools/harness/service/osds.ts'

const keep = (names: readonly string[], harness = stretchedSites()): Harness<'osdmap'> => {
  useMonMap(harness, withOnlyMons(harness.context.monmap, names))
  useQuorum(harness, [...names.keys()])
  return harness
}

const add = (harness: Harness<'osdmap'>, name: string, site: string): void => {
  const addr = `127.0.0.1:${7000 + name.charCodeAt(0)}`
  const { code, text } = stretch(harness, { prefix: 'mon add', name, addr, location: [`datacenter=${site}`] })
  assert.equal(code, 0, text)
  useQuorum(harness, [...harness.context.monmap.ranks.keys()])
}

const loseWest = (harness: Harness<'osdmap'>): number => {
  goDown(harness, WEST)
  harness.tick()
  return harness.state.map.stretchMode.degraded
}

describe('a site whose monitors were removed', () => {
  for (const names of [['a'], ['a', 'c']])
    it(`is lost when its OSDs are down, with the monitors ${names.join()}`, () => {
      const harness = keep(names)
      harness.tick()
      assert.deepEqual(harness.state.map.stretchMode, BOTH)
      assert.equal(loseWest(harness), 1)
      const { minSize, peeringCrushMandatoryMember } = poolOf(harness)
      assert.deepEqual(
        [minSize, peeringCrushMandatoryMember],
        [1, itemIdOfName(harness.state.map.crush, 'east')],
      )
    })

  it('is not confused with a bucket without OSDs', () => {
    const harness = keep(['a'])
    harness.command({ prefix: 'osd crush add-bucket', name: 'third', type: 'datacenter' })
    assert.equal(loseWest(harness), 1)
  })

  it('is not assumed in a further bucket while both sites have monitors', () => {
    const harness = stretchedSites()
    harness.command({ prefix: 'osd create' })
    harness.command({ prefix: 'osd crush add', id: 2, weight: 1, args: ['datacenter=north', 'host=n'] })
    useQuorum(harness, [0, 2])
    assert.equal(loseWest(harness), 1)
  })

  it('is recovered when its OSDs are back', () => {
    const harness = keep(['a'])
    loseWest(harness)
    add(harness, 'b', 'west')
    harness.message({ ...bootOf(WEST), version: BigInt(harness.state.map.epoch) }, sessionOf(WEST))
    harness.tick()
    assert.deepEqual(harness.state.map.stretchMode, { ...BOTH, degraded: 1, recovering: 1 })
  })

  it('has its OSDs served by the other monitors, until it has a monitor again', () => {
    const harness = keep(['a'])
    const served = (osd: number): readonly string[] =>
      harness.context.monmap.ranks.filter((name) =>
        mayServeOsd(harness.state.map, harness.context.monmap, name, osd),
      )
    assert.deepEqual([EAST, WEST].map(served), [['a'], ['a']])
    add(harness, 'b', 'west')
    assert.deepEqual([EAST, WEST].map(served), [['a'], ['b']])
  })
})

describe('a stretched cluster whose tiebreaker was removed', () => {
  it('accepts other monitors first, and then the tiebreaker, which does not lead', () => {
    const harness = keep(['a'])
    add(harness, 'b', 'west')
    add(harness, 'c', 'third')
    assert.deepEqual(harness.context.monmap.disallowedLeaders, new Set(['c']))
  })

  it('accepts a tiebreaker with another name', () => {
    const harness = keep(['a'])
    add(harness, 'f', 'fourth')
    assert.equal(stretch(harness, { prefix: 'mon set_new_tiebreaker', name: 'f' }).code, 0)
    assert.equal(loseWest(harness), 1)
  })
})

describe('the remaining monitors', () => {
  const leaders = (map: MonMap, names: readonly string[]): readonly string[] =>
    names.filter((name) => !isDisallowedLeader(withOnlyMons(map, names), name))

  it('may lead again if all of them were disallowed, except the tiebreaker', () => {
    const marked = { ...stretchedSites().context.monmap, stretchMarkedDownMons: new Set(['b']) }
    assert.deepEqual(leaders(marked, ['b', 'c']), ['b'])
    assert.deepEqual(leaders(marked, ['a', 'b']), ['a'])
    assert.deepEqual(withOnlyMons(marked, ['a']).stretchMarkedDownMons, new Set())
    const disallowed = { ...monMap, disallowedLeaders: new Set(['a', 'b']) }
    assert.deepEqual(leaders(disallowed, ['a', 'b']), ['a', 'b'])
    assert.deepEqual(leaders(disallowed, ['a', 'c']), ['c'])
  })
})

describe('the plan of recover and restore', () => {
  const plan = ({ context, state }: Harness<'osdmap'>, ...names: readonly string[]): string =>
    stretchRows(context.monmap, state.map, names)
      .map(([, text]) => text)
      .join('\n')

  it('names the site and the tiebreaker that need monitors', () => {
    const harness = stretchedSites()
    assert.match(
      plan(harness, 'a'),
      /^datacenter west has no monitor left.*\nthe tiebreaker mon.c .*datacenter=third.*$/,
    )
    assert.match(plan(harness, 'c'), /^no datacenter with OSDs has a monitor left.*$/)
    assert.equal(plan(twoSites(), 'a'), '')
  })

  it('names the site that has continued alone', () => {
    const harness = stretchedSites()
    useQuorum(harness, [0, 2])
    loseWest(harness)
    assert.match(plan(harness, 'b'), /datacenter east has continued by itself/)
  })

  it('warns of a backup from before stretch mode', () => {
    const [row] = stretchRows(monMap, stretchedSites().state.map, ['a'])
    assert.match(row?.join(' ') ?? '', /^WARNING stretch mode was enabled after/)
  })
})
