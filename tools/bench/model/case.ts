/**
 * Runs one cell of `make sweep` on three of Ceph's monitors, and prints what a client has experienced. table.ts runs it in namespaces of
 * its own, with a temporary directory. Argument: the title of the cell.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { leaderOfAll, wholeQuorum } from '#tools/harness/real/mon-status.ts'
import { createNetwork, dropPackets, ipOf, onHost, passPackets } from '#tools/harness/real/network.ts'
import { makeQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { type Cell, cellOf, scheduleOf } from '#tools/sim/sweep/cell.ts'
import { experienceIn, PAUSE_MS, printExperience } from '#tools/sim/sweep/waits.ts'
import { monotonicMs, Writers } from '../writers.ts'

/** Makes each later fsync of a process take `ms` longer. */
const slowSyncs = ({ pid }: ChildProcess, ms: number): void => {
  const delay = ['--trace=fsync,fdatasync', `--inject=fsync,fdatasync:delay_exit=${ms}ms`]
  spawn('strace', ['-f', ...delay, '-p', String(pid)], { stdio: 'ignore' }).on('exit', (code) => {
    throw new Error(`strace has exited with ${code}`)
  })
}

const MEMBERS = [0, 1, 2]
const [LEADER, HEALTHY, PEON] = [0, 1, 2]
const START_TIMEOUT_MS = 120_000
const WARM_UP_MS = 10_000

// The first process of a PID namespace gets only the signals that it handles.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1))

const cell = cellOf(process.argv[2] ?? '')
createNetwork(MEMBERS)
const cluster = makeQuorum(
  (member) => `${ipOf(member)}:3300`,
  MEMBERS.map(() => 'real'),
)
const { names, adminSocket } = cluster
const processes = names.map((name, member) => {
  const [program, args] = cluster.program(name)
  return spawn(...onHost(member, [program, [...args, '-f']]), { stdio: 'ignore' }).on(
    'exit',
    (code, signal) => {
      throw new Error(`mon.${name} has exited with ${signal ?? code}`)
    },
  )
})
await wholeQuorum(adminSocket, names, START_TIMEOUT_MS)
const { ackedMs } = await Writers.start(cluster, names.slice(HEALTHY, HEALTHY + 1), {
  clientsEach: 1,
  pauseMs: PAUSE_MS,
})
await sleep(WARM_UP_MS)
if (ackedMs.length === 0 || (await leaderOfAll(adminSocket, names)) !== names[LEADER])
  throw new Error('the quorum does not work before the fault')

const victim = cell.victim === 'leader' ? LEADER : PEON
const child = expectDefined(processes[victim], 'a process')
const others = MEMBERS.filter((member) => member !== victim)
const cut = (peers: readonly number[]): void => {
  dropPackets(victim, peers)
  for (const peer of peers) dropPackets(peer, [victim])
}
const BEGIN: Partial<Record<Cell['kind'], () => unknown>> = {
  fsync: () => slowSyncs(child, 1000 * cell.value),
  loss: () => dropPackets(victim, others, cell.value),
  pause: () => child.kill('SIGSTOP'),
  outage: () => cut(others),
  link: () => cut([PEON]),
}
const begin = expectDefined(BEGIN[cell.kind], `a real fault of the kind '${cell.kind}'`)

const schedule = scheduleOf(cell)
const beganMs = monotonicMs()
for (let period = 0; period < schedule.periods; period++) {
  begin()
  await sleep(schedule.onMs)
  if (cell.gap === undefined) break
  child.kill('SIGCONT')
  for (const member of MEMBERS) passPackets(member)
  await sleep(schedule.offMs)
}
const writes = ackedMs.map((ms, at) => ({ fromMs: ms + PAUSE_MS, toMs: ackedMs[at + 1] ?? Infinity }))
process.stdout.write(`${printExperience(experienceIn(writes, schedule, beganMs, monotonicMs()))}\n`, () =>
  process.exit(0),
)
