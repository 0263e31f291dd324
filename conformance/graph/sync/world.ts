/**
 * Implements spec/MonSync.tla with two production monitors: a provides, and b probes and syncs. Their messages take the
 * production dispatch. This file supplies the provider's commits, the disk and the faults.
 */
import { expectDefined, invariant } from '#base/assert.ts'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { type MMonProbe, PROBE_OP } from '#ceph/message/mon-probe.ts'
import { type MMonSync, SYNC_OP } from '#ceph/message/mon-sync.ts'
import {
  decodeTransaction,
  erase,
  type Op,
  put,
  putU64,
  transactionBytes,
  transactionOf,
} from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { loadPaxos, PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { resetRequester, syncStart } from '#monitor/commit/sync/requester.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { firstStore, monitorOf } from '#tools/harness/simulated/simulated-mon.ts'
import { addrsOf, monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { type Act, arrival, happens, runHandler, type Sent, STAMP } from '../handlers.ts'
import type { SyncModel } from './graph.ts'
import { isSound, NONE, opsOf, PROMISES, upTo, type Value } from './store.ts'

const [PROVIDER, REQUESTER] = [0, 1]
const QUORUM = [PROVIDER, 2]
const CONNECTION = 1

export type Reply = MMonProbe | MMonSync

export interface SyncWorld {
  readonly model: SyncModel
  readonly log: readonly Value[]
  readonly offered: Value
  readonly provider: MonitorState
  readonly replies: readonly Reply[]
  /** The specification's number for each cookie. */
  readonly cookies: ReadonlyMap<bigint, number>
  readonly requester: MonitorState
  /** The requester's last synced store, and all later ones. */
  readonly unsynced: readonly StoreView[]
  readonly faults: number
}

type Move = readonly [{ readonly action: string }, SyncWorld]

const startMonitor = (model: SyncModel, rank: number, store: StoreView) => {
  const options = { mon_sync_max_payload_keys: `${model.ChunkSize}`, paxos_max_join_drift: '0' }
  const state = monitorOf('ab'.charAt(rank), rank, store, { options, startedMs: STAMP.now })
  const limits = model.InSteps ? { ...MONITOR_LIMITS, shareBytesMax: 0 } : MONITOR_LIMITS
  const ready = { _tag: 'ConnectionReady', connection: CONNECTION, peer: monPeer(1 - rank) } as const
  return runHandler({ ...state, config: { ...state.config, limits } }, happens(ready)).state
}

const isReply = (message: Sent['message']): message is Reply =>
  message._tag === 'MMonSync' || (message._tag === 'MMonProbe' && message.op === PROBE_OP.REPLY)

const deliverRequest = (world: SyncWorld, request: Sent): SyncWorld => {
  const { provider, replies, cookies } = world
  // A leader's store is ahead of Paxos while it commits, so a sync must not read the versions from Paxos.
  const paxos = loadPaxos(request.message._tag === 'MMonSync' ? StoreView.empty : provider.store)
  const { state, sent } = runHandler({ ...provider, paxos }, happens(arrival(CONNECTION, request)))
  const reply = expectDefined(sent.map(({ message }) => message).find(isReply), 'a reply of the provider')
  const next = { ...world, provider: state, replies: [...replies, reply] }
  if (reply._tag === 'MMonProbe' || reply.op !== SYNC_OP.COOKIE) return next
  invariant(!cookies.has(reply.cookie), 'the provider repeats a cookie')
  const used = [
    ...provider.sync.providers.keys(),
    ...replies.flatMap((m) => ('cookie' in m ? [m.cookie] : [])),
  ]
  const name = upTo(used.length + 1).find((free) => used.every((cookie) => cookies.get(cookie) !== free))
  return { ...next, cookies: new Map(cookies).set(reply.cookie, expectDefined(name, 'a free number')) }
}

/** Runs a handler of the requester. Its writes complete at once, except for the one after which it applies further values. */
const onRequester = (world: SyncWorld, act: Act): SyncWorld => {
  const { state, effects } = runHandler(world.requester, act)
  let { unsynced } = world
  let { store } = world.requester
  for (const { transaction, durable } of effects.filter((effect) => effect._tag === 'Write')) {
    store = store.apply(transaction)
    invariant(
      isSound(store, world.log, world.model),
      'a write leaves a store that is neither whole nor marked',
    )
    unsynced = durable ? [store] : [...unsynced, store]
  }
  const writes = state.writes.filter(({ then }) => then?.machine === 'sync').slice(-1)
  // A monitor that is current calls an election. Here that fails at once.
  const phase = state.phase === 'electing' ? 'probing' : state.phase
  const requester = { ...state, writes, phase, election: world.requester.election }
  return effects
    .flatMap((effect) =>
      effect._tag === 'SendToMon' && sameAddrvec(effect.addrs, addrsOf(PROVIDER)) ? [effect] : [],
    )
    .filter(({ message }) => message._tag === 'MMonSync' || message._tag === 'MMonProbe')
    .reduce(deliverRequest, { ...world, requester, unsynced })
}

/** The values of the model have no monmap, so each start finds that of `--mkfs`. */
const MONMAP_OPS = [...firstStore(['a', 'b', 'c']).after(undefined)].map((entry) => put(...entry))

const restart = (world: SyncWorld, found: StoreView): SyncWorld => {
  const store = found.apply(transactionOf(MONMAP_OPS))
  const requester = startMonitor(world.model, REQUESTER, store)
  return onRequester({ ...world, requester, replies: [], unsynced: [store] }, happens({ _tag: 'Started' }))
}

const onQuorum = (world: SyncWorld, ...ops: readonly Op[]): SyncWorld => ({
  ...world,
  provider: { ...world.provider, store: world.provider.store.apply(transactionOf(ops)) },
})

const offer = (world: SyncWorld, offered: Value): SyncWorld => {
  const version = world.log.length + 1
  const value = transactionBytes(transactionOf(opsOf(offered, version)))
  return onQuorum({ ...world, offered }, put(PAXOS_PREFIX, `${version}`, value))
}

const commit = (world: SyncWorld, value: Value): SyncWorld => {
  const log = [...world.log, value]
  const last = putU64(PAXOS_PREFIX, 'last_committed', BigInt(log.length))
  return onQuorum({ ...offer(world, value), log, offered: NONE }, ...opsOf(value, log.length), last)
}

export const firstOf = ({ provider }: SyncWorld): number =>
  Number(provider.store.u64(PAXOS_PREFIX, 'first_committed'))

export const initialSyncWorld = (model: SyncModel): SyncWorld => {
  const storeWith = (promise: bigint): StoreView =>
    StoreView.empty.apply(transactionOf([...MONMAP_OPS, putU64(PAXOS_PREFIX, 'accepted_pn', promise)]))
  const started = runHandler(
    startMonitor(model, PROVIDER, storeWith(PROMISES["provider's"])),
    happens({ _tag: 'Started' }),
  ).state
  const provider = {
    ...started,
    phase: 'peon',
    quorum: { ...started.quorum, ranks: QUORUM, leader: 2 },
  } as const
  const empty = { model, log: [], offered: NONE, replies: [], cookies: new Map(), unsynced: [], faults: 0 }
  const world = commit({ ...empty, provider, requester: provider }, { key: 1, puts: true })
  return { ...restart(world, storeWith(PROMISES.own)), replies: [] }
}

/** The world in which the fault is counted; none if the model does not allow it. */
const withFault = (world: SyncWorld, name: string): readonly SyncWorld[] =>
  world.model.Faults.includes(name) && world.faults < world.model.MaxFaults
    ? [{ ...world, faults: world.faults + 1 }]
    : []

const move = (action: string, world: SyncWorld): Move => [{ action }, world]

function* quorumMoves(world: SyncWorld): Generator<Move> {
  const { model, log, provider } = world
  const first = firstOf(world)
  const values = upTo(model.KeyCount).flatMap((key) =>
    [...new Set([true, !model.Erases])].map((puts) => ({ key, puts })),
  )
  for (const value of values) {
    for (const faulty of world.offered === NONE ? withFault(world, 'Offer') : [])
      yield move('Offer', offer(faulty, value))
    if (log.length < model.MaxVersion) yield move('Commit', commit(world, value))
  }
  if (first < log.length)
    yield move(
      'Trim',
      onQuorum(
        world,
        erase(PAXOS_PREFIX, `${first}`),
        putU64(PAXOS_PREFIX, 'first_committed', BigInt(first + 1)),
      ),
    )
  if (provider.phase === 'synchronizing')
    yield move('ProvideAgain', {
      ...world,
      provider: { ...runHandler(provider, resetRequester).state, phase: 'peon' },
    })
  else
    for (const faulty of withFault(world, 'DropProviders')) {
      const { state } = runHandler(provider, (turn) => syncStart(turn, addrsOf(2), false))
      yield move('DropProviders', { ...faulty, provider: { ...state, phase: 'synchronizing' } })
    }
}

const actionOf = (reply: Reply): string => {
  if (reply._tag === 'MMonProbe') return 'HandleProbeReply'
  if (reply.op === SYNC_OP.COOKIE) return 'HandleCookie'
  return reply.op === SYNC_OP.NO_COOKIE ? 'HandleNoCookie' : 'HandleChunk'
}

function* replyMoves(world: SyncWorld): Generator<Move> {
  const [head, ...rest] = world.replies
  if (head === undefined) return
  yield move(
    actionOf(head),
    onRequester({ ...world, replies: rest }, happens(arrival(CONNECTION, { message: head, tid: 0n }))),
  )
  if (head._tag !== 'MMonSync' || actionOf(head) !== 'HandleChunk') return
  const { requester } = world.requester.sync
  if (requester !== undefined && 'cookie' in requester && head.lastCommitted <= requester.startVersion) return
  const { ops } = decoded(decodeTransaction, head.chunk)
  const kept = ops.filter(({ prefix, key }) => prefix !== PAXOS_PREFIX || key !== `${head.lastCommitted}`)
  for (const faulty of kept.length < ops.length ? withFault(world, 'OmitValue') : [])
    yield move('OmitValue', {
      ...faulty,
      replies: [{ ...head, chunk: transactionBytes(transactionOf(kept)) }, ...rest],
    })
}

function* requesterMoves(world: SyncWorld): Generator<Move> {
  const { requester } = world.requester.sync
  const timedOut = world.replies.length === 0 ? [world] : withFault(world, 'Timeout')
  if (requester !== undefined) {
    const aborted = {
      failed: [world],
      applying: withFault(world, 'Timeout'),
      awaitingCookie: timedOut,
      copying: timedOut,
    }
    for (const next of aborted[requester.mode])
      yield move('AbortSync', onRequester(next, happens({ _tag: 'TimerFired', timer: 'sync' })))
    const write = world.requester.writes[0]?.write
    if (requester.mode === 'applying' && write !== undefined)
      yield move('ApplyValues', onRequester(world, happens({ _tag: 'WriteDone', write })))
  } else if (world.replies.length === 0)
    yield move('Probe', onRequester(world, happens({ _tag: 'TimerFired', timer: 'probe' })))
  for (const faulty of withFault(world, 'Crash'))
    for (const store of world.unsynced) yield move('Crash', restart(faulty, store))
}

export const syncSuccessors = (world: SyncWorld): readonly Move[] => [
  ...quorumMoves(world),
  ...replyMoves(world),
  ...requesterMoves(world),
]
