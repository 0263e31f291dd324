/**
 * A client that behaves like librados: it resends a request, with the same tid, to one monitor after another until it has the
 * reply. A monitor does not always notice that the client has disconnected, a request may be late, and a reply may be lost with its
 * connection.
 */
import { messageOf, outcomeIn } from '../harness/contract/message.ts'
import type { Operation } from '../harness/contract/violation.ts'
import type { Fields } from '../harness/contract/workload.ts'
import type { Random } from '../harness/random.ts'
import type { Client, Session } from './system/client.ts'
import type { Cluster } from './system/cluster.ts'

const TIMEOUTS_MS = [100, 1000, 4000]
const RECONNECT_MS = 100
const LOST_REPLY_CHANCE = 0.03
const DELAY_CHANCE = 0.05
const DELAY_MS_MAX = 3000

interface Open {
  readonly fields: Fields
  readonly tid: bigint
  readonly fromMs: number
  sends: number
  sentMs: number
  dueMs: number
}

export class RoamingClient {
  private readonly cluster: Cluster
  private readonly random: Random
  private readonly client: Client
  private open: Open | undefined
  private session: Session | undefined

  constructor(cluster: Cluster, random: Random) {
    this.cluster = cluster
    this.random = random
    this.client = cluster.client()
  }

  get isIdle(): boolean {
    return this.open === undefined
  }

  begin(fields: Fields): void {
    this.open = { fields, tid: this.client.newTid(), fromMs: this.cluster.now, sends: 0, sentMs: 0, dueMs: 0 }
  }

  /** The operation, once it has ended, with the monitor that has replied. */
  poll(): (Operation & { readonly mon: number }) | undefined {
    const { open, session, cluster, random } = this
    if (open === undefined) return undefined
    const { fields, tid, fromMs, sends } = open
    const [outcome] = session?.replies.get(tid)?.flatMap((message) => outcomeIn(fields, message) ?? []) ?? []
    if (session !== undefined && outcome !== undefined) {
      this.session = undefined
      session.replies.delete(tid)
      if (random.chance(LOST_REPLY_CHANCE)) return void session.close()
      this.open = undefined
      // The reply has come before this moment, and so before a request that begins in it.
      return {
        fields,
        fromMs,
        sends,
        toMs: Math.max(fromMs, cluster.now - 0.001),
        outcome,
        mon: session.mon.index,
      }
    }
    const running = cluster.mons.filter(({ up }) => up)
    const dueMs = session?.closed === undefined ? open.dueMs : open.sentMs + RECONNECT_MS
    if (cluster.now < dueMs || running.length === 0) return undefined
    if (random.chance(0.3)) session?.close()
    const next = this.client.at(random.pick(running))
    cluster.loop.after(random.chance(DELAY_CHANCE) ? random.below(DELAY_MS_MAX) : 0, () =>
      next.send(messageOf(fields), tid),
    )
    this.session = next
    Object.assign(open, {
      sends: sends + 1,
      sentMs: cluster.now,
      dueMs: cluster.now + random.pick(TIMEOUTS_MS),
    })
    return undefined
  }
}
