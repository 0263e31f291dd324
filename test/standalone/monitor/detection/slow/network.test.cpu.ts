/** Monitors that are far from each other, or throttled. */
import assert from 'node:assert/strict'
import { commandMs, electionsDuring, isWhole, newQuorum, settled, writes } from './load.ts'

const LAYOUTS: Readonly<Record<string, readonly [size: number, far: readonly number[]]>> = {
  'between three monitors': [3, [0, 1, 2]],
  'between five monitors': [5, [0, 1, 2, 3, 4]],
  'to one peon': [3, [2]],
  'to the leader': [3, [0]],
}

for (const roundTripMs of [250, 450, 900, 1400])
  describe(`with a round trip of ${roundTripMs} ms`, () => {
    for (const [where, [size, far]] of Object.entries(LAYOUTS))
      it(`${where}, every monitor serves writes and fresh reads, without an election`, () => {
        const quorum = newQuorum(size)
        quorum.delayMs = (from, to) => (far.includes(from) || far.includes(to) ? roundTripMs / 2 : 0)
        settled(quorum)
        const elections = electionsDuring(quorum, () => {
          for (const { index, name } of quorum.mons) {
            const ms = commandMs(quorum, index, { prefix: 'config-key set', key: 'k', val: name })
            // Forwarding, Paxos, and a proposal that may be in progress.
            assert.ok(ms < 3.2 * roundTripMs, `a write at mon.${name} took ${ms} ms`)
            for (const other of quorum.mons)
              assert.equal(
                quorum.ask(other.index, { prefix: 'config-key get', key: 'k' }, 6 * roundTripMs).data,
                name,
              )
            quorum.wait(11_000)
          }
        })
        assert.equal(elections, 0, quorum.describe())
      })
  })

describe('without leases, because the round trip is too long', () => {
  for (const [size, side] of [
    [3, [0]],
    [3, [2]],
    [5, [0, 1]],
  ] as const)
    it(`monitors ${side.join()} of ${size} reply to nothing that arrives after they are cut off`, () => {
      const quorum = newQuorum(size)
      quorum.delayMs = () => 225
      settled(quorum)
      for (const index of side) commandMs(quorum, index, { prefix: 'config-key ls' })
      quorum.partition(...side)
      const clients = side.map((index) => quorum.client(index))
      for (const client of clients) {
        client.getKey('k')
        // Writes whose replies depend on the state, and need no commit.
        client.command({ prefix: 'osd pool rename', srcpool: 'p', destpool: 'q' })
        client.command({ prefix: 'auth caps', entity: 'client.x', caps: ['mon', 'allow r'] })
        client.command({ prefix: 'mon rm', name: 'b' })
      }
      quorum.wait(9000)
      assert.deepEqual(
        clients.flatMap((client) => client.all('MMonCommandAck')),
        [],
      )
    })

  it('a write that changes nothing does not undo the next one of its client', () => {
    const quorum = newQuorum(3)
    quorum.delayMs = () => 225
    for (const { index, name } of settled(quorum).mons) {
      const client = quorum.client(index)
      const entity = `client.${name}`
      client.command({ prefix: 'auth rm', entity })
      quorum.wait(10)
      client.command({ prefix: 'auth add', entity })
      quorum.until(() => client.all('MMonCommandAck').length === 2)
      assert.equal(quorum.ask(0, { prefix: 'auth get', entity }).code, 0)
    }
  })

  it('a read is served although its confirmation was lost', () => {
    const quorum = newQuorum(3)
    quorum.delayMs = () => 225
    const client = settled(quorum).client(2)
    const tid = client.getKey('k')
    quorum.wait(10)
    quorum.lose(0, 2)
    quorum.until(() => client.replies(tid).length === 1, 7000)
  })
})

describe('a monitor that is stopped for 1.3 s of every 5', () => {
  for (const [what, index] of [
    ['leader', 0],
    ['peon', 2],
  ] as const)
    it(`stays a member, as ${what}, and is replaced after its longer timeout when it hangs`, () => {
      const quorum = settled(newQuorum(3))
      const throttle = (times: number) => (): void => {
        for (let i = 0; i < times; i++) {
          writes(quorum, 1, { forMs: 3700, pauseMs: 900 })
          quorum.stop(index)
          quorum.wait(1300)
          quorum.resume(index)
        }
      }
      throttle(2)()
      assert.equal(electionsDuring(quorum, throttle(12)), 0, quorum.describe())
      assert.ok(isWhole(quorum))
      writes(quorum, 1, { forMs: 1000 })
      quorum.stop(index)
      assert.ok(commandMs(quorum, 1, { prefix: 'config-key set', key: 'k', val: 'v' }) < 3500)
    })
})
