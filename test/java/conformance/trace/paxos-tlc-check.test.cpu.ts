/** The model checker itself judges a real trace of Paxos. Needs Java and the model checker's jar; the tests are skipped without them. */
import { deepEqual, equal, match, ok } from 'node:assert/strict'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { runOf } from '#conformance/trace/effect/tlc-check.ts'
import { judgeCopies, judgementText } from '#conformance/trace/judge.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { FULL, TracedQuorum } from '#test/standalone/conformance/traced-quorum.ts'
import { readTrace } from '#toolkit/cli/read-trace.ts'

const DIRECTORY = join(import.meta.dirname, '../../../fixture/trace/without-effects')
const NAMES = ['a', 'b', 'c']

/** Asserts that the lines conform with nothing assumed, and returns why each copy is refused. */
const ask = async (...copies: readonly (readonly TraceLine[])[]): Promise<readonly string[]> => {
  const [original, ...others] = await judgeCopies(copies.map((lines) => runOf(NAMES, lines)))
  ok(original?.verdict === 'conforms', original && judgementText(original))
  deepEqual([original.counts.steps, original.counts.assumed], [copies[0]?.length, 0])
  return others.map(judgementText)
}

describe('the model checker', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.
  const perNode: (readonly TraceLine[])[] = []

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
  })

  it('accepts a real trace, and names a changed line, a missing one, and a value without an fsync', async () => {
    const lines = perNode.flat()
    const at = lines.findIndex(({ action }) => action === 'HandleAccept')
    const accept = lines[at]!
    const [changed = '', missing = '', unsynced = ''] = await ask(
      lines,
      lines.with(at, { ...accept, after: { ...accept.after, mode: 'leader.active' } }),
      lines.toSpliced(
        lines.findIndex(({ action }) => action === 'BeginWritten'),
        1,
      ),
      lines.map((line) =>
        line.action === 'HandleBegin'
          ? { ...line, out: line.out.map((item) => ('durable' in item ? { ...item, durable: false } : item)) }
          : line,
      ),
    )
    ok(changed.startsWith(`mon.${accept.node}, HandleAccept #${accept.n}: after this step`), changed)
    match(missing, /its earlier lines end with .*acceptedBy/)
    match(unsynced, / HandleBegin .*MonPaxos asks for/)
  })

  it('accepts a value that is proposed twice', async () => {
    const traced = new TracedQuorum(1, {})
    traced.write(3)
    const lines = traced.lines().flat()
    const [, first, second] = lines
      .filter(({ action }) => action === 'Propose')
      .map(({ args }) => String(args['value']))
    const same = JSON.parse(JSON.stringify(lines).replaceAll(second!, first!)) as TraceLine[]
    await ask(same)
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
    const lines = traced.lines().flat()
    const begins = lines.filter(({ action, args }) => action.endsWith('Init') && args['epoch'] === epoch)
    deepEqual(
      [begins.map(({ node }) => node).sort(), begins[0]?.args['quorum']],
      [
        ['a', 'b'],
        [0, 1, 2],
      ],
    )
    for (const action of ['LeaseTimeout', 'CollectTimeout'])
      ok(
        lines.some((line) => line.action === action),
        action,
      )
    const unarmed = lines.map((line) =>
      line.action === 'LeaseTimeout' ? { ...line, action: 'AcceptTimeout' } : line,
    )
    match((await ask(lines, unarmed)).join(), / AcceptTimeout /)
  })

  it('accepts every line when versions are trimmed and a monitor dies while it copies a store', async () => {
    const traced = new TracedQuorum(1, FULL)
    traced.dieCopying(1)
    equal(traced.deaths, 1)
    const perNode = traced.lines()
    const copied = perNode.flat()
    for (const action of ['StoreDropped', 'StoreReplaced']) ok(copied.some((line) => line.action === action))
    const forgetful = copied.map((line) =>
      line.action === 'StoreDropped' ? { ...line, after: { ...line.after, acceptedPn: '0' } } : line,
    )
    match((await ask(copied, forgetful)).join(), / StoreDropped /)
  })
})
