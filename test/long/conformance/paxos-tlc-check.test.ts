/** The model checker itself judges a real trace of Paxos. Needs Java and the model checker's jar; the tests are skipped without them. */
import { deepEqual, equal, match, ok } from 'node:assert/strict'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { PaxosCheck } from '../../../conformance/paxos/check.ts'
import { paxosAdapter } from '../../../conformance/paxos/adapter.ts'
import { checkTraceWithTlc } from '../../../conformance/paxos/tlc-check.ts'
import type { TlcTraceResult } from '../../../conformance/trace/tlc.ts'
import { trimsOf } from '../../../conformance/paxos/trims.ts'
import { readTrace } from '../../../src/cli/read-trace.ts'
import type { TraceLine } from '../../../src/trace/line.ts'
import { walk } from '../../../conformance/trace/walk.ts'
import { tla2toolsJar } from '../../../conformance/tlc/fetch-tla2tools.ts'
import { FULL, TracedQuorum } from '../../unit/conformance/traced-quorum.ts'

const DIRECTORY = join(import.meta.dirname, '../../../traces/leader-and-peon-killed')
const NAMES = ['a', 'b', 'c']
/** Enough lines for the first quorum of the trace and its commits. */
const LINES = 120

const rankOf = new Map(NAMES.map((name, at) => [name, at]))

const ask = async (lines: readonly TraceLine[]): Promise<TlcTraceResult> => {
  const verdict = await checkTraceWithTlc(lines, rankOf)
  ok(E.isRight(verdict), E.isLeft(verdict) ? verdict.left : '')
  return verdict.right
}

describe('the model checker', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.
  const perNode: (readonly TraceLine[])[] = []
  let taken: readonly TraceLine[] = []

  before(async function () {
    const jar = await tla2toolsJar()
    if (E.isLeft(jar)) {
      process.stderr.write(`${jar.left}\n`)
      this.skip()
    }
    for (const name of NAMES) {
      const lines = await readTrace(join(DIRECTORY, `${name}.trace.ndjson`))
      ok(E.isRight(lines), E.isLeft(lines) ? lines.left : '')
      perNode.push(lines.right)
    }
    taken = walk(paxosAdapter(rankOf), perNode).taken.slice(0, LINES)
  })

  it('accepts every line of a real trace', async () => {
    const { takenCount, lineCount, beyond, refused } = await ask(taken)
    ok(lineCount > 40)
    equal(takenCount, lineCount)
    deepEqual([beyond, refused], [[], []])
  })

  it('is run on a whole trace by the conformance check', async () => {
    const check = new PaxosCheck(true)
    await check.checkTrace('the run', perNode, NAMES, 0, 1)
    const { text } = check.outcome('')
    ok(Number(/accepts (\d+) of \1 steps/.exec(text)?.[1]) > 400 && !text.includes('not checked'), text)
  })

  it('accepts a value that is proposed twice', async () => {
    const traced = new TracedQuorum(1, {})
    traced.write(3)
    const { taken: lines } = walk(paxosAdapter(rankOf), traced.lines())
    const [, first, second] = lines
      .filter(({ action }) => action === 'Propose')
      .map(({ args }) => String(args['value']))
    const same = JSON.parse(JSON.stringify(lines).replaceAll(second!, first!)) as TraceLine[]
    deepEqual((await ask(same)).refused, [])
  })

  it('rejects a changed line and names it', async () => {
    const at = taken.findLastIndex(({ action }) => action === 'HandleAccept')
    const changed = taken.map((line, index) =>
      index === at
        ? { ...line, after: { ...line.after, acceptedBy: [0, 1, 2], mode: 'leader.active' } }
        : line,
    )
    const { takenCount, lineCount, refused } = await ask(changed)
    ok(takenCount < lineCount)
    ok(refused[0]?.startsWith(`${taken[at]?.node ?? ''}#${taken[at]?.n ?? ''} HandleAccept`), refused[0])
  })

  it('rejects a peon that asks for no sync of its value', async () => {
    const unsynced = taken.map((line) =>
      line.action === 'HandleBegin'
        ? { ...line, out: line.out.map((item) => ('durable' in item ? { ...item, durable: false } : item)) }
        : line,
    )
    match((await ask(unsynced)).refused.join(), / HandleBegin /)
  })

  it('rejects a trace with a missing line', async () => {
    const at = taken.findIndex(({ action }) => action === 'BeginWritten')
    const { takenCount, lineCount } = await ask(taken.filter((_, index) => index !== at))
    ok(takenCount < lineCount)
  })

  it('is run on a term that one member never begins, and on timeouts', async () => {
    const traced = new TracedQuorum(1, { monclave_strict_lease: 'false' })
    const { quorum } = traced
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    quorum.start(0)
    quorum.until(() => quorum.mon(0).state.phase === 'leader')
    const { epoch } = quorum.mon(0).state.quorum
    quorum.crash(2)
    quorum.until(() => quorum.isQuorum(0, 1))
    traced.write(1)
    const { taken: lines } = walk(paxosAdapter(rankOf), traced.lines())
    const begins = lines.filter(({ action, args }) => action.endsWith('Init') && args['epoch'] === epoch)
    deepEqual(
      [begins.map(({ node }) => node).sort(), begins[0]?.args['quorum']],
      [
        ['a', 'b'],
        [0, 1, 2],
      ],
    )
    const { beyond, refused } = await ask(lines)
    deepEqual([beyond, refused], [[], []])
    for (const action of ['LeaseTimeout', 'CollectTimeout'])
      ok(
        lines.some((line) => line.action === action),
        action,
      )
    const unarmed = lines.map((line) =>
      line.action === 'LeaseTimeout' ? { ...line, action: 'AcceptTimeout' } : line,
    )
    match((await ask(unarmed)).refused.join(), / AcceptTimeout /)
  })

  it('accepts every line when versions are trimmed and a monitor dies while it copies a store', async () => {
    const traced = new TracedQuorum(1, FULL)
    traced.dieCopying(1)
    equal(traced.deaths, 1)
    const perNode = traced.lines()
    const { taken: copied } = walk(paxosAdapter(rankOf, trimsOf(perNode)), perNode)
    for (const action of ['StoreDropped', 'StoreReplaced']) ok(copied.some((line) => line.action === action))
    const { takenCount, lineCount, beyond, refused } = await ask(copied)
    equal(takenCount, lineCount, refused.join('\n'))
    deepEqual(beyond, [])
    const forgetful = copied.map((line) =>
      line.action === 'StoreDropped' ? { ...line, after: { ...line.after, acceptedPn: '0' } } : line,
    )
    match((await ask(forgetful)).refused.join(), / StoreDropped /)
  })
})
