/** The clients and daemons that follow the maps of one cluster. Their subscriptions stay open, so a missing update shows too. */
import { expectDefined } from '#base/assert.ts'
import type { Message } from '#ceph/message/message.ts'
import { type Feed, FEEDS } from './feed.ts'
import type { Session } from './session.ts'
import { Timeline } from './timeline.ts'

interface Subscriber {
  readonly session: Session
  readonly feeds: ReadonlyMap<string, Feed>
  readonly states: Map<string, object>
  readonly inbox: Message[]
}

/** By `feed of entity`. */
export type Received = ReadonlyMap<string, unknown>

/** For options with a mask such as `osd/host:h0`. */
const HOSTNAME = 'h0'
const NO_STATE = {}

export class Subscribers {
  readonly timeline = new Timeline()
  private readonly all = new Map<string, Subscriber>()

  /** Subscribes to the feeds `names`. On a new session, the entity continues where its last one has ended. */
  follow(entity: string, session: Session, names: readonly string[]): void {
    const old = this.all.get(entity)
    if (old?.session === session) return
    if (old !== undefined) this.read(old)
    const feeds = old?.feeds ?? new Map(names.map((name) => [name, expectDefined(FEEDS[name], name)()]))
    const inbox: Message[] = []
    this.all.set(entity, { session, feeds, inbox, states: old?.states ?? new Map<string, object>() })
    session.onMessage = (message) => inbox.push(message)
    for (const name of names) this.renew(entity, name)
  }

  renew(entity: string, name: string): void {
    const { session, feeds } = expectDefined(this.all.get(entity), entity)
    const { names = [name], next } = expectDefined(feeds.get(name), name)
    const what = new Map(names.map((each) => [each, { start: next?.() ?? 0n, onetime: false }]))
    session.send({ _tag: 'MMonSubscribe', what, hostname: HOSTNAME })
  }

  /** Drops what a feed has delivered so far. */
  discard(entity: string, name: string): void {
    if (this.has(entity, name)) this.all.get(entity)?.states.delete(name)
  }

  has(entity: string, name: string): boolean {
    const subscriber = this.all.get(entity)
    if (subscriber === undefined) return false
    this.read(subscriber)
    return subscriber.states.has(name)
  }

  forget(entity: string): void {
    this.all.delete(entity)
  }

  /** What the connected subscribers know now. */
  received(): Received {
    for (const subscriber of this.all.values()) this.read(subscriber)
    return new Map(
      [...this.all]
        .filter(([, { session }]) => !session.isClosed)
        .flatMap(([entity, { feeds, states }]) =>
          [...feeds].map(([name, { epochs = {} }]) => [
            `${name} of ${entity}`,
            this.timeline.comparable(states.get(name) ?? NO_STATE, epochs),
          ]),
        ),
    )
  }

  private read({ inbox, feeds, states }: Subscriber): void {
    for (const message of inbox.splice(0))
      for (const [name, feed] of feeds) {
        const state = feed.receive(message, this.timeline)
        if (state !== undefined) states.set(name, state)
      }
  }
}
