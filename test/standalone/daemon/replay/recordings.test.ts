/**
 * Every directory in recordings/ is a test: no step of it fails, even if it failed when it was recorded, and it replays as its
 * `expected.txt` specifies, or exactly as recorded if it has none. REWRITE=1 writes that file. See docs/replay.md.
 */
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { printFinding } from '#daemon/replay/describe.ts'
import { listRecordedMonitors, replayFiles } from '#toolkit/cli/replay/directory.ts'

const RECORDINGS = join(import.meta.dirname, 'recordings')

const right = <A>(result: E.Either<string, A>): A =>
  E.isRight(result) ? result.right : assert.fail(result.left)

describe('the recording', () => {
  for (const name of readdirSync(RECORDINGS).filter((entry) => entry !== 'README.md'))
    it(`${name} replays as expected`, () => {
      const directory = join(RECORDINGS, name)
      const lines = right(listRecordedMonitors(directory)).flatMap((monitor) => {
        const { findings, replayedCount, stepCount } = right(replayFiles(monitor.paths))
        for (const finding of findings)
          if (finding._tag === 'Fails')
            assert.fail(`step ${finding.number} of mon.${monitor.name} ${printFinding(finding)}`)
        return [
          ...findings
            .filter(({ _tag }) => _tag !== 'FailsNoMore')
            .map((finding) => `step ${finding.number} ${printFinding(finding)}`),
          ...(replayedCount === stepCount
            ? []
            : [`only ${replayedCount} of ${stepCount} steps are replayed`]),
        ].map((line) => `mon.${monitor.name}: ${line}\n`)
      })
      const path = join(directory, 'expected.txt')
      if (process.env['REWRITE'] === '1') writeFileSync(path, lines.join(''))
      assert.equal(
        lines.join(''),
        existsSync(path) ? readFileSync(path, 'utf8') : '',
        `the monitor acts otherwise than in ${name}:\n${lines.join('')}If that is meant, run this test with REWRITE=1.`,
      )
    })
})
