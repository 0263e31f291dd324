/**
 * Records a monitor's trace: the steps that the core reports (consensus/trace/record.ts), and the effects (consensus/trace/effect.ts) at the edges of the
 * process, which are RocksDB, the messenger, and the clients' connections.
 *
 * `monclave_trace` writes them to two files that grow until the store needs the space; `monclave_tracing` writes the same lines to rotating files.
 */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import type { Message } from '#ceph/message/message.ts'
import { ELECTION_OP } from '#ceph/message/mon-election.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { projectElection } from '#consensus/election/trace.ts'
import { projectPaxos } from '#consensus/paxos/trace.ts'
import {
  type EffectStamp,
  effectsPathOf,
  type TracedEffect,
  type TracedTime,
  tracedTime,
} from '#consensus/trace/effect.ts'
import { traceLine, type TraceStep } from '#consensus/trace/record.ts'
import { awakeMs, now } from '#io/os/clock.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { findKnownCommand } from '#monitor/client/command/registry.ts'
import { isWrite, writeIdentityOf } from '#monitor/client/request/once.ts'
import { releaseOf } from '#monitor/core/context.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { readAbstention } from '#monitor/quorum/admission/marker.ts'
import { parseCommand } from '#service/command/command-parse.ts'
import type { Request } from '#service/contract.ts'
import type { MonitorSetup } from '../setup.ts'
import type { Step } from '../watch/history.ts'
import { RotatingTrace } from './rotating-trace.ts'
import { type LineFile, openLineFile } from './trace-file.ts'
import { storeAtCheckpoint, storeAtStart, tracedWrite, writeId } from './traced-store.ts'

type TracedRequest = Omit<Extract<TracedEffect, { action: 'Request' }>, 'action'>

const TRACED_PAXOS_OPS = ['COLLECT', 'LAST', 'BEGIN', 'ACCEPT'] as const
const TRACED_ELECTION_OPS = ['PROPOSE', 'ACK', 'VICTORY'] as const

/**
 * Identifies the monotonic clock, which the processes of a machine share until it reboots, unless their time namespace has an offset.
 * Source: random(4), boot_id; time_namespaces(7).
 */
const clockName = (): string => {
  const [bootId, offsets = ''] = ['sys/kernel/random/boot_id', 'self/timens_offsets'].map((path) => {
    const text = trySystemCall(() => readFileSync(`/proc/${path}`, 'utf8'))
    return E.isRight(text) ? text.right.trim() : undefined
  })
  return [bootId ?? hostname(), ...(offsets.match(/-?[1-9]\d*/g) ?? [])].join(' ')
}

const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6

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

const isWritingCommit = ({ paxos }: MonitorState): boolean => paxos.mode.startsWith('leader.writing')

/** A version is committed once the leader begins to write the commit. */
const committedVersion = (state: MonitorState): bigint =>
  state.paxos.stored.lastCommitted + (isWritingCommit(state) ? 1n : 0n)

const definitionOf = (state: MonitorState, message: Message): Request['definition'] => {
  const parsed = message._tag === 'MMonCommand' ? parseCommand(message.cmd, message.data) : undefined
  const known = parsed && E.isRight(parsed) ? findKnownCommand(parsed.right, releaseOf(state)) : undefined
  return known?.service === undefined ? undefined : known
}

export class Tracer {
  private readonly setup: MonitorSetup
  private readonly node: string
  private stepFile: LineFile | undefined
  private effectFile: LineFile | undefined
  private readonly rotating: RotatingTrace
  private isRotating = false
  private stepCount = 0
  private count = 0
  /** For each transaction and each effect that sends: `stepCount` when the core asked for it. */
  private readonly asked = new WeakMap<object, number>()
  /** The requests without a reply, by connection and tid. */
  private readonly requests = new Map<number, Map<bigint, TracedRequest>>()

  constructor(setup: MonitorSetup) {
    const { options, logger } = setup
    const path = options.string('monclave_trace')
    const effectsPath = effectsPathOf(path)
    this.setup = setup
    this.node = options.identity.id
    this.stepFile = path === '' ? undefined : openLineFile(path, logger.error)
    this.effectFile = effectsPath === undefined ? undefined : openLineFile(effectsPath, logger.error)
    this.rotating = new RotatingTrace(options, (text) => logger.log('mon', 0, text))
  }

  private get isOn(): boolean {
    return this.isRotating || this.stepFile !== undefined
  }

  /** Called when a message for a peer monitor is handed to the messenger. */
  sent(effect: { readonly message: Message }): void {
    if (this.isOn) this.record(tracedSend(effect.message), this.asked.get(effect) ?? 0)
  }

  /**
   * Called before a step's effects are run, which sends its replies at once. A step that switches tracing on or off is left out, because
   * the core has reported only a part of it.
   */
  stepped(step: Step, effects: readonly MonitorEffect[]): void {
    const { after, event } = step
    const { options } = after.config
    if (after.disk?.reclaimed?.isTraceStopped === true && this.stepFile !== undefined) this.stopFiles()
    const isWanted = options.bool('monclave_tracing')
    if (this.isRotating && !isWanted) this.stopRotating()
    if ((!isWanted && !this.isOn) || (after.election.mode === 'down' && this.count === 0)) return
    const isStart = event._tag === 'Started'
    if (isStart) this.recordStart(isWanted)
    if (this.isOn) this.recordTurn(step, effects)
    if (!isWanted || isWritingCommit(after)) return
    const isFileDue = this.rotating.isFileDue(options, event.awakeMs)
    if (isFileDue || isStart) this.recordCheckpoint(after, isStart ? undefined : this.beginFile())
  }

  async close(): Promise<void> {
    await Promise.all([this.stepFile?.close(), this.effectFile?.close(), this.rotating.close()])
  }

  private stopFiles(): void {
    for (const file of [this.stepFile, this.effectFile]) void file?.close()
    this.stepFile = undefined
    this.effectFile = undefined
    if (!this.isRotating) this.requests.clear()
  }

  private stopRotating(): void {
    this.isRotating = false
    if (this.stepFile === undefined) this.requests.clear()
    void this.rotating.close()
  }

  private beginFile(): string | undefined {
    this.isRotating = true
    this.watchWrites()
    return this.rotating.beginFile()
  }

  private watchWrites(): void {
    this.setup.kv.watchWrites?.((transactions, isSynced) => {
      if (!this.isOn) return
      for (const transaction of transactions)
        this.record(tracedWrite(transaction.ops), this.asked.get(transaction) ?? 0)
      if (isSynced) this.record({ action: 'Sync' })
    })
  }

  private recordStart(isRotating: boolean): void {
    const { kv, store } = this.setup
    if (isRotating) this.beginFile()
    else this.watchWrites()
    // A read that missed the cache would repeat the step, which is already done.
    kv.setBlockingReads(true)
    const abstains = readAbstention(store) !== undefined
    this.record({ action: 'Start', clock: clockName(), abstains, ...storeAtStart(store) })
  }

  private recordCheckpoint(state: MonitorState, gap: string | undefined): void {
    const action = 'Checkpoint'
    this.setup.kv.setBlockingReads(true)
    const abstention = readAbstention(state.store)?.reason ?? ''
    this.record({
      action,
      clock: clockName(),
      abstains: abstention !== '',
      ...storeAtCheckpoint(state),
      ...(gap !== undefined && { gap }),
    })
    const monmap = { epoch: state.monmap.epoch, ranks: state.monmap.ranks }
    const store = { abstention, monmapEpoch: Number(state.services.monmap.lastCommitted) }
    for (const [machine, fields] of [
      ['election', projectElection(state.election)],
      ['paxos', projectPaxos(state.paxos)],
    ] as const)
      this.recordStep({ machine, action, args: {}, before: fields, after: fields, out: [], monmap, store })
  }

  private recordTurn(step: Step, effects: readonly MonitorEffect[]): void {
    const { before, after, event } = step
    if (event._tag === 'ConnectionClosed') this.requests.delete(event.connection)
    this.recordRequest(step)
    for (const effect of effects)
      if (effect._tag === 'Trace') this.recordStep(effect.line)
      else if (effect._tag === 'Write') this.asked.set(effect.transaction, this.stepCount)
      else if ('message' in effect && tracedSend(effect.message) !== undefined)
        this.asked.set(effect, this.stepCount)
    const version = committedVersion(after)
    if (before.paxos.proposing !== undefined && version > committedVersion(before)) {
      const quorum = before.paxos.term.quorum.flatMap((rank) => before.monmap.ranks[rank] ?? [])
      this.record({ action: 'Commit', version: Number(version), quorum })
    }
    for (const effect of effects) if (effect._tag === 'Send') this.recordReply(effect)
  }

  private recordStep(step: TraceStep): void {
    const n = this.stepCount++
    const line = traceLine(
      this.node,
      n,
      n === 0 && this.effectFile !== undefined ? { ...step, hasEffects: true } : step,
    )
    this.stepFile?.write(line)
    this.rotating.write(line)
  }

  private record(effect: TracedEffect | undefined, asked?: number, agoMs = 0): void {
    if (effect === undefined) return
    const timeOf = (clockMs: number): TracedTime => tracedTime(clockMs - agoMs)
    const stamp: EffectStamp = {
      node: this.node,
      n: this.count++,
      time: timeOf(monotonicMs()),
      wall: timeOf(now()),
      steps: this.stepCount,
      asked,
    }
    const line = `${JSON.stringify(Object.assign(stamp, effect))}\n`
    this.effectFile?.write(line)
    this.rotating.write(line)
  }

  private recordRequest({ before, event }: Step): void {
    if (event._tag !== 'MessageReceived') return
    const { connection, message, raw } = event
    const session = before.sessions.get(connection)
    if (session === undefined) return
    const definition = definitionOf(before, message)
    const request = { session, message, tid: raw.tid, ...(definition && { definition }) }
    const identity = writeIdentityOf(request)
    const isReadOfService = definition !== undefined && !isWrite(request)
    // Left out: commands without a service, such as `status`, and writes whose replies are not remembered.
    if (identity === undefined && !isReadOfService) return
    const traced = {
      id: identity === undefined ? `${this.node}#${this.count}` : writeId(identity),
      isWrite: identity !== undefined,
      service: definition?.service ?? 'osdmap',
    }
    // A read is judged by the start of its step, when the lease was checked: the process may have been paused since.
    this.record({ action: 'Request', ...traced }, undefined, awakeMs() - event.awakeMs)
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
