/**
 * Thrashes one cluster, and appends the result of each round to a file. main.ts starts this program in namespaces of its own, with the
 * layout's name and that file before its own arguments.
 */
import { appendFileSync } from 'node:fs'
import { expectDefined } from '#base/assert.ts'
import { connect } from '#toolkit/library/client.ts'
import { Random } from '../harness/random.ts'
import { createNetwork } from '../harness/real/network.ts'
import { Clients } from './clients.ts'
import { addDaemon, createCluster } from './cluster.ts'
import { bootGuest, startBlockWorkload } from './guest.ts'
import { DAEMONS, hostOf, hostOfDaemon, LAYOUTS, SCALED_POOL, SPARE_MDS } from './layout.ts'
import { MANAGER_SETTINGS, prepareManagers, startBalancerAndAutoscaler } from './manager.ts'
import { findRelease } from './needs.ts'
import { waitUntilHealthy } from './observe.ts'
import { parseOptions } from './options.ts'
import { describe, type Result } from './result.ts'
import { runRound } from './round.ts'
import { type Round, schedule, titleOf } from './schedule.ts'
import { WAIT_MS } from './wait.ts'
import { startFileWorkload, startObjectWorkload, writeColdData } from './workload.ts'

const SENDERS = 8

const SETTINGS = [
  ...MANAGER_SETTINGS,
  'mon tick interval = 1',
  'mon osd reporter subtree level = osd',
  // Frequent failures would otherwise lengthen the grace period beyond the limit for a request.
  'mon osd adjust heartbeat grace = false',
  // PGs split and merge without delay.
  'target max misplaced ratio = 1',
  // Maps are trimmed after tens of epochs instead of hundreds.
  'mon min osdmap epochs = 10',
  'paxos service trim min = 5',
  'osd beacon report interval = 5',
  'osd pg stat report interval max = 5',
  'osd pg stat report interval max epochs = 5',
  'paxos propose interval = 0.2',
  'mon client hunt interval max multiple = 1',
  // A client whose monitor hangs hears of a new metadata server late, and must not be evicted for that.
  'mds reconnect timeout = 300',
  // The manager's module `volumes` unmounts when it is idle. If no metadata server replies within this timeout, it abandons its sessions,
  // and the next one waits for them as above. Source: ceph src/client/Client.cc Client::_close_sessions.
  'client shutdown timeout = 0',
  // A PG that moves is backfilled, as in a cluster with much data, and so needs a temporary acting set.
  'osd min pg log entries = 10',
  'osd max pg log entries = 20',
  'osd pg log trim min = 10',
  'osd backfill retry interval = 3',
  'osd recovery retry interval = 3',
  'monclave recorder = $run_dir/recordings',
]

const [layoutName, resultsPath = '', ...args] = process.argv.slice(2)
const options = parseOptions(args)
const { seed, monitors, rounds } = options
const say = (text: string): void =>
  console.log(`${new Date().toTimeString().slice(0, 8)} ${layoutName}: ${text}`)

let current: Round | undefined
const record = (round: Round, outcome: Result['outcome']): void =>
  appendFileSync(resultsPath, `${JSON.stringify({ round: round.number, title: titleOf(round), outcome })}\n`)

// The first process of a PID namespace gets only the signals that it handles. All others end with it.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1))
process.on('uncaughtException', ({ message }) => {
  say(`FAILED with seed ${seed}, ${current ? `in round ${current.number}` : 'before any round'}: ${message}`)
  if (current !== undefined) record(current, message)
  process.exit(1)
})

const layout = {
  ...expectDefined(
    LAYOUTS.find(({ name }) => name === layoutName),
    'the layout',
  ),
  hasClassAndLatePool: monitors === 'ours' && !options.cephMon && seed % 2 === 0,
  hasDaemonHosts: true,
}
const release = expectDefined(findRelease(options.release), 'the release')
// In a mixed quorum the kinds alternate, and the seed decides which of them leads.
const isCephs = (name: string): boolean =>
  monitors === 'mixed' ? (layout.monitors.indexOf(name) + seed) % 2 === 0 : monitors === 'ceph'

say(
  `creating a cluster of Ceph ${release.version}; ceph-mon runs as ${layout.monitors.filter(isCephs).join() || 'none'}`,
)
createNetwork([...layout.monitors.map((name) => hostOf(layout, name)), ...DAEMONS.map(hostOfDaemon)])
const cluster = await createCluster(layout, release, isCephs, SETTINGS, prepareManagers)
addDaemon(cluster, 'mds', SPARE_MDS)
await startBalancerAndAutoscaler(cluster)
bootGuest(cluster)
await waitUntilHealthy(cluster)
say('starting the clients')
const readColdData = await writeColdData(cluster, [...layout.pools, SCALED_POOL])
const workloads = [
  ...layout.pools.map((pool) => startObjectWorkload(cluster, pool)),
  startFileWorkload(cluster, seed),
  await startBlockWorkload(cluster),
]
const detail = (text: string): void => say(`  ${text}`)
const clients = new Clients(cluster, workloads, detail)
const senders = await Promise.all(
  Array.from({ length: SENDERS }, () => connect({ conf: cluster.quorum.conf, timeoutMs: WAIT_MS })),
)
await clients.check()

const endMs = performance.now() + (options.minutes * 60_000) / options.layouts.length
let count = 0
for (const round of schedule(layout, new Random(seed), options.only)) {
  if (!(rounds?.includes(round.number) ?? round.number >= options.fromRound)) continue
  current = round
  say(`round ${round.number}: ${titleOf(round)}`)
  const measures = await runRound(round, { cluster, clients, senders, readColdData, say: detail })
  detail([describe(measures), ...measures.evicted].join(' '))
  record(round, measures)
  current = undefined
  count++
  if (rounds === undefined ? performance.now() >= endMs : round.number === Math.max(...rounds)) break
}
const { oldest, newest } = await cluster.client.getVersion('osdmap')
const counts = workloads.map(({ name, completed }) => `${name} ${completed()}`).join(', ')
say(
  `passed. Rounds: ${count}. Operations: ${counts}. Osdmaps: ${newest}, of which ${oldest - 1} were trimmed. ` +
    `Hangs after merges: ${clients.hangsAfterMerges}.`,
)
process.exit(0)
