/**
 * `make bench ARGS="--rows whatif"`: the processor time of `monclave whatif` for a large cluster, beside that of the two runs of
 * `osdmaptool --test-map-pgs-dump` that it replaces. It fails if their placements differ. It also times `--each host` and runbooks.
 *
 *   node tools/whatif/bench.ts [--osds 4000] [--runs 3] [--keep DIRECTORY]
 *
 * The dumps in the directory of `--keep` are generated once, and kept.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { saveDumps } from '#toolkit/cli/whatif/dump-directory.ts'
import type { whatifResultJson } from '#toolkit/whatif/json.ts'
import { median } from '../harness/median.ts'
import { largeDumps } from './large-dumps.ts'

const MONCLAVE = resolve(import.meta.dirname, '../../bin/monclave')
const STEPS = ['out host7', 'osd crush reweight-subtree host7 0']

const { values: options } = parseArgs({
  options: {
    osds: { type: 'string', default: '4000' },
    runs: { type: 'string', default: '3' },
    keep: { type: 'string' },
  },
})
const scratch = mkdtempSync(join(tmpdir(), 'whatif-'))
const dumps = options.keep ?? join(scratch, 'dumps')
const printed = join(scratch, 'printed')

/** Seconds of processor time, in all threads. The output is in `printed`. */
const timed = (...command: readonly string[]): number => {
  const script = 'TIMEFORMAT="%U %S"; time "$@" >"$0" 2>/dev/null'
  const { status, stderr } = spawnSync('bash', ['-c', script, printed, ...command], { encoding: 'utf8' })
  assert.ok([0, 1, 4].includes(status ?? -1), `${command.join(' ')} exited with ${String(status)}`)
  return stderr.split(' ').reduce((sum, seconds) => sum + Number(seconds), 0)
}

const whatif = (words: string): number => timed(MONCLAVE, 'whatif', '--from', dumps, ...words.split(' '))
const osdmaptool = (path: string): number => timed('osdmaptool', path, '--test-map-pgs-dump')

const dumpedPgs = (path: string): readonly string[] => {
  osdmaptool(path)
  return readFileSync(printed, 'utf8').match(/^\d+\.[\da-f]+\t\S+/gm) ?? []
}

try {
  if (!existsSync(dumps)) assert.ok(E.isRight(saveDumps(dumps, largeDumps(Number(options.osds)))))
  const [before, after] = [join(dumps, 'osdmap'), join(scratch, 'osdmap')]
  const old = new Set(dumpedPgs(before))
  console.log(`${old.size} PGs; seconds of processor time, medians of ${options.runs} runs`)
  for (const step of STEPS) {
    whatif(`${step} then osd getmap -o ${after} -f json`)
    const { prediction } = JSON.parse(readFileSync(printed, 'utf8')) as ReturnType<typeof whatifResultJson>
    const listed = prediction?.pools.flatMap(({ pgs }) => pgs.map((pg) => `${pg.pgid}\t[${pg.up.join()}]`))
    const changed = dumpedPgs(after).filter((line) => !old.has(line))
    assert.ok(changed.join() === listed?.join(), `${step}: the placements differ from those of osdmaptool`)
    const runs = Array.from({ length: Number(options.runs) }, () => ({
      ours: whatif(step),
      theirs: osdmaptool(before) + osdmaptool(after),
    }))
    const [ours, theirs] = [median(runs.map((run) => run.ours)), median(runs.map((run) => run.theirs))]
    console.log(
      `${step}: ${changed.length} PGs change; whatif ${ours.toFixed(2)}, ` +
        `osdmaptool twice ${theirs.toFixed(2)}, ratio ${(ours / theirs).toFixed(2)}`,
    )
  }
  const runbook = (name: string, lineOf: (i: number) => string): string => {
    writeFileSync(
      join(scratch, name),
      Array.from({ length: 1000 }, (_, i) => `ceph osd ${lineOf(i)}\n`).join(''),
    )
    return `--steps ${join(scratch, name)}`
  }
  for (const [what, words] of [
    ['down host7 then out host7', 'down host7 then out host7'],
    ['--each host', '--each host'],
    [
      '1,000 upmap steps',
      runbook('upmaps', (i) => `rm-pg-upmap-items 1.${(i % (4 * Number(options.osds))).toString(16)}`),
    ],
    ['1,000 weight steps', runbook('weights', (i) => `crush reweight osd.${i % Number(options.osds)} 14`)],
  ] as const)
    console.log(
      `${what}: ${median(Array.from({ length: Number(options.runs) }, () => whatif(words))).toFixed(2)}`,
    )
} finally {
  rmSync(scratch, { recursive: true })
}
