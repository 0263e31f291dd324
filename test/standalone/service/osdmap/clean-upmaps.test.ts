/** An upmap entry is kept only while the pool's rule allows it and it changes the placement. */
import assert from 'node:assert/strict'
import { pgKey } from '../../../../src/codec/type/pg-key.ts'
import { placementOf } from '../../../../src/map/osd-map/placement.ts'
import type { Harness } from '../../../../tools/harness/service/context.ts'
import { sessionOf, withOsdsUp } from '../../../../tools/harness/service/osds.ts'

const PG = pgKey({ pool: 1n, seed: 1 })
const HOSTS = ['h0', 'h0', 'h1', 'h1']

const run = (harness: Harness<'osdmap'>, prefix: string, args: Readonly<Record<string, unknown>>): void => {
  const { code, text } = harness.command({ prefix, ...args })
  assert.equal(code, 0, text)
}

/** Two copies on two hosts of two OSDs each; the second copy is moved to its neighbour. */
const withUpmap = (): {
  readonly harness: Harness<'osdmap'>
  readonly to: number
} => {
  const harness = withOsdsUp(HOSTS.length)
  HOSTS.forEach((host, id) => {
    run(harness, 'osd crush add', { id, weight: 1, args: ['root=default', `host=${host}`] })
  })
  run(harness, 'osd pool create', { pool: 'p', pg_num: 2, size: 2 })
  for (const seed of [0, 1])
    harness.message({ _tag: 'MOSDPGCreated', version: 1n, pg: { pool: 1n, seed } }, sessionOf(0))
  const [first = -1, second = -1] = placementOf(harness.state.map, PG).up
  const to = second ^ 1
  run(harness, 'osd pg-upmap-items', { pgid: '1.1', id: [second, to] })
  assert.deepEqual(placementOf(harness.state.map, PG).up, [first, to])
  return { harness, to }
}

const isKept = ({ state }: Harness<'osdmap'>): boolean => state.map.pgUpmapItems.has(PG)

describe('an upmap', () => {
  it('stays when its target goes down', () => {
    const { harness, to } = withUpmap()
    run(harness, 'osd down', { ids: [String(to)] })
    assert.ok(isKept(harness))
  })

  it('is removed when its target is out', () => {
    const { harness, to } = withUpmap()
    run(harness, 'osd out', { ids: [String(to)] })
    assert.ok(!isKept(harness))
  })

  it('is removed when it would put two copies into one failure domain', () => {
    const { harness } = withUpmap()
    const seeds = [0, 1, 2, 3, 4, 5, 6, 7]
    for (const variable of ['pg_num_actual', 'pgp_num_actual'])
      run(harness, 'osd pool set', { pool: 'p', var: variable, val: String(seeds.length) })
    const osdsOf = (seed: number): readonly number[] =>
      placementOf(harness.state.map, pgKey({ pool: 1n, seed })).up
    for (const seed of seeds.slice(2)) {
      const [, second = -1] = osdsOf(seed)
      run(harness, 'osd pg-upmap-items', { pgid: `1.${seed}`, id: [second, second ^ 1] })
    }
    run(harness, 'osd crush set', { id: 1, weight: 1, args: ['root=default', 'host=h1'] })
    for (const seed of seeds) assert.ok(osdsOf(seed).includes(0), `both copies of 1.${seed} are on one host`)
  })

  it('is removed when its PG is merged', () => {
    const { harness } = withUpmap()
    for (const variable of ['pgp_num_actual', 'pg_num_actual'])
      run(harness, 'osd pool set', { pool: 'p', var: variable, val: '1' })
    assert.ok(!isKept(harness))
  })
})
