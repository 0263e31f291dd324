/** TLC judges the effects of real processes: the recorded life in traces/, changed copies of it, and builds with a bug. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempDisposableSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { isAccept, withChangedLines, withoutSyncBefore } from '#conformance/trace/effect/corrupt.ts'
import { type EffectLine, type Effects, readEffects } from '#conformance/trace/effect/read.ts'
import { checkEffects, requireComplete, type Run, runOf } from '#conformance/trace/effect/tlc-check.ts'
import { type Entry, isGap, isStep } from '#conformance/trace/entry.ts'
import { judge, judgeCopies, type Judgement, judgementText } from '#conformance/trace/judge.ts'
import { runRealQuorum } from '#conformance/trace/scenario.ts'
import { fieldsOf, items } from '#conformance/trace/tla.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { listTraces, readTrace } from '#toolkit/cli/read-trace.ts'
import { makeCopy } from '#tools/mutant/run-check.ts'
import { UNSYNCED } from '#tools/mutant/store.ts'

const LIFE = 'traces/life'

type Lines = readonly Entry[]

const valueOf = <A>(result: E.Either<string, A>): A =>
  E.isRight(result) ? result.right : assert.fail(result.left)

const effectsIn = async (directory: string): Promise<E.Either<string, Effects>> =>
  readEffects(valueOf(await listTraces(directory)))

const stepsOf = async (files: ReadonlyMap<string, string>): Promise<readonly TraceLine[]> =>
  (await Promise.all([...files.values()].map(readTrace))).flatMap(valueOf)

const assertVerdict = (judgement: Judgement | undefined, expected: RegExp): void =>
  assert.match(`${judgement?.verdict}: ${judgement && judgementText(judgement)}`, expected)

const isEffect = (line: Entry): line is EffectLine => !isStep(line) && !isGap(line)

const changeFirst =
  (holds: (line: EffectLine) => boolean, change: (line: EffectLine) => object) =>
  (lines: Lines): Lines => {
    const first = lines.filter(isEffect).find(holds) ?? assert.fail('there is no such line')
    return lines.map((line) => (line === first ? { ...line, ...change(first) } : line))
  }

const valuesOf = (line: EffectLine) => items(line['values']).map(fieldsOf)
const hasWrite = (line: EffectLine): boolean => valuesOf(line).some(({ writes }) => items(writes).length > 0)
const isCatchUp = (line: EffectLine): boolean =>
  valuesOf(line).length > 1 && line.numbers?.['lastCommitted'] !== undefined
const isRead = ({ action, isWrite }: EffectLine): boolean => action === 'Reply' && isWrite === false
const withValues = (line: EffectLine, fields: object): object => ({
  values: valuesOf(line).map((value) => ({ ...value, ...fields })),
})

/** The first reply, which is to a write, directly follows its request. */
const replyAtOnce =
  (result: number) =>
  (lines: Lines): Lines => {
    const reply = lines.filter(isEffect).find(({ action }) => action === 'Reply') ?? assert.fail('no reply')
    return lines
      .filter((line) => line !== reply)
      .toSpliced(lines.findIndex(({ action }) => action === 'Request') + 1, 0, { ...reply, result })
  }

const CORRUPTIONS: readonly (readonly [string, string, (lines: Lines) => Lines, RegExp])[] = [
  [
    'an ACCEPT without an fsync',
    'b',
    withoutSyncBefore(isAccept),
    /Send .*sends ACCEPT before it has fsynced/,
  ],
  [
    'a promise without an fsync',
    'b',
    withoutSyncBefore((line) => isEffect(line) && line['op'] === 'LAST', 'acceptedPn'),
    /before it has fsynced the promise|not fsynced this epoch/,
  ],
  [
    'a commit that the leader has not fsynced',
    'a',
    withoutSyncBefore(({ action }) => action === 'BeginWritten'),
    /BeginWritten .*before it has fsynced its value/,
  ],
  [
    'a commit of one member alone',
    'a',
    changeFirst(
      ({ quorum }) => quorum?.length === 2,
      () => ({ quorum: ['a'] }),
    ),
    /no step commits/,
  ],
  [
    'a value that is accepted below the promise',
    'b',
    changeFirst(
      ({ numbers }) => Number(numbers?.['pendingPn']) > 0,
      () => ({ numbers: { pendingPn: 0 } }),
    ),
    /asked for another write/,
  ],
  [
    'two values for a version',
    'b',
    changeFirst(isCatchUp, (line) => withValues(line, { value: '1:1' })),
    /Write .*(OneValue|another write)/,
  ],
  [
    'a catch-up without the values',
    'b',
    changeFirst(isCatchUp, () => ({ values: [] })),
    /Write .*(without their values|another write)/,
  ],
  [
    'a write that takes effect twice',
    'a',
    changeFirst(hasWrite, (line) =>
      withValues(line, {
        writes: valuesOf(line).flatMap(({ writes }) => [...items(writes), ...items(writes)]),
      }),
    ),
    /takes effect a second time/,
  ],
  ['a success before the commit', 'a', replyAtOnce(0), /replies to a write that is not committed/],
  ['a write that takes effect after its error', 'a', replyAtOnce(-22), /takes effect after its reply -22/],
  [
    'a stale read',
    'a',
    changeFirst(isRead, ({ version = 0 }) => ({ version: version - 1 })),
    /serves a stale read/,
  ],
  [
    'a read of a version that does not exist',
    'a',
    changeFirst(isRead, () => ({ version: 1000 })),
    /which is not committed/,
  ],
]

describe('TLC, given the effects of real monitors', function () {
  this.timeout(0) // Bounded by states, however busy the machine is.
  /** The beginning of the life: mon.a alone, and then with the peon mon.b. */
  let early: Run
  let judgements: readonly Judgement[]

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
    const life = runOf(
      ['a', 'b'],
      await stepsOf(valueOf(await listTraces(LIFE))),
      valueOf(await effectsIn(LIFE)),
    )
    const hasThree = (line: Entry): boolean => isStep(line) && line.monmap?.ranks.length === 3
    early = new Map([...life].map(([name, lines]) => [name, lines.slice(0, lines.findIndex(hasThree))]))
    judgements = await judgeCopies([
      early,
      ...CORRUPTIONS.map(([, name, change]) => withChangedLines(early, name, change)),
    ])
  })

  it('accepts them unchanged', () =>
    assertVerdict(judgements[0], /^conforms: \d+ steps, \d+ fsyncs, .* [1-9]\d* writes, [1-9]\d* reads$/))

  for (const [at, [what, name, , reason]] of CORRUPTIONS.entries())
    it(`rejects ${what}, with the line and the reason`, () =>
      assertVerdict(judgements[at + 1], new RegExp(`^violates: mon\\.${name}, .*(${reason.source})`)))

  it('continues from window to window, and counts what it assumes of a monitor without a trace', async () => {
    let windows = 0
    const judgement = await judge(new Map([...early].slice(0, 1)), {
      windowLines: 200,
      onWindow: () => windows++,
    })
    assertVerdict(requireComplete(judgement), /^notChecked: the causes of \d+ messages/)
    assert.ok(windows > 1)
  })

  it('is not run on a file that lacks a line, or without a file', async () => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'effects-'))
    const directory = temporary.path
    const file = join(directory, 'b.effects.ndjson')
    cpSync(LIFE, directory, { recursive: true })
    writeFileSync(file, readFileSync(file, 'utf8').split('\n').toSpliced(5, 1).join('\n'))
    assert.deepEqual(await effectsIn(directory), E.left(`${file}:6: lines are missing before this one`))
    rmSync(file)
    assert.ok(E.isLeft(await effectsIn(directory)))
  })

  // The fsync of another write may happen to cover the first values.
  for (const [{ name, file, from, to }, reason] of [
    [UNSYNCED.leader, /^violates: .*BeginWritten .*before it has fsynced its value/],
    [UNSYNCED.peon, /^violates: .*Send .*it sends ACCEPT before it has fsynced the value of version \d+$/],
  ] as const)
    it(`rejects the run of a build with the bug ${name} @nightly`, async () => {
      const directory = makeCopy('effects')
      const path = join(directory, 'src', file)
      writeFileSync(path, readFileSync(path, 'utf8').replace(from, to))
      execFileSync(process.execPath, ['tools/build/build.mjs'], { cwd: directory })
      const run = valueOf(await runRealQuorum('lostLeader', join(directory, 'bin/ceph-mon')))
      const effects = valueOf(await readEffects(run.files))
      const steps = await stepsOf(run.files)
      await run.remove()
      assertVerdict(await checkEffects(effects, steps), reason)
    })
})
