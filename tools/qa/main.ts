/**
 * `make qa CEPH_QA=DIR [ONLY=glob]`: runs Ceph's own test scripts, unmodified, with our monitor and with the real one.
 *
 *   npx tsx tools/qa/main.ts DIR [--only GLOB] [--as ours,real] [--alone] [--rest] [--jobs N] [--timeout SECONDS] [--list]
 *
 * DIR is a checkout of Ceph 16. Each case runs on a host of its own, which needs root. `--alone` leaves out the cases with OSDs.
 * `--rest` runs only the cases that have not passed with ours yet. `--jobs` runs several at once: most of their time is waiting.
 * Results are kept in .cache/qa, so that a run of ours shows the original's last result beside it; so are the logs of cases that
 * failed.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import { wholeNumber } from '../harness/whole-number.ts'
import { casesIn, isChosen, type QaCase } from './case.ts'
import { runCase } from './run-case.ts'
import { hasPassed, printTables, type Results, shown } from './table.ts'

/** What Ceph's scripts call, besides Ceph itself and the usual tools. */
const PROGRAMS = [
  'ceph-osd',
  'ceph-mgr',
  'jq',
  'bc',
  'socat',
  'uuidgen',
  'xmlstarlet',
  'nosetests3',
  'unshare',
  'ip',
]
const CACHE = resolve(import.meta.dirname, '../../.cache/qa')

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string', default: '*' },
    as: { type: 'string', default: 'ours,real' },
    alone: { type: 'boolean', default: false },
    rest: { type: 'boolean', default: false },
    jobs: { type: 'string', default: '1' },
    timeout: { type: 'string', default: '580' },
    list: { type: 'boolean', default: false },
  },
})

const [checkout] = positionals
if (checkout === undefined) {
  console.error('name a checkout of Ceph 16: make qa CEPH_QA=DIR')
  process.exit(2)
}
const missing = PROGRAMS.filter((name) => spawnSync('which', [name]).status !== 0)
if (missing.length > 0 || process.getuid?.() !== 0) {
  console.error(
    missing.length > 0 ? `install first: ${missing.join(' ')}` : 'run this as root: it creates networks',
  )
  process.exit(2)
}
// Each OSD with BlueStore takes about 3,000 of these, and some cases have twenty.
const AIO_MIN = 65_536 * 2 * Number(options.jobs)
if (!options.alone && !options.list && Number(readFileSync('/proc/sys/fs/aio-max-nr', 'utf8')) < AIO_MIN)
  console.error(`cases with many OSDs will fail: sysctl -w fs.aio-max-nr=${AIO_MIN} gives them room`)
const root = resolve(checkout)
// Without its modules the manager aborts, and each case that needs it runs into the time limit.
if (!existsSync(join(root, 'src/pybind/mgr'))) {
  console.error(`${root} has no src/pybind/mgr: check it out, or link it to /usr/share/ceph/mgr`)
  process.exit(2)
}
const lacking = ['src/test/crush', 'doc/rados/command'].filter(
  (directory) => !existsSync(join(root, directory)),
)
if (lacking.length > 0) {
  console.error(`${root} has no ${lacking.join(' and ')}, which some cases compare with: check it out`)
  process.exit(2)
}
const cases = casesIn(root).filter(
  (qaCase) => isChosen(qaCase, options.only) && !(options.alone && qaCase.hasOsds),
)
if (options.list) {
  for (const { name } of cases) console.log(name)
  process.exit()
}

const resultsFile = (as: Implementation): string => join(CACHE, `${as}.json`)

const savedResults = (as: Implementation): Results => {
  try {
    // Only this program writes the file.
    return JSON.parse(readFileSync(resultsFile(as), 'utf8')) as Results
  } catch {
    return {}
  }
}

const results: Readonly<Record<Implementation, Results>> = {
  ours: savedResults('ours'),
  real: savedResults('real'),
}

const run = async (qaCase: QaCase, as: Implementation, nth: string): Promise<void> => {
  const directory = join(CACHE, as, qaCase.name.replace(/\W+/g, '-'))
  const result = await runCase(root, qaCase, as, directory, Number(options.timeout))
  results[as][qaCase.name] = result
  writeFileSync(resultsFile(as), JSON.stringify(results[as], undefined, 1))
  if (result.outcome === 'passed') rmSync(directory, { recursive: true, force: true })
  const hint = result.outcome === 'passed' ? '' : `, see ${directory}/log`
  process.stderr.write(`${nth} ${as} ${qaCase.name}: ${shown(result)}${hint}\n`)
}

mkdirSync(CACHE, { recursive: true })
const chosen = (['real', 'ours'] as const).filter((as) => options.as.split(',').includes(as))
const due = cases.filter((qaCase) => !(options.rest && hasPassed(results.ours, qaCase)))
const queue = due.entries()
const work = async (): Promise<void> => {
  for (const [i, qaCase] of queue) for (const as of chosen) await run(qaCase, as, `${i + 1}/${due.length}`)
}
await Promise.all(Array.from({ length: wholeNumber('jobs', options.jobs) }, work))

console.log(`\n${printTables(cases, results.ours, results.real)}`)

const left = cases.filter((qaCase) => !hasPassed(results.ours, qaCase))
const failingToo = left.filter((qaCase) => qaCase.name in results.real && !hasPassed(results.real, qaCase))
console.log(
  `\n${cases.length - left.length} of ${cases.length} cases pass with this monitor; ` +
    `of the other ${left.length}, ${failingToo.length} do not pass with ceph-mon either`,
)
process.exit(left.length === failingToo.length ? 0 : 1)
