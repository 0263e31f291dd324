/**
 * `make bench ARGS="--rows cluster"`: measures how many seconds a whole Ceph cluster takes on this machine, from nothing to HEALTH_OK,
 * with our monitors and with three real ceph-mon, in one run. Everything else is the same: Ceph's own daemons, and the
 * code that starts them.
 *
 *   node tools/bench/cluster.ts [--only ours|real] [--osds 3] [--managers 2] [--metadata-servers 2]
 */
import { parseArgs } from 'node:util'
import { awakeMs } from '#io/os/clock.ts'
import { type Implementation, startQuorum } from '../harness/real/quorum-cluster.ts'
import { DAEMON_SETTINGS, withDaemons } from './real-daemons.ts'
import { IMPLEMENTATIONS, printTable, TITLES } from './report.ts'
import { exitOnProblem, onlyProblem } from './selection.ts'

const FIRST_PORT = 22_350

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    osds: { type: 'string', default: '3' },
    managers: { type: 'string', default: '2' },
    'metadata-servers': { type: 'string', default: '2' },
  },
})

exitOnProblem(onlyProblem(options.only, IMPLEMENTATIONS))

/** The progress messages, such as `HEALTH_OK`, with the time after which each appeared. */
const measure = async (
  implementation: Implementation,
  port: number,
): Promise<ReadonlyMap<string, string>> => {
  const began = awakeMs()
  const times = new Map<string, string>()
  const say = (text: string): void => {
    process.stderr.write(`${implementation}: ${text}\n`)
    const [, what, seconds] = /^(.+) after (\d+\.\d s)$/.exec(text) ?? []
    if (what !== undefined && seconds !== undefined) times.set(what, seconds)
  }
  const counts = {
    osd: Number(options.osds),
    mgr: Number(options.managers),
    mds: Number(options['metadata-servers']),
  }
  const cluster = startQuorum(port, [implementation, implementation, implementation], DAEMON_SETTINGS)
  try {
    await withDaemons(cluster, counts, { say, startedMs: began }, () => undefined)
    if (times.size < 2) throw new Error('no progress message of the daemons contains a duration')
    return times
  } finally {
    cluster.stop()
  }
}

const columns: ReadonlyMap<string, string>[] = []
const chosen = IMPLEMENTATIONS.filter((name) => options.only === undefined || options.only === name)
for (const name of chosen) columns.push(await measure(name, FIRST_PORT + 10 * IMPLEMENTATIONS.indexOf(name)))
// The number of placement groups may differ by the one that a manager creates for itself.
const withoutCount = (what: string): string => what.replace(/^\d+ of \d+ (?=PGs)/, '')
const rows = [...new Set(columns.flatMap((times) => [...times.keys()].map(withoutCount)))]
printTable([
  ['from nothing to', ...rows],
  ...columns.map((times, i) => {
    const byRow = new Map([...times].map(([what, seconds]) => [withoutCount(what), seconds]))
    return [TITLES[chosen[i] ?? 'ours'], ...rows.map((row) => byRow.get(row) ?? '')]
  }),
])
