/** `monclave check-traces`, which reads traces in windows and forgets old values. */
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { EXIT } from '#conformance/cli/check-result.ts'
import { checkTraces } from '#conformance/cli/check-traces.ts'
import { initialTracedPaxos, withValue } from '#conformance/graph/paxos/traced.ts'
import { matchNames } from '#conformance/graph/paxos/unify.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { FULL, NAMES, TracedQuorum } from './traced-quorum.ts'

describe('check-traces', () => {
  let perNode: readonly (readonly TraceLine[])[]
  let leader: readonly TraceLine[]

  const checked = async (
    ofLeader: readonly unknown[],
  ): Promise<readonly [code: number | undefined, text: string]> => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'check-traces-'))
    const directory = temporary.path
    for (const [at, lines] of [ofLeader, ...perNode.slice(1)].entries())
      writeFileSync(
        join(directory, `${NAMES[at] ?? ''}.trace.ndjson`),
        lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
      )
    const said: string[] = []
    const code = await checkTraces(directory, (text) => said.push(text), { tlc: false })
    return E.isLeft(code) ? [undefined, code.left] : [code.right, said.join('\n')]
  }

  before(() => {
    const traced = new TracedQuorum(1, FULL)
    traced.dieCopying(3)
    traced.write(140)
    perNode = traced.lines()
    leader = expectDefined(perNode[0], 'the lines of the leader')
    assert.ok(leader.length > 1500, `${leader.length} lines are not several windows`)
  })

  it('checks every Paxos line in a trace with crashes and store syncs', async () => {
    const [code, text] = await checked(leader)
    assert.equal(code, EXIT.conforms, text)
    const count = perNode.flat().filter(({ machine }) => machine === 'paxos').length
    assert.ok(text.includes(`Paxos: ${count.toLocaleString('en')} events`), text)
  })

  it('names a changed line in a late window', async () => {
    const at = leader.findLastIndex(({ action }) => action === 'HandleAccept')
    const line = expectDefined(leader[at], 'an ACCEPT')
    const [code, text] = await checked(
      leader.with(at, { ...line, after: { ...line.after, acceptedPn: '7' } }),
    )
    assert.equal(code, EXIT.violates, text)
    assert.ok(text.includes(`a.trace.ndjson:${at + 1}: mon.a, HandleAccept: after.acceptedPn is "7"`), text)
  })

  it('refuses a file that lacks a line or has a malformed one', async () => {
    assert.match(
      (await checked(leader.toSpliced(1200, 1)))[1],
      /a\.trace\.ndjson:1201: numbered 1201 after 1199$/,
    )
    assert.match((await checked([...leader, { node: 'a' }]))[1], /:\d+: not a line of a trace of mon\.a$/)
  })

  it('remembers as many values after 30,000 proposals as after 25,000', () => {
    let world = initialTracedPaxos(3)
    const sizes: (readonly number[])[] = []
    for (let count = 1; count <= 30_000; count++) {
      const held = withValue(world, `1:${count}`, Buffer.alloc(0))
      world = {
        ...held,
        names: expectDefined(matchNames(held.names, `1:${count}`, `2:${count}`) ?? undefined, 'names'),
      }
      const { values, proposals, names } = world
      if (count % 5000 === 0)
        sizes.push([values, proposals, names.modelOf, names.traceOf].map(({ size }) => size))
    }
    assert.deepEqual(sizes.at(-1), sizes.at(-2))
  })
})
