/**
 * The part of a monitor that spec/MonRequest.tla specifies, with the production dispatch, forwarding, proposals, services and reply
 * cache. Each monitor is a copy of one real leader; see ../leader.ts.
 */
import { expectDefined, invariant } from '#base/assert.ts'
import { fifoItems } from '#base/fifo.ts'
import { sameAddrvec, withNonce } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Peer } from '#ceph/message/connection.ts'
import type { PaxosState } from '#consensus/paxos/state.ts'
import { dispatch } from '#monitor/client/request/dispatch.ts'
import { forwardToLeader, resendRouted } from '#monitor/client/request/forward.ts'
import { RequestTable } from '#monitor/client/request/request-table.ts'
import { loadReplies } from '#monitor/commit/reply-cache.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Request } from '#service/contract.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { arrival, happens, type Outcome } from '../handlers.ts'
import { LeaderCode, PEER_RANK } from '../leader.ts'
import type { RequestModel } from './graph.ts'

/** `Write` in the specification. */
export type Write = Readonly<Record<'request', string> & Record<'read', readonly string[]>>

interface Handled {
  readonly replied?: MonitorState
  /** What the reply shows, unless it was evicted. */
  readonly read?: readonly string[]
  readonly prepared?: MonitorState
}

const TID = 1n
const FIRST_CLIENT_CONNECTION = 1000

const peerOf = (sender: RequestModel['sender'], number: number): Peer => {
  const admin = adminPeer(1 + number)
  const identity = expectDefined(admin.identity, 'an identity')
  // Forked processes have the same nonce.
  if (sender === 'client') return { ...admin, addrs: admin.addrs.map((addr) => withNonce(addr, 1)) }
  const type = ENTITY_TYPE.mgr
  return {
    ...admin,
    type,
    identity: { ...identity, globalId: BigInt(4000 + number), entityName: { type, id: 'x' } },
  }
}

export class RequestCode extends LeaderCode {
  readonly initial: MonitorState
  private readonly model: RequestModel
  private readonly peerConnection: number

  constructor(model: RequestModel) {
    const quorum = new SimulatedQuorum({ size: 2, seed: 1, options: { monclave_strict_lease: 'false' } })
    quorum.startAll()
    quorum.ask(0, { prefix: 'auth add', entity: 'client.x' })
    super(quorum)
    const leader = quorum.mon(0)
    this.model = model
    this.peerConnection = expectDefined(leader.peers.get(PEER_RANK), 'the connection to the peon')
    const limits = { ...MONITOR_LIMITS, ...(model.bounds.KeptReplies === 1 && { repliesMax: 1 }) }
    this.initial = model.requests.reduce<MonitorState>(
      (state, _, number) => {
        const peer = peerOf(model.sender, number)
        return this.run(
          state,
          happens({ _tag: 'ConnectionReady', connection: FIRST_CLIENT_CONNECTION + number, peer }),
        ).state
      },
      { ...leader.state, config: { ...leader.state.config, limits } },
    )
  }

  /** Both requests have the same command. The second `auth rm` must see that the first has removed the entity. */
  private requestAt(state: MonitorState, name: string): Request {
    const fields = this.model.bounds.Conflicting
      ? { prefix: 'auth rm', entity: 'client.x' }
      : { prefix: 'config-key set', key: 'k', val: 'v' }
    const cmd = [JSON.stringify(fields)]
    const message = {
      _tag: 'MMonCommand',
      version: 0n,
      fsid: state.config.fsid,
      cmd,
      data: Buffer.alloc(0),
    } as const
    const session = expectDefined(
      state.sessions.get(FIRST_CLIENT_CONNECTION + this.model.requests.indexOf(name)),
      'a session',
    )
    return { session, message, tid: TID, command: undefined, receivedMs: this.stamp.now }
  }

  private readonly nameOf = ({ session }: Request): string =>
    expectDefined(
      this.model.requests.find((_, number) =>
        sameAddrvec([peerOf(this.model.sender, number).socketAddr], [session.socketAddr]),
      ),
      'the name of a request',
    )

  versionOf({ paxos }: MonitorState): number {
    return Number(paxos.stored.lastCommitted - this.initial.paxos.stored.lastCommitted)
  }

  /** The last version whose requests the monitor does not remember. */
  forgottenBy(state: MonitorState): number {
    const base = this.initial.paxos.stored.lastCommitted
    let version = this.versionOf(state)
    const { versions, evicted } = state.replies
    const isKnown = (at: bigint): boolean =>
      (versions.get(at)?.length ?? 0) > 0 || at <= (evicted.lastKey ?? 0n)
    while (version > 0 && isKnown(base + BigInt(version))) version--
    return version
  }

  heldBy({ routed }: MonitorState): readonly string[] {
    return [...routed.values()].map(({ request }) => this.nameOf(request))
  }

  /** With two requests, the text of the reply shows all that one has read: whether the other has removed the entity. */
  private readBy(name: string, text: string): readonly string[] {
    return this.model.bounds.Conflicting && text !== 'updated'
      ? this.model.requests.filter((other) => other !== name)
      : []
  }

  pendingAt({ afterCommit }: MonitorState): readonly Write[] {
    return [...fifoItems(afterCommit)].flatMap((effect) => {
      if (effect._tag !== 'CommandReply') return []
      const request = this.nameOf(effect.request)
      return { request, read: this.readBy(request, effect.reply.text) }
    })
  }

  private repliedWith(state: MonitorState, name: string, { sent }: Outcome): Handled {
    const [ack] = sent.flatMap(({ message }) => (message._tag === 'MMonCommandAck' ? message : []))
    const { result, text } = expectDefined(ack, 'a reply')
    return { replied: state, ...(result !== -ERRNO.ESTALE && { read: this.readBy(name, text) }) }
  }

  /** A peon that has accepted a value, and so has no lease, must forward the request, unless it knows the reply. */
  hold(state: MonitorState, name: string): MonitorState {
    // A peon has no proposals, in which it could find the request.
    const peon = this.inRole(this.beginTerm(state), 'peon.active')
    const request = this.requestAt(state, name)
    const updating = { ...peon, paxos: { ...peon.paxos, mode: 'peon.updating', leaseExpireMs: 0 } } as const
    const { routed } = this.run(updating, (turn) => dispatch(turn, request)).state
    invariant(
      routed.size > peon.routed.size || hasReply(this.run(peon, (turn) => dispatch(turn, request))),
      'a peon holds a write while a commit is in flight',
    )
    return this.run(this.inRole(state, 'peon.active'), (turn) => forwardToLeader(turn, request)).state
  }

  private release(state: MonitorState, name: string): MonitorState {
    const entry = [...state.routed.values()].find(({ request }) => this.nameOf(request) === name)
    return { ...state, routed: state.routed.without(expectDefined(entry, 'a held request').tid) }
  }

  /** A monitor handles a request of its own client. Returns its state if it has replied or prepared the request. */
  handle(state: MonitorState, mode: PaxosState['mode'], name: string): Handled {
    const outcome = this.run(this.inRole(state, mode), (turn) => dispatch(turn, this.requestAt(state, name)))
    return hasReply(outcome)
      ? this.repliedWith(this.release(state, name), name, outcome)
      : this.ifPrepared(state, outcome)
  }

  /** A peon forwards its requests again, and its leader handles one. Returns the peon after a reply, or the leader after a preparation. */
  forward(peon: MonitorState, leader: MonitorState, mode: PaxosState['mode'], name: string): Handled {
    const { state, sent } = this.run(this.inRole(peon, 'peon.active'), resendRouted)
    const forward = expectDefined(sent[this.heldBy(peon).indexOf(name)], 'a forwarded request')
    const outcome = this.run(this.inRole(leader, mode), happens(arrival(this.peerConnection, forward)))
    const route = outcome.sent.find(({ message }) => message._tag === 'MRoute')
    if (route === undefined) return this.ifPrepared(leader, outcome)
    const routed = this.run(state, happens(arrival(this.peerConnection, route)))
    invariant(hasReply(routed), 'the peon does not pass the reply on')
    return this.repliedWith(routed.state, name, routed)
  }

  private ifPrepared(before: MonitorState, { state }: Outcome): Handled {
    return this.pendingAt(state).length > this.pendingAt(before).length ? { prepared: state } : {}
  }

  restart(state: MonitorState): MonitorState {
    return { ...this.beginTerm(state), routed: RequestTable.empty(), replies: loadReplies(state.store) }
  }
}

const hasReply = ({ sent }: Outcome): boolean =>
  sent.some(({ message, tid }) => message._tag === 'MMonCommandAck' && tid === TID)
