/**
 * A client that writes twice per second and finds its monitor as librados does: it connects to three at once, keeps the first that
 * authenticates it, and stays there until the connection is closed.
 */
import { PAUSE_MS } from './sweep/waits.ts'
import type { Client, Session } from './system/client.ts'
import type { Cluster } from './system/cluster.ts'
import type { Monitor } from './system/monitor.ts'

/** mon_client_hunt_parallel. */
const HUNT_PARALLEL = 3
/** A write that takes longer counts as waiting. */
const WAIT_MS_MIN = 500

export class HuntingClient {
  private readonly cluster: Cluster
  private readonly client: Client
  readonly writes: { readonly tid: bigint; readonly fromMs: number; toMs: number }[] = []
  private attempts: readonly Session[]
  private session: Session | undefined

  constructor(cluster: Cluster, first: Monitor) {
    this.cluster = cluster
    this.client = cluster.client()
    this.attempts = [this.client.connect(first)]
  }

  /** To be called every few milliseconds of simulated time. */
  turn(): void {
    const { now } = this.cluster
    const isDue = now >= (this.writes.at(-1)?.toMs ?? -Infinity) + PAUSE_MS
    if (isDue) this.writes.push({ tid: this.client.newTid(), fromMs: now, toMs: Infinity })
    const isNewSession = (this.session === undefined || this.session.closed !== undefined) && this.hunt()
    const write = this.writes.at(-1)
    if (write?.toMs !== Infinity) return
    if (isDue || isNewSession) this.session?.setKey('hunting', String(write.fromMs), write.tid)
    const reply = this.session?.replyTo(write.tid)
    if (reply === undefined) return
    this.cluster.assertExecuted(reply)
    write.toMs = now
  }

  /** How long this client has waited since `sinceMs`. */
  waitedMs(sinceMs: number): number {
    return this.writes
      .map(({ fromMs, toMs }) => ({ fromMs, toMs: Math.min(toMs, this.cluster.now) }))
      .filter(({ fromMs, toMs }) => toMs > sinceMs && toMs - fromMs > WAIT_MS_MIN)
      .reduce((sum, { fromMs, toMs }) => sum + toMs - Math.max(fromMs, sinceMs), 0)
  }

  close(): void {
    this.client.closeAll()
  }

  /** Returns whether a session was found. */
  private hunt(): boolean {
    const open = this.attempts.filter(({ closed }) => closed === undefined)
    this.session = open.find(({ isReady }) => isReady)
    if (this.session !== undefined) for (const other of open) if (other !== this.session) other.close()
    if (open.length === 0) {
      const { mons, random } = this.cluster
      this.attempts = random
        .shuffled(mons)
        .slice(0, HUNT_PARALLEL)
        .map((mon) => this.client.connect(mon))
    }
    return this.session !== undefined
  }
}
