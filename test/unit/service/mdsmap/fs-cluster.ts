/** The mdsmap and osdmap services of a monitor that is alone in its quorum; every proposal is committed at once. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import type { FsMap } from '../../../../src/map/fs-map/fs-map.ts'
import type { Message } from '../../../../src/message/message.ts'
import { INITIAL_AUTH_STATE } from '../../../../src/service/auth/state.ts'
import type {
  CommandReply,
  Request,
  ServiceEffect,
  ServicePendings,
  Session,
  SubscriptionReply,
  UpdateResult,
  Context,
} from '../../../../src/service/contract.ts'
import { mdsmapService } from '../../../../src/service/mdsmap/service.ts'
import { INITIAL_MGRSTAT_STATE } from '../../../../src/service/mgrstat/state.ts'
import { osdmapService } from '../../../../src/service/osdmap/service.ts'
import { type Op, transactionOf } from '../../../../src/store/transaction.ts'
import { commandOf } from '../../../../tools/harness/service/command-of.ts'
import { pendingOps, replyOf } from '../../../../tools/harness/service/completed.ts'
import { monMapOf } from '../small-monmap.ts'
import { FSID, testOptions, testSession, testContext } from '../../../../tools/harness/service/context.ts'

// Only the fields of a command matter, not the message that carried it.
const NO_MESSAGE = { _tag: 'MPing', report: undefined } as unknown as Message

export class FsCluster {
  context: Context
  private pendings: ServicePendings

  constructor(options: Readonly<Record<string, string>> = {}) {
    this.context = testContext(
      {
        mdsmap: mdsmapService.initial,
        osdmap: osdmapService.initial,
        mgrstat: INITIAL_MGRSTAT_STATE,
        auth: INITIAL_AUTH_STATE,
      },
      { options: testOptions({ mon_allow_pool_delete: 'true', ...options }), monmap: monMapOf(FSID) },
    )
    this.pendings = {
      auth: { changes: [] },
      kv: { changes: new Map() },
      mdsmap: mdsmapService.createInitial(this.context),
      osdmap: osdmapService.createInitial(this.context),
    } as unknown as ServicePendings
    this.propose(this.pendings)
  }

  get map(): FsMap {
    return this.context.committed.mdsmap.map
  }

  /** Commits a new map, made from the current one. */
  change(next: (map: FsMap) => FsMap): void {
    const { mdsmap } = this.pendings
    this.propose({ mdsmap: { ...mdsmap, map: next(mdsmap.map) } })
  }

  wait(ms: number): void {
    this.context = { ...this.context, now: this.context.now + ms, steadyMs: this.context.steadyMs + ms }
  }

  /** Lets mds_beacon_mon_down_grace pass, so that the quorum has existed for long enough. */
  settle(): void {
    this.wait(this.context.options.ms('mds_beacon_mon_down_grace'))
  }

  private propose(changed: Partial<ServicePendings>): void {
    this.pendings = { ...this.pendings, ...changed }
    const { mdsmap, osdmap } = this.pendings
    const ops: readonly Op[] = [
      ...(changed.mdsmap === undefined ? [] : pendingOps(mdsmapService, this.context, mdsmap)),
      ...(changed.osdmap === undefined ? [] : pendingOps(osdmapService, this.context, osdmap)),
    ]
    const stored = { ...this.context, store: this.context.store.apply(transactionOf(ops)) }
    const { committed } = stored
    this.context = {
      ...stored,
      committed: {
        ...committed,
        mdsmap: mdsmapService.updateFromPaxos(stored, committed.mdsmap, 'everything'),
        osdmap: osdmapService.updateFromPaxos(stored, committed.osdmap, 'everything'),
      },
    }
    this.pendings = {
      ...this.pendings,
      mdsmap: mdsmapService.createPending(this.context, mdsmap),
      osdmap: osdmapService.createPending(this.context, osdmap),
    }
  }

  private update(prepare: (pendings: ServicePendings) => UpdateResult | undefined): readonly ServiceEffect[] {
    const result = prepare(this.pendings)
    if (result === undefined) return []
    assert.ok(result._tag !== 'NeedsJob')
    if (result._tag === 'RetryAfterCommit') {
      this.propose(result.pendings ?? {})
      return this.update(prepare)
    }
    if (result._tag === 'Prepared') {
      this.propose(result.pendings)
      return [...result.effects, ...result.afterCommit]
    }
    this.pendings = { ...this.pendings, ...result.pendings }
    return result.effects
  }

  command(fields: Readonly<Record<string, unknown>>, session = testSession()): CommandReply {
    const found = commandOf(fields, undefined, this.context.release)
    if (E.isLeft(found)) return found.left
    const { known: handler, command } = found.right
    const request: Request = { session, message: NO_MESSAGE, tid: 1n, command }
    const reply = handler.query?.(this.context, request, command)
    if (reply !== undefined) return replyOf(this.context, reply)
    const effects = this.update((pendings) => handler.update?.(this.context, pendings, request, command))
    const response = effects.find((effect) => effect._tag === 'CommandReply')
    assert.ok(response, 'the command was not answered')
    return response.reply
  }

  /** Runs a command that must succeed. */
  ok(fields: Readonly<Record<string, unknown>>): string {
    const { code, text, data } = this.command(fields)
    assert.equal(code, 0, text)
    return data.toString()
  }

  message(message: Message, session: Session): readonly ServiceEffect[] {
    const request: Request = { session, message, tid: 1n, command: undefined }
    const reply = mdsmapService.preprocessQuery(this.context, request)
    return reply._tag === 'Replied'
      ? reply.effects
      : this.update((pendings) => mdsmapService.prepareUpdate(this.context, pendings, request))
  }

  tick(): readonly ServiceEffect[] {
    return this.update((pendings) => mdsmapService.tick?.(this.context, pendings))
  }

  subscribe(what: string, session = testSession(), start = 0n): SubscriptionReply | undefined {
    return mdsmapService.subscribe?.(this.context, session, { what, start, onetime: false })
  }

  /** A file system `name` in pools of its own. */
  newFilesystem(name: string): void {
    for (const pool of [`${name}.meta`, `${name}.data`])
      this.ok({ prefix: 'osd pool create', pool, pg_num: 8 })
    this.ok({ prefix: 'fs new', fs_name: name, metadata: `${name}.meta`, data: `${name}.data` })
  }
}
