/**
 * A snapshot is the monitor's state between two steps; a recording file that begins in the middle of a run starts with one. It includes
 * only the writes that are not on disk yet, not the store: values that later steps read are recorded with those steps.
 */
import * as E from 'fp-ts/lib/Either.js'
import { Memo } from '#base/memo.ts'
import { wireBytes } from '#base/text.ts'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { Writer } from '#ceph/codec/writer.ts'
import { putU64, type Transaction, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { NO_SEND_QUEUES, NOTHING_UNSENT } from '#monitor/client/session/subscribers.ts'
import { NO_SYNC } from '#monitor/commit/sync/state.ts'
import { releaseOf } from '#monitor/core/context.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { NO_PEERS, type PeerState } from '#monitor/detection/peer/state.ts'
import { NO_LEASES } from '#monitor/lease/state.ts'
import { NO_BACKUPS } from '#monitor/operator/backup/state.ts'
import { INITIAL_ADMISSION } from '#monitor/quorum/admission/state.ts'
import { NO_TIMECHECK } from '#monitor/quorum/clock/timecheck-state.ts'
import { NO_PINGS } from '#monitor/quorum/state.ts'
import { initialMonitor } from '#monitor/start.ts'
import { newOsdLeaderState } from '#service/osdmap/leader-state.ts'
import { INITIAL_SERVICES } from '#service/registry.ts'
import { withWatches } from './older-beacons.ts'
import { CURRENT_NAMES, type Rename } from './older-names.ts'
import { packReplies, type PackedReplies, packLog, type Chunks, unpackReplies, unpackLog } from './packed.ts'
import type { RecordedDisk } from './recorded-disk.ts'
import { redactKeyTexts } from './redact.ts'
import { PLACEHOLDER } from './redact-option.ts'
import { type KindBuilder, readValue, ValueWriter } from './value.ts'

/** A chunk takes about a millisecond to encode. */
const CHUNK_BYTES = 32 << 10

/** The state as it is recorded. The command table is omitted if it is the table of the monitor's own release. */
type RecordedState = Omit<MonitorState, 'store' | 'leaderCommands' | 'replies' | 'logQueue'> &
  Partial<Pick<MonitorState, 'leaderCommands'>>

interface Snapshot {
  /** Older recordings have `replies` instead of `packedReplies`, and `logQueue` instead of `packedLog`. */
  readonly state: RecordedState & { readonly packedReplies?: PackedReplies; readonly packedLog?: Chunks }
  readonly unflushed: readonly Transaction[]
}

/** Whether no job is running, so that a snapshot can be taken. A job is a generator, which cannot be recorded. */
export const isBetweenJobs = ({ jobs, encodingJob }: MonitorState): boolean =>
  jobs.size === 0 && encodingJob === undefined

/**
 * Encodes a snapshot in chunks. The state is immutable, so the monitor may handle other events in between. Grammar: u32 release, value of a
 * Snapshot.
 */
export const encodeSnapshot = (
  fullState: MonitorState,
  unflushed: readonly Transaction[],
): Generator<Buffer> => {
  Memo.clear('inputs')
  const { store: _store, leaderCommands, replies, logQueue, ...rest } = fullState
  const release = releaseOf(fullState)
  const state = leaderCommands === monCommands(release) ? rest : { ...rest, leaderCommands }
  return snapshotChunks(release, { state, unflushed }, { replies, logQueue })
}

function* snapshotChunks(
  release: number,
  { state, unflushed }: Snapshot,
  { replies, logQueue }: Pick<MonitorState, 'replies' | 'logQueue'>,
): Generator<Buffer> {
  const packedReplies = yield* packReplies(replies)
  const packedLog = yield* packLog(logQueue)
  const writer = new ValueWriter({ state: { ...state, packedReplies, packedLog }, unflushed })
  let w = new Writer(CHUNK_BYTES)
  w.u32(release)
  for (let isDone = false; !isDone; w = new Writer(CHUNK_BYTES)) {
    isDone = writer.write(w, CHUNK_BYTES)
    const chunk = w.done()
    redactKeyTexts(chunk)
    yield chunk
  }
}

const readSnapshot = (
  bytes: Buffer,
  rename: Rename,
  make?: KindBuilder,
): E.Either<string, readonly [release: number, Snapshot]> => {
  const r = new Reader(bytes)
  const release = r.u32()
  // Build the release's command table, because commands can be looked up by signature only in a table that exists.
  monCommands(release)
  return E.flatMap(
    // The cast is safe unless the state's type has changed since the recording, in which case the replay differs or fails.
    E.tryCatch(() => readValue(r, rename, make) as Snapshot, String),
    (snapshot) => E.mapLeft(describeDecodeError)(r.doneWhole([release, snapshot] as const)),
  )
}

/** Up to 0.5.0, links, reports and commits had other fields, so their measurements begin again. The earliest recordings have no detector. */
const migratePeers = (peers: Partial<PeerState> = {}): PeerState => {
  const merged = { ...NO_PEERS, ...peers }
  if (peers.disk?.stalls !== undefined) return merged
  const { links, report, mode, commits, load, disk } = NO_PEERS
  return {
    ...merged,
    links,
    report,
    mode,
    commits,
    load: { ...load, ...merged.load },
    disk: { ...disk, ...merged.disk },
  }
}

const migratePendings = (pendings: MonitorState['pendings']): MonitorState['pendings'] =>
  pendings && {
    ...withWatches(pendings),
    osdmap: { ...pendings.osdmap, leaderState: { ...newOsdLeaderState(0), ...pendings.osdmap.leaderState } },
  }

const TRIMMED_SERVICES = ['mdsmap', 'mgr', 'mgrstat', 'nvmeofgw'] as const

/** Restores a monitor's state from a snapshot. Parts that the recording's release did not have get their initial values. */
export const restoreState = (
  bytes: Buffer,
  disk: RecordedDisk,
  rename = CURRENT_NAMES,
): E.Either<string, MonitorState> =>
  E.flatMap(readSnapshot(bytes, rename), ([release, snapshot]) => {
    const { packedReplies, packedLog, ...state } = snapshot.state
    // Older recordings lack the read that finds a trim after a store sync.
    const services = { ...INITIAL_SERVICES, ...state.services }
    for (const name of TRIMMED_SERVICES)
      disk.write(transactionOf([putU64(name, 'first_committed', services[name].firstCommitted)]))
    return E.tryCatch(
      () => ({
        ...initialMonitor(state.config, StoreView.empty, state.monmap),
        leaderCommands: monCommands(release),
        ...state,
        services: { ...services, auth: { ...INITIAL_SERVICES.auth, ...services.auth } },
        pendings: migratePendings(state.pendings),
        admission: { ...INITIAL_ADMISSION, ...state.admission },
        subscribersToUpdate: { ...NOTHING_UNSENT, ...state.subscribersToUpdate },
        sendQueues: { ...NO_SEND_QUEUES, ...state.sendQueues },
        isFirstOfTerm: state.extraOps.some(({ key }) => key === 'last_metadata'),
        proposal: state.proposal && { ...{ sinceMs: 0 }, ...state.proposal },
        sync: { ...NO_SYNC, ...state.sync },
        backup: { ...NO_BACKUPS, ...state.backup },
        timecheck: { ...NO_TIMECHECK, ...state.timecheck },
        peers: migratePeers(state.peers),
        lease: { ...NO_LEASES, ...state.lease },
        pings: { ...NO_PINGS, ...state.pings },
        ...(packedReplies && { replies: unpackReplies(packedReplies) }),
        ...(packedLog && { logQueue: unpackLog(packedLog) }),
        store: snapshot.unflushed.reduce(
          (view, transaction) => view.apply(transaction),
          StoreView.over(disk),
        ),
      }),
      String,
    )
  })

/** The first field in which `state` differs from a snapshot, such as `paxos.stored.lastPn`. Options are not compared. */
export const firstDifference = (
  state: MonitorState,
  recorded: Buffer,
  rename = CURRENT_NAMES,
): string | undefined => {
  const partsOf = (bytes: Buffer, names: Rename) =>
    E.getOrElseW(() => undefined)(readSnapshot(bytes, names, (_name, parts) => parts))
  const ours = partsOf(Buffer.concat([...encodeSnapshot(state, [])]), CURRENT_NAMES)
  const theirs = partsOf(recorded, rename)
  if (ours === undefined || theirs === undefined) return 'the encoding'
  // The reply cache of an older recording is not compared, because its entries did not expire.
  const ignoredFields = {
    config: 0,
    ...(theirs[1].state.packedReplies?.ticks === undefined && { packedReplies: 0 }),
  }
  const seen = new Map<object, unknown>()
  const pairs: (readonly [path: string, unknown, unknown])[] = [
    ['', { ...ours[1].state, ...ignoredFields }, { ...theirs[1].state, ...ignoredFields }],
  ]
  for (let pair = pairs.pop(); pair !== undefined; pair = pairs.pop()) {
    const [path, a, b] = pair
    if (Object.is(a, b) || isRedactionOf(a, b)) continue
    if (!isObject(a) || !isObject(b) || a['length'] !== b['length']) return path.slice(1)
    if (seen.get(a) === b) continue
    seen.set(a, b)
    if (Buffer.isBuffer(a)) return path.slice(1)
    // Skip a field that only one side has: it is from another version of the code.
    for (const name of Object.keys(a)) if (name in b) pairs.push([`${path}.${name}`, a[name], b[name]])
  }
  return undefined
}

/** Whether `ours` differs from `theirs` only by placeholders. Older recordings have the values of all options. */
const isRedactionOf = (ours: unknown, theirs: unknown): boolean => {
  const [a, b] = [ours, theirs].map((one) => (typeof one === 'string' ? wireBytes(one) : one))
  return (
    Buffer.isBuffer(a) &&
    Buffer.isBuffer(b) &&
    a.length === b.length &&
    (a.equals(b) || a.every((byte, i) => byte === b[i] || byte === PLACEHOLDER.charCodeAt(0)))
  )
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null
