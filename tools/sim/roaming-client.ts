/**
 * A client as that of librados: it sends a request again, under the same number, at one monitor after another until it has the
 * reply. A monitor does not always notice that it has left, a request may be late, and a reply may be lost with its connection.
 */
import { withNonce } from '../../src/codec/type/entity-addr.ts'
import { messageOf, outcomeIn } from '../harness/contract/message.ts'
import type { Operation } from '../harness/contract/violation.ts'
import type { Fields } from '../harness/contract/workload.ts'
import type { SimulatedClient } from '../harness/simulated/simulated-client.ts'
import { adminPeer } from '../harness/simulated/simulated-peer.ts'
import type { SimulatedQuorum } from '../harness/simulated/simulated-quorum.ts'
import type { Random } from '../harness/random.ts'

const TIMEOUTS_MS = [100, 1000, 4000]
const LOST_REPLY_CHANCE = 0.03
const DELAY_CHANCE = 0.05
const DELAY_MS_MAX = 3000

export class RoamingClient {
  private readonly quorum: SimulatedQuorum
  private readonly random: Random
  private readonly nonce: number
  private tid = 0n
  private open: { readonly fields: Fields; readonly fromMs: number; sends: number; dueMs: number } | undefined
  private readonly inFlight = new Set<{ dueMs: number; to: SimulatedClient; fields: Fields; tid: bigint }>()
  private session: SimulatedClient | undefined

  constructor(quorum: SimulatedQuorum, random: Random, nonce: number) {
    this.quorum = quorum
    this.random = random
    this.nonce = nonce
  }

  get isIdle(): boolean {
    return this.open === undefined
  }

  begin(fields: Fields): void {
    this.tid++
    this.open = { fields, fromMs: this.quorum.now, sends: 0, dueMs: 0 }
  }

  /** The operation, once it has ended, with the monitor that has replied. */
  poll(): (Operation & { readonly mon: number }) | undefined {
    const { open, session, quorum, random } = this
    for (const one of this.inFlight)
      if (one.dueMs <= quorum.now && this.inFlight.delete(one)) one.to.send(messageOf(one.fields), one.tid)
    if (open === undefined) return undefined
    const [outcome] = session?.received.flatMap(({ message }) => outcomeIn(open.fields, message) ?? []) ?? []
    if (session !== undefined && outcome !== undefined) {
      quorum.leave(session)
      this.session = undefined
      if (random.chance(LOST_REPLY_CHANCE)) return undefined
      this.open = undefined
      // The reply has come before this moment, and so before a request that begins in it.
      return { ...open, toMs: Math.max(open.fromMs, quorum.now - 0.01), outcome, mon: session.mon }
    }
    const running = quorum.mons.filter(({ up }) => up)
    if ((quorum.now < open.dueMs && session?.closed === undefined) || running.length === 0) return undefined
    if (session !== undefined && random.chance(0.3)) quorum.leave(session)
    const addrs = adminPeer(0).addrs.map((addr) => withNonce(addr, this.nonce))
    this.session = quorum.client(random.pick(running).index, { addrs })
    const delayMs = random.chance(DELAY_CHANCE) ? random.below(DELAY_MS_MAX) : 0
    this.inFlight.add({ dueMs: quorum.now + delayMs, to: this.session, fields: open.fields, tid: this.tid })
    open.sends++
    open.dueMs = quorum.now + random.pick(TIMEOUTS_MS)
    return undefined
  }
}
