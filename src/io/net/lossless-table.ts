/**
 * The sessions with peer monitors, by address. One monitor may be known under several lists of addresses, such as `[v2, v1]` in mon_host
 * and only `v2` in the monmap. All of them must lead to one session: the peer keeps only one, so two would reset each other for ever.
 */
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { LosslessConnection } from './lossless-connection.ts'
import { peerKey } from './msgr2/session-table.ts'

export class LosslessTable {
  private readonly byAddrs = new Map<string, LosslessConnection>()

  get(addrs: EntityAddrvec): LosslessConnection | undefined {
    return this.byAddrs.get(peerKey(addrs))
  }

  all(): readonly LosslessConnection[] {
    return [...new Set(this.byAddrs.values())]
  }

  /** Returns the session that `connection` replaces under all its addresses, if any. The caller must close it. */
  set(addrs: EntityAddrvec, connection: LosslessConnection): LosslessConnection | undefined {
    const former = this.get(addrs)
    this.byAddrs.set(peerKey(addrs), connection)
    for (const [key, entry] of this.byAddrs) if (entry === former) this.byAddrs.set(key, connection)
    return former === connection ? undefined : former
  }

  delete(connection: LosslessConnection): void {
    for (const [key, entry] of this.byAddrs) if (entry === connection) this.byAddrs.delete(key)
  }
}
