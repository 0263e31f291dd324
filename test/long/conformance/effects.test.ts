/** TLC judges the effects of real processes: the recorded life in traces/, changed copies of it, and builds with a bug. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { isAccept, withChangedLines, withoutSyncBefore } from '../../../conformance/effect/corrupt.ts'
import { type EffectLine, type Effects, readEffects } from '../../../conformance/effect/read.ts'
import { checkEffects } from '../../../conformance/effect/tlc-check.ts'
import { tla2toolsJar } from '../../../conformance/tlc/fetch-tla2tools.ts'
import { runRealQuorum } from '../../../conformance/trace/cluster.ts'
import { listTraces } from '../../../src/cli/read-trace.ts'
import { UNSYNCED } from '../../../tools/mutant/store.ts'
import { makeCopy } from '../../../tools/mutant/run-check.ts'

const LIFE = 'traces/life'

type Lines = readonly EffectLine[]

const valueOf = <A>(result: E.Either<string, A>): A =>
  E.isRight(result) ? result.right : assert.fail(result.left)

const effectsIn = async (directory: string): Promise<E.Either<string, Effects>> =>
  readEffects(valueOf(await listTraces(directory)))

const assertVerdict = async (effects: Effects, expected: RegExp): Promise<void> => {
  const { verdict, text } = await checkEffects(effects)
  assert.match(`${verdict}: ${text}`, expected)
}

const changeLast =
  (holds: (line: EffectLine) => boolean, change: (line: EffectLine, lines: Lines) => object) =>
  (lines: Lines): Lines => {
    const last = lines.findLast(holds) ?? assert.fail('there is no such line')
    return lines.map((line) => (line === last ? { ...line, ...change(line, lines) } : line))
  }

interface Value {
  readonly writes: readonly unknown[]
}
const valuesOf = (line: EffectLine): readonly Value[] => (line['values'] ?? []) as readonly Value[]
const hasWrite = (line: EffectLine): boolean => valuesOf(line).some(({ writes }) => writes.length > 0)
const withValues = (line: EffectLine, fields: object): object => ({
  values: valuesOf(line).map((value) => ({ ...value, ...fields })),
})

describe('TLC, given the effects of real monitors', function () {
  this.timeout(0) // Bounded by states, however busy the machine is.
  /** The beginning of the life: mon.a alone, and then with the peon mon.b. */
  let early: Effects

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
    const life = valueOf(await effectsIn(LIFE))
    const timeOf = (line: EffectLine | undefined): number => {
      const [seconds = 0, micros = 0] = line?.['time'] as readonly number[]
      return seconds + micros / 1e6
    }
    const end = timeOf(life.get('c')?.[0])
    early = new Map(
      ['a', 'b'].map((name) => [name, life.get(name)?.filter((line) => timeOf(line) < end) ?? []]),
    )
  })

  it('accepts them unchanged', () =>
    assertVerdict(early, /^conforms: \d+ syncs, .* [1-9]\d* writes, [1-9]\d* reads$/))

  for (const [what, name, change, reason] of [
    [
      'an ACCEPT without a sync',
      'b',
      withoutSyncBefore(isAccept),
      /mon\.b, Send: it sends ACCEPT before it has synced/,
    ],
    [
      'a promise without a sync',
      'b',
      withoutSyncBefore((line) => line['op'] === 'LAST'),
      /mon\.b, Send: it sends LAST before it has synced the promise/,
    ],
    [
      'a commit that the leader has not synced',
      'a',
      withoutSyncBefore(({ action }) => action === 'Commit'),
      /mon\.a, Commit: it commits version \d+ before mon\.a, the leader, has synced/,
    ],
    [
      'two values for a version',
      'b',
      changeLast(
        (line) => valuesOf(line).length > 0 && line.numbers?.['lastCommitted'] !== undefined,
        (line) => withValues(line, { value: '1:1' }),
      ),
      /mon\.b, Write: .*OneValue/,
    ],
    [
      'a write that takes effect twice',
      'a',
      changeLast(hasWrite, (line, lines) =>
        withValues(line, { writes: valuesOf(lines.find(hasWrite) ?? line)[0]?.writes }),
      ),
      /mon\.a, Commit: the write \w+ takes effect a second time/,
    ],
    [
      'a reply to a write that no value contains',
      'a',
      changeLast(hasWrite, (line) => withValues(line, { writes: [] })),
      /Reply: it replies to a write that is not committed/,
    ],
    [
      'a stale read',
      'a',
      changeLast(
        ({ action, isWrite, service }) => action === 'Reply' && isWrite === false && service === 'kv',
        ({ version = 0 }) => ({ version: version - 1 }),
      ),
      /mon\.a, Reply: it serves a stale read/,
    ],
  ] as const)
    it(`rejects ${what}, with the line and the reason`, () =>
      assertVerdict(
        withChangedLines(early, name, change),
        new RegExp(`^violates: \\w\\.effects\\.ndjson:\\d+: .*${reason.source}`),
      ))

  it('checks nothing if evidence is missing', async () => {
    await assertVerdict(
      new Map([...early].slice(0, 1)),
      /^notChecked: mon\.b was in a quorum, but has no trace/,
    )
    for (const [name, change, reason] of [
      ['a', (lines: Lines) => lines.filter(({ action }) => action !== 'Commit'), /0 commits/],
      ['b', (lines: Lines) => lines.slice(0, 0), /do not begin with its first start/],
      [
        'b',
        changeLast(
          ({ action }) => action === 'Start',
          () => ({ clock: 'other' }),
        ),
        /one machine/,
      ],
    ] as const)
      await assertVerdict(
        withChangedLines(early, name, change),
        new RegExp(`^notChecked: .*${reason.source}`),
      )
  })

  it('is not run on a file that lacks a line, or without a file', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'effects-'))
    const file = join(directory, 'b.effects.ndjson')
    try {
      cpSync(LIFE, directory, { recursive: true })
      writeFileSync(file, readFileSync(file, 'utf8').split('\n').toSpliced(5, 1).join('\n'))
      assert.deepEqual(await effectsIn(directory), E.left(`${file}:6: lines are missing before this one`))
      rmSync(file)
      assert.ok(E.isLeft(await effectsIn(directory)))
    } finally {
      rmSync(directory, { recursive: true })
    }
  })

  // The sync of another write may happen to cover the first values.
  for (const [{ name, file, from, to }, reason] of [
    [UNSYNCED.leader, /^violates: .*Commit: it commits version \d+ before mon\.\w, the leader, has synced/],
    [UNSYNCED.peon, /^violates: .*Send: it sends ACCEPT before it has synced the value of version \d+$/],
  ] as const)
    it(`rejects the run of a build with the bug ${name} @nightly`, async () => {
      const directory = makeCopy('effects')
      const path = join(directory, 'src', file)
      writeFileSync(path, readFileSync(path, 'utf8').replace(from, to))
      execFileSync(process.execPath, ['tools/build/build.mjs'], { cwd: directory })
      const run = valueOf(await runRealQuorum('lostLeader', join(directory, 'bin/ceph-mon')))
      const effects = valueOf(await readEffects(run.files))
      await run.remove()
      await assertVerdict(effects, reason)
    })
})
