import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { Search } from './search.ts'

const SEED = Number(process.env['SEED'] ?? 1)

/** A round has one monitor, and so no stretch mode. It proposes at once, so no tick meets a service that a client has taken. */
const OUT_OF_REACH = ['the rule of changeStretchMode', 'if (!mayJoin(open, service, author))']

describe("commands, OSDs' messages and ticks that arrive together", function () {
  this.timeout(0) // Bounded by rounds, however busy the machine is.

  it('give the replies and the contents of some serial order, and reach the refusals of a shared proposal', () => {
    const args = [...process.execArgv, 'test/standalone/contract/covered-search.ts']
    const unreached =
      execFileSync(process.execPath, args, { encoding: 'utf8', stdio: 'pipe' }).match(/.+/g) ?? []
    assert.deepEqual(
      unreached.filter((line) => !OUT_OF_REACH.some((part) => line.includes(part))),
      [],
    )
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
