/** Commands that arrive together, and could share a proposal, give the results of some serial order. */
import assert from 'node:assert/strict'
import { assertLinearizable } from '#tools/harness/contract/history.ts'
import { assertReferences } from '#tools/harness/contract/reference.ts'
import { execute, singleMonitor } from '#tools/harness/contract/single-monitor.ts'
import type { Operation } from '#tools/harness/contract/violation.ts'
import { ALL_TOPICS, roundsOf, type Topic, TOPICS } from '#tools/harness/contract/workload.ts'
import { Random } from '#tools/harness/random.ts'

const ROUNDS = 200
const SEED = Number(process.env['SEED'] ?? 1)

const historyOf = (topics: readonly Topic[]): readonly Operation[] => {
  const rounds = roundsOf(new Random(SEED), topics)
  let monitor = singleMonitor()
  return Array.from({ length: ROUNDS }, (_, at) => {
    const round = rounds.next().value
    const [next, outcomes] = execute(monitor, round, assertReferences)
    monitor = next
    return round.map((fields, i) => ({
      fields,
      fromMs: 2 * at,
      toMs: 2 * at + 1,
      outcome: outcomes[i] ?? '',
    }))
  }).flat()
}

describe('concurrent commands', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.
  for (const topic of ALL_TOPICS)
    it(`on the topic "${topic}" are linearizable, and each kind of command succeeds`, () => {
      const history = historyOf([topic])
      assertLinearizable(history, [topic], topic)
      const succeeded = new Set(
        history.filter(({ outcome }) => outcome.startsWith('0')).map(({ fields }) => fields.prefix),
      )
      const { writes, reads } = TOPICS[topic]
      assert.deepEqual(
        [...writes, ...reads]
          .flatMap(([prefix]) => [prefix].flat())
          .filter((prefix) => !succeeded.has(prefix)),
        [],
      )
    })

  it('on all topics are linearizable', () => assertLinearizable(historyOf(ALL_TOPICS), ALL_TOPICS, 'all'))
})
