/** Records the trace of effects (trace/effect.ts) at the edges of the process: RocksDB, the messenger, and the clients' connections. */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import type { Message } from '../message/message.ts'
import { ELECTION_OP } from '../message/mon-election.ts'
import { PAXOS_OP } from '../message/mon-paxos.ts'
import { findKnownCommand } from '../monitor/command/registry.ts'
import type { MonitorEffect } from '../monitor/effect.ts'
import { readAbstention } from '../monitor/quorum/admission/marker.ts'
import { releaseOf } from '../monitor/context.ts'
import { isWrite, writeIdentityOf } from '../monitor/request/once.ts'
import type { MonitorState } from '../monitor/state.ts'
import { parseCommand } from '../service/command-parse.ts'
import type { Request } from '../service/contract.ts'
import { effectLine, effectsPathOf, type TracedEffect } from '../trace/effect.ts'
import type { Step } from '../watch/history.ts'
import { awakeMs } from './os/clock.ts'
import { trySystemCall } from './os/system-error.ts'
import type { MonitorSetup } from './setup.ts'
import { type LineFile, openLineFile } from './trace-file.ts'
import { tracedStore, tracedWrite, writeId } from './traced-store.ts'

type TracedRequest = Omit<Extract<TracedEffect, { action: 'Request' }>, 'action'>

const TRACED_PAXOS_OPS = ['COLLECT', 'LAST', 'BEGIN', 'ACCEPT'] as const
const TRACED_ELECTION_OPS = ['PROPOSE', 'ACK', 'VICTORY'] as const

/** Identifies the monotonic clock, which all processes of a machine share until it reboots. Source: random(4), boot_id. */
const clockName = (): string => {
  const bootId = trySystemCall(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'))
  return E.isRight(bootId) ? bootId.right.trim() : hostname()
}

const nowMicros = (): number => Number(process.hrtime.bigint() / 1000n)

const tracedSend = (message: Message): TracedEffect | undefined => {
  if (message._tag === 'MMonElection') {
    const op = TRACED_ELECTION_OPS.find((name) => ELECTION_OP[name] === message.op)
    return op && { action: 'Send', op, epoch: message.epoch, pn: 0, lastCommitted: 0 }
  }
  if (message._tag !== 'MMonPaxos') return undefined
  const op = TRACED_PAXOS_OPS.find((name) => PAXOS_OP[name] === message.op)
  const { epoch, pn, lastCommitted } = message
  return op && { action: 'Send', op, epoch, pn: Number(pn), lastCommitted: Number(lastCommitted) }
}

/** A version is committed once the leader begins to write the commit. */
const committedVersion = ({ paxos }: MonitorState): bigint =>
  paxos.stored.lastCommitted + (paxos.mode.startsWith('leader.writing') ? 1n : 0n)

const definitionOf = (state: MonitorState, message: Message): Request['definition'] => {
  const parsed = message._tag === 'MMonCommand' ? parseCommand(message.cmd, message.data) : undefined
  const known = parsed && E.isRight(parsed) ? findKnownCommand(parsed.right, releaseOf(state)) : undefined
  return known?.service === undefined ? undefined : known
}

export class EffectTrace {
  private readonly file: LineFile
  private readonly node: string
  private count = 0
  /** The requests without a reply, by connection and tid. */
  private readonly requests = new Map<number, Map<bigint, TracedRequest>>()

  constructor(path: string, { options, logger, store, kv }: MonitorSetup) {
    this.file = openLineFile(path, logger.error)
    this.node = options.identity.id
    const abstains = readAbstention(store) !== undefined
    this.record({ action: 'Start', clock: clockName(), abstains, ...tracedStore(store) })
    kv.watchWrites?.((transactions, isSynced) => {
      for (const { ops } of transactions) this.record(tracedWrite(ops))
      if (isSynced) this.record({ action: 'Sync' })
    })
  }

  /** Called when a message for a peer monitor is handed to the messenger. */
  sent(message: Message): void {
    this.record(tracedSend(message))
  }

  /** Called before a step's effects are run, which sends its replies at once. */
  stepped(step: Step, effects: readonly MonitorEffect[]): void {
    const { before, after, event } = step
    if (event._tag === 'ConnectionClosed') this.requests.delete(event.connection)
    this.recordRequest(step)
    const version = committedVersion(after)
    if (before.paxos.proposing !== undefined && version > committedVersion(before)) {
      const quorum = before.paxos.term.quorum.flatMap((rank) => before.monmap.ranks[rank] ?? [])
      this.record({ action: 'Commit', version: Number(version), quorum })
    }
    for (const effect of effects) if (effect._tag === 'Send') this.recordReply(effect)
  }

  close(): Promise<void> {
    return this.file.close()
  }

  private record(effect: TracedEffect | undefined, micros = nowMicros()): void {
    if (effect !== undefined) this.file.write(effectLine(this.node, this.count++, micros, effect))
  }

  private recordRequest({ before, event }: Step): void {
    if (event._tag !== 'MessageReceived') return
    const { connection, message, raw } = event
    const session = before.sessions.get(connection)
    if (session === undefined) return
    const definition = definitionOf(before, message)
    const request = { session, message, tid: raw.tid, ...(definition && { definition }) }
    const identity = writeIdentityOf(request)
    if (identity === undefined && (definition === undefined || isWrite(request))) return
    const traced = {
      id: identity === undefined ? `${this.node}#${this.count}` : writeId(identity),
      isWrite: identity !== undefined,
      service: definition?.service ?? 'osdmap',
    }
    // A read is judged by the start of its step, when the lease was checked: the process may have been paused since.
    this.record({ action: 'Request', ...traced }, nowMicros() - 1000 * (awakeMs() - event.awakeMs))
    // A starting OSD's write that changes nothing gets its reply without a commit.
    if (traced.isWrite && session.sender.kind === 'osd') return
    const requests = this.requests.get(connection) ?? new Map<bigint, TracedRequest>()
    this.requests.set(connection, requests.set(raw.tid, traced))
  }

  private recordReply({ connection, tid, message }: Extract<MonitorEffect, { _tag: 'Send' }>): void {
    if (message._tag !== 'MMonCommandAck' && message._tag !== 'MPoolOpReply') return
    const request = this.requests.get(connection)?.get(tid)
    if (request === undefined) return
    this.requests.get(connection)?.delete(tid)
    const [result, version] =
      message._tag === 'MMonCommandAck' ? [message.result, message.version] : [message.code, message.epoch]
    this.record({ action: 'Reply', ...request, result, version: Number(version) })
  }
}

/** Undefined unless `monclave_trace` is set and has the usual name. */
export const openEffectTrace = (setup: MonitorSetup): EffectTrace | undefined => {
  const path = effectsPathOf(setup.options.string('monclave_trace'))
  return path === undefined ? undefined : new EffectTrace(path, setup)
}
