/** One monitor of a simulation: its process, its disk and its connections. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { type EntityAddrvec, sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { Options } from '#ceph/config/options.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import { type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { EventQueue, type EventQueueOptions, type UnstampedEvent, SLICE_MS } from '#daemon/event-queue.ts'
import { MonSender } from '#daemon/net/mon-sender.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { TimerName } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { initialMonitor, loadMonmap } from '#monitor/start.ts'
import { FSID } from '../service/context.ts'
import type { SimulatedClient } from './simulated-client.ts'
import type { SimulatedDisk } from './simulated-disk.ts'
import type { SimulatedMachine } from './simulated-machine.ts'
import { addrsOf } from './simulated-peer.ts'
import type { SimulationOptions } from './simulation-options.ts'

export interface SimulatedMon {
  readonly index: number
  readonly name: string
  /** What its messenger tells peers: addresses, features and rank. */
  addrs: EntityAddrvec
  features: bigint
  rank: number
  readonly machine: SimulatedMachine
  /** Options of its next start, beside those of all monitors. */
  options: Readonly<Record<string, string>>
  /** Where its machine is from its next start on, whatever the monmap says. */
  movedTo?: EntityAddrvec
  /** False makes it look like a ceph-mon or an earlier version from its next start on; see earlier-version.ts. */
  isCurrentVersion?: boolean
  up: boolean
  /** While its process is stopped: what to run when it resumes, in this order. */
  backlog: (() => void)[] | undefined
  /** Counts starts; callbacks scheduled in an earlier life do not run. */
  life: number
  state: MonitorState
  disk: SimulatedDisk
  /** The event queue of this life; undefined before the first start. */
  events: EventQueue | undefined
  writeMsMax: number
  sender: MonSender
  /** Started timers; each has its own object, which distinguishes it from a timer that it replaced. */
  timers: Map<TimerName, object>
  clients: Map<number, SimulatedClient>
  /** Index of a peer monitor → the connection with it. */
  peers: Map<number, number>
  exited: string | undefined
}

/** What the monitors of tools/sim have too. */
type Observed = Pick<SimulatedMon, 'up' | 'name' | 'state' | 'exited'>

/** A monitor before its first start. */
export const stoppedMon = (
  own: Pick<SimulatedMon, 'index' | 'name' | 'state' | 'disk' | 'writeMsMax' | 'machine'>,
): SimulatedMon => ({
  ...own,
  addrs: addrsOf(own.index),
  features: FEATURES_16,
  rank: -1,
  options: {},
  up: false,
  backlog: undefined,
  life: 0,
  events: undefined,
  sender: new MonSender(),
  timers: new Map(),
  clients: new Map(),
  peers: new Map(),
  exited: undefined,
})

/**
 * Ends everything inside the process. Its connections with other monitors are left to the caller: they also have a remote
 * end.
 */
export const endProcess = (mon: SimulatedMon): void => {
  mon.up = false
  mon.backlog = undefined
  mon.timers.clear()
  for (const client of mon.clients.values()) client.closed = 'the monitor died'
  mon.clients.clear()
}

/** Effects without a meaning for processes that have no sockets, files and operator. */
export const NOT_SIMULATED: ReadonlySet<MonitorEffect['_tag']> = new Set([
  'StartJob',
  'SetFormerAddrs',
  'ConnectToMgr',
  'Keepalive',
  'AuthReplyReady',
  'Admit',
  'AdminReply',
  'WriteClusterLog',
  'ClusterLogSent',
  'Maintain',
  'ReadAhead',
  'MeasureMessenger',
  'Trace',
] as const)

/** Starts or restarts a timer. The returned function tells, once, whether the timer is still due. */
export const startTimer = ({ timers, events }: SimulatedMon, timer: TimerName): (() => boolean) => {
  const own = {}
  events?.dropTimerEvent(timer)
  timers.set(timer, own)
  return () => timers.get(timer) === own && timers.delete(timer)
}

export const stopTimer = ({ timers, events }: SimulatedMon, timer: TimerName): void => {
  timers.delete(timer)
  events?.dropTimerEvent(timer)
}

/** Whether `members`, and no others, are in one quorum whose leader can write. */
export const isQuorumOf = (
  leader: Observed | undefined,
  members: readonly Observed[],
  now: number,
): boolean =>
  leader !== undefined &&
  leader.state.paxos.mode === 'leader.active' &&
  leader.state.quorum.ranks.length === members.length &&
  members.every((member) => isMember(member, leader, now))

/** What mkfs leaves: the first monmap, with the monitors from index `first` on. */
export const firstStore = (names: readonly string[], fields: Partial<MonMap> = {}, first = 0): StoreView => {
  const mons = names.map((name, i) => monInfo(name, addrsOf(first + i)))
  const monmap = monMapBytes({ ...initialMonMap(FSID, mons, UTIME_ZERO), ...fields })
  return StoreView.empty.apply(transactionOf([put('mkfs', 'monmap', monmap)]))
}

/** The state of a process that has just read `store`. */
export const monitorOf = (
  name: string,
  index: number,
  store: StoreView,
  settings: Pick<SimulationOptions, 'options' | 'hosts' | 'locations' | 'haveMoved' | 'followsMonmap'> & {
    readonly startedMs: number
    readonly awakeOriginMs?: number
    readonly movedTo?: EntityAddrvec | undefined
  },
): MonitorState => {
  const monmap = loadMonmap(store)
  assert.ok(E.isRight(monmap))
  const identity = { cluster: 'ceph', type: 'mon', id: name, host: 'h', pid: 1, home: '/' }
  const { options, errors } = Options.of(identity).withAll('override', Object.entries(settings.options ?? {}))
  assert.deepEqual(errors, [])
  const listed = monmap.right.mons.get(name)?.publicAddrs ?? addrsOf(index)
  const addrs = settings.movedTo ?? (settings.followsMonmap === true ? listed : addrsOf(index))
  const config = {
    name,
    fsid: monmap.right.fsid,
    addrs,
    movedFrom: settings.haveMoved === true && !sameAddrvec(listed, addrs) ? listed : undefined,
    hosts: (settings.hosts ?? []).map(addrsOf),
    location: settings.locations?.get(name),
    options,
    keyring: new Map(),
    metadata: new Map([['hostname', 'h']]),
    startedMs: settings.startedMs,
    awakeOriginMs: settings.awakeOriginMs ?? 0,
    trace: options.string('monclave_trace') !== '',
  }
  return initialMonitor(config, store, monmap.right)
}

/** The event queue of a process; `later` runs a callback after the read of the disk that an event waits for. */
export const eventsOf = (
  disk: SimulatedDisk,
  shell: Pick<EventQueueOptions, 'handle' | 'advance' | 'defer'>,
  later: (event: UnstampedEvent, run: () => void) => void,
): EventQueue => {
  let calls = 0
  return new EventQueue({
    ...shell,
    // Steps take no simulated time, so a slice ends after a number of steps, or of a job's yields.
    clockMs: () => (calls++ * SLICE_MS) / 500,
    onInternalError: (error) => {
      throw error
    },
    setBlockingReads: (wait) => {
      disk.wait = wait
    },
    load: (_miss, _bytes, done, event) => later(event, () => done(true)),
  })
}

/** Whether the monitor is this leader, or follows it and has a lease. */
const isMember = ({ up, name, state }: Observed, leader: Observed, now: number): boolean => {
  const { phase, quorum, paxos } = state
  const { epoch, ranks } = leader.state.quorum
  if (!ranks.includes(leader.state.monmap.ranks.indexOf(name))) return false
  const hasLease = phase === 'leader' || (phase === 'peon' && paxos.leaseExpireMs > now)
  return up && quorum.epoch === epoch && hasLease
}

export const describeMon = ({ name, up, state, exited }: Observed): string => {
  const { phase, election, paxos, quorum } = state
  const { mode, stored } = paxos
  return `mon.${name} ${up ? 'up' : (exited ?? 'down')} ${phase} e${election.epoch} [${quorum.ranks.join()}] ${mode} v${stored.lastCommitted}`
}
