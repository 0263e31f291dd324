/**
 * Measures one event on one cluster. table.ts starts this program in namespaces of its own:
 *
 *   case.ts ours|real|short-lease default|short TITLE
 *
 * It replies to the first line of its input when the cluster is ready, and to each further one with a trial, as JSON. A trial begins and
 * ends with a healthy cluster. The seed is fixed, so all programs get the same sessions.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import * as t from 'io-ts'
import { expectDefined } from '#base/assert.ts'
import { Random } from '#tools/harness/random.ts'
import { leaderOfAll } from '#tools/harness/real/mon-status.ts'
import { createNetwork } from '#tools/harness/real/network.ts'
import { createCluster } from '#tools/thrash/cluster.ts'
import { hostOf } from '#tools/thrash/layout.ts'
import { CLIENT_RELEASE, findRelease } from '#tools/thrash/needs.ts'
import { askSocket, decode, waitUntilHealthy } from '#tools/thrash/observe.ts'
import { waitFor } from '#tools/thrash/wait.ts'
import { PAUSE_EVENTS } from './events.ts'
import { drawSessions, moveSessions } from './sessions.ts'
import { confLines, SHORT_LEASE, TIMER_SETS } from './timers.ts'
import { entriesDuring, type Trial } from './trial.ts'
import { objectPerPg, startWriter, type Write } from './writer.ts'

const WRITE_INTERVAL_MS = 200
/** Writes continue for this long after the first one has completed, to catch a second pause. */
const AFTER_MS = 1000

const [program, timerSet, title] = process.argv.slice(2)
const event = expectDefined(
  PAUSE_EVENTS.find((one) => one.title === title),
  'the event',
)
const timers = TIMER_SETS[decode(t.keyof(TIMER_SETS), timerSet)]
const { layout, signal } = event

/**
 * The wait before a fault is random within this range, so that faults meet the periodic timers in different phases. Before a hang it
 * includes a periodic keepalive: a session that has had only its initial one would time out up to an interval later than an old session
 * (ceph src/mon/MonClient.cc MonClient::tick, MonConnection::start).
 */
const pingMs =
  signal === 'SIGSTOP' ? 1000 * { mon_client_ping_interval: 10, ...timers }.mon_client_ping_interval : 0
const settleMs = { min: Math.max(2000, pingMs + 1000), range: Math.max(5000, pingMs) }

createNetwork(layout.monitors.map((name) => hostOf(layout, name)))
const cluster = await createCluster(
  layout,
  expectDefined(findRelease(CLIENT_RELEASE), 'the release'),
  () => program !== 'ours',
  confLines({ ...timers, ...(program === 'short-lease' ? SHORT_LEASE : {}) }),
)
const { processes, quorum } = cluster
let roles = await waitUntilHealthy(cluster)
const objects = await objectPerPg(cluster)
const write = startWriter(cluster, event.client === 'objects' ? objects.map(({ objname }) => objname) : [])
await write()

/** Writes at once, and then at intervals until `task` has completed. */
const writeDuring = async (task: Promise<unknown>): Promise<readonly Write[]> => {
  const isDone = task.then(() => true)
  const writes = [await write()]
  while (!(await Promise.race([isDone, sleep(WRITE_INTERVAL_MS, false)]))) writes.push(await write())
  return writes
}

const restart = async (names: readonly string[]): Promise<void> => {
  for (const name of names) processes.start(name)
  roles = await waitUntilHealthy(cluster)
}

/** The processes stay away until writes have resumed. Their return is not measured. */
const fail = async (names: readonly string[]): Promise<readonly Write[]> => {
  const exited = signal === 'SIGKILL' ? processes.stop(names) : undefined
  if (exited === undefined) for (const name of names) process.kill(processes.pidOf(name), signal)
  const writes = [await write(), ...(await writeDuring(sleep(AFTER_MS)))]
  await (exited ?? processes.stop(names))
  await restart(names)
  return writes
}

/** The host stays away until the other monitors have a quorum and writes have resumed. Its return is measured too. */
const reboot = async (names: readonly string[]): Promise<readonly Write[]> => {
  const others = layout.monitors.filter((name) => !names.includes(`mon.${name}`))
  const hasQuorum = async () => (await leaderOfAll(quorum.adminSocket, others)) !== undefined
  return [
    ...(await writeDuring(Promise.all([processes.stop(names, signal), waitFor('a quorum', hasQuorum)]))),
    await write(),
    ...(await writeDuring(restart(names))),
  ]
}

/** A new quorum gives an MDS a longer grace period, which a cluster that has run for some time does not. */
const waitForOldQuorum = (): Promise<void> =>
  waitFor('a quorum older than mds_beacon_mon_down_grace', async () => {
    const status = await askSocket(
      cluster,
      `ceph-mon.${roles.leader}.asok`,
      'mon_status',
      t.partial({ quorum_age: t.number }),
    )
    return (status?.quorum_age ?? 0) > { mds_beacon_mon_down_grace: 60, ...timers }.mds_beacon_mon_down_grace
  })

const secondsOf = ({ beganMs, endedMs }: Write): number => (endedMs - beganMs) / 1000

const random = new Random(1)

const measure = async (trial: number): Promise<Trial> => {
  const groups = event.victims({ ...roles, trial, osd: random.pick(objects).acting_primary })
  if (groups.flat().every((name) => name.startsWith('mds.'))) await waitForOldQuorum()
  const sessions = drawSessions(layout, trial, random)
  await moveSessions(cluster, sessions)
  await write()
  await sleep(settleMs.min + random.below(settleMs.range))
  const writes: Write[] = []
  for (const names of groups) writes.push(...(await (signal === 'SIGTERM' ? reboot : fail)(names)))
  const longest = writes.reduce((a, b) => (secondsOf(b) > secondsOf(a) ? b : a))
  const victims = groups.flat()
  return {
    seconds: secondsOf(longest),
    disconnected: Object.keys(sessions).filter(
      (name) => !victims.includes(name) && victims.includes(`mon.${sessions[name]}`),
    ),
    log: entriesDuring(readFileSync(join(quorum.directory, 'ceph.log'), 'utf8'), longest),
  }
}

const requests = createInterface(process.stdin)[Symbol.asyncIterator]()
await requests.next()
process.stdout.write('ready\n')
for (let trial = 0; (await requests.next()).done !== true; trial++)
  process.stdout.write(`${JSON.stringify(await measure(trial))}\n`)
process.exit(0)
