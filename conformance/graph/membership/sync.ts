/** The store syncs of spec/MonMembership.tla, with the production requester and provider. */
import { expectDefined } from '#base/assert.ts'
import { type MMonSync, SYNC_OP } from '#ceph/message/mon-sync.ts'
import { erase, putU64, transactionOf } from '#ceph/store/transaction.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { handleGetChunk, handleGetCookie } from '#monitor/commit/sync/provider.ts'
import { handleSyncReply, resetRequester, syncStart } from '#monitor/commit/sync/requester.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { indexOf, memoized, outside, run } from './monitor.ts'

type Pair = readonly [requester: MonitorState, provider: MonitorState]

const exchange = ([requester, provider]: Pair, handle: typeof handleGetChunk, request: MMonSync): Pair => {
  const { state, sent } = run(provider, (turn) => handle(turn, indexOf(requester), request))
  const reply = expectDefined(
    sent.find((message) => message._tag === 'MMonSync'),
    'a reply of the provider',
  )
  return [run(requester, (turn) => handleSyncReply(turn, indexOf(provider), reply)).state, state]
}

/**
 * The specification lets a full sync begin before version 1 is known to a majority; the code needs a provider that has trimmed. So its
 * rules for a store that is marked as incomplete do not expect a quorum with an empty log, or a current monmap that is in no value.
 */
export const withoutSyncMarker = (state: MonitorState): MonitorState => ({
  ...state,
  store: state.store.apply(transactionOf([erase('mon_sync', 'in_sync')])),
})

export const abortSync = (state: MonitorState): MonitorState => run(state, resetRequester).state

const withCookie = (requester: MonitorState, provider: MonitorState, isFull: boolean): Pair => {
  const { state, sent } = run(outside(abortSync(requester)), (turn) =>
    syncStart(turn, provider.config.addrs, isFull),
  )
  const request = expectDefined(
    sent.find((message) => message._tag === 'MMonSync'),
    'a request for a cookie',
  )
  return exchange([state, provider], handleGetCookie, request)
}

export const beginFullSync = memoized((requester, provider) => withCookie(requester, provider, true))

/** Requests chunks until the sync has ended or failed. */
export const finishSync = memoized((requester, provider): MonitorState => {
  const sync = requester.sync.requester
  if (sync?.mode !== 'copying') return requester
  const fields = {
    cookie: sync.cookie,
    lastCommitted: 0n,
    lastKey: ['', ''],
    chunk: Buffer.alloc(0),
  } as const
  return finishSync(
    ...exchange([requester, provider], handleGetChunk, {
      _tag: 'MMonSync',
      op: SYNC_OP.GET_CHUNK,
      ...fields,
    }),
  )
})

/** In the specification, only a fault of its provider's store ends a sync. The code also ends it when that restarts or syncs values. */
export const stillProviding = (
  state: MonitorState,
  { sync: { providers, cookieCount } }: MonitorState,
): MonitorState => ({
  ...state,
  sync: { ...state.sync, providers, cookieCount },
})

/** A sync of recent values, from a provider that has only one more. */
export const syncOneValue = memoized((requester, provider) => {
  const next = putU64(PAXOS_PREFIX, 'last_committed', requester.paxos.stored.lastCommitted + 1n)
  const earlier = { ...provider, store: provider.store.apply(transactionOf([next])) }
  return stillProviding(finishSync(...withCookie(requester, earlier, false)), requester)
})
