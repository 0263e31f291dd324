/** The simulated cluster of `make bench ARGS="--rows steps"`, of the size that the command line asks for, and the times of its steps. */
import { parseArgs } from 'node:util'
import { expectDefined } from '#base/assert.ts'
import { printCryptoKey } from '#ceph/auth/crypto-key.ts'
import type { PgId } from '#ceph/codec/type/pg.ts'
import { type PgKey, pgKey } from '#ceph/codec/type/pg-key.ts'
import { releaseName, releaseOfName } from '#ceph/codec/type/release.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { type OsdMap, type UpmapItems } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { releaseInfoOf } from '#ceph/map/release.ts'
import type { Peer } from '#ceph/message/connection.ts'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import { threadCpuMs } from '#io/os/clock.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { OLDER_RELEASES_MAX } from '#service/osdmap/osd/release.ts'
import { NO_CREATING_PGS } from '#service/osdmap/pg/creating-pgs/creating-pgs.ts'
import { largeMap, osdPeer, withSmallPools } from '../harness/simulated/large-cluster.ts'
import { firstStore, type SimulatedMon } from '../harness/simulated/simulated-mon.ts'
import { adminPeer } from '../harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '../harness/simulated/simulated-quorum.ts'
import { lightKey } from '../light/light-cluster.ts'
import { MANAGER_SUBSCRIPTIONS } from '../light/manager-message.ts'
import { profileUs } from './step-profile.ts'

export const { values: options } = parseArgs({
  options: {
    osds: { type: 'string', default: '10000' },
    pgs: { type: 'string', default: '262144' },
    clients: { type: 'string', default: '5000' },
    upmaps: { type: 'string', default: '20000' },
    pools: { type: 'string', default: '200' },
    release: { type: 'string', default: 'tentacle' },
    only: { type: 'string' },
    profile: { type: 'boolean', default: false },
    top: { type: 'string', default: '3' },
  },
})
export const [OSDS, PGS, CLIENTS] = [options.osds, options.pgs, options.clients].map(Number) as [
  number,
  number,
  number,
]
export const RELEASE_NUMBER = expectDefined(releaseOfName(options.release), `a release '${options.release}'`)
/** Those of all daemons and clients. */
export const FEATURES = releaseInfoOf(RELEASE_NUMBER).connectionFeatures
/** Until silent OSDs are marked down, and then out; in place of 15 and 10 minutes. */
export const TIMEOUT_S = 120
export const FIRST_OSD = 1_000_000
export const FIRST_CLIENT = 2_000_000

/** What all daemons and clients subscribe to. */
const EVERYBODYS = ['config', 'mgrmap', 'monmap']

interface Step {
  readonly mon: string
  readonly what: string
  readonly ms: number
  readonly fromUs: number
  readonly toUs: number
}

/** The limit for a step. */
export const STEP_MS_MAX = 200

/** What is kept of the steps of a disaster. A list of all would add to the collection pauses that are measured. */
export class Steps {
  count = 0
  sumMs = 0
  readonly overLimit: Step[] = []
  /** Longest first. */
  longest: readonly Step[] = []

  add(ms: number, describeStep: () => Omit<Step, 'ms'>): void {
    this.count++
    this.sumMs += ms
    if (ms > STEP_MS_MAX) this.overLimit.push({ ...describeStep(), ms })
    const top = Number(options.top)
    if (ms <= (this.longest[top - 1]?.ms ?? 0)) return
    this.longest = [...this.longest, { ...describeStep(), ms }].sort((a, b) => b.ms - a.ms).slice(0, top)
  }
}

const describe = (event: UnstampedEvent): string => {
  switch (event._tag) {
    case 'MessageReceived':
      if (event.message._tag === 'MMonCommand') return event.message.cmd.join()
      return `message ${event.message._tag}${event.message._tag === 'MMonPaxos' ? ` op ${event.message.op}` : ''}`
    case 'Resume':
      return typeof event.runnable === 'number' ? 'job' : `queue ${event.runnable}`
    case 'TimerFired':
      return `timer ${event.timer}`
    default:
      return event._tag
  }
}

/** OSD → the groups among the first `count` of pool 1 for which it is responsible. */
export const primaryGroups = (map: OsdMap, count: number): ReadonlyMap<number, readonly PgId[]> => {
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

/** An entity in a keyring. */
export const keyOf = (entity: string, mon: string, osd: string): string =>
  `[${entity}]\nkey = ${printCryptoKey(lightKey(entity))}\ncaps mon = "${mon}"\ncaps osd = "${osd}"\n`

const keyring = (): Buffer =>
  Buffer.from(
    [
      ...Array.from({ length: OSDS }, (_, osd) => keyOf(`osd.${osd}`, 'allow profile osd', 'allow *')),
      ...Array.from({ length: CLIENTS }, (_, i) => keyOf(`client.c${i}`, 'profile rbd', 'profile rbd')),
    ].join(''),
  )

export class Cluster {
  readonly quorum: SimulatedQuorum
  steps = new Steps()
  private nextTid = 1n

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
      return threadCpuMs()
    }
    this.quorum.onStep = (mon, _before, event, ms) =>
      this.steps.add(ms, () => ({ mon: mon.name, what: describe(event), fromUs, toUs }))
  }

  create(): void {
    const map = balanced(withSmallPools(largeMap(OSDS, PGS), Number(options.pools)), Number(options.upmaps))
    const osds = map.osds.map((osd) => ({ ...osd, xinfo: { ...osd.xinfo, features: FEATURES } }))
    const mkfs = put('mkfs', 'osdmap', osdMapBytes({ ...map, osds }))
    const store = firstStore(['a', 'b', 'c']).apply(transactionOf([mkfs, put('mkfs', 'keyring', keyring())]))
    for (const mon of this.quorum.mons) this.quorum.start(mon.index, store)
    this.settle()
    for (const mon of this.quorum.mons) mon.state = withPoolsCreated(mon.state)
    this.quorum.ask(0, { prefix: 'osd unset', key: 'noup' })
    while (this.leader.state.monmap.minMonRelease < RELEASE_NUMBER) this.upgrade()
  }

  /** An upgraded cluster has more to do than a new one: from release 20 on, each of its keys has a line in a health check. */
  private upgrade(): void {
    const { quorum } = this
    const release = Math.min(this.leader.state.monmap.minMonRelease + OLDER_RELEASES_MAX, RELEASE_NUMBER)
    const to = { release: releaseName(release), yes_i_really_mean_it: true }
    quorum.ask(0, { prefix: 'mon set-min-release', ...to })
    quorum.until(() => quorum.mons.every(({ state }) => state.monmap.minMonRelease === release))
    this.settle()
    const { code, text } = quorum.ask(0, { prefix: 'osd require-osd-release', ...to })
    if (code !== 0) throw new Error(text)
  }

  get leader(): SimulatedMon {
    return expectDefined(this.quorum.leader(), 'a leader')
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

  /** Connects all daemons and clients that have no session. The first client subscribes like a manager. */
  connectAll(): void {
    this.connect(FIRST_OSD, OSDS, osdPeer, () => [...EVERYBODYS, 'osd_pg_creates'])
    this.connect(
      FIRST_CLIENT,
      CLIENTS,
      (i) => adminPeer(20_000 + i),
      (i) => (i === 0 ? [...EVERYBODYS, ...MANAGER_SUBSCRIPTIONS] : EVERYBODYS),
    )
  }

  private connect(
    first: number,
    count: number,
    peerOf: (i: number) => Peer,
    namesOf: (i: number) => readonly string[],
  ): void {
    for (let i = 0; i < count; i++) {
      const connection = first + i
      const mon = this.monOf(i)
      if (!mon.up || mon.state.sessions.has(connection)) continue
      this.quorum.happen(mon, {
        _tag: 'ConnectionReady',
        connection,
        peer: { ...peerOf(i), features: FEATURES },
      })
      const what = new Map(namesOf(i).map((name) => [name, { start: 0n, onetime: false }]))
      this.send(first, i, { _tag: 'MMonSubscribe', what, hostname: 'h' })
    }
  }

  send(first: number, i: number, message: Message): void {
    if (!this.monOf(i).up) return
    const raw = encodeMessage(message, { tid: this.nextTid++ })
    this.quorum.happen(this.monOf(i), { _tag: 'MessageReceived', connection: first + i, raw, message })
  }

  /** Every OSD sends a message, all within a few milliseconds. */
  osds(messageOf: (osd: number) => Message): void {
    for (let osd = 0; osd < OSDS; osd++) this.send(FIRST_OSD, osd, messageOf(osd))
  }

  clients(messageOf: (client: number) => Message): void {
    for (let i = 0; i < CLIENTS; i++) this.send(FIRST_CLIENT, i, messageOf(i))
  }

  closeClients(): void {
    for (let i = 0; i < CLIENTS; i++)
      this.quorum.happen(this.monOf(i), {
        _tag: 'ConnectionClosed',
        connection: FIRST_CLIENT + i,
        reason: 'left',
      })
  }

  private monOf(i: number): SimulatedMon {
    return this.quorum.mon(i % this.quorum.mons.length)
  }
}
