/**
 * `make bench ARGS="--rows steps"`: runs disasters of a large cluster against a simulated quorum of three, and prints the longest steps of
 * each. While a monitor is in a step it handles no messages, and after a second of silence the others depose it. A step is measured
 * by the CPU time of its thread. Stores are in memory; the messenger and the time slices of jobs are not measured.
 *
 *   node tools/bench/steps.ts [--osds 10000] [--pgs 262144] [--clients 5000] [--upmaps 20000] [--pools 200]
 *     [--release pacific] [--only silent,boots] [--top 3] [--profile]
 */
import { expectDefined } from '#base/assert.ts'
import { countInOsds, countUpOsds } from '#ceph/map/osd-map/osd-map.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { pinnedEpochs } from '#service/osdmap/manifest.ts'
import { aligned } from '../harness/aligned.ts'
import { FSID } from '../harness/service/context.ts'
import { clientAddrsOf, placeCommand } from '../harness/simulated/large-cluster.ts'
import { leaveFigures } from './figures.ts'
import { exitOnProblem, onlyProblem } from './selection.ts'
import {
  CLIENTS,
  Cluster,
  FIRST_CLIENT,
  FIRST_OSD,
  options,
  OSDS,
  PGS,
  primaryGroups,
  RELEASE_NUMBER,
  STEP_MS_MAX,
  Steps,
  TIMEOUT_S,
} from './step-cluster.ts'
import { allDown, beacon, bootAll, command, logLine, makeHealthy, subscribe, told } from './step-messages.ts'
import { OPERATIONS } from './step-operation.ts'
import { profiled, watchCollections } from './step-profile.ts'
import { ROUTINES } from './step-routine.ts'

const MOVED_OSDS = 96
const LAST = `osd.${OSDS - 1}`
/** Each works on all of a map. */
const CHANGES: readonly Readonly<Record<string, unknown>>[] = [
  { prefix: 'osd crush add-bucket', name: 'row0', type: 'row', args: ['root=default'] },
  { prefix: 'osd crush move', name: 'rack0', args: ['root=default', 'row=row0'] },
  { prefix: 'osd crush reweight', name: LAST, weight: 2 },
  { prefix: 'osd crush reweight-subtree', name: 'default', weight: 3 },
  { prefix: 'osd crush reweight-all' },
  { prefix: 'osd crush weight-set create-compat' },
  { prefix: 'osd crush weight-set rm-compat' },
  { prefix: 'osd crush rm-device-class', ids: ['all'] },
  { prefix: 'osd crush set-device-class', class: 'hdd', ids: ['all'] },
  { prefix: 'osd crush rule create-replicated', name: 'racks', root: 'default', type: 'rack', class: 'hdd' },
  { prefix: 'osd crush tunables', profile: 'optimal' },
  { prefix: 'osd pool create', pool: 'new', pg_num: PGS / 16, rule: 'racks' },
  { prefix: 'osd pool set', pool: 'pool1', var: 'crush_rule', val: 'racks' },
  { prefix: 'osd pool set', pool: 'pool1', var: 'size', val: '2' },
  { prefix: 'config set', who: 'mon', name: 'mon_allow_pool_delete', value: 'true' },
  { prefix: 'osd pool rm', pool: 'new', pool2: 'new', yes_i_really_really_mean_it: true },
  { prefix: 'osd set-group', flags: 'noout', who: ['all'] },
  { prefix: 'osd unset-group', flags: 'noout', who: ['all'] },
  { prefix: 'osd down', ids: [LAST] },
  { prefix: 'osd lost', id: OSDS - 1, yes_i_really_mean_it: true },
  { prefix: 'config reset', num: 2 },
]

const FORMATS = ['plain', 'json-pretty', 'xml-pretty', 'table']
/** A monitor that misses a few epochs gets them from Paxos; for many it copies a store. */
const [FEW_EPOCHS, MANY_EPOCHS] = [6, 40]

/** Each marks a tenth of the OSDs out or in, and the last one leaves all in. */
const makeEpochs = ({ quorum }: Cluster, count: number): void => {
  for (let i = 0; i < count; i++) {
    const ids = Array.from({ length: OSDS / 10 }, (_, n) => String(10 * n + ((i >> 1) % 10)))
    quorum.ask(0, { prefix: i % 2 === 0 ? 'osd out' : 'osd in', ids })
  }
}

/** In this order, each leaves a healthy cluster to the next. */
const DISASTERS: Readonly<Record<string, (cluster: Cluster) => void>> = {
  connect: (cluster) => {
    cluster.connectAll()
  },
  beacons: (cluster) => {
    cluster.osds(beacon(cluster))
    cluster.quorum.wait(10_000)
  },
  subscribe: (cluster) => {
    for (let i = 0; i < CLIENTS; i++) {
      cluster.send(FIRST_CLIENT, i, subscribe('osdmap', 0n))
      cluster.send(FIRST_CLIENT, i, subscribe('monmap', 0n))
    }
    for (let i = 0; i < CLIENTS; i++)
      cluster.send(FIRST_CLIENT, i, command({ prefix: 'config-key set', key: `k${i}`, val: 'v' }))
    for (let i = 0; i < CLIENTS; i++) cluster.send(FIRST_CLIENT, i, command({ prefix: 'osd tree' }))
    cluster.quorum.wait(10_000)
  },
  silent: (cluster) => {
    cluster.quorum.waitFor(() => countUpOsds(cluster.map) === 0, 1200 * TIMEOUT_S)
    process.stdout.write(`  ${OSDS - countUpOsds(cluster.map)} of ${OSDS} marked down\n`)
    cluster.quorum.wait(5000)
    cluster.quorum.wait(500 * TIMEOUT_S)
  },
  boots: (cluster) => {
    bootAll(cluster)
    cluster.osds(beacon(cluster))
    cluster.quorum.wait(5000)
  },
  failures: (cluster) => {
    const { map } = cluster
    for (let by = 1; by <= 10; by++)
      cluster.osds((osd) => {
        const target = (osd + by * 17) % OSDS
        return {
          _tag: 'MOSDFailure',
          version: BigInt(map.epoch),
          fsid: FSID,
          targetOsd: target,
          targetAddrs: clientAddrsOf(map, target),
          epoch: map.epoch,
          flags: OSD_FAILURE.FAILED,
          failedForSeconds: 25,
        }
      })
    cluster.quorum.wait(30_000)
    process.stdout.write(`  ${OSDS - countUpOsds(cluster.map)} of ${OSDS} marked down\n`)
    allDown(cluster)
    bootAll(cluster)
  },
  'osd out all': (cluster) => {
    cluster.quorum.ask(0, { prefix: 'osd out', ids: ['all'] })
    cluster.quorum.until(() => countInOsds(cluster.map) === 0)
    cluster.quorum.ask(0, { prefix: 'osd in', ids: ['all'] })
    cluster.quorum.until(() => countInOsds(cluster.map) === OSDS)
    cluster.quorum.wait(5000)
  },
  'all at once': (cluster) => {
    allDown(cluster)
    for (let i = 0; i < CLIENTS; i++) {
      cluster.send(FIRST_CLIENT, i, subscribe('osdmap', 0n))
      cluster.send(FIRST_CLIENT, i, command({ prefix: 'config-key set', key: `a${i}`, val: 'v' }))
    }
    bootAll(cluster)
  },
  pg_temp: (cluster) => {
    const { map } = cluster
    const groups = primaryGroups(map, 4 * OSDS)
    cluster.osds((osd) => ({
      _tag: 'MOSDPGTemp',
      version: BigInt(map.epoch),
      mapEpoch: map.epoch,
      pgTemp: (groups.get(osd) ?? []).map((pg) => [pg, [osd, (osd + 1) % OSDS, (osd + 2) % OSDS]] as const),
      forced: false,
    }))
    cluster.quorum.wait(10_000)
    process.stdout.write(`  ${cluster.map.pgTemp.size} temporary mappings\n`)
  },
  'keys and options': (cluster) => {
    const caps = ['mon', 'allow profile osd', 'mgr', 'allow profile osd', 'osd', 'allow *']
    const [name, value] = ['osd_max_backfills', '2']
    for (let osd = 0; osd < OSDS; osd++) {
      const who = `osd.${osd}`
      cluster.send(
        FIRST_CLIENT,
        osd % CLIENTS,
        command({ prefix: 'auth get-or-create', entity: `osd.${OSDS + osd}`, caps }),
      )
      cluster.send(FIRST_CLIENT, osd % CLIENTS, command({ prefix: 'config set', who, name, value }))
    }
    for (let i = 0; i < CLIENTS; i++) {
      const addr = `10.9.${i >> 8}.${i & 255}:0/${i + 1}`
      cluster.send(FIRST_CLIENT, i, command({ prefix: 'osd blocklist', blocklistop: 'add', addr }))
    }
    cluster.quorum.until(() => cluster.map.blocklist.size >= CLIENTS, 120_000, 'all are blocklisted')
    cluster.quorum.wait(5000)
  },
  'news for all': (cluster) => {
    cluster.quorum.ask(0, { prefix: 'config set', who: 'global', name: 'osd_max_scrubs', value: '2' })
    cluster.quorum.ask(0, { prefix: 'mgr set', var: 'down', val: 'true' })
    cluster.osds((osd) => logLine(cluster, osd))
    cluster.quorum.wait(5000)
  },
  commands: (cluster) => {
    for (const format of FORMATS) {
      cluster.send(
        FIRST_CLIENT,
        0,
        command({ prefix: 'log last', num: 10_000, level: 'debug', channel: '*', format }),
      )
      cluster.send(FIRST_CLIENT, 0, told({ prefix: 'sessions', format }))
      cluster.quorum.wait(500)
    }
    for (const { signature, perms } of monCommands(RELEASE_NUMBER)) {
      const [prefix = '', ...args] = signature.split(' name=')
      if (perms.includes('w') || !args.every((arg) => arg.includes('req=false'))) continue
      for (const format of FORMATS) cluster.send(FIRST_CLIENT, 0, command({ prefix, format }))
      cluster.quorum.wait(500)
    }
  },
  'a monitor catches up': (cluster) => {
    for (const count of [FEW_EPOCHS, MANY_EPOCHS]) {
      cluster.quorum.partition(2)
      cluster.quorum.until(() => cluster.quorum.isQuorum(0, 1))
      makeEpochs(cluster, count)
      cluster.quorum.heal()
      cluster.settle()
    }
  },
  'old epochs': (cluster) => {
    const { quorum } = cluster
    const settings = { mon_min_osdmap_epochs: 10, mon_osdmap_full_prune_min: 20 }
    for (const [name, value] of Object.entries(settings))
      quorum.ask(0, { prefix: 'config set', who: 'mon', name, value: String(value) })
    makeEpochs(cluster, MANY_EPOCHS)
    quorum.until(() => pinnedEpochs(cluster.leader.state.store).length > 1, 60_000, 'maps are pruned')
    const epoch = Number(expectDefined(pinnedEpochs(cluster.leader.state.store).at(-1), 'a pinned map')) - 1
    for (const prefix of ['osd dump', 'osd getmap', 'osd tree', 'osd ls', 'osd getcrushmap']) {
      cluster.send(FIRST_CLIENT, 0, command({ prefix, epoch }))
      quorum.wait(500)
    }
    const ranges = { fullFirst: epoch - 8, fullLast: epoch, incFirst: 0, incLast: 0 }
    cluster.send(FIRST_OSD, 0, { _tag: 'MMonGetOSDMap', version: 0n, ...ranges })
    quorum.wait(500)
  },
  'a scrub and a trim': (cluster) => {
    const { quorum, leader } = cluster
    quorum.ask(0, { prefix: 'mon scrub' })
    quorum.until(() => leader.state.scrub === undefined, 600_000, 'the scrub has ended')
    const to = BigInt(cluster.map.epoch - 20)
    const settings = { mon_min_osdmap_epochs: 10, paxos_service_trim_min: 10, mon_osd_force_trim_to: to }
    for (const [name, value] of Object.entries(settings))
      quorum.ask(0, { prefix: 'config set', who: 'mon', name, value: String(value) })
    quorum.until(() => leader.state.services.osdmap.firstCommitted >= to, 60_000, 'maps are trimmed')
    for (const name of ['paxos_service_trim_min', 'mon_osd_force_trim_to'])
      quorum.ask(0, { prefix: 'config rm', who: 'mon', name })
  },
  election: (cluster) => {
    const { leader } = cluster
    for (let i = 0; i < CLIENTS; i++)
      cluster.send(FIRST_CLIENT, i, command({ prefix: 'config-key set', key: `e${i}`, val: 'v' }))
    cluster.osds(beacon(cluster))
    cluster.quorum.crash(leader.index)
    for (let i = 0; i < CLIENTS; i++)
      if (i % 3 !== leader.index)
        cluster.send(FIRST_CLIENT, i, command({ prefix: 'config-key set', key: `f${i}`, val: 'v' }))
    cluster.quorum.wait(5000)
    cluster.quorum.start(leader.index)
    cluster.settle()
  },
  'OSDs at a new place': (cluster) => {
    const count = Math.min(OSDS, MOVED_OSDS)
    // The commit makes their commands wait, so that all are due in one step.
    cluster.send(FIRST_CLIENT, 0, command({ prefix: 'osd set', key: 'noscrub' }))
    for (let osd = 0; osd < count; osd++)
      cluster.send(FIRST_OSD, osd, command(placeCommand(osd, `new${osd >> 3}`)))
    const last = `new${(count - 1) >> 3}`
    cluster.quorum.until(() => [...cluster.map.crush.itemNames.values()].includes(last))
    cluster.quorum.wait(5000)
  },
  "an operator's changes": ({ quorum }) => {
    for (const fields of CHANGES) {
      const { code, text } = quorum.ask(0, fields)
      if (code !== 0) throw new Error(`${JSON.stringify(fields)}: ${text}`)
      quorum.wait(1000)
    }
  },
}

let cluster = new Cluster()
const rows = [['disaster', 'steps', `over ${STEP_MS_MAX} ms`, 'without collections', 'longest', 'its event']]

const measure = async (name: string, play: () => void): Promise<void> => {
  cluster.steps = new Steps()
  const collected = watchCollections()
  const explain = options.profile ? await profiled(play) : void play()
  const collectionMs = await collected()
  const { count, sumMs, overLimit, longest } = cluster.steps
  const ownCount = overLimit.filter(
    ({ ms, fromUs, toUs }) => ms - collectionMs(fromUs, toUs) > STEP_MS_MAX,
  ).length
  console.log(
    `${name}: ${count} steps, ${sumMs.toFixed(0)} ms in all, ${overLimit.length} longer than ${STEP_MS_MAX} ms, ${ownCount} without collections`,
  )
  for (const { mon, what, ms, fromUs, toUs } of longest)
    console.log(
      `  ${ms.toFixed(1).padStart(9)} ms  mon.${mon} ${what}${explain === undefined ? '' : `: ${explain(fromUs, toUs)}`}`,
    )
  const { ms, what } = expectDefined(longest[0], 'a step')
  rows.push([name, `${count}`, `${overLimit.length}`, `${ownCount}`, `${ms.toFixed(0)} ms`, what])
}

const NAMES = Object.keys({ ...DISASTERS, ...ROUTINES, ...OPERATIONS })
exitOnProblem(...(options.only?.split(',') ?? []).map((name) => onlyProblem(name, NAMES)))

await measure('a new cluster from a prepared map', () => cluster.create())
for (const group of [DISASTERS, ROUTINES, OPERATIONS]) {
  const chosen = Object.entries(group).filter(([name]) => options.only?.split(',').includes(name) !== false)
  if (group !== DISASTERS && chosen.length > 0) {
    // The stores grow by gigabytes, and near its limit of memory Node.js would do little but collect garbage.
    cluster = new Cluster()
    cluster.create()
  }
  for (const [name, play] of chosen) {
    if (name !== 'connect') cluster.connectAll()
    if (group !== DISASTERS) makeHealthy(cluster)
    await measure(name, () => play(cluster))
  }
}
console.log()
for (const line of aligned(rows)) console.log(line)
if (process.argv.length === 2) leaveFigures('steps', [rows])
