import assert from 'node:assert/strict'
import { withCheckedJoins } from './checked-join.ts'
import { Search, WRITES } from './search.ts'
import { triples } from './triples.ts'

const SEED = Number(process.env['SEED'] ?? 1)

describe("commands, OSDs' messages and ticks that arrive together", function () {
  this.timeout(0) // Bounded by rounds, however busy the machine is.

  it('give the replies and the contents of some serial order, in two rounds for each command', () => {
    const shared = withCheckedJoins(() => {
      for (const violation of new Search(SEED).violations(2 * WRITES.length)) assert.fail(violation)
    })
    assert.ok(shared > WRITES.length / 2, `only ${shared} steps have shared an epoch`)
  })

  it('do so for each command before and after another call, or one that undoes it', () => {
    const search = new Search(SEED)
    const tried = new Set<string | undefined>()
    withCheckedJoins(() => {
      for (const calls of triples(search)) {
        tried.add(calls[0]?.fields.prefix)
        assert.equal(search.trial(calls), undefined)
      }
    })
    assert.ok(tried.size > 0.6 * WRITES.length, `only ${tried.size} commands were tried`)
  })

  it('let `pg repeer` take effect beside a primary_temp whose OSD is down', () => {
    const search = new Search(SEED)
    const commands = [
      { prefix: 'osd primary-temp', pgid: '1.0', id: 4 },
      { prefix: 'pg repeer', pgid: '1.0' },
    ]
    assert.equal(search.round(commands.map((fields) => search.command(fields))), undefined)
    assert.equal(search.state.map.pgTemp.size, 1)
  })
})
