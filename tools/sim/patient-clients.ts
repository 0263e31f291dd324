/**
 * Clients that behave like those of librados: a request without an answer is sent again, under its number and from the same
 * address, through another monitor until it is answered. They write and read a few keys again and again, and record a history that can be checked.
 */
import { known } from '../../src/base/assert.ts'
import { withNonce } from '../../src/codec/type/entity-addr.ts'
import { inventedReads, type Line } from '../harness/contract/register-history.ts'
import { conflicts } from '../harness/contract/linearizable.ts'
import type { Random } from '../harness/random.ts'
import type { SimulatedClient } from '../harness/simulated/simulated-client.ts'
import { adminPeer } from '../harness/simulated/simulated-peer.ts'
import type { SimulatedQuorum } from '../harness/simulated/simulated-quorum.ts'
import type { LeaseRules } from './rule/lease.ts'

const KEYS = ['x', 'y']
const WRITERS = 2
const READERS = 2
/** Longest wait for a monitor's answer, and longest pause between two requests. */
const PATIENCE_MS = 3000
const PAUSE_MS_MAX = 600

/** One request, however often it was sent. */
interface Asked {
  readonly op: 'write' | 'read'
  readonly key: string
  readonly value: string
  readonly fromMs: number
  readonly client: SimulatedClient
  readonly tid: bigint
  readonly sentMs: number
}

interface Patient {
  readonly name: string
  readonly nonce: number
  readonly op: Asked['op']
  asked: Asked | undefined
  nextMs: number
}

export class PatientClients {
  private readonly quorum: SimulatedQuorum
  private readonly random: Random
  private readonly leases: LeaseRules
  private readonly history: Line[] = []
  private readonly clients: readonly Patient[]
  private count = 0

  constructor(quorum: SimulatedQuorum, random: Random, leases: LeaseRules) {
    this.leases = leases
    this.quorum = quorum
    this.random = random
    const some = (op: Patient['op'], length: number): readonly Patient[] =>
      Array.from({ length }, (_, i) => {
        const nonce = 1 + i + (op === 'write' ? 0 : WRITERS)
        return { name: `${op}r${i}`, nonce, op, asked: undefined, nextMs: 0 }
      })
    this.clients = [...some('write', WRITERS), ...some('read', READERS)]
  }

  /** To be called every few milliseconds of simulated time. */
  turn(): void {
    for (const client of this.clients) this.turnOf(client)
  }

  /** What no quorum may answer: reads of a value that no client wrote, and those that no order of the writes explains. */
  wrong(): readonly object[] {
    // A write that was never acknowledged may have been committed.
    const open = this.clients.flatMap(({ asked }): readonly Line[] =>
      asked?.op === 'write' ? [lineOf(asked, asked.value, Infinity)] : [],
    )
    const lines = [...this.history, ...open]
    return [...conflicts(lines), ...inventedReads(lines)]
  }

  get answers(): number {
    return this.history.length
  }

  private turnOf(patient: Patient): void {
    const { now } = this.quorum
    const { asked } = patient
    if (asked === undefined) {
      if (now >= patient.nextMs) patient.asked = this.begin(patient)
      return
    }
    const [answer] = asked.client.answers(asked.tid)
    if (answer !== undefined) {
      const value = asked.op === 'write' ? asked.value : answer.result === 0 ? answer.data.toString() : null
      if (asked.op === 'write' || !this.leases.hasOutlasted(asked.client.mon, asked.sentMs))
        this.history.push(lineOf(asked, value, now))
      this.quorum.leave(asked.client)
      patient.asked = undefined
      patient.nextMs = now + this.random.below(PAUSE_MS_MAX)
    } else if (asked.client.closed !== undefined || now - asked.sentMs > PATIENCE_MS) {
      this.quorum.leave(asked.client)
      patient.asked = this.send(patient, asked) ?? asked
    }
  }

  private begin(patient: Patient): Asked | undefined {
    const value = `${patient.name}.${this.count++}`
    const tid = BigInt(this.count)
    return this.send(patient, { key: this.random.pick(KEYS), value, fromMs: this.quorum.now, tid })
  }

  /** Undefined while no monitor runs. */
  private send(
    { op, nonce }: Patient,
    { key, value, fromMs, tid }: Pick<Asked, 'key' | 'value' | 'fromMs' | 'tid'>,
  ): Asked | undefined {
    const running = this.quorum.mons.filter(({ up }) => up)
    if (running.length === 0) return undefined
    const addrs = adminPeer(0).addrs.map((addr) => withNonce(addr, nonce))
    const client = this.quorum.client(known(this.random.pick(running), 'a monitor').index, { addrs })
    if (op === 'write') client.setKey(key, value, tid)
    else client.getKey(key, tid)
    return { op, key, value, fromMs, client, tid, sentMs: this.quorum.now }
  }
}

const lineOf = ({ op, key, fromMs }: Asked, value: string | null, toMs: number): Line => {
  const line = { key, from: fromMs, to: toMs, code: 0, text: '' }
  return op === 'write' ? { op, ...line, value: value ?? '' } : { op, ...line, value }
}
