import assert from 'node:assert/strict'
import { Search, WRITES } from './search.ts'

const SEED = Number(process.env['SEED'] ?? 2)
/** The others need a state that random commands rarely build, such as stretch mode. */
const SUCCEEDING_SHARE_MIN = 0.85

describe("many rounds of commands, OSDs' messages and ticks", function () {
  this.timeout(0) // Bounded by rounds, however busy the machine is.

  it('are linearizable, and nearly every command succeeds in one', () => {
    const search = new Search(SEED)
    for (const violation of search.violations(15 * WRITES.length)) assert.fail(violation)
    const refused = WRITES.map(({ prefix }) => prefix).filter((prefix) => !search.succeeded.has(prefix))
    assert.ok(
      refused.length <= (1 - SUCCEEDING_SHARE_MIN) * WRITES.length,
      `always refused: ${refused.join(', ')}`,
    )
  })
})
