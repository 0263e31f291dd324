import assert from 'node:assert/strict'
import { answerOps, storedAnswers, withAnswersIn } from '../../src/monitor/commit/answer-memory.ts'
import { packed, unpacked } from '../../src/replay/packed-answers.ts'
import { StoreView } from '../../src/store/view.ts'

describe('the remembered answers in a snapshot', () => {
  it('are packed in portions, and are the same afterwards', () => {
    let memory = storedAnswers(StoreView.empty)
    for (let version = 7n; version < 2007n; version++) {
      const answers = [1n, 2n, 3n].map((n) => ({
        id: (n << 100n) + version,
        code: -Number(n),
        text: `café ${version}`,
        data: Buffer.alloc(Number(n), 'x'),
      }))
      memory = withAnswersIn(memory, answerOps(memory, version, answers))
    }
    const packing = packed(memory)
    let [next, pauses] = [packing.next(), 0]
    for (; next.done !== true; next = packing.next()) pauses++
    assert.equal(pauses, 5)
    const { byId, versions, ...sizes } = unpacked(next.value)
    assert.deepEqual([...byId], [...memory.byId])
    assert.deepEqual([...versions], [...memory.versions])
    assert.deepEqual(sizes, { bytes: memory.bytes, storedFrom: memory.storedFrom })
  })
})
