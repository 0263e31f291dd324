/** How `make differential` compares the maps of two clusters whose epochs have different numbers. */
import assert from 'node:assert/strict'
import { mismatches } from '#tools/differential/compare.ts'
import { ReceivedComparison } from '#tools/differential/compare-received.ts'
import { masked } from '#tools/differential/compare-text.ts'
import type { Received } from '#tools/differential/subscribers.ts'
import { Timeline } from '#tools/differential/timeline.ts'

/** An osdmap's epoch, and an epoch in it. */
type Epochs = readonly [epoch: number, upThru: number]

const received = (timeline: Timeline, step: number, [epoch, upThru]: Epochs): Received => {
  timeline.step = step
  timeline.reach('osdmap', epoch)
  return new Map([['osdmap of client.a', timeline.comparable({ epoch, upThru }, { osdmap: /^/ })]])
}

/** The differences that are reported for the maps of two clusters after each step. */
const reported = (
  ...steps: readonly { readonly ours: Epochs; readonly real: Epochs }[]
): readonly string[] => {
  const [a, b, comparison] = [new Timeline(), new Timeline(), new ReceivedComparison()]
  return steps.flatMap(({ ours, real }, step) => {
    const found = comparison.compare(received(a, step, ours), received(b, step, real))
    comparison.accept()
    return found.map(({ detail }) => detail.replace(/, at .*/, ''))
  })
}

describe('the differential comparison of epochs', () => {
  const first = { ours: [2, 2], real: [5, 4] } as const

  it('takes epochs of one step as equal', () => {
    assert.deepEqual(reported(first, { ours: [4, 3], real: [6, 6] }), [])
  })

  it('tells a new epoch from zero, an unchanged one and a future one', () => {
    assert.deepEqual(
      [0, 2, 4].flatMap((upThru) => reported(first, { ours: [3, upThru], real: [6, 6] })),
      ['0', '"step 0"', '"a future epoch"'].map((ours) => `ours ${ours}, Ceph "step 1"`),
    )
  })

  it('allows an empty epoch in one cluster, and later copies of it', () => {
    assert.deepEqual(reported(first, { ours: [2, 2], real: [6, 4] }, { ours: [3, 2], real: [7, 6] }), [])
  })

  it('reports a change in only one cluster, once', () => {
    const changed = { ours: [2, 2], real: [6, 6] } as const
    assert.deepEqual(reported(first, changed, changed), ['ours "step 0", Ceph "step 1"'])
  })

  it('tells zero from other epochs in dumps', () => {
    assert.deepEqual(
      [0, 7].map((epoch) => mismatches({ lost_at: epoch }, { lost_at: 9 }).length),
      [1, 0],
    )
    assert.equal(masked('lfor 10/0/0'), 'lfor */0/0')
  })
})

describe('an epoch that one subscriber receives before the others', () => {
  it('belongs to its step once they have received it too', () => {
    const timeline = new Timeline()
    const state = { fs: { epoch: 2 } }
    const comparable = (): unknown => timeline.comparable(state, { fsmap: /^epoch$/ })
    timeline.step = 7
    timeline.reach('fsmap', 1)
    assert.deepEqual(comparable(), { fs: { epoch: 'a future epoch' } })
    timeline.reach('fsmap', 2)
    assert.deepEqual(comparable(), { fs: { epoch: 'step 7' } })
  })
})
