import assert from 'node:assert/strict'
import { trimCount } from '#monitor/commit/leader/trim.ts'
import { pinnedEpochs } from '#service/osdmap/manifest.ts'
import { pinnedAfterTrim } from '#service/osdmap/prune.ts'
import { fullMapBytes } from '#service/osdmap/version.ts'
import { type Harness, testOptions } from '#tools/harness/service/context.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const OPTIONS = {
  mon_min_osdmap_epochs: '5',
  mon_osdmap_full_prune_min: '10',
  mon_osdmap_full_prune_interval: '4',
  mon_osdmap_full_prune_txsize: '7',
}

const withOptions = (changes: Readonly<Record<string, string>>): Harness<'osdmap'> => {
  const harness = freshOsdmap()
  harness.context = { ...harness.context, options: testOptions({ ...OPTIONS, ...changes }) }
  return harness
}

const makeEpochs = (harness: Harness<'osdmap'>, last: number): void => {
  for (let { epoch } = harness.state.map; epoch < last; epoch++)
    harness.command({ prefix: epoch % 2 === 0 ? 'osd unset' : 'osd set', key: 'noout' })
  assert.equal(harness.state.map.epoch, last)
}

const fullEpochs = (harness: Harness<'osdmap'>): readonly number[] =>
  Array.from({ length: harness.state.map.epoch }, (_, i) => i + 1).filter((epoch) =>
    harness.context.store.has('osdmap', `full_${epoch}`),
  )

describe('full osdmaps are pruned', () => {
  it('when there are enough of them, except those of the newest epochs', () => {
    const harness = withOptions({})
    makeEpochs(harness, 16)
    assert.deepEqual(pinnedEpochs(harness.context.store), [])
    harness.tick()
    assert.deepEqual(pinnedEpochs(harness.context.store), [1n, 5n, 9n])
    assert.deepEqual(fullEpochs(harness), [1, 5, 9, 10, 11, 12, 13, 14, 15, 16, 17])
  })

  it('a few at a time, in a new epoch when there is no other change', () => {
    const harness = withOptions({ mon_osdmap_full_prune_min: '30' })
    makeEpochs(harness, 36)
    for (const [epoch, lastPinned] of [
      [37, 9n],
      [38, 17n],
      [39, 25n],
      [40, 33n],
      [40, 33n],
    ] as const) {
      harness.tick()
      assert.equal(harness.state.map.epoch, epoch)
      assert.equal(pinnedEpochs(harness.context.store).at(-1), lastPinned)
    }
  })

  it('and can be rebuilt byte for byte', () => {
    const harness = withOptions({ mon_osdmap_full_prune_enabled: 'false' })
    makeEpochs(harness, 20)
    const { store: whole } = harness.context
    harness.context = { ...harness.context, options: testOptions(OPTIONS) }
    harness.tick()
    harness.tick()
    const { store } = harness.context
    assert.ok(!store.has('osdmap', 'full_7'))
    for (let epoch = 1; epoch <= 20; epoch++)
      assert.deepEqual(fullMapBytes(store, epoch), fullMapBytes(whole, epoch))
    assert.equal(fullMapBytes(store, 99), undefined)
  })

  for (const [name, value] of [
    ['mon_osdmap_full_prune_enabled', 'false'],
    ['mon_osdmap_full_prune_interval', '1'],
    ['mon_osdmap_full_prune_interval', '11'],
    ['mon_osdmap_full_prune_min', '0'],
    ['mon_osdmap_full_prune_txsize', '2'],
  ] as const)
    it(`but not with ${name} = ${value}`, () => {
      const harness = withOptions({ [name]: value })
      makeEpochs(harness, 40)
      harness.tick()
      assert.equal(harness.state.map.epoch, 40)
      assert.equal(fullEpochs(harness).length, 40)
    })

  it('and are no longer pinned once they are trimmed', () => {
    assert.deepEqual(pinnedAfterTrim([1n, 5n, 9n, 13n], 5n), [5n, 9n, 13n])
    assert.deepEqual(pinnedAfterTrim([1n, 5n, 9n, 13n], 6n), [6n, 9n, 13n])
    assert.deepEqual(pinnedAfterTrim([1n, 5n, 9n, 13n], 12n), [])
    assert.deepEqual(pinnedAfterTrim([1n, 5n, 9n, 13n], 20n), [])
  })
})

it('old versions are trimmed in chunks that grow with their number', () => {
  const counts = [249n, 250n, 499n, 700n, 1000n, 100_000n].map((wanted) => trimCount(testOptions(), wanted))
  assert.deepEqual(counts, [0n, 250n, 499n, 500n, 750n, 10_000n])
})
