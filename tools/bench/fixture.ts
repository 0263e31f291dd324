/**
 * `make bench ARGS="--rows fixture"`: measures how long a test waits for `monclave run` with Ceph 20 to start, to stop, and for a reset. CPU
 * time is that of the launcher and all its descendants. Needs `monclave fetch --ceph tentacle`.
 *
 *   node tools/bench/fixture.ts [--rows PATTERN] [--runs 5]
 */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { awakeMs } from '#io/os/clock.ts'
import { processesInProc } from '#toolkit/launch/process/process-tree.ts'
import { median } from '../harness/median.ts'
import { countProblem, exitOnProblem, rowsProblem } from './selection.ts'

interface Cost {
  readonly seconds: number
  readonly cpuSeconds?: number
}

const MONCLAVE = 'bin/monclave'
const TICKS_PER_SECOND = 100
/** The options of the first example in docs/testing.md. */
const S3 = '--monitors 1 --managers 0 --osd-store memstore --rgw-tls --rgw-bucket data'.split(' ')

/** Includes the children that have exited. Source: proc_pid_stat(5). */
const cpuSecondsOf = (pid: number, all = processesInProc()): number => {
  const fields = readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ').at(-1)?.split(' ') ?? []
  const own = fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND
  return all.reduce((sum, child) => sum + (child.parent === pid ? cpuSecondsOf(child.pid, all) : 0), own)
}

/** Starts a cluster, lets `use` work with its directory, and stops it. */
const run = async (
  options: readonly string[],
  use: (directory: string, pid: number) => void = () => undefined,
) => {
  const startedMs = awakeMs()
  const command = ['sh', '-c', 'echo "$CEPH_CONF"; cat']
  const child = spawn(MONCLAVE, ['run', '--release', 'tentacle', ...options, '--', ...command])
  let log = ''
  child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()))
  const exited = once(child, 'close')
  const first: readonly unknown[] = await Promise.race([once(child.stdout, 'data'), exited])
  if (child.exitCode !== null || child.pid === undefined) throw new Error(log)
  const start = { seconds: (awakeMs() - startedMs) / 1000, cpuSeconds: cpuSecondsOf(child.pid) }
  use(dirname(String(first[0]).trim()), child.pid)
  const stoppedMs = awakeMs()
  child.stdin.end()
  await exited
  return { start, stop: { seconds: (awakeMs() - stoppedMs) / 1000 } }
}

const restart = async (): Promise<Cost> => {
  const directory = mkdtempSync(join(tmpdir(), 'fixture-'))
  try {
    await run([...S3, '--dir', directory, '--port', '0'])
    return (await run(['--dir', directory])).start
  } finally {
    rmSync(directory, { recursive: true })
  }
}

const reset = async (): Promise<Cost> => {
  let cost: Cost = { seconds: NaN }
  await run(S3, (directory, pid) => {
    const put = `. "$0/s3.env"; curl -sSf -T "$0/ceph.conf" --aws-sigv4 aws:amz:us-east-1:s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD \\
      -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" "$AWS_ENDPOINT_URL/data/object"`
    execFileSync('sh', ['-c', put, directory])
    const [startedMs, cpuBefore] = [awakeMs(), cpuSecondsOf(pid)]
    execFileSync(MONCLAVE, ['reset', '--dir', directory])
    cost = { seconds: (awakeMs() - startedMs) / 1000, cpuSeconds: cpuSecondsOf(pid) - cpuBefore }
  })
  return cost
}

const ROWS: Readonly<Record<string, () => Promise<Cost>>> = {
  'S3, from the first example of the manual': async () => (await run(S3)).start,
  'three monitors, three OSDs and a manager': async () => (await run(['--osds', '3'])).start,
  'a kept S3 cluster starts again': restart,
  'a temporary cluster with S3 and CephFS stops': async () =>
    (await run([...S3, '--metadata-servers', '1'])).stop,
  'reset after a small test': reset,
}

const { values: options } = parseArgs({
  options: { rows: { type: 'string', default: '' }, runs: { type: 'string', default: '5' } },
})
exitOnProblem(rowsProblem(options.rows, Object.keys(ROWS)), countProblem('runs', options.runs))

for (const [title, measure] of Object.entries(ROWS)) {
  if (!new RegExp(options.rows).test(title)) continue
  const costs: Cost[] = []
  while (costs.length < Number(options.runs)) costs.push(await measure())
  const cpu = costs.flatMap(({ cpuSeconds }) => cpuSeconds ?? [])
  const wall = median(costs.map(({ seconds }) => seconds)).toFixed(2)
  console.log(
    `${title.padEnd(46)} ${wall} s${cpu.length === 0 ? '' : `, ${median(cpu).toFixed(2)} s of CPU time`}`,
  )
}
