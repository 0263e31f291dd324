import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { DISABLE, ENABLE, stretch, stretchedSites, twoSites } from './two-sites.ts'

describe('the guards of a pool', () => {
  const FIX_SIZE = { prefix: 'osd pool set', pool: 'before', var: 'nosizechange', val: 'true' }

  it('keep stretch mode from resizing a pool with nosizechange', () => {
    for (const [harness, words] of [
      [twoSites(), ENABLE],
      [stretchedSites(), DISABLE],
    ] as const) {
      harness.context = { ...harness.context, release: RELEASE.tentacle }
      assert.equal(harness.command(FIX_SIZE).code, 0)
      assert.match(stretch(harness, words).text, /unset nosizechange flag for the pool 'before'/)
    }
  })

  it('keep a single pool from leaving stretch mode', () => {
    const harness = stretchedSites()
    harness.context = { ...harness.context, release: RELEASE.tentacle }
    const unset = {
      prefix: 'osd pool stretch unset',
      pool: 'before',
      crush_rule: 'replicated_rule',
      size: 4,
      min_size: 2,
    }
    assert.match(harness.command(unset).text, /^in stretch mode/)
  })
})
