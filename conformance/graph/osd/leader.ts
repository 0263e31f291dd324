/** The leader of spec/MonOsd.tla: the production dispatch, budget and osdmap service, with three OSDs and a pool whose first PG is on osd.0. */
import { expectDefined, invariant } from '#base/assert.ts'
import { fifoItems } from '#base/fifo.ts'
import { withNonce } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { OSD_STATE, OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import { osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Message } from '#ceph/message/message.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { extractRequests } from '#monitor/client/request/in-progress.ts'
import { restartWaiters } from '#monitor/client/request/waiter.ts'
import { wakeWaiter } from '#monitor/client/request/wake.ts'
import { contextOf } from '#monitor/core/context.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import type { Request } from '#service/contract.ts'
import { subscribeOsdmap } from '#service/osdmap/subscribe.ts'
import type { CommandJson } from '#tools/harness/service/command-of.ts'
import { bootOf, peerOf, sessionOf } from '#tools/harness/service/osds.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { type Act, arrival, happens } from '../handlers.ts'
import { LeaderCode } from '../leader.ts'

export type MessageType = 'Boot' | 'Full' | 'NotFull' | 'Alive' | 'PgTemp' | 'Ready' | 'NotReady'

export interface SpecMessage {
  readonly type: MessageType
  readonly epoch: number
}

export interface Leader {
  readonly state: MonitorState
  readonly elapsedMs: number
  /** The last number that was used as a tid, or for the OSD's connection. */
  readonly lastNumber: number
  readonly connection: number
}

export const POOL = 'p'
const PG = { pool: 1n, seed: 0 }
const MERGING_PG = { pool: 1n, seed: 1 }
const ASKED = [0, 2]
const [ADMIN, OTHER_OSD, THIRD_OSD] = [1000, 1001, 1002]
/** Short, so that the lease outlasts every behaviour. */
const INTERVAL_MS = 10
const WAITS_FOR: Readonly<Record<string, string>> = {
  NextBatch: 'commit',
  Committed: 'commit',
  Time: 'time',
  Credit: 'credit',
}

export class OsdLeaderCode extends LeaderCode {
  readonly initial: Leader
  private readonly firstStamp = this.stamp
  /** The real epoch before the specification's first. */
  private base = 0

  constructor() {
    const options = { monclave_strict_lease: 'false', paxos_propose_interval: String(INTERVAL_MS / 1000) }
    const quorum = new SimulatedQuorum({ size: 2, seed: 1, options })
    quorum.startAll()
    const must = (fields: CommandJson): void => {
      const { code, text } = quorum.ask(0, fields)
      invariant(code === 0, `${String(fields['prefix'])}: ${text}`)
    }
    for (const id of [0, 1, 2]) {
      must({ prefix: 'osd create' })
      must({ prefix: 'osd crush add', id, weight: 1, args: [`host=h${id}`, 'root=default'] })
    }
    must({ prefix: 'osd pool create', pool: POOL, pg_num: 2, size: 2 })
    must({ prefix: 'osd set-require-min-compat-client', version: 'luminous' })
    super(quorum)
    let leader = this.connect({ state: this.idle, elapsedMs: 0, lastNumber: THIRD_OSD, connection: 0 }, 1)
    const peers = [
      [ADMIN, adminPeer(9)],
      [OTHER_OSD, { ...adminPeer(1), ...peerOf(1) }],
      [THIRD_OSD, { ...adminPeer(1), ...peerOf(2) }],
    ] as const
    for (const [connection, peer] of peers)
      leader = this.act(leader, happens({ _tag: 'ConnectionReady', connection, peer }))
    for (const [id, connection] of [leader.connection, OTHER_OSD, THIRD_OSD].entries())
      leader = this.deliver(leader, connection, this.bootOf(id))
    leader = this.commitAll(leader)
    for (const pg of [PG, MERGING_PG])
      leader = this.deliver(leader, OTHER_OSD, { _tag: 'MOSDPGCreated', version: 0n, pg })
    for (const fields of [
      { prefix: 'osd pg-upmap', pgid: '1.0', id: [0, 1] },
      { prefix: 'osd pool set', pool: POOL, var: 'pgp_num_actual', val: '1' },
    ])
      leader = this.commitAll(
        expectDefined(this.command(this.commitAll(leader), fields), 'room in an empty proposal'),
      )
    this.base = leader.state.services.osdmap.map.epoch - 1
    this.initial = leader
  }

  /** Runs a handler, and then the requests whose wait is over. */
  private act(leader: Leader, act: Act): Leader {
    const { now, awakeMs } = this.firstStamp
    this.stamp = { ...this.firstStamp, now: now + leader.elapsedMs, awakeMs: awakeMs + leader.elapsedMs }
    let { state } = this.run(this.inRole(leader.state, 'leader.active'), act)
    do state = this.run(state, wakeWaiter).state
    while (state.backlog !== undefined)
    return { ...leader, state }
  }

  private deliver(leader: Leader, connection: number, message: Message): Leader {
    const lastNumber = leader.lastNumber + 1
    return this.act(
      { ...leader, lastNumber },
      happens(arrival(connection, { message, tid: BigInt(lastNumber) })),
    )
  }

  /** Undefined if the message must wait. */
  private fromOther(leader: Leader, connection: number, message: Message): Leader | undefined {
    const next = this.deliver(leader, connection, message)
    return next.state.waiters.countOfSession(connection) === 0 ? next : undefined
  }

  private bootOf(id: number) {
    const boot = bootOf(id)
    return { ...boot, superblock: { ...boot.superblock, clusterFsid: this.idle.config.fsid, newestMap: 1 } }
  }

  private messageOf({ type, epoch }: SpecMessage): Message {
    const mapEpoch = this.base + epoch
    const version = BigInt(mapEpoch)
    switch (type) {
      case 'Boot':
        return { ...this.bootOf(0), version }
      case 'Full':
      case 'NotFull':
        return { _tag: 'MOSDFull', version, mapEpoch, state: type === 'Full' ? OSD_STATE.FULL : 0 }
      case 'Alive':
        return { _tag: 'MOSDAlive', version, want: mapEpoch }
      case 'PgTemp':
        return { _tag: 'MOSDPGTemp', version, mapEpoch, forced: false, pgTemp: [[PG, ASKED]] }
      case 'Ready':
      case 'NotReady': {
        const at = { epoch: 1, version: 1n }
        return {
          ...{ _tag: 'MOSDPGReadyToMerge', version, pg: MERGING_PG, ready: type === 'Ready' },
          ...{ sourceVersion: at, targetVersion: at, lastEpochStarted: mapEpoch, lastEpochClean: mapEpoch },
        }
      }
    }
  }

  /** Replaces the OSD's session by one of that process. */
  connect(leader: Leader, process: number): Leader {
    const connection = leader.lastNumber + 1
    const peer = {
      ...adminPeer(1),
      ...peerOf(0),
      addrs: peerOf(0).addrs.map((addr) => withNonce(addr, process)),
    }
    const closed = this.act(
      leader,
      happens({ _tag: 'ConnectionClosed', connection: leader.connection, reason: 'lost' }),
    )
    return this.act(
      { ...closed, connection, lastNumber: connection },
      happens({ _tag: 'ConnectionReady', connection, peer }),
    )
  }

  receive(leader: Leader, message: SpecMessage): Leader {
    return this.deliver(leader, leader.connection, this.messageOf(message))
  }

  command(leader: Leader, fields: CommandJson): Leader | undefined {
    const { fsid } = this.idle.config
    return this.fromOther(leader, ADMIN, {
      _tag: 'MMonCommand',
      version: 0n,
      fsid,
      cmd: [JSON.stringify(fields)],
      data: Buffer.alloc(0),
    })
  }

  reportFailure(leader: Leader): Leader | undefined {
    const { map } = leader.state.services.osdmap
    return this.fromOther(leader, OTHER_OSD, {
      ...{
        _tag: 'MOSDFailure',
        version: BigInt(map.epoch),
        fsid: map.fsid,
        epoch: map.epoch,
        failedForSeconds: 0,
      },
      ...{ targetOsd: 0, targetAddrs: unpackAddrs(osdOf(map, 0).clientAddrs) },
      flags: OSD_FAILURE.FAILED | OSD_FAILURE.IMMEDIATE,
    })
  }

  cancelMerge(leader: Leader): Leader | undefined {
    return this.fromOther(
      leader,
      OTHER_OSD,
      this.messageOf({ type: 'NotReady', epoch: this.committedMap(leader).epoch }),
    )
  }

  commitAll(leader: Leader): Leader {
    const [proposing, value] = this.propose(this.act(leader, () => undefined).state)
    return this.act({ ...leader, state: this.commit(proposing, value) }, () => undefined)
  }

  private withAccount(leader: Leader, isSpent: boolean): Leader {
    return this.act(leader, (turn) => {
      const osd = isSpent ? { fullMs: Infinity, dueMs: turn.steadyMs + INTERVAL_MS } : { fullMs: 0, dueMs: 0 }
      turn.update({ epochAccounts: { ...turn.state.epochAccounts, osd } })
    })
  }

  /** The model's budget is spent only by the action Spend, so it is full again afterwards. */
  elapse(leader: Leader): Leader {
    return this.withAccount({ ...leader, elapsedMs: leader.elapsedMs + INTERVAL_MS }, false)
  }

  spend(leader: Leader): Leader {
    return this.withAccount(leader, true)
  }

  /** The other senders give up. */
  elect(leader: Leader): Leader {
    const state = this.beginTerm(this.run(leader.state, restartWaiters).state)
    const waiters = state.waiters.withoutSession(ADMIN).withoutSession(OTHER_OSD)
    return this.act({ ...leader, state: { ...state, waiters } }, () => undefined)
  }

  /** The last epoch of the first message to the OSD, which has `epoch`. */
  lastOfMessage({ state }: Leader, epoch: number): number {
    const subscription = { what: 'osdmap', start: BigInt(this.base + epoch + 1), onetime: true }
    const [message] =
      subscribeOsdmap(contextOf(new Turn(state, this.stamp)), sessionOf(0), subscription)?.messages ?? []
    invariant(message?._tag === 'MOSDMap', 'a subscriber gets no maps')
    return Math.max(...message.incrementals.keys()) - this.base
  }

  private specMap(map: OsdMap, epoch: number) {
    const { info, state, clientAddrs } = osdOf(map, 0)
    const { pgNum, pgNumPending, lastForceOpResendPrenautilus, lastPgMergeMeta } = expectDefined(
      map.pools.get(PG.pool),
      'the pool',
    )
    const relative = (real: number): number => Math.max(0, real - this.base)
    const temp = map.pgTemp.get(pgKey(PG))
    return {
      epoch: relative(epoch),
      up: osdIsUp(map, 0),
      process: unpackAddrs(clientAddrs)[0]?.nonce ?? 0,
      upFrom: relative(info.upFrom),
      upThru: relative(info.upThru),
      noup: (map.flags & OSDMAP_FLAG.NOUP) !== 0,
      full: (state & OSD_STATE.FULL) !== 0,
      temp: temp === undefined ? 'none' : temp.length === ASKED.length ? 'asked' : 'other',
      merge: pgNum === 1 ? 'done' : pgNumPending === 1 ? 'pending' : 'none',
      announced: pgNum === pgNumPending ? 0 : relative(lastForceOpResendPrenautilus),
      mergedOn: relative(lastPgMergeMeta.lastEpochClean),
    }
  }

  committedMap({ state }: Leader): SpecMap {
    const { map } = state.services.osdmap
    return this.specMap(map, map.epoch)
  }

  /** The specification's variable `mon`. */
  view({ state, connection, elapsedMs }: Leader) {
    const { steadyMs } = new Turn(state, { ...this.firstStamp, awakeMs: this.firstStamp.awakeMs + elapsedMs })
    const isOwn = ({ session }: Request): boolean => session.id === connection
    const specMessage = ({ message, receivedMs = 0 }: Request) => {
      const type = typeOf(message)
      const epoch = 'version' in message ? Number(message.version) - this.base : 0
      return { type, epoch, isDue: type === 'Ready' && steadyMs >= receivedMs + INTERVAL_MS }
    }
    const held = [...state.waiters.values()].filter(({ request }) => isOwn(request))
    const { map } = state.working.services.osdmap ?? state.services.osdmap
    const until = held[0]?.until._tag ?? 'nothing'
    return {
      working: this.specMap(map, map.epoch + Number(state.dirty.has('osdmap'))),
      prepared: extractRequests(fifoItems(state.afterCommit)).filter(isOwn).map(specMessage),
      held: held.map(({ request }) => specMessage(request)),
      waitsFor: WAITS_FOR[until] ?? until,
      isSpent: steadyMs < state.epochAccounts.osd.dueMs,
    }
  }
}

export type SpecMap = ReturnType<OsdLeaderCode['view']>['working']

const typeOf = (message: Message): string => {
  if (message._tag === 'MOSDFull') return message.state === 0 ? 'NotFull' : 'Full'
  if (message._tag === 'MOSDPGReadyToMerge') return message.ready ? 'Ready' : 'NotReady'
  return message._tag === 'MOSDPGTemp' ? 'PgTemp' : message._tag.replace('MOSD', '')
}
