/** An upmap entry is kept only while the pool's rule allows it and it changes the placement. */
import assert from 'node:assert/strict'
import { finishWork } from '#base/work.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { withCleanUpmaps } from '#ceph/map/osd-map/clean-upmaps.ts'
import { emptyIncremental } from '#ceph/map/osd-map/incremental.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { Random } from '#tools/harness/random.ts'
import type { Harness } from '#tools/harness/service/context.ts'
import { sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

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

  it('is valid after every change, although an epoch checks only those that it can affect', () => {
    const random = new Random(1)
    const { harness } = withUpmap()
    const [osds, hosts] = [
      [0, 1, 2, 3],
      ['h0', 'h1', 'h2'],
    ]
    const setPool = (variable: string, val: unknown) => ({
      prefix: 'osd pool set',
      pool: 'p',
      var: variable,
      val: String(val),
    })
    for (const variable of ['pg_num_actual', 'pgp_num_actual']) harness.command(setPool(variable, 16))
    run(harness, 'osd crush rule create-replicated', { name: 'any', root: 'default', type: 'osd' })
    const osd = (): number => random.pick(osds)
    const changes = [
      () => ({
        prefix: 'osd crush set',
        id: osd(),
        weight: 1,
        args: ['root=default', `host=${random.pick(hosts)}`],
      }),
      () => ({
        prefix: 'osd crush move',
        name: random.pick(hosts),
        args: [random.pick(['root=default', 'root=default', 'root=other'])],
      }),
      () => ({ prefix: 'osd crush reweight', name: `osd.${osd()}`, weight: random.pick([0, 1, 3]) }),
      () => ({ prefix: 'osd crush add-bucket', name: `rack${osd()}`, type: 'rack' }),
      () => ({ prefix: 'osd crush tunables', profile: random.pick(['firefly', 'optimal']) }),
      () => ({ prefix: 'osd crush weight-set create-compat' }),
      () => ({
        prefix: 'osd crush weight-set reweight-compat',
        item: `osd.${osd()}`,
        weight: [random.pick([0.1, 5])],
      }),
      () => ({ prefix: 'osd reweight', id: osd(), weight: random.pick([0, 0.5, 1, 1]) }),
      () => ({ prefix: random.pick(['osd in', 'osd in', 'osd in', 'osd out']), ids: [String(osd())] }),
      () => ({ prefix: 'osd create' }),
      () => ({ prefix: 'osd pool mksnap', pool: 'p', snap: `s${osd()}` }),
      () => ({ ...setPool('hashpspool', random.pick([true, false])), yes_i_really_mean_it: true }),
      () => setPool('size', random.pick([2, 3])),
      () => setPool('pgp_num_actual', random.pick([4, 16])),
      () => setPool('crush_rule', random.pick(['any', 'replicated_rule'])),
    ]
    let removedCount = 0
    for (let round = 0; round < 600; round++) {
      for (let seed = 0; seed < 8; seed++)
        harness.command({ prefix: 'osd pg-upmap-items', pgid: `1.${seed}`, id: [osd(), osd()] })
      const [before, change] = [harness.state.map.pgUpmapItems.size, random.pick(changes)()]
      harness.command(change)
      const { map } = harness.state
      removedCount += before - map.pgUpmapItems.size
      // An incremental that sets all upmaps again has them all checked.
      const all = {
        ...emptyIncremental(map.fsid, map.epoch + 1, map.modified),
        newPgUpmapItems: map.pgUpmapItems,
      }
      assert.deepEqual(finishWork(withCleanUpmaps(map, map, all)), all, JSON.stringify(change))
    }
    assert.ok(removedCount > 25, `only ${removedCount} upmaps have become invalid`)
  })

  it('is removed when its PG is merged', () => {
    const { harness } = withUpmap()
    for (const variable of ['pgp_num_actual', 'pg_num_actual'])
      run(harness, 'osd pool set', { pool: 'p', var: variable, val: '1' })
    assert.ok(!isKept(harness))
  })

  it("is checked in a leader's first epoch, whatever that epoch changes", () => {
    const { harness, to } = withUpmap()
    const { context, state } = harness
    const map = { ...state.map, pgUpmapItems: new Map([[PG, [[to, to ^ 2] as const]]]) }
    harness.context = { ...context, services: { ...context.services, osdmap: { ...state, map } } }
    harness.keepsLeaderState = true
    run(harness, 'osd set', { key: 'noout' })
    assert.ok(isKept(harness), 'a later epoch checks only what it affects')
    harness.keepsLeaderState = false
    run(harness, 'osd unset', { key: 'noout' })
    assert.ok(!isKept(harness))
  })
})
