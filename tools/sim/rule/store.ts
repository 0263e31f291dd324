/**
 * A store that is not marked as half copied is exactly the result of the committed values up to its version. This is checked when
 * a monitor starts, when a copy changes its version, and at the end of a run. What a provider sends is checked too, because the
 * requester may be a ceph-mon, which applies it as it is.
 *
 * Source: spec/MCMonSync.tla WholeOrMarked, NothingAccepted, PromiseStays.
 */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { type MMonSync, SYNC_OP } from '#ceph/message/mon-sync.ts'
import { decodeTransaction } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { isSyncIncomplete } from '#monitor/commit/sync/drop.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { decoded } from '#tools/harness/decoded.ts'
import type { Agreement } from '#tools/harness/simulated/agreement.ts'
import type { Monitor, Watcher } from '../system/monitor.ts'

/** Prefixes that each monitor has for itself, or that a copy leaves out. All others are compared, also future ones. */
const OWN: ReadonlySet<string> = new Set([
  'mkfs',
  'monitor',
  'mon_sync',
  'monitor_store',
  'monclave_request',
  'monclave_timer',
  'paxos',
])

const contentsOf = (store: StoreView): ReadonlyMap<string, Buffer> => {
  const contents = new Map<string, Buffer>()
  for (const [prefix, key, value] of store.after(undefined))
    if (!OWN.has(prefix)) contents.set(`${prefix} ${key}`, value)
  // Each monitor writes this one for itself, after the commit.
  contents.delete('osdmap full_latest')
  return contents
}

export class StoreRules implements Watcher {
  private readonly agreement: Agreement
  /** The store at each version. */
  private readonly stores = new Map([[0n, StoreView.empty]])

  /** An injected monmap is in a store before it is in a value, so the monmaps are then compared only when the faults have ended. */
  hasInjections = false

  constructor(agreement: Agreement) {
    this.agreement = agreement
  }

  /** `recover` or `restore` has made `store` from one at `version`. Other survivors have earlier versions until they have copied it. */
  inherit(former: StoreRules, version: bigint, store: StoreView): void {
    for (const [at, earlier] of former.stores) if (at <= version) this.stores.set(at, earlier)
    const first = store.u64('paxos', 'last_committed')
    this.stores.set(first, store)
    this.agreement.chosen.set(first, expectDefined(store.get('paxos', `${first}`), 'the first value'))
  }

  readonly stepped = (mon: Monitor, before: MonitorState, effects: readonly MonitorEffect[]): void => {
    const { paxos, sync } = mon.state
    for (const effect of effects)
      if (effect._tag === 'Send' && effect.message._tag === 'MMonSync') this.checkReply(mon, effect.message)
    const isNewer = paxos.stored.lastCommitted !== before.paxos.stored.lastCommitted
    const wasCopying = before.sync.requester !== undefined
    if (before.election.mode === 'down' || (wasCopying && (isNewer || sync.requester === undefined)))
      this.check(mon)
    if (wasCopying)
      assert.equal(
        paxos.stored.acceptedPn,
        before.paxos.stored.acceptedPn,
        `PromiseStays: a copy changes the promise of mon.${mon.name}`,
      )
    if (wasCopying && isNewer)
      assert.equal(
        paxos.stored.accepted,
        undefined,
        `NothingAccepted: mon.${mon.name} has copied a value that is not committed`,
      )
  }

  /** Source: spec/MonSync.tla HandleGetCookie, HandleGetChunk. */
  private checkReply({ name, state: { store, sync } }: Monitor, m: MMonSync): void {
    const last = store.u64('paxos', 'last_committed')
    const beginsFull = m.op === SYNC_OP.COOKIE && sync.providers.get(m.cookie)?.mode === 'full'
    if (beginsFull || m.op === SYNC_OP.LAST_CHUNK)
      assert.ok(
        m.lastCommitted >= last,
        `CopyIsOfStore: mon.${name} names version ${m.lastCommitted}, and its store is at ${last}`,
      )
    if (m.op !== SYNC_OP.CHUNK && m.op !== SYNC_OP.LAST_CHUNK) return
    assert.ok(last > 0n, `CopyIsOfStore: mon.${name} sends a chunk of a store that it has emptied`)
    for (const op of decoded(decodeTransaction, m.chunk).ops)
      if (op.type === 'put' && op.prefix === 'paxos' && /^\d+$/.test(op.key) && BigInt(op.key) <= last)
        assert.ok(
          op.value.equals(this.agreement.chosen.get(BigInt(op.key)) ?? op.value),
          `CopyIsOfStore: mon.${name} sends ${op.value.length} bytes that are not the value of version ${op.key}`,
        )
  }

  check({ name, state: { store } }: Monitor, isSettled = false): void {
    if (isSyncIncomplete(store)) return
    const [first, last] = [store.u64('paxos', 'first_committed'), store.u64('paxos', 'last_committed')]
    const wrong = (what: string): string => `WholeOrMarked: mon.${name} at version ${last} ${what}`
    const [own, due] = [contentsOf(store), contentsOf(this.storeAt(last))]
    for (const key of new Set([...own.keys(), ...due.keys()])) {
      if (this.hasInjections && !isSettled && key.startsWith('monmap ')) continue
      // As in Ceph, a monmap that was injected with an epoch beyond the cluster's stays until the cluster reaches that epoch.
      if (
        this.hasInjections &&
        Number(/^monmap (\d+)$/.exec(key)?.[1]) > store.u64('monmap', 'last_committed')
      )
        continue
      assert.ok(due.has(key), wrong(`has ${key}`))
      assert.ok(own.get(key)?.equals(expectDefined(due.get(key), key)), wrong(`has not the right ${key}`))
    }
    if (store.has('paxos', `${last + 1n}`))
      assert.equal(
        store.u64('paxos', 'pending_v'),
        last + 1n,
        `NothingAccepted: mon.${name} has a value that it has not accepted`,
      )
    for (let version = first > 0n ? first : 1n; version <= last; version++)
      assert.ok(
        store.get('paxos', `${version}`)?.equals(this.valueOf(version)),
        wrong(`lacks the value of ${version}`),
      )
  }

  private valueOf(version: bigint): Buffer {
    return expectDefined(this.agreement.chosen.get(version), `the committed value of version ${version}`)
  }

  private storeAt(version: bigint): StoreView {
    let at = version
    while (!this.stores.has(at)) at--
    let store = expectDefined(this.stores.get(at), 'a store')
    while (at++ < version)
      this.stores.set(at, (store = store.apply(decoded(decodeTransaction, this.valueOf(at)))))
    return store
  }
}
