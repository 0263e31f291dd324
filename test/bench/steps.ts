/**
 * `make bench-steps`: plays disasters of a large cluster to a simulated quorum of three, and prints the longest steps of
 * each. While a monitor is in a step it answers nobody, and after a second of silence the others depose it.
 *
 *   npx tsx test/bench/steps.ts [--osds 10000] [--pgs 262144] [--clients 5000] [--upmaps 20000] [--only silent,boots] [--top 3] [--profile]
 */
import { parseArgs } from 'node:util'
import { known } from '../../src/base/assert.ts'
import type { PgId } from '../../src/codec/type/pg.ts'
import { type PgKey, pgKey } from '../../src/codec/type/pg-key.ts'
import { osdMapBytes } from '../../src/map/osd-map/codec.ts'
import { countInOsds, countUpOsds, type OsdMap, type UpmapItems } from '../../src/map/osd-map/osd-map.ts'
import { placementOf } from '../../src/map/osd-map/placement.ts'
import { encodeMessage, type Message } from '../../src/message/message.ts'
import { OSD_FAILURE } from '../../src/message/osd-failure.ts'
import { RELEASE } from '../../src/codec/type/release.ts'
import { monCommands } from '../../src/monitor/command/registry.ts'
import { put, transactionOf } from '../../src/store/transaction.ts'
import { NO_CREATING_PGS } from '../../src/service/osdmap/pg/creating-pgs/creating-pgs.ts'
import type { MonitorState } from '../../src/monitor/state.ts'
import type { Happening } from '../../src/node/event-queue.ts'
import type { Peer } from '../../src/net/contract.ts'
import { aligned } from '../aligned.ts'
import { FSID } from '../service/context.ts'
import {
  bootAt,
  classCommand,
  clientAddrsOf,
  largeMap,
  osdPeer,
  pgsOf,
  placeCommand,
} from '../monitor/large-cluster.ts'
import { firstStore, type SimulatedMon } from '../monitor/simulated-mon.ts'
import { adminPeer } from '../monitor/simulated-peer.ts'
import { SimulatedQuorum } from '../monitor/simulated-quorum.ts'
import { leaveFigures } from './figures.ts'
import { cpuMs, profiled, profileUs } from './step-profile.ts'

const { values: options } = parseArgs({
  options: {
    osds: { type: 'string', default: '10000' },
    pgs: { type: 'string', default: '262144' },
    clients: { type: 'string', default: '5000' },
    upmaps: { type: 'string', default: '20000' },
    only: { type: 'string' },
    profile: { type: 'boolean', default: false },
    top: { type: 'string', default: '3' },
  },
})
const [OSDS, PGS, CLIENTS] = [options.osds, options.pgs, options.clients].map(Number) as [
  number,
  number,
  number,
]
/** Until silent OSDs are marked down, and then out; in place of 15 and 10 minutes. */
const TIMEOUT_S = 120
const FIRST_OSD = 1_000_000
const FIRST_CLIENT = 2_000_000

interface Step {
  readonly mon: string
  readonly what: string
  readonly ms: number
  readonly fromUs: number
  readonly toUs: number
}

/** The limit for a step. */
const STEP_MS_MAX = 100

/** What is kept of the steps of a disaster. A list of all would add to the collection pauses that are measured. */
class Steps {
  count = 0
  sumMs = 0
  overLimit = 0
  /** Longest first. */
  longest: readonly Step[] = []

  add(ms: number, describeStep: () => Omit<Step, 'ms'>): void {
    this.count++
    this.sumMs += ms
    if (ms > STEP_MS_MAX) this.overLimit++
    const top = Number(options.top)
    if (ms <= (this.longest[top - 1]?.ms ?? 0)) return
    this.longest = [...this.longest, { ...describeStep(), ms }].sort((a, b) => b.ms - a.ms).slice(0, top)
  }
}

const describe = (happening: Happening): string => {
  switch (happening._tag) {
    case 'MessageReceived':
      if (happening.message._tag === 'MMonCommand') return happening.message.cmd.join()
      return `message ${happening.message._tag}${happening.message._tag === 'MMonPaxos' ? ` op ${happening.message.op}` : ''}`
    case 'TimerFired':
      return `timer ${happening.timer}`
    default:
      return happening._tag
  }
}

/** OSD → the groups among the first `count` of pool 1 for which it is responsible. */
const primaryGroups = (map: OsdMap, count: number): ReadonlyMap<number, readonly PgId[]> => {
  const groups = new Map<number, PgId[]>()
  for (let seed = 0; seed < count; seed++) {
    const { actingPrimary } = placementOf(map, pgKey({ pool: 1n, seed }))
    groups.set(actingPrimary, [...(groups.get(actingPrimary) ?? []), { pool: 1n, seed }])
  }
  return groups
}

/** The map as a balancer leaves it: many groups have one OSD replaced by its neighbour. */
const balanced = (map: OsdMap, count: number): OsdMap => {
  const pgUpmapItems = new Map<PgKey, UpmapItems>()
  for (let seed = 0; seed < count; seed++) {
    const pg = pgKey({ pool: 1n, seed })
    const [first] = placementOf(map, pg).up
    if (first !== undefined) pgUpmapItems.set(pg, [[first, first ^ 1]])
  }
  return { ...map, pgUpmapItems }
}

/** The state in which all placement groups of the first map exist; the next epoch makes it permanent. */
const withPoolsCreated = (state: MonitorState): MonitorState => {
  const { osdmap } = state.services
  const { epoch, pools } = osdmap.map
  const creatingPgs = { ...NO_CREATING_PGS, lastScanEpoch: epoch, createdPools: new Set(pools.keys()) }
  return { ...state, services: { ...state.services, osdmap: { ...osdmap, creatingPgs } } }
}

class Cluster {
  readonly quorum: SimulatedQuorum
  steps = new Steps()

  constructor() {
    this.quorum = new SimulatedQuorum({
      size: 3,
      seed: 7,
      // The stores are on simulated disks, as in production, but no read misses.
      missChance: Number.MIN_VALUE,
      writeMsMax: [4, 4, 4],
      options: { mon_osd_report_timeout: `${TIMEOUT_S}`, mon_osd_down_out_interval: `${TIMEOUT_S / 2}` },
    })
    let [fromUs, toUs] = [0, 0]
    this.quorum.meterMs = () => {
      ;[fromUs, toUs] = [toUs, profileUs()]
      return cpuMs()
    }
    this.quorum.onStep = (mon, _before, happening, ms) =>
      this.steps.add(ms, () => ({ mon: mon.name, what: describe(happening), fromUs, toUs }))
  }

  create(): void {
    const mkfs = put('mkfs', 'osdmap', osdMapBytes(balanced(largeMap(OSDS, PGS), Number(options.upmaps))))
    const store = firstStore(['a', 'b', 'c']).apply(transactionOf([mkfs]))
    for (const mon of this.quorum.mons) this.quorum.start(mon.index, store)
    this.settle()
    for (const mon of this.quorum.mons) mon.state = withPoolsCreated(mon.state)
    this.quorum.ask(0, { prefix: 'osd unset', key: 'noup' })
  }

  get leader(): SimulatedMon {
    return known(this.quorum.leader(), 'a leader')
  }

  get map() {
    return this.leader.state.services.osdmap.map
  }

  settle(): void {
    this.quorum.until(
      () => this.quorum.isQuorum(0, 1, 2) && this.leader.state.areServicesActive && this.map.epoch > 0,
    )
    this.quorum.wait(2000)
  }

  /** Connects all daemons and clients that have no session. */
  connectAll(): void {
    this.connect(FIRST_OSD, OSDS, osdPeer)
    this.connect(FIRST_CLIENT, CLIENTS, (i) => adminPeer(20_000 + i))
  }

  private connect(first: number, count: number, peerOf: (i: number) => Peer): void {
    for (let i = 0; i < count; i++) {
      const connection = first + i
      const mon = this.monOf(i)
      if (mon.up && !mon.state.sessions.has(connection))
        this.quorum.happen(mon, { _tag: 'ConnectionReady', connection, peer: peerOf(i) })
    }
  }

  send(first: number, i: number, message: Message): void {
    const raw = encodeMessage(message, { tid: 1n })
    this.quorum.happen(this.monOf(i), { _tag: 'MessageReceived', connection: first + i, raw, message })
  }

  /** Every OSD sends a message, all within a few milliseconds. */
  osds(messageOf: (osd: number) => Message): void {
    for (let osd = 0; osd < OSDS; osd++) this.send(FIRST_OSD, osd, messageOf(osd))
  }

  private monOf(i: number): SimulatedMon {
    return this.quorum.mon(i % this.quorum.mons.length)
  }
}

const command = (fields: Readonly<Record<string, unknown>>): Message => ({
  _tag: 'MMonCommand',
  version: 0n,
  fsid: FSID,
  cmd: [JSON.stringify(fields)],
  data: Buffer.alloc(0),
})

const subscribe = (what: string, start: bigint): Message => ({
  _tag: 'MMonSubscribe',
  what: new Map([[what, { start, onetime: false }]]),
  hostname: 'h',
})

const beacon = (cluster: Cluster) => {
  const { map } = cluster
  return (osd: number): Message => ({
    _tag: 'MOSDBeacon',
    version: BigInt(map.epoch),
    pgs: pgsOf(map, osd),
    minLastEpochClean: map.epoch,
    lastPurgedSnapsScrub: { sec: 0, nsec: 0 },
    reportIntervalSeconds: TIMEOUT_S / 3,
  })
}

const allDown = (cluster: Cluster): void => {
  cluster.quorum.ask(0, { prefix: 'osd down', ids: ['all'] })
  cluster.quorum.until(() => countUpOsds(cluster.map) === 0)
  cluster.quorum.wait(5000)
}

/** As many fields as an OSD with BlueStore reports. */
const USUAL_FIELDS = Array.from({ length: 56 }, (_, i) => [`bluestore_field_${i}`, `value ${i}`] as const)
const metadataOf = (osd: number): ReadonlyMap<string, string> =>
  new Map([...USUAL_FIELDS, ['hostname', `host${osd >> 3}`]])

const bootAll = (cluster: Cluster): void => {
  for (const fields of [classCommand, placeCommand]) cluster.osds((osd) => command(fields(osd)))
  cluster.osds((osd) => ({ ...bootAt(cluster.map.epoch, osd), metadata: metadataOf(osd) }))
  cluster.quorum.until(() => countUpOsds(cluster.map) === OSDS, 120_000, 'all OSDs are up')
  cluster.quorum.wait(5000)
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
  commands: (cluster) => {
    for (const { signature, perms } of monCommands(RELEASE.pacific)) {
      const [prefix = '', ...args] = signature.split(' name=')
      if (perms.includes('w') || !args.every((arg) => arg.includes('req=false'))) continue
      for (const format of ['plain', 'json-pretty'])
        cluster.send(FIRST_CLIENT, 0, command({ prefix, format }))
      cluster.quorum.wait(500)
    }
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
}

const cluster = new Cluster()
const rows = [['disaster', 'steps', `over ${STEP_MS_MAX} ms`, 'longest', 'its event']]

const measure = async (name: string, play: () => void): Promise<void> => {
  cluster.steps = new Steps()
  const explain = options.profile ? await profiled(play) : void play()
  const { count, sumMs, overLimit, longest } = cluster.steps
  console.log(
    `${name}: ${count} steps, ${sumMs.toFixed(0)} ms in all, ${overLimit} longer than ${STEP_MS_MAX} ms`,
  )
  for (const { mon, what, ms, fromUs, toUs } of longest)
    console.log(
      `  ${ms.toFixed(1).padStart(9)} ms  mon.${mon} ${what}${explain === undefined ? '' : `: ${explain(fromUs, toUs)}`}`,
    )
  const { ms, what } = known(longest[0], 'a step')
  rows.push([name, `${count}`, `${overLimit}`, `${ms.toFixed(0)} ms`, what])
}

await measure('a new cluster from a prepared map', () => cluster.create())
for (const [name, play] of Object.entries(DISASTERS)) {
  if (options.only?.split(',').includes(name) === false) continue
  if (name !== 'connect') cluster.connectAll()
  await measure(name, () => play(cluster))
}
console.log()
for (const line of aligned(rows)) console.log(line)
if (process.argv.length === 2) leaveFigures('steps', [rows])
