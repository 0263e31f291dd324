/**
 * `make qa CEPH_QA=DIR [CEPH_ROOT=DIR] [ONLY=globs]`: runs Ceph's own tests with our monitor and with the real one.
 *
 *   node tools/qa/main.ts DIR [--only GLOB,…] [--as ours,real] [--real-if-failed] [--alone] [--rest] [--jobs N]
 *                                [--timeout SECONDS] [--list]
 *
 * DIR is a checkout of Ceph 16, 20 or 21; from 20 on, the variable CEPH_ROOT names a root directory with its programs. Each case runs on a
 * host of its own, which needs root. `--alone` leaves out the cases with OSDs. `--rest` runs only the cases that have not passed
 * with ours yet, and so resumes a run. `--real-if-failed` runs Ceph's monitor only where ours fails. `--jobs` runs several cases
 * at once: most of their time is waiting. Results are kept in .cache/qa, so that a run of ours shows the original's last result
 * beside it; so are the logs of cases that failed.
 */
import { readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import { wholeNumber } from '../harness/whole-number.ts'
import { isChosen } from './case.ts'
import { suiteOf16 } from './release-16/suite.ts'
import { releaseOfCheckout, suiteOf20 } from './release-20/suite.ts'
import { hasPassed, savedResults, saveResult, type Verdict, verdictOf } from './results.ts'
import { runCase } from './run-case.ts'
import { notInstalled, type Runnable } from './suite.ts'
import { printTables, shown } from './table.ts'

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string', default: '*' },
    as: { type: 'string', default: 'ours,real' },
    'real-if-failed': { type: 'boolean', default: false },
    alone: { type: 'boolean', default: false },
    rest: { type: 'boolean', default: false },
    jobs: { type: 'string', default: '1' },
    timeout: { type: 'string' },
    list: { type: 'boolean', default: false },
  },
})

const refuse = (message: string): never => {
  console.error(message)
  process.exit(2)
}

const checkout = resolve(
  positionals[0] ?? refuse('name a checkout of Ceph 16, 20 or 21: make qa CEPH_QA=DIR'),
)
const is20 = releaseOfCheckout(checkout) >= 20
const found = E.getOrElseW(refuse)(
  is20 ? suiteOf20(checkout, process.env['CEPH_ROOT'] ?? '') : suiteOf16(checkout),
)
const suite = { ...found, timeoutSeconds: Number(options.timeout ?? found.timeoutSeconds) }
if (!(suite.timeoutSeconds > 0)) refuse(`--timeout ${String(options.timeout)}: give a number of seconds`)
const cases = suite.cases.filter((one) => isChosen(one, options.only) && !(options.alone && one.hasOsds))
if (options.list) {
  for (const { name } of cases) console.log(name)
  process.exit()
}
if (cases.length === 0) refuse(`no case matches '${options.only}': --list prints their names`)
const missing = notInstalled(['unshare', 'setpriv', 'ip'])
if (missing.length > 0) refuse(`install first: ${missing.join(' ')}`)
if (process.getuid?.() !== 0) refuse('run this as root: it creates networks')
// Each OSD with BlueStore takes about 3,000 of these, and some cases of release 16 have twenty.
const AIO_MIN = 65_536 * 2 * Number(options.jobs)
if (!is20 && !options.alone && Number(readFileSync('/proc/sys/fs/aio-max-nr', 'utf8')) < AIO_MIN)
  console.error(`cases with many OSDs will fail: sysctl -w fs.aio-max-nr=${AIO_MIN} gives them room`)

const cache = resolve(import.meta.dirname, '../../.cache/qa', suite.directory)

const run = async (qaCase: Runnable, as: Implementation, nth: string): Promise<void> => {
  if (as === 'real' && options['real-if-failed'] && hasPassed(savedResults(cache).ours, qaCase)) return
  const directory = join(cache, as, qaCase.name.replace(/\W+/g, '-'))
  const result = await runCase(suite, qaCase, as, directory)
  saveResult(cache, as, qaCase, result)
  if (result.outcome === 'passed') rmSync(directory, { recursive: true, force: true })
  const hint = result.outcome === 'passed' ? '' : `, see ${directory}/log`
  process.stderr.write(`${nth} ${as} ${qaCase.name}: ${shown(result)}${hint}\n`)
}

const chosen = (['ours', 'real'] as const).filter((as) => options.as.split(',').includes(as))
const before = savedResults(cache)
const due = cases.filter((qaCase) => !(options.rest && hasPassed(before.ours, qaCase)))
const queue = due.entries()
const work = async (): Promise<void> => {
  for (const [i, qaCase] of queue) for (const as of chosen) await run(qaCase, as, `${i + 1}/${due.length}`)
}
await Promise.all(Array.from({ length: wholeNumber('jobs', options.jobs) }, work))

const results = savedResults(cache)
const count = (verdict: Verdict): number => cases.filter((one) => verdictOf(results, one) === verdict).length
console.log(`\n${printTables(suite, cases, results)}`)
console.log(
  `\n${count('passes')} of ${cases.length} cases pass with this monitor; ` +
    `of the other ${cases.length - count('passes')}, ${count('both fail')} do not pass with ceph-mon either, ` +
    `${count('listed')} fail on a listed difference, and ${count('not run')} have not run`,
)
process.exit(count('fails') + count('not run') === 0 ? 0 : 1)
