/**
 * Clients that behave like those of librados: a request without a reply is sent again, with the same tid and from the same address,
 * through another monitor until it gets a reply. They write and read a few keys again and again, and record a history that can be checked.
 */
import assert from 'node:assert/strict'
import { conflicts } from '../harness/contract/linearizable.ts'
import { inventedReads, type Line } from '../harness/contract/register-history.ts'
import type { Random } from '../harness/random.ts'
import type { LeaseRules } from './rule/lease.ts'
import type { Client, Session } from './system/client.ts'
import type { Cluster } from './system/cluster.ts'

const KEYS = ['x', 'y']
const OPS = ['write', 'write', 'read', 'read'] as const
/** Longest wait for a monitor's reply, and longest pause between two requests. */
const TIMEOUT_MS = 3000
const PAUSE_MS_MAX = 600
/** After a connection has failed. */
const RECONNECT_MS = 100

/** One request, however often it was sent. */
interface Request {
  readonly op: 'write' | 'read'
  readonly key: string
  readonly value: string
  readonly fromMs: number
  readonly tid: bigint
  sent?: { readonly session: Session; readonly atMs: number }
}

interface Patient {
  readonly client: Client
  readonly op: Request['op']
  request?: Request | undefined
  nextMs: number
}

export class PatientClients {
  private readonly cluster: Cluster
  private readonly random: Random
  private readonly leases: LeaseRules
  private readonly history: Line[] = []
  private readonly patients: readonly Patient[]
  /** Each timeline has keys of its own. */
  private readonly keys: readonly string[]
  private count = 0

  constructor(cluster: Cluster, random: Random, leases: LeaseRules) {
    this.leases = leases
    this.cluster = cluster
    this.random = random
    this.keys = KEYS.map((key) => `${key}${cluster.log.length}`)
    this.patients = OPS.map((op) => ({ client: cluster.client(), op, nextMs: 0 }))
  }

  /** To be called every few milliseconds of simulated time. */
  turn(): void {
    for (const patient of this.patients) this.turnOf(patient)
  }

  /** At the end of a run. */
  check(): void {
    this.checkHistory()
    assert.ok(
      this.history.length > 10,
      `only ${this.history.length} requests of patient clients were answered`,
    )
  }

  /** At the end of a timeline. */
  end(): void {
    this.checkHistory()
    for (const { client } of this.patients) client.closeAll()
  }

  /** Replies that no quorum may give: reads of a value that no client wrote, and those that no order of the writes explains. */
  private checkHistory(): void {
    // A write that was never acknowledged may have been committed.
    const open = this.patients.flatMap(({ request }) =>
      request?.op === 'write' ? [lineOf(request, request.value, Infinity)] : [],
    )
    const lines = [...this.history, ...open]
    assert.deepEqual([...conflicts(lines), ...inventedReads(lines)], [])
  }

  private turnOf(patient: Patient): void {
    const { now } = this.cluster
    if (now < patient.nextMs) return
    const { client, op } = patient
    patient.request ??= {
      op,
      key: this.random.pick(this.keys),
      value: `v${this.count++}`,
      fromMs: now,
      tid: client.newTid(),
    }
    const { request } = patient
    const { sent } = request
    const reply = sent?.session.replyTo(request.tid)
    if (sent === undefined) this.send(client, request)
    else if (reply !== undefined) {
      const value = op === 'write' ? request.value : reply.result === 0 ? reply.data.toString() : null
      if (op === 'write') this.cluster.assertExecuted(reply)
      if (op === 'write' || !this.leases.hasOutlasted(sent.session.mon.index, sent.atMs))
        this.history.push(lineOf(request, value, now))
      patient.request = undefined
      patient.nextMs = now + this.random.below(PAUSE_MS_MAX)
    } else if (now - sent.atMs > (sent.session.closed === undefined ? TIMEOUT_MS : RECONNECT_MS)) {
      sent.session.close()
      this.send(client, request)
    }
  }

  private send(client: Client, request: Request): void {
    const running = this.cluster.mons.filter(({ up, hasOtherHistory }) => up && !hasOtherHistory)
    if (running.length === 0) return
    const session = client.at(this.random.pick(running))
    if (request.op === 'write') session.setKey(request.key, request.value, request.tid)
    else session.getKey(request.key, request.tid)
    request.sent = { session, atMs: this.cluster.now }
  }
}

const lineOf = ({ op, key, fromMs }: Request, value: string | null, toMs: number): Line => {
  const line = { key, from: fromMs, to: toMs, code: 0, text: '' }
  return op === 'write' ? { op, ...line, value: value ?? '' } : { op, ...line, value }
}
