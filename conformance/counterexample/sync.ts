/** Replays the actions of spec/MonSync.tla on the production provider and requester, and checks the invariants after each write. */
import assert from 'node:assert/strict'
import { asBool, asInt, asRecord, asString } from '../tlc/tla-value.ts'
import { expectDefined } from '../../src/base/assert.ts'
import { type MMonSync, SYNC_OP } from '../../src/message/mon-sync.ts'
import type { MonitorState } from '../../src/monitor/core/state.ts'
import { isSyncIncomplete } from '../../src/monitor/commit/sync/drop.ts'
import { handleGetChunk, handleGetCookie } from '../../src/monitor/commit/sync/provider.ts'
import { handleSyncReply, resetRequester, syncStart } from '../../src/monitor/commit/sync/requester.ts'
import { Turn } from '../../src/monitor/core/turn.ts'
import { loadPaxos, PAXOS_PREFIX } from '../../src/paxos/state.ts'
import { erase, type Op, put, putU64, transactionBytes, transactionOf } from '../../src/store/transaction.ts'
import { StoreView } from '../../src/store/view.ts'
import { firstStore, monitorOf } from '../../tools/harness/simulated/simulated-mon.ts'
import { monPeer } from '../../tools/harness/simulated/simulated-peer.ts'
import { stampAt } from '../../tools/harness/simulated/stamp.ts'
import { type Adapter, replayActions } from './replay.ts'

/** The store prefix of a service whose keys a store sync copies before the Paxos keys. */
const DATA_PREFIX = 'auth'
const CONNECTION = 1
const OWN_PROMISE = 101n
const CHUNKS_MAX = 100
const STAMP = stampAt(Date.UTC(2027, 0))

const createMonitor = (name: string, rank: number, promise: bigint): MonitorState => {
  const store = firstStore(['a', 'b']).apply(transactionOf([putU64(PAXOS_PREFIX, 'accepted_pn', promise)]))
  const state = monitorOf(name, rank, store, {
    options: { mon_sync_max_payload_keys: '1' },
    startedMs: STAMP.now,
  })
  return { ...state, monConnections: new Map([[CONNECTION, { ...monPeer(1 - rank), resets: 0 }]]) }
}

const sentSyncMessage = ({ effects }: Turn): MMonSync | undefined =>
  effects.flatMap((effect) =>
    (effect._tag === 'Send' || effect._tag === 'SendToMon') && effect.message._tag === 'MMonSync'
      ? [effect.message]
      : [],
  )[0]

class StoreSync {
  readonly log: (readonly Op[])[] = []
  provider = createMonitor('a', 0, 200n)
  requester = createMonitor('b', 1, OWN_PROMISE)
  private request: MMonSync | undefined

  provide(...ops: readonly Op[]): void {
    this.provider = { ...this.provider, store: this.provider.store.apply(transactionOf(ops)) }
  }

  runOnRequester(act: (turn: Turn<'sync'>) => void): void {
    let { store } = this.requester
    const turn = new Turn<'sync'>(this.requester, STAMP)
    act(turn)
    if (turn.takeTasks().some(({ _tag }) => _tag === 'Bootstrap')) resetRequester(turn)
    for (const effect of turn.effects)
      if (effect._tag === 'Write') this.check((store = store.apply(effect.transaction)))
    this.requester = isSyncIncomplete(store) ? turn.state : { ...turn.state, paxos: loadPaxos(store) }
    this.request = sentSyncMessage(turn)
  }

  /** Exchanges a request and its reply, and repeats that until `isDone` returns true or the sync is complete. */
  exchange(isDone = (_reply: MMonSync): boolean => true): void {
    for (let count = 0; this.request !== undefined; count++) {
      assert.ok(count < CHUNKS_MAX, 'CopyEnds')
      const turn = new Turn<'sync'>(this.provider, STAMP)
      const handle = this.request.op === SYNC_OP.GET_CHUNK ? handleGetChunk : handleGetCookie
      handle(turn, CONNECTION, this.request)
      this.provider = turn.state
      const reply = expectDefined(sentSyncMessage(turn), 'a reply of the provider')
      this.runOnRequester((requesterTurn) => handleSyncReply(requesterTurn, CONNECTION, reply))
      if (isDone(reply)) return
    }
  }

  private check(store: StoreView): void {
    assert.equal(store.u64(PAXOS_PREFIX, 'accepted_pn'), OWN_PROMISE, 'PromiseStays')
    if (isSyncIncomplete(store)) return
    const last = Number(store.u64(PAXOS_PREFIX, 'last_committed'))
    const expected = StoreView.empty.apply(transactionOf(this.log.slice(0, last).flat()))
    assert.deepEqual([...store.range(DATA_PREFIX)], [...expected.range(DATA_PREFIX)], 'WholeOrMarked')
    assert.ok(last === 0 || store.has(PAXOS_PREFIX, `${last}`), 'WholeOrMarked')
    assert.ok(!store.has(PAXOS_PREFIX, `${last + 1}`), 'NothingAccepted')
  }
}

export const SYNC: Adapter = {
  parameters: (action, before, after) => {
    const offered = asRecord(after.get('offered'))
    if (action === 'Offer') return [asInt(offered.get('key')), Number(asBool(offered.get('puts')))]
    if (action === 'Trim') return [asInt(after.get('first'))]
    if (action === 'TakeKey') return [asInt(asRecord(before.get('copy')).get('next'))]
    return action === 'SyncStart'
      ? [Number(asString(asRecord(after.get('copy')).get('kind')) === 'full')]
      : []
  },
  replay: ({ steps }) => {
    const storeSync = new StoreSync()
    let offered: readonly Op[] = []
    replayActions(steps, {
      Offer: (key, puts) => {
        const version = `${storeSync.log.length + 1}`
        offered = [
          puts === 1 ? put(DATA_PREFIX, `${key}`, Buffer.from(version)) : erase(DATA_PREFIX, `${key}`),
          ...(version === '1' ? [putU64(PAXOS_PREFIX, 'first_committed', 1n)] : []),
        ]
        storeSync.provide(put(PAXOS_PREFIX, version, transactionBytes(transactionOf(offered))))
      },
      Commit: () =>
        storeSync.provide(
          ...offered,
          putU64(PAXOS_PREFIX, 'last_committed', BigInt(storeSync.log.push(offered))),
        ),
      Trim: (first) =>
        storeSync.provide(
          erase(PAXOS_PREFIX, `${first - 1}`),
          putU64(PAXOS_PREFIX, 'first_committed', BigInt(first)),
        ),
      SyncStart: (isFull) => {
        storeSync.runOnRequester((turn) => syncStart(turn, monPeer(0).addrs, isFull === 1))
        storeSync.exchange()
      },
      TakeValue: () => storeSync.exchange(),
      TakeKey: (key) =>
        storeSync.exchange(({ lastKey: [prefix, last] }) => prefix > DATA_PREFIX || Number(last) >= key),
      SyncFinish: () => {
        storeSync.exchange(() => false)
        assert.equal(Number(storeSync.requester.paxos.stored.lastCommitted), storeSync.log.length, 'CopyEnds')
      },
      AbortSync: () => storeSync.runOnRequester(resetRequester),
    })
    // The specification reads the keys of Paxos in one chunk, but the code needs several, so run the sync to its end.
    storeSync.exchange(() => false)
  },
}
