/**
 * Subscribers that keep their copies while they go from monitor to monitor. When the faults have ended, each copy must equal a new
 * subscription at a monitor that has just read its store.
 */
import assert from 'node:assert/strict'
import {
  OF_ADMIN,
  OF_OSD,
  SubscriberCopy,
  subscribedWrites,
  unrelatedOption,
} from '../harness/contract/subscriber.ts'
import type { Random } from '../harness/random.ts'
import type { FaultRun } from './fault-run.ts'
import { RoamingClient } from './roaming-client.ts'
import type { Client, Session } from './system/client.ts'
import type { Cluster } from './system/cluster.ts'
import { ADMIN, OSD } from './system/keys.ts'
import type { Monitor } from './system/monitor.ts'
import type { World } from './world.ts'

const SUBSCRIBERS = [
  { entity: ADMIN, names: OF_ADMIN, hostname: 'h0', sessionMsMax: Infinity },
  { entity: ADMIN, names: OF_ADMIN, hostname: 'h1', sessionMsMax: 4000 },
  { entity: OSD, names: OF_OSD, hostname: 'h0', sessionMsMax: 20_000 },
] as const

const RECONNECT_MS = 100
const PAUSE_MS_MAX = 400
const REPLY_MS_MAX = 180_000
/** A monitor may change a map by itself between the two copies, which are then taken again. */
const COMPARISONS_MAX = 4

interface Subscriber {
  readonly client: Client
  readonly copy: SubscriberCopy
  readonly sessionMsMax: number
  connection?: { readonly session: Session; readonly process: Monitor['process']; readonly sinceMs: number }
  movesAtMs: number
}

export class Subscribers {
  private readonly cluster: Cluster
  private readonly random: Random
  private readonly subscribers: readonly Subscriber[]
  private readonly writer: RoamingClient
  private writes: ReturnType<typeof subscribedWrites> | undefined
  private readonly isStretched: boolean
  private nextWriteMs = 0
  private mayMove = true

  constructor(cluster: Cluster, random: Random, { workload, setup = [] }: World) {
    this.cluster = cluster
    this.random = random
    this.isStretched = setup.some(({ prefix }) => prefix === 'mon enable_stretch_mode')
    this.subscribers = this.newSubscribers()
    this.writer = new RoamingClient(cluster, random)
    // The clients of a workload change the maps themselves, and their checker knows no other writer.
    if (workload === undefined) this.writes = subscribedWrites(random)
  }

  /** To be called every few milliseconds of simulated time. */
  turn(): void {
    const { cluster, random, writer, writes } = this
    if (writes !== undefined && writer.isIdle && cluster.now >= this.nextWriteMs) {
      writer.begin(writes.next().value)
      this.nextWriteMs = cluster.now + random.below(PAUSE_MS_MAX) * random.next()
    }
    writer.poll()
    for (const subscriber of this.subscribers) this.stayConnected(subscriber)
  }

  /** When the faults have ended, and no other client changes the maps. */
  async check(run: FaultRun): Promise<void> {
    const { cluster, writer } = this
    const untilWritten = (): Promise<void> =>
      cluster.until(() => (this.turn(), writer.isIdle), REPLY_MS_MAX, 'a reply to the last write')
    // A new session would get all options again, and hide what the last one has missed.
    ;[this.writes, this.mayMove] = [undefined, false]
    await untilWritten()
    for (let count = 1; count <= COMPARISONS_MAX; count++) {
      writer.begin(unrelatedOption(count))
      await untilWritten()
      const versions = versionsOf(run)
      await this.untilCurrent(this.subscribers, run.members)
      const snapshots = this.subscribers.map(({ copy }) => copy.snapshot())
      const restarted = run.anyMember()
      restarted.crash()
      await run.untilWhole()
      const fresh = this.newSubscribers()
      await this.untilCurrent(fresh, [restarted, ...run.members], restarted)
      for (const { client } of fresh) client.closeAll()
      if (versionsOf(run) !== versions) continue
      const found = fresh.flatMap(({ copy }, i) =>
        copy.differencesTo(snapshots[i] ?? new Map()).map((text) => `subscriber ${i}: ${text}`),
      )
      assert.ok(
        found.length === 0,
        `a new subscription at mon.${restarted.name} → the copy:\n${found.join('\n')}`,
      )
      return
    }
    assert.fail('the maps keep changing after the last write')
  }

  private newSubscribers(): readonly Subscriber[] {
    // In stretch mode, only the monitors of its own site serve an OSD.
    return SUBSCRIBERS.filter(({ entity }) => entity !== OSD || !this.isStretched).map(
      ({ entity, names, hostname, sessionMsMax }) => ({
        client: this.cluster.client(entity),
        copy: new SubscriberCopy(names, hostname),
        sessionMsMax,
        movesAtMs: 0,
      }),
    )
  }

  /** A reply follows the updates of all earlier commits, so each subscriber reads something and waits for the reply. */
  private async untilCurrent(
    subscribers: readonly Subscriber[],
    members: readonly Monitor[],
    at?: Monitor,
  ): Promise<void> {
    for (const subscriber of subscribers) {
      let [asked, isAnswered]: [Session | undefined, boolean] = [undefined, false]
      const poll = (): boolean => {
        if (subscriber.connection !== undefined && !members.includes(subscriber.connection.session.mon))
          subscriber.connection.session.close()
        const session = this.stayConnected(subscriber, at)
        if (session === undefined || session === asked) return isAnswered
        asked = session
        const { onMessage } = session
        session.onMessage = (message, tid) => {
          isAnswered ||= message._tag === 'MMonGetVersionReply'
          onMessage?.(message, tid)
        }
        session.send({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' })
        return false
      }
      await this.cluster.until(poll, REPLY_MS_MAX, 'a reply to a subscriber')
    }
  }

  /** These clients send no keepalives, so they are told when their monitor's process has ended. */
  private stayConnected(subscriber: Subscriber, at?: Monitor): Session | undefined {
    const { cluster, random } = this
    const { client, copy, connection, sessionMsMax } = subscriber
    if (connection !== undefined) {
      const { session, process, sinceMs } = connection
      const isLost = session.closed !== undefined || session.mon.process !== process
      const isDue = this.mayMove && cluster.now >= subscriber.movesAtMs
      if (!(isLost || isDue) || cluster.now < sinceMs + RECONNECT_MS) return session
      session.close()
    }
    const running = cluster.mons.filter(({ up }) => up)
    if (running.length === 0) return undefined
    const session = client.connect(at ?? random.pick(running))
    session.onMessage = (message) => {
      try {
        if (session.closed === undefined) copy.apply(message)
      } catch (error) {
        cluster.loop.fail(error)
      }
    }
    session.send(copy.subscription(), 0n)
    subscriber.connection = { session, process: session.mon.process, sinceMs: cluster.now }
    subscriber.movesAtMs = cluster.now + sessionMsMax * (1 - random.next())
    return session
  }
}

/** The newest versions of all that is subscribed to. */
const versionsOf = ({ members }: FaultRun): string =>
  (['config', 'kv', 'osdmap', 'monmap', 'mgr', 'mdsmap'] as const)
    .map((name) => Math.max(...members.map(({ state }) => Number(state.services[name].lastCommitted))))
    .join()
