/**
 * Drives a service through its record of functions, without a monitor. The context is built directly, and there is one
 * proposal at a time, which is committed at once.
 */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { ALLOW_ALL } from '../../../src/auth/cap/mon-cap.ts'
import { type EntityAddr, entityAddr } from '../../../src/codec/type/entity-addr.ts'
import { Options } from '../../../src/config/options.ts'
import { EMPTY_MON_MAP } from '../../../src/map/mon-map/mon-map.ts'
import type { Message } from '../../../src/message/message.ts'
import type {
  Command,
  CommandReply,
  PaxosService,
  Request,
  ServiceEffect,
  ServiceName,
  ServicePendings,
  ServiceStates,
  Session,
  Context,
} from '../../../src/service/contract.ts'
import { RELEASE } from '../../../src/codec/type/release.ts'
import { transactionOf, type Op } from '../../../src/store/transaction.ts'
import { NO_CHANGES, withChanges } from '../../../src/store/changes.ts'
import { StoreView } from '../../../src/store/view.ts'
import { commandOf } from './command-of.ts'
import { pendingOps, replyOf } from './completed.ts'
import { identified } from '../../../src/service/sender.ts'
import { ENTITY_TYPE, type EntityTypeName } from '../../../src/codec/type/entity-name.ts'
import type { AuthIdentity } from '../../../src/auth/contract.ts'

const ADDR: EntityAddr = entityAddr('msgr2', '127.0.0.1', 21600)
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
  identified(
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
  now: START_MS,
  steadyMs: changes.now ?? START_MS,
  entropy: Buffer.alloc(32, 7),
  options: testOptions(),
  store: StoreView.empty,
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
  committed: states as ServiceStates,
  monKeyring: new Map(),
  globalIds: { lastAllocated: 4096n, max: 14096n },
  usedPendingKeys: new Map(),
  monmap: EMPTY_MON_MAP,
  release: RELEASE.pacific,
  sessions: [],
  disk: undefined,
  backup: { newestMs: undefined, triedMs: undefined, failure: undefined },
  connections: { rank: 0, epoch: 0, version: 0n, halfLife: 0, reports: new Map() },
  clocks: { skews: new Map(), latencies: new Map(), allowed: 0.05 },
  otherQuorum: new Map(),
  slowDisks: new Map(),
  moves: new Map(),
  osdsAhead: new Map(),
  load: 'usual',
  ...changes,
})

/** One service of a monitor that is alone in its quorum. */
export class Harness<N extends ServiceName> {
  /** The lines that updates have logged before their commits. */
  readonly clusterLog: string[] = []
  readonly service: PaxosService<N>
  context: Context
  /** Pending values of services that this one changes too. They are not committed. */
  otherPendings: Partial<ServicePendings> = {}
  /** The pending values that the last update has changed, of any service. */
  changed: Partial<ServicePendings> = {}
  /** Operations of the last proposal. */
  ops: readonly Op[] = []

  constructor(service: PaxosService<N>, context: Context) {
    this.service = service
    this.context = context
  }

  /** A harness whose service has created and committed its first version. */
  static created<N extends ServiceName>(
    service: PaxosService<N>,
    changes: Partial<Context> = {},
    others: Partial<ServiceStates> = {},
  ): Harness<N> {
    const states = { ...others, [service.name]: service.initial } as Partial<ServiceStates>
    const harness = new Harness(service, testContext(states, changes))
    harness.propose(service.createInitial(harness.context))
    return harness
  }

  get state(): ServiceStates[N] {
    return this.context.committed[this.service.name]
  }

  /** Lets time pass. */
  wait(ms: number): void {
    this.context = { ...this.context, now: this.context.now + ms, steadyMs: this.context.steadyMs + ms }
  }

  /** Proposes and commits a pending value. */
  propose(pending: ServicePendings[N]): void {
    this.commit(pendingOps(this.service, this.context, pending))
  }

  /** Commits operations as if the leader had proposed them. */
  commit(ops: readonly Op[]): void {
    this.ops = ops
    const stored = { ...this.context, store: this.context.store.apply(transactionOf(ops)) }
    const state = this.service.updateFromPaxos(stored, this.state, withChanges(NO_CHANGES, ops))
    this.context = { ...stored, committed: { ...stored.committed, [this.service.name]: state } }
  }

  /** Runs a command given as the JSON that clients send, commits its changes, and returns the reply. */
  command(fields: Readonly<Record<string, unknown>>, input = ''): CommandReply {
    const found = commandOf(fields, Buffer.from(input, 'latin1'), this.context.release)
    if (E.isLeft(found)) return found.left
    const { known: handler, command } = found.right
    const request = this.request(undefined, command)
    const reply = handler.query?.(this.context, request, command)
    if (reply !== undefined) return replyOf(this.context, reply)
    assert.ok(handler.update !== undefined, `${command.prefix} neither answers nor changes anything`)
    return replyIn(this.update((context, pendings) => handler.update?.(context, pendings, request, command)))
  }

  /** Handles a message; the effects of replying to it, in order. */
  message(message: Message, session = testSession()): readonly ServiceEffect[] {
    const request = this.request(message, undefined, session)
    const reply = this.service.preprocessQuery(this.context, request)
    if (reply._tag === 'Replied') return reply.effects
    return this.update((context, pendings) => this.service.prepareUpdate(context, pendings, request))
  }

  /** Runs the service's tick; returns its effects. */
  tick(): readonly ServiceEffect[] {
    return this.update((context, pendings) => this.service.tick?.(context, pendings))
  }

  /** Tells the service that this monitor leads; returns its effects. */
  lead(): readonly ServiceEffect[] {
    return this.update((context, pendings) => this.service.onActive?.(context, pendings))
  }

  private update(
    prepare: (
      context: Context,
      pendings: ServicePendings,
    ) => ReturnType<PaxosService<N>['prepareUpdate']> | undefined,
  ): readonly ServiceEffect[] {
    const { name } = this.service
    const pending = this.service.createPending(this.context)
    const pendings = { ...this.otherPendings, [name]: pending } as unknown as ServicePendings
    const result = prepare(this.context, pendings)
    assert.ok(result)
    assert.ok(result._tag !== 'NeedsJob', 'an update that takes several steps needs a whole monitor')
    for (const effect of result.effects ?? [])
      if (effect._tag === 'ClusterLog') this.clusterLog.push(effect.text)
    if (result._tag === 'RetryAfterCommit') {
      this.propose(result.pendings?.[name] ?? pending)
      return this.update(prepare)
    }
    if (result._tag === 'Replied') return result.effects
    this.changed = result.pendings
    this.propose(result.pendings[name] ?? pendings[name])
    return [...result.effects, ...result.afterCommit]
  }

  private request(
    message: Message | undefined,
    command: Command | undefined,
    session = testSession(),
  ): Request {
    const ping: Message = { _tag: 'MPing' } as Message
    return { session, message: message ?? ping, tid: 1n, command }
  }
}

const replyIn = (effects: readonly ServiceEffect[]): CommandReply => {
  for (const effect of effects) if (effect._tag === 'CommandReply') return effect.reply
  assert.fail('the command was not answered')
}
