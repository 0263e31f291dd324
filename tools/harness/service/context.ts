/**
 * Drives services through their records of functions, without a monitor. The context is built directly, and there is one
 * proposal at a time, which is committed at once. Tests that need sessions, jobs or Paxos use ../simulated/ instead.
 */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { ALLOW_ALL } from '#ceph/auth/cap/mon-cap.ts'
import type { AuthIdentity } from '#ceph/auth/contract.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityTypeName } from '#ceph/codec/type/entity-name.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { Options } from '#ceph/config/options.ts'
import type { Message } from '#ceph/message/message.ts'
import { NO_CHANGES, withChanges } from '#ceph/store/changes.ts'
import { transactionOf, type Op } from '#ceph/store/transaction.ts'
import { loneContext } from '#monitor/lone-context.ts'
import {
  type CommandReply,
  type Context,
  type PaxosService,
  type Request,
  SERVICE_ORDER,
  type ServiceEffect,
  type ServiceName,
  type ServicePendings,
  type ServiceStates,
  type Session,
  type SubscriptionReply,
  type UpdateResult,
} from '#service/contract.ts'
import { senderFieldsOf } from '#service/message/sender.ts'
import { SERVICES } from '#service/registry.ts'
import { type CommandJson, commandOf } from './command-of.ts'
import { pendingOps, replyOf } from './completed.ts'

const ADDR = entityAddr('msgr2', '127.0.0.1', 21600)
export const FSID = '59b9cebe-caae-4653-9c65-c861d9e195dd'
const START_MS = Date.UTC(2026, 10, 23)

/** The default options, except for `changes`. */
export const testOptions = (changes: Readonly<Record<string, string>> = {}): Options => {
  const base = Options.of({ cluster: 'ceph', type: 'mon', id: 'a', host: 'h', pid: 1, home: '/root' })
  const { options, errors } = base.withAll('override', Object.entries(changes))
  assert.deepEqual(errors, [])
  return options
}

const TEST_IDENTITY: AuthIdentity = {
  entityName: { type: ENTITY_TYPE.client, id: 'admin' },
  globalId: 4100n,
  globalIdStatus: 'NEW_OK',
  caps: ALLOW_ALL,
}

/** The fields of the session of a daemon or client that has logged in with its own key. */
export const loggedIn = (type: EntityTypeName, id: string) =>
  senderFieldsOf(
    { type: ENTITY_TYPE[type], num: type === 'osd' ? BigInt(id) : 4100n },
    { ...TEST_IDENTITY, entityName: { type: ENTITY_TYPE[type], id } },
  )

export const testSession = (changes: Partial<Session> = {}): Session => ({
  id: 1,
  ...loggedIn('client', 'admin'),
  addrs: [ADDR],
  socketAddr: ADDR,
  features: 0x3f01cfbdfffdffffn,
  isRouted: false,
  ...changes,
})

/** The leader of a quorum of one; `states` are those of the services that the test is about. */
export const testContext = (states: Partial<ServiceStates>, changes: Partial<Context> = {}): Context => ({
  ...loneContext('a', testOptions(), changes.now ?? START_MS),
  entropy: Buffer.alloc(32, 7),
  options: testOptions(),
  fsid: FSID,
  self: { name: 'a', rank: 0, isLeader: true, addrs: [ADDR] },
  quorum: {
    ranks: [0],
    epoch: 3,
    leader: 0,
    conFeatures: 0x3f01cfbdfffdffffn,
    monFeatures: 0n,
    minRelease: 16,
    sinceMs: START_MS,
    metadata: new Map(),
  },
  // The states of services that the test leaves out are never read.
  services: states as ServiceStates,
  globalIds: { lastAllocated: 4096n, max: 14096n },
  release: RELEASE.pacific,
  ...changes,
})

type Handlers = Pick<PaxosService<ServiceName>, 'preprocessQuery' | 'prepareUpdate' | 'tick'>

/** One service of a monitor that is alone in its quorum, and the other services that are committed with it. */
export class Harness<N extends ServiceName> {
  /** The lines that updates have logged before their commits. */
  readonly clusterLog: string[] = []
  /** The service that receives messages, ticks and subscriptions. A command goes to the service that defines it. */
  readonly service: PaxosService<N>
  context: Context
  /** The sender of requests, unless a call names another. */
  session = testSession()
  /** Pending values of further services that updates change too. They are not committed. */
  otherPendings: Partial<ServicePendings> = {}
  /** Whether the leader's in-memory state, such as the times of beacons, is carried from one pending value to the next. */
  keepsLeaderState = false
  /** The pending values that the last prepared update has changed, of any service. */
  changed: Partial<ServicePendings> = {}
  /** Operations of the last proposal. */
  ops: readonly Op[] = []
  private readonly committedNames: readonly ServiceName[]
  private lastPendings: Partial<ServicePendings> = {}

  constructor(service: PaxosService<N>, context: Context, alsoCommitted: readonly ServiceName[] = []) {
    this.service = service
    this.context = context
    this.committedNames = SERVICE_ORDER.filter(
      (name) => name === service.name || alsoCommitted.includes(name),
    )
  }

  /** A harness whose service has created and committed its first version. */
  static created<N extends ServiceName>(
    service: PaxosService<N>,
    changes: Partial<Context> = {},
    others: Partial<ServiceStates> = {},
  ): Harness<N> {
    const harness = new Harness(service, testContext(others, changes))
    harness.createInitial()
    return harness
  }

  get state(): ServiceStates[N] {
    return this.context.services[this.service.name]
  }

  /** The pending value with which the service's next update begins. */
  get pending(): ServicePendings[N] {
    return this.pendingOf(this.service.name)
  }

  /** Creates and commits the first version of each committed service. */
  createInitial(): void {
    for (const name of this.committedNames) this.setState(name, serviceOf(name).initial)
    this.proposeAll(this.pendingsFrom((name) => serviceOf(name).createInitial(this.context)))
  }

  /** Lets time pass. */
  wait(ms: number): void {
    this.context = { ...this.context, now: this.context.now + ms, steadyMs: this.context.steadyMs + ms }
  }

  /** Proposes and commits a pending value. */
  propose(pending: ServicePendings[N]): void {
    this.proposeAll({ [this.service.name]: pending })
  }

  /** Commits operations as if the leader had proposed them. */
  commit(ops: readonly Op[]): void {
    this.ops = ops
    this.context = { ...this.context, store: this.context.store.apply(transactionOf(ops)) }
    const changes = withChanges(NO_CHANGES, ops)
    for (const name of this.committedNames)
      this.setState(name, serviceOf(name).updateFromPaxos(this.context, this.context.services[name], changes))
  }

  /** Runs a command given as the JSON that clients send, commits its changes, and returns the reply. */
  command(fields: CommandJson, input: Buffer | string = '', session = this.session): CommandReply {
    for (const effect of this.commandEffects(fields, input, session))
      if (effect._tag === 'CommandReply') return effect.reply
    assert.fail(`${String(fields['prefix'])} got no reply`)
  }

  /** Like `command`, but returns all effects, in order. */
  commandEffects(
    fields: CommandJson,
    input: Buffer | string = '',
    session = this.session,
  ): readonly ServiceEffect[] {
    const { fsid, release } = this.context
    const data = typeof input === 'string' ? Buffer.from(input, 'latin1') : input
    const message: Message = { _tag: 'MMonCommand', version: 0n, fsid, cmd: [JSON.stringify(fields)], data }
    const found = commandOf(fields, data, release)
    const request: Request = {
      session,
      message,
      tid: 1n,
      command: E.isRight(found) ? found.right.command : undefined,
    }
    if (E.isLeft(found)) return [{ _tag: 'CommandReply', request, reply: found.left }]
    const { known: handler, command } = found.right
    const output = handler.query?.(this.context, request, command)
    if (output !== undefined) return [{ _tag: 'CommandReply', request, reply: replyOf(this.context, output) }]
    return this.update((pendings) => handler.update?.(this.context, pendings, request, command))
  }

  /** Handles a message; the effects of replying to it, in order. */
  message(
    message: Message,
    session = this.session,
    service: Handlers = this.service,
  ): readonly ServiceEffect[] {
    const request: Request = { session, message, tid: 1n, command: undefined }
    const reply = service.preprocessQuery(this.context, request)
    if (reply._tag === 'Replied') return reply.effects
    return this.update((pendings) => service.prepareUpdate(this.context, pendings, request))
  }

  /** Runs the service's tick; returns its effects. */
  tick(service: Handlers = this.service): readonly ServiceEffect[] {
    return this.update((pendings) => service.tick?.(this.context, pendings))
  }

  /** Tells the service that this monitor leads; returns its effects. */
  lead(): readonly ServiceEffect[] {
    return this.update((pendings) => this.service.onActive?.(this.context, pendings))
  }

  /** What the service sends to a subscriber of `what` that requests the versions from `start` on. */
  subscribe(what: string, start = 0n, session = this.session): SubscriptionReply | undefined {
    return this.service.subscribe?.(this.context, session, { what, start, onetime: false })
  }

  private update(prepare: (pendings: ServicePendings) => UpdateResult | undefined): readonly ServiceEffect[] {
    // The pending values of services that the test leaves out are never read.
    const pendings = {
      ...this.otherPendings,
      ...this.pendingsFrom((name) => this.pendingOf(name)),
    } as ServicePendings
    const result = prepare(pendings)
    if (result === undefined) return []
    assert.ok(result._tag !== 'NeedsJob', 'an update that takes several steps needs a whole monitor')
    for (const effect of result.effects ?? [])
      if (effect._tag === 'ClusterLog') this.clusterLog.push(effect.text)
    if (result._tag === 'Replied') {
      this.lastPendings = { ...this.lastPendings, ...result.pendings }
      return result.effects
    }
    if (result._tag === 'RetryAfterCommit') {
      this.proposeAll(result.pendings ?? pendings)
      return this.update(prepare)
    }
    this.changed = result.pendings
    this.proposeAll(result.pendings)
    return [...result.effects, ...result.afterCommit]
  }

  private proposeAll(pendings: Partial<ServicePendings>): void {
    this.lastPendings = { ...this.lastPendings, ...pendings }
    this.commit(
      this.committedNames.flatMap((name) => {
        const pending = pendings[name]
        return pending === undefined ? [] : pendingOps(serviceOf(name), this.context, pending)
      }),
    )
  }

  private pendingOf<M extends ServiceName>(name: M): ServicePendings[M] {
    return SERVICES[name].createPending(
      this.context,
      this.keepsLeaderState ? this.lastPendings[name] : undefined,
    )
  }

  private pendingsFrom(
    create: (name: ServiceName) => ServicePendings[ServiceName],
  ): Partial<ServicePendings> {
    return Object.fromEntries(this.committedNames.map((name) => [name, create(name)]))
  }

  private setState(name: ServiceName, state: ServiceStates[ServiceName]): void {
    this.context = { ...this.context, services: { ...this.context.services, [name]: state } }
  }
}

/** The service of that name, typed so that it accepts its own state and pending value. */
const serviceOf = <N extends ServiceName>(name: N): PaxosService<N> => SERVICES[name]
