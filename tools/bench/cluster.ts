/**
 * `make bench ARGS="--rows cluster"`: measures how many seconds a whole Ceph cluster takes on this machine, from nothing to HEALTH_OK,
 * with our monitors and with three real ceph-mon, in one run. Everything else is the same: Ceph's own daemons, and the
 * code that starts them.
 *
 *   node tools/bench/cluster.ts [--only ours|real] [--osds 3] [--managers 2] [--metadata-servers 2]
 */
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { bringUpDaemons } from '../../src/launch/daemon/bring-up.ts'
import { findPrograms } from '../../src/launch/ceph/ceph-programs.ts'
import { plannedDaemons } from '../../src/launch/daemon/local-daemons.ts'
import { ProcessGroup } from '../../src/launch/process/process-group.ts'
import { awakeMs } from '../../src/node/os/clock.ts'
import { type Implementation, startQuorum, waitForQuorum } from '../harness/real/quorum-cluster.ts'
import { IMPLEMENTATIONS, printTable, TITLES } from './report.ts'
import { exitOnProblem, onlyProblem } from './selection.ts'

const FIRST_PORT = 22_350
const GIGABYTE = 1n << 30n
const SETTINGS = [
  'mgr data = $run_dir/mgr.$id',
  'osd data = $run_dir/osd.$id',
  'mds data = $run_dir/mds.$id',
  'osd pool default size = 3',
  'osd pool default min size = 0',
]

const { values: options } = parseArgs({
  options: {
    only: { type: 'string' },
    osds: { type: 'string', default: '3' },
    managers: { type: 'string', default: '2' },
    'metadata-servers': { type: 'string', default: '2' },
  },
})

exitOnProblem(onlyProblem(options.only, IMPLEMENTATIONS))

const valueOf = <A>(result: E.Either<string, A>): A => {
  if (E.isLeft(result)) throw new Error(result.left)
  return result.right
}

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
  const cluster = startQuorum(port, [implementation, implementation, implementation], SETTINGS)
  const files = { ...cluster, directory: cluster.directory }
  const group = new ProcessGroup(say)
  try {
    const daemons = valueOf(
      plannedDaemons(files, {
        osd: Number(options.osds),
        mgr: Number(options.managers),
        mds: Number(options['metadata-servers']),
      }),
    )
    const programs = valueOf(await findPrograms(undefined, ['mgr', 'osd', 'mds']))
    const store = { kind: 'bluestore', bytes: 10n * GIGABYTE } as const
    const up = { cluster: files, group, screen: { print: say, setStatus: () => undefined }, startedMs: began }
    const bringUpRest = bringUpDaemons(up, { programs, daemons, store })
    await waitForQuorum(cluster)
    say(`quorum after ${((awakeMs() - began) / 1000).toFixed(1)} s`)
    valueOf(await bringUpRest())
    if (times.size < 2) throw new Error('no progress message of the daemons contains a duration')
    return times
  } finally {
    await group.stop()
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
