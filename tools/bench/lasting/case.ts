/**
 * Measures one program under one lasting fault, and prints the cell of the table. table.ts runs it in namespaces of its own, with a
 * temporary directory. Arguments: the titles of the program and the fault, and the seconds to measure.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { createNetwork, dropPackets, onHost, passPackets } from '#tools/harness/real/network.ts'
import { monotonicMs } from '../writers.ts'
import { FAKETIME, LASTING_FAULTS, LEASE_FAULTS, slowSyncs } from './fault.ts'
import { LEASE_PROGRAMS, PROGRAMS } from './program.ts'
import { waitingShare } from './waiting.ts'

/** Our monitors may use Ceph's timeouts for their first 15 s. */
const WARM_UP_MS = 18_000
/** The time after the fault's beginning that is not counted. */
const GRACE_MS = 10_000
const POLL_MS = 200
const POLLS_MAX = 600

// The first process of a PID namespace gets only the signals that it handles.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1))

const [programTitle, faultTitle, seconds] = process.argv.slice(2)
const program = expectDefined(
  [...PROGRAMS, ...LEASE_PROGRAMS].find(({ title }) => title === programTitle),
  'the program',
)
const fault = expectDefined(
  [...LASTING_FAULTS, ...LEASE_FAULTS].find(({ title }) => title === faultTitle),
  'the fault',
)
const members = [...Array(fault.size).keys()]
createNetwork(members)
const cluster = program.create(members)

const clockFile = (member: number): string => join(tmpdir(), `clock-${member}`)

/** The time of day is shifted by the seconds in `clockFile`, which is read once a second. Source: libfaketime's README. */
const fakeClock = (member: number): NodeJS.ProcessEnv => {
  writeFileSync(clockFile(member), '+0')
  return {
    LD_PRELOAD: FAKETIME,
    FAKETIME_TIMESTAMP_FILE: clockFile(member),
    FAKETIME_CACHE_DURATION: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    FAKETIME_FORCE_MONOTONIC_FIX: '0',
  }
}

const start = (member: number): ChildProcess => {
  const env = { ...process.env, ...(fault.hasFakeClocks ? fakeClock(member) : {}) }
  const child = spawn(...onHost(member, cluster.command(member)), { stdio: 'ignore', env })
  return child.on('exit', (code, signal) => {
    if (!child.killed) throw new Error(`member ${member} has exited with ${signal ?? code}`)
  })
}

const waitForLeader = async (): Promise<number> => {
  for (let poll = 0; poll < POLLS_MAX; poll++) {
    const leader = await cluster.leader()
    if (leader >= 0) return leader
    await sleep(POLL_MS)
  }
  throw new Error('no member leads all others before the fault')
}

const countElections = async (): Promise<number> => {
  const counts = (await Promise.all(members.map(cluster.elections))).filter((count) => count !== undefined)
  if (2 * counts.length <= members.length) throw new Error('no majority reports its status')
  return Math.max(...counts)
}

const processes = members.map(start)
await waitForLeader()
const clients = await cluster.startClients()
await sleep(WARM_UP_MS)
if (clients.some(({ length }) => length === 0)) throw new Error('a client cannot write before the fault')
const leader = await waitForLeader()
const leaderFirst = [leader, ...members.filter((member) => member !== leader)]
const memberAt = (at: number): number => expectDefined(leaderFirst[at], `member ${at}`)

// An error in a repeated fault is an unhandled rejection, which ends this process.
void fault.inject({
  drop: (to, from, percent) => dropPackets(memberAt(to), from.map(memberAt), percent),
  heal: (at) => passPackets(memberAt(at)),
  delaySyncs: (at, ms) => slowSyncs(expectDefined(processes[memberAt(at)], 'a process'), ms),
  addClients: (each) => expectDefined(cluster.addClients, 'further clients')(each),
  shiftClock: (at, by) => writeFileSync(clockFile(memberAt(at)), by > 0 ? `+${by}` : String(by)),
  restart: async (at) => {
    const child = expectDefined(processes[memberAt(at)], 'a process')
    child.kill('SIGKILL')
    await once(child, 'exit')
    processes[memberAt(at)] = start(memberAt(at))
  },
})
await sleep(GRACE_MS)
const earlierElections = await countElections()
const fromMs = monotonicMs()
await sleep(Number(seconds) * 1000)
const share = waitingShare(clients, fromMs, monotonicMs())
const elections = (await countElections()) - earlierElections
process.stdout.write(`${(100 * share).toFixed(0)} %, ${elections}\n`, () => process.exit(0))
