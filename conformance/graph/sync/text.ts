/** The variables of spec/MonSync.tla in a world of production monitors. */
import { SYNC_OP } from '#ceph/message/mon-sync.ts'
import { decodeTransaction } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { SyncProvider, SyncRequester } from '#monitor/commit/sync/state.ts'
import { decoded } from '#tools/harness/decoded.ts'
import type { Code } from '../first-difference.ts'
import { plainText, type Variables, variablesText } from '../plain.ts'
import type { SyncModel } from './graph.ts'
import { DATA_PREFIX, recordOf, upTo } from './store.ts'
import { firstOf, initialSyncWorld, type Reply, syncSuccessors, type SyncWorld } from './world.ts'

/** Most worlds share their stores and replies with others. */
const texts = new WeakMap<StoreView | Reply, string>()

const memoized = (key: StoreView | Reply, compute: () => Variables): string => {
  const text = texts.get(key) ?? plainText(compute())
  texts.set(key, text)
  return text
}

const replyRecord = ({ cookies, model }: SyncWorld, m: Reply): Variables => {
  const isChunk = m._tag === 'MMonSync' && m.chunk.length > 0
  const entries = recordOf(
    isChunk ? StoreView.empty.apply(decoded(decodeTransaction, m.chunk)) : StoreView.empty,
    model,
  )
  return {
    entries: { ...entries, promise: entries.promise === 'none' ? 'own' : entries.promise },
    ...(m._tag === 'MMonProbe'
      ? { op: 'PROBE_REPLY', version: Number(m.paxosLastVersion), first: Number(m.paxosFirstVersion) }
      : {
          op: Object.entries(SYNC_OP).find(([, op]) => op === m.op)?.[0] ?? m.op,
          cookie: cookies.get(m.cookie) ?? 0,
          version: Number(m.lastCommitted),
        }),
  }
}

const PAXOS_KEYS = ['accepted_pn', 'first_committed', 'last_committed']

const positionOf = (
  { KeyCount, MaxVersion }: SyncModel,
  [prefix, key]: readonly [string, string],
): number => {
  if (prefix === DATA_PREFIX) return Number(key)
  return KeyCount + (PAXOS_KEYS.includes(key) ? MaxVersion + 2 + PAXOS_KEYS.indexOf(key) : Number(key))
}

const providerRecord = (model: SyncModel, provider: SyncProvider | undefined): Variables =>
  provider === undefined
    ? { mode: 'closed' }
    : {
        mode: provider.mode,
        sent: Number(provider.lastCommitted),
        newest: Number(provider.newest),
        entry: provider.lastKey === undefined ? 0 : positionOf(model, provider.lastKey),
      }

const requesterRecord = ({ cookies }: SyncWorld, requester: SyncRequester | undefined): Variables =>
  requester === undefined
    ? { mode: 'idle' }
    : {
        mode: requester.mode,
        isFull: requester.full,
        ...('cookie' in requester && {
          cookie: cookies.get(requester.cookie) ?? 0,
          start: Number(requester.startVersion),
        }),
        ...(requester.mode === 'applying' && { last: Number(requester.receivedVersion) }),
      }

const syncText = (world: SyncWorld): string => {
  const { model, log, offered, cookies, provider, faults } = world
  const { requester } = world.requester.sync
  const storeText = (store: StoreView): string => memoized(store, () => recordOf(store, model))
  const providers = new Map(
    [...provider.sync.providers].map(([cookie, state]) => [cookies.get(cookie), state]),
  )
  return variablesText({
    log,
    offered,
    faults,
    first: firstOf(world),
    isBusy: provider.phase === 'synchronizing',
    providers: upTo(model.MaxFaults + 2).map((cookie) => providerRecord(model, providers.get(cookie))),
    replies: world.replies.map((reply) => memoized(reply, () => replyRecord(world, reply))),
    store: storeText(world.requester.store),
    unsynced: new Set(world.unsynced.map(storeText)),
    requester: requesterRecord(world, requester),
  })
}

export const syncCode = (model: SyncModel): Code<SyncWorld> => ({
  initial: initialSyncWorld(model),
  textOf: syncText,
  successors: syncSuccessors,
})
