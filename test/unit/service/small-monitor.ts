/**
 * A monitor with only some of its services, for tests of one service without quorum, sessions and network. It replies
 * to requests, and commits proposals at once.
 */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { ALLOW_ALL } from '../../../src/auth/cap/mon-cap.ts'
import { ENTITY_TYPE } from '../../../src/codec/type/entity-name.ts'
import { entityAddr } from '../../../src/codec/type/entity-addr.ts'
import { RELEASE } from '../../../src/codec/type/release.ts'
import { Options } from '../../../src/config/options.ts'
import { emptyOsdMap } from '../../../src/map/osd-map/osd-map.ts'
import { defaultCrushMap } from '../../../src/map/crush/default-map.ts'
import type { Message } from '../../../src/message/message.ts'
import { configService } from '../../../src/service/config/service.ts'
import type {
  CommandReply,
  Context,
  PaxosService,
  Request,
  ServiceEffect,
  ServiceName,
  ServicePendings,
  ServiceStates,
  Session,
  Subscription,
  SubscriptionReply,
  UpdateResult,
} from '../../../src/service/contract.ts'
import { kvService } from '../../../src/service/kv/service.ts'
import { logService } from '../../../src/service/log/service.ts'
import { INITIAL_MGR_STATE } from '../../../src/service/mgr/state.ts'
import { type Changes, NO_CHANGES, withChanges } from '../../../src/store/changes.ts'
import { transactionOf } from '../../../src/store/transaction.ts'
import { StoreView } from '../../../src/store/view.ts'
import { type CommandJson, commandOf } from '../../../tools/harness/service/command-of.ts'
import { pendingOps, replyOf } from '../../../tools/harness/service/completed.ts'
import { monMapOf } from './small-monmap.ts'
import { identified } from '../../../src/service/sender.ts'

const SERVICES = { logm: logService, config: configService, kv: kvService } as const
type Small = keyof typeof SERVICES
const ORDER: readonly Small[] = ['logm', 'config', 'kv']

export const SESSION = {
  id: 1,
  ...identified(
    { type: ENTITY_TYPE.client, num: -1n },
    {
      entityName: { type: ENTITY_TYPE.client, id: 'admin' },
      globalId: 4123n,
      globalIdStatus: 'NEW_OK',
      caps: ALLOW_ALL,
    },
  ),
  addrs: [entityAddr('any', '127.0.0.1', 0, 283593208)],
  socketAddr: entityAddr('any', '127.0.0.1', 0, 283593208),
  features: 0n,
  isRouted: false,
} satisfies Session

export class SmallMonitor {
  now = Date.UTC(2026, 10, 23, 1, 2, 3)
  store = StoreView.empty
  readonly fsid: string
  /** Effects other than replies, in order. */
  readonly effects: ServiceEffect[] = []
  options = Options.of({ type: 'mon', id: 'a', cluster: 'ceph', host: 'h', pid: 1, home: '/' })
  private states: ServiceStates

  constructor(fsid: string) {
    this.fsid = fsid
    const none = { firstCommitted: 0n, lastCommitted: 0n }
    this.states = {
      logm: logService.initial,
      config: configService.initial,
      kv: kvService.initial,
      mgr: INITIAL_MGR_STATE,
      osdmap: { ...none, map: emptyOsdMap(defaultCrushMap()) },
    } as unknown as ServiceStates
    this.commit(
      this.pendings((name, context) => SERVICES[name].createInitial(context)),
      ORDER,
    )
  }

  get context(): Context {
    return {
      now: this.now,
      // Apart from the time of day, so that code that confuses the two fails.
      steadyMs: this.now + 86_400_000,
      entropy: Buffer.alloc(32),
      options: this.options,
      store: this.store,
      fsid: this.fsid,
      self: { name: 'a', rank: 0, isLeader: true, addrs: [entityAddr('msgr2', '127.0.0.1', 21500)] },
      committed: this.states,
      monmap: monMapOf(this.fsid),
      release: RELEASE.pacific,
      sessions: [SESSION],
    } as unknown as Context
  }

  private pendings(make: (name: Small, context: Context) => unknown): ServicePendings {
    return Object.fromEntries(
      ORDER.map((name) => [name, make(name, this.context)]),
    ) as unknown as ServicePendings
  }

  /** Commits one proposal of these services. */
  private commit(pendings: ServicePendings, names: readonly ServiceName[]): void {
    const { context } = this
    const ops = ORDER.filter((name) => names.includes(name)).flatMap((name) =>
      pendingOps(SERVICES[name] as PaxosService<ServiceName>, context, pendings[name]),
    )
    this.store = this.store.apply(transactionOf(ops))
    const changes = withChanges(NO_CHANGES, ops)
    for (const name of ORDER) {
      const service = SERVICES[name]
      const before = this.states[name]
      const update = service.updateFromPaxos as (w: Context, s: unknown, c: Changes) => typeof before
      const after = update(this.context, before, changes)
      this.states = { ...this.states, [name]: after }
      if (after === before) continue
      const afterRefresh = service.afterRefresh as
        ((w: Context, b: unknown) => readonly ServiceEffect[]) | undefined
      this.effects.push(...(afterRefresh?.(this.context, before) ?? []))
    }
  }

  private finish(result: UpdateResult, pendings: ServicePendings): readonly ServiceEffect[] {
    assert.notEqual(result._tag, 'RetryAfterCommit')
    assert.ok(result._tag !== 'NeedsJob')
    if (result._tag === 'RetryAfterCommit') return []
    if (result._tag === 'Replied') return result.effects
    this.commit({ ...pendings, ...result.pendings }, Object.keys(result.pendings) as ServiceName[])
    return [...result.effects, ...result.afterCommit]
  }

  private freshPendings(): ServicePendings {
    return this.pendings((name, context) => SERVICES[name].createPending(context))
  }

  /** What the tick of a service changes. */
  tick(name: Small): readonly ServiceEffect[] {
    const pendings = this.freshPendings()
    const result = SERVICES[name].tick?.(this.context, pendings)
    return result === undefined ? [] : this.finish(result, pendings)
  }

  /** Runs one command until it has its reply. */
  command(json: CommandJson, input = Buffer.alloc(0), session: Session = SESSION): CommandReply {
    const found = commandOf(json, input)
    if (E.isLeft(found)) return found.left
    const { known: handler, command } = found.right
    const message: Message = {
      _tag: 'MMonCommand',
      version: 0n,
      fsid: this.fsid,
      cmd: [command.text],
      data: input,
    }
    const request: Request = { session, message, tid: 1n, command }
    const response = handler.query?.(this.context, request, command)
    if (response !== undefined) return replyOf(this.context, response)
    const pendings = this.freshPendings()
    assert.ok(handler.update !== undefined, `${command.prefix} has neither answer nor update`)
    const effects = this.finish(handler.update(this.context, pendings, request, command), pendings)
    const reply = effects.find((effect) => effect._tag === 'CommandReply')
    assert.ok(reply !== undefined, `${command.prefix} was not answered`)
    return reply.reply
  }

  /** Handles one message that is not a command; returns all effects. */
  message(name: Small, message: Message, session: Session = SESSION): readonly ServiceEffect[] {
    const request: Request = { session, message, tid: 1n, command: undefined }
    const query = SERVICES[name].preprocessQuery(this.context, request)
    if (query._tag === 'Replied') return query.effects
    const pendings = this.freshPendings()
    return this.finish(SERVICES[name].prepareUpdate(this.context, pendings, request), pendings)
  }

  subscribe(
    name: Small,
    subscription: Subscription,
    session: Session = SESSION,
  ): SubscriptionReply | undefined {
    return SERVICES[name].subscribe?.(this.context, session, subscription)
  }
}
