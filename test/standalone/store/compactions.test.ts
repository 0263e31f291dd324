import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { Compactions, type KeyRange } from '../../../src/store/compactions.ts'

const TOOK_MS = 10

const range = (from: string, until: string): KeyRange => [Buffer.from(from), Buffer.from(until)]

describe('compactions that transactions ask for', () => {
  it('take at most a tenth of the time; pending ones of the same prefix are merged into one', async () => {
    const made: string[] = []
    let now = 0
    const measures = { waitingRanges: 0, mergedRanges: 0 }
    const compactions = new Compactions(
      (keys) => {
        made.push(keys.join(' to '))
        now += TOOK_MS
        return Promise.resolve()
      },
      () => now,
      measures,
    )
    compactions.request('p', range('1', '19'))
    compactions.request('p', range('4', '49'))
    await setImmediate()
    now += 9 * TOOK_MS - 1
    compactions.request('q', range('5', '6'))
    assert.deepEqual(made, ['1 to 19'])
    assert.deepEqual(measures, { waitingRanges: 2, mergedRanges: 0 })
    now += 1
    compactions.request('p', range('2', '29'))
    await setImmediate()
    assert.deepEqual(made.slice(1), ['2 to 49', '5 to 6'])
    assert.deepEqual(measures, { waitingRanges: 0, mergedRanges: 1 })
  })
})
