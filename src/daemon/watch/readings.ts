/** The metrics that are read from the monitor at each scrape, one `Reading` per metric. */
import type { ReadCounts } from '#io/rocksdb/kv.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { incompleteStoresOf } from '#monitor/commit/sync/incomplete.ts'
import { optionsOf } from '#monitor/core/context.ts'
import { ownRelease } from '#monitor/core/release.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { instantOf } from '#monitor/core/steady-clock.ts'
import { isAway } from '#monitor/detection/peer/access.ts'
import { faultsOf } from '#monitor/detection/peer/faults.ts'
import type { CounterPath } from '#monitor/operator/tell/counter-table.ts'
import { describeSlowDisks } from '#service/health/slow-disk.ts'
import { countKeptOsdmaps, TRIM_BLOCKER_KINDS, explainUntrimmedMaps } from '#service/osdmap/untrimmed.ts'
import type { History } from './history.ts'
import type { Traffic } from './traffic.ts'
import { sessionCounts, type Clocks } from './view.ts'

/** The data that a reading may use. */
export interface ReadingInput {
  readonly state: MonitorState
  readonly clocks: Clocks
  readonly history: History
  readonly traffic: readonly Traffic[]
  readonly storeReads: ReadCounts
  readonly droppedLines: () => number
}

type Labels = Readonly<Record<string, string>>
type Value = readonly [value: number, labels?: Labels]

export interface Reading {
  /** The metric's name without the prefix `monclave_`. */
  readonly name: string
  readonly help: string
  readonly kind: 'gauge' | 'counter'
  readonly labels?: readonly string[]
  /** Returns the current values; empty when they are unknown. */
  readonly read: (input: ReadingInput) => readonly Value[]
}

const PHASES = ['probing', 'synchronizing', 'electing', 'leader', 'peon'] as const

const readCounters = (
  { state }: ReadingInput,
  label: string,
  paths: Readonly<Record<string, CounterPath>>,
): readonly Value[] =>
  Object.entries(paths).map(([value, path]) => [state.counters[path] ?? 0, { [label]: value }])

const sessionEvents = (input: ReadingInput): readonly Value[] =>
  readCounters(input, 'event', {
    opened: 'mon.session_add',
    closed: 'mon.session_rm',
    trimmed: 'mon.session_trim',
  })

const leaseMs = ({ state: { lease, paxos }, clocks }: ReadingInput): number =>
  lease.rule === 'strict' ? lease.readUntilMs - clocks.bootMs : paxos.leaseExpireMs - clocks.now

const QUORUM: readonly Reading[] = [
  {
    name: 'info',
    help: 'Always 1; `version` is that of Ceph',
    kind: 'gauge',
    labels: ['mon', 'fsid', 'version', 'monclave_version'],
    read: ({ state }) => {
      const { name, fsid } = state.config
      const { version } = ownRelease(state)
      return [[1, { mon: name, fsid, version, monclave_version: MONCLAVE_VERSION }]]
    },
  },
  {
    name: 'role',
    help: '1 for the current role of the monitor, 0 for the others',
    kind: 'gauge',
    labels: ['role'],
    read: ({ state }) => PHASES.map((role) => [state.phase === role ? 1 : 0, { role }]),
  },
  {
    name: 'monitors',
    help: 'Number of monitors in the monmap',
    kind: 'gauge',
    read: ({ state }) => [[state.monmap.ranks.length]],
  },
  {
    name: 'quorum_monitors',
    help: 'Number of monitors in the quorum; 0 without a quorum',
    kind: 'gauge',
    read: ({ state }) => [[state.quorum.ranks.length]],
  },
  {
    name: 'election_epoch',
    help: 'Election epoch; odd during an election',
    kind: 'gauge',
    read: ({ state }) => [[state.election.epoch]],
  },
  {
    name: 'elections_total',
    help: 'Elections that this monitor has joined, called, won and lost',
    kind: 'counter',
    labels: ['event'],
    read: (input) =>
      readCounters(input, 'event', {
        joined: 'mon.num_elections',
        called: 'mon.election_call',
        won: 'mon.election_win',
        lost: 'mon.election_lose',
      }),
  },
  {
    name: 'lease_remaining_seconds',
    help: 'Remaining time in which this monitor may serve reads; usually 0 while there are no reads',
    kind: 'gauge',
    read: (input) => [[Math.max(0, leaseMs(input)) / 1000]],
  },
  {
    name: 'disk_slow',
    help: '1 for a monitor whose disk hangs or keeps stalling; on the leader, also if it delays commits',
    kind: 'gauge',
    labels: ['mon'],
    read: ({ state }) => {
      const slow = describeSlowDisks(faultsOf(state))
      return state.monmap.ranks.map((mon) => [slow.has(mon) ? 1 : 0, { mon }])
    },
  },
  {
    name: 'slow_pace',
    help: '1 for the kind of load that delays failover now',
    kind: 'gauge',
    labels: ['cause'],
    read: ({ state: { peers, monmap } }) =>
      ['lag', 'overload', 'starvation'].map((cause) => [
        peers.pace.cause === cause && monmap.ranks.length > 1 ? 1 : 0,
        { cause },
      ]),
  },
  {
    name: 'follower_lag_seconds',
    help: 'For a running monitor that has no complete store: the time since it left the quorum, or started',
    kind: 'gauge',
    labels: ['mon'],
    read: ({ state, clocks }) =>
      incompleteStoresOf(state, instantOf(state.config, clocks).steadyMs).map(({ name, lagMs }) => [
        lagMs / 1000,
        { mon: name },
      ]),
  },
  {
    name: 'commit_delay_seconds',
    help: 'On the leader: how much later than a majority a member has accepted the last commit',
    kind: 'gauge',
    labels: ['mon'],
    read: ({ state: { monmap, peers } }) =>
      [...peers.commits.members].map(([rank, { addedMs }]) => [
        addedMs / 1000,
        { mon: monmap.ranks[rank] ?? '' },
      ]),
  },
  {
    name: 'link_fault',
    help: '1 for a running monitor that keeps stalling, or whose link to this one does or is down; on the leader, also if its link or process delays commits',
    kind: 'gauge',
    labels: ['mon'],
    read: ({ state }) => {
      const { name: self } = state.config
      const { downLinks, stalls, late } = faultsOf(state)
      const faulty = [
        ...downLinks.filter(({ from }) => from === self).map(({ to }) => to),
        ...stalls
          .filter(({ cause, isRepeated }) => cause !== 'disk' && isRepeated)
          .flatMap(({ name, peer = self }) => (peer === self ? name : name === self ? peer : [])),
        ...late.filter(({ cause }) => cause !== 'disk').map(({ name }) => name),
      ]
      return state.monmap.ranks.map((mon) => [faulty.includes(mon) ? 1 : 0, { mon }])
    },
  },
  {
    name: 'peer_away',
    help: '1 for a monitor that refuses connections or is silent',
    kind: 'gauge',
    labels: ['mon'],
    read: ({ state: { monmap, config, peers } }) =>
      monmap.ranks.filter((mon) => mon !== config.name).map((mon) => [isAway(peers, mon) ? 1 : 0, { mon }]),
  },
]

const PAXOS: readonly Reading[] = [
  {
    name: 'paxos_committed_version',
    help: 'The last version that Paxos has committed, as far as this monitor knows',
    kind: 'gauge',
    read: ({ state }) => [[Number(state.paxos.stored.lastCommitted)]],
  },
  {
    name: 'paxos_commits_total',
    help: 'Values that this monitor has seen committed',
    kind: 'counter',
    read: ({ state }) => [[state.counters['paxos.commit'] ?? 0]],
  },
  {
    name: 'paxos_timeouts_total',
    help: 'Paxos timeouts by type: collect, accept, lease, lease_ack',
    kind: 'counter',
    labels: ['awaited'],
    read: (input) =>
      readCounters(input, 'awaited', {
        collect: 'paxos.collect_timeout',
        accept: 'paxos.accept_timeout',
        lease: 'paxos.lease_timeout',
        lease_ack: 'paxos.lease_ack_timeout',
      }),
  },
  {
    name: 'proposals_abandoned_total',
    help: 'Proposals in progress when the quorum ended',
    kind: 'counter',
    read: ({ history }) => [[history.abandonedCount]],
  },
  {
    name: 'requests_waiting',
    help: 'Requests that wait for a quorum, a lease, a proposal or the leader',
    kind: 'gauge',
    read: ({ state }) => [[state.waiters.size + state.routed.size]],
  },
]

const NETWORK: readonly Reading[] = [
  {
    name: 'sessions',
    help: 'Open sessions by the type of the peer',
    kind: 'gauge',
    labels: ['type'],
    read: ({ state }) => [...sessionCounts(state)].map(([type, count]) => [count, { type }]),
  },
  {
    name: 'session_events_total',
    help: 'Session events: opened, closed, and trimmed (closed by this monitor)',
    kind: 'counter',
    labels: ['event'],
    read: sessionEvents,
  },
  {
    name: 'messages_total',
    help: 'Messages by Ceph message type',
    kind: 'counter',
    labels: ['direction', 'type'],
    read: ({ traffic }) => traffic.map(({ direction, type, count }) => [count, { direction, type }]),
  },
  {
    name: 'message_bytes_total',
    help: 'Message bytes, excluding framing and encryption overhead, by Ceph message type',
    kind: 'counter',
    labels: ['direction', 'type'],
    read: ({ traffic }) => traffic.map(({ direction, type, bytes }) => [bytes, { direction, type }]),
  },
  {
    name: 'refused_logins_total',
    help: 'Logins, and requests for keys, that were refused, by reason; MethodNotAllowed is a normal step in negotiating the method',
    kind: 'counter',
    labels: ['reason'],
    read: ({ history }) => [...history.refusals].map(([reason, count]) => [count, { reason }]),
  },
]

const diskReading = (
  read: (disk: NonNullable<MonitorState['disk']>) => number,
): ((input: ReadingInput) => readonly Value[]) => {
  return ({ state: { disk } }) => (disk === undefined ? [] : [[read(disk)]])
}

const PROCESS: readonly Reading[] = [
  {
    name: 'store_bytes',
    help: "Size of the store's files",
    kind: 'gauge',
    read: diskReading(({ storeBytes }) => storeBytes),
  },
  {
    name: 'store_reads_total',
    help: 'Values read from the store: from memory, or from disk',
    kind: 'counter',
    labels: ['from'],
    read: ({ storeReads: { memory, disk } }) => [
      [memory, { from: 'memory' }],
      [disk, { from: 'disk' }],
    ],
  },
  {
    name: 'log_dropped_lines_total',
    help: 'Log and trace lines that were dropped because their output was blocked or failed',
    kind: 'counter',
    read: ({ droppedLines }) => [[droppedLines()]],
  },
  {
    name: 'disk_bytes',
    help: 'Size of the file system with the data directory',
    kind: 'gauge',
    read: diskReading(({ totalBytes }) => totalBytes),
  },
  {
    name: 'disk_available_bytes',
    help: 'Free space on the file system with the data directory',
    kind: 'gauge',
    read: diskReading(({ availableBytes }) => availableBytes),
  },
  {
    name: 'backup_timestamp_seconds',
    help: 'When the newest backup of this monitor was created; absent if it has none',
    kind: 'gauge',
    read: ({ state: { backup } }) => (backup.newestMs === undefined ? [] : [[backup.newestMs / 1000]]),
  },
  {
    name: 'store_writes_pending',
    help: 'Writes in progress',
    kind: 'gauge',
    read: ({ state }) => [[state.writes.length]],
  },
  {
    name: 'memory_bytes',
    help: 'Memory of the process: resident, used JavaScript heap, buffers outside of the heap',
    kind: 'gauge',
    labels: ['kind'],
    read: () => {
      const { rss, heapUsed, external } = process.memoryUsage()
      return [
        [rss, { kind: 'resident' }],
        [heapUsed, { kind: 'heap' }],
        [external, { kind: 'external' }],
      ]
    },
  },
  {
    name: 'cpu_seconds_total',
    help: 'CPU time of the process',
    kind: 'counter',
    read: () => {
      const { user, system } = process.cpuUsage()
      return [[(user + system) / 1e6]]
    },
  },
  {
    name: 'start_time_seconds',
    help: 'Start time of the process, in seconds since 1970',
    kind: 'gauge',
    read: ({ state }) => [[state.config.startedMs / 1000]],
  },
]

const TRIMMING: readonly Reading[] = [
  {
    name: 'osdmaps_kept',
    help: 'Number of osdmap epochs in the store',
    kind: 'gauge',
    read: ({ state }) => [[countKeptOsdmaps(state.services.osdmap)]],
  },
  {
    name: 'osdmap_trim_held',
    help: 'On the leader: 1 for each cause that keeps old osdmaps in the store; `ceph health detail` names the OSDs and pools',
    kind: 'gauge',
    labels: ['cause'],
    read: ({ state }) => {
      if (state.pendings === undefined) return []
      const blockers = explainUntrimmedMaps(
        { options: optionsOf(state), services: state.services },
        state.pendings.osdmap.leaderState,
      )
      return TRIM_BLOCKER_KINDS.map((cause) => [Number((blockers[cause]?.length ?? 0) > 0), { cause }])
    },
  },
]

export const READINGS: readonly Reading[] = [...TRIMMING, ...QUORUM, ...PAXOS, ...NETWORK, ...PROCESS]
