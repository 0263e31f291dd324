/** Clients that write values up to the limits and beyond. A value that fits must be committed, and one that does not gets `EFBIG`. */
import assert from 'node:assert/strict'
import { ERRNO } from '#ceph/errno.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import type { Random } from '../harness/random.ts'
import type { Client, Session } from './system/client.ts'
import type { Cluster } from './system/cluster.ts'
import type { Monitor } from './system/monitor.ts'

/** With the limits of production, the values are as large as if this were the limit. */
const VALUE_BYTES_MAX = 256 << 10
/** A config-key is in its Paxos value twice, beside other changes. */
const FITTING_SHARE = 0.4
/** Few keys keep the store small. */
const KEYS = 16
const CLIENTS = 4

export const LARGE_OPTIONS = { mon_config_key_max_entry_size: String(1 << 30) }

interface Write {
  readonly session: Session
  /** The monitor's process when the write was sent. */
  readonly process: Monitor['process']
  readonly tid: bigint
  readonly key: string
  readonly fits: boolean
}

export class LargeWrites {
  /** The key of the last write. */
  lastKey = ''
  private readonly cluster: Cluster
  private readonly random: Random
  private readonly clients: readonly Client[]
  private pending: Write[] = []
  private readonly acknowledged = new Set<string>()

  constructor(cluster: Cluster, random: Random) {
    this.cluster = cluster
    this.random = random
    this.clients = Array.from({ length: CLIENTS }, () => cluster.client())
  }

  /** Sends `count` values, each of this share of the largest one that fits. */
  write(mon: Monitor, count: number, share: number): void {
    const bytes = share * FITTING_SHARE * Math.min(this.cluster.limits.monitor.valueBytesMax, VALUE_BYTES_MAX)
    for (let i = 0; i < count; i++) this.send(mon, bytes, true)
  }

  /** Sends a value that fits no Paxos value, or not even a frame, if the limits are small enough for that. */
  writeTooLarge(mon: Monitor): void {
    const { monitor, net } = this.cluster.limits
    const bytes = this.random.pick([monitor.valueBytesMax / 2, net.frameBytesMax])
    if (bytes <= 4 * VALUE_BYTES_MAX) this.send(mon, bytes, false)
  }

  get isIdle(): boolean {
    this.collect()
    return this.pending.length === 0
  }

  collect(): void {
    this.pending = this.pending.filter(({ session, process, tid, key, fits }) => {
      const reply = session.replyTo(tid)
      // These clients send no keepalives, so their sockets stay open when a monitor's machine loses power.
      if (reply === undefined) return session.closed === undefined && session.mon.process === process
      if (fits) this.cluster.assertExecuted(reply)
      else assert.equal(reply.result, -ERRNO.EFBIG, `config-key set ${key}: ${reply.text}`)
      if (fits) this.acknowledged.add(key)
      return false
    })
  }

  /** Each value is the name of its key, repeated. */
  check(store: StoreView): void {
    for (const key of this.acknowledged) {
      const value = store.get(KV_PREFIX, key)
      assert.ok(
        value?.equals(Buffer.alloc(value.length, key)),
        `${key} was acknowledged, and is lost or damaged`,
      )
    }
  }

  private send(mon: Monitor, bytes: number, fits: boolean): void {
    const key = `large${this.random.below(KEYS)}`
    const session = this.random.pick(this.clients).at(mon)
    const tid = session.command(
      { prefix: 'config-key set', key },
      undefined,
      Buffer.alloc(Math.ceil(bytes), key),
    )
    this.lastKey = key
    this.pending.push({ session, process: mon.process, tid, key, fits })
  }
}
