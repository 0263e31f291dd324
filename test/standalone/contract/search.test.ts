import assert from 'node:assert/strict'
import { Search, WRITES } from './search.ts'

const SEED = Number(process.env['SEED'] ?? 1)

describe("commands, OSDs' messages and ticks that arrive together", function () {
  this.timeout(0) // Bounded by rounds, however busy the machine is.

  it('give the replies and the contents of some serial order, in two rounds for each command', () => {
    for (const violation of new Search(SEED).violations(2 * WRITES.length)) assert.fail(violation)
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
