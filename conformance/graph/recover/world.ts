/**
 * Implements spec/MonRecover.tla: the production Paxos handlers of paxos/world.ts, a monitor's record of its quorum's last replies, and
 * the verdict of `monclave recover` without `--accept-loss`. This file supplies the pings, and the times at which they are sent.
 */
import type * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { trackerBytes } from '#ceph/codec/type/connection-tracker.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { MON_PING_OP } from '#ceph/message/mon-ping.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import { loadPaxos, PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { stepPaxos } from '#consensus/paxos/step.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { readQuorumLoss, recordPingReply, recordQuorumLoss } from '#monitor/quorum/lost-majority.ts'
import { acceptedOps } from '#toolkit/backup/recover/recover.ts'
import { type PeerStatus, recoveryRefusal } from '#toolkit/backup/recover/verdict.ts'
import { firstStore, monitorOf } from '#tools/harness/simulated/simulated-mon.ts'
import { monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import type { Code } from '../first-difference.ts'
import type { TextGraph } from '../graph.ts'
import { runHandler, STAMP } from '../handlers.ts'
import { paxosModel } from '../paxos/graph.ts'
import { paxosSpecText, paxosWorldText } from '../paxos/text.ts'
import { logOf } from '../paxos/value.ts'
import { initialPaxosWorld, paxosSuccessors, type PaxosWorld } from '../paxos/world.ts'
import { specStateText, variablesText } from '../plain.ts'
import { specGraph } from '../spec-graph.ts'
import { specTextOf, variablesWhere } from '../spec-text.ts'

export interface RecoverModel {
  readonly maxCrashes: number
}

const OWN_VARIABLES = ['confirmed', 'claimed', 'survivor', 'recovered']

export const recoverSpecText = specTextOf(paxosSpecText.hidden, (state) =>
  [
    paxosSpecText(variablesWhere(state, (name) => !OWN_VARIABLES.includes(name))),
    specStateText(variablesWhere(state, (name) => OWN_VARIABLES.includes(name))),
  ].join('\n'),
)

/** Errors: a message when the model checker cannot be run or finds an error. */
export const recoverGraph = ({ maxCrashes }: RecoverModel): Promise<E.Either<string, TextGraph>> =>
  specGraph({
    module: 'MCMonRecover',
    constants: { MaxCrashes: String(maxCrashes) },
    textOf: recoverSpecText,
    textFiles: ['recover/world.ts', 'plain.ts', 'paxos/text.ts', 'paxos/value.ts'],
    isSmall: true,
    invariant: 'NothingLost',
  })

const NAMES = ['a', 'b', 'c']
const NONE = -1
/** A ping is sent n ms after this time if n values are exposed. */
const BEGAN_MS = STAMP.now - 1000
/** MCElections in spec/MCMonRecover.tla. */
const ELECTIONS = [
  [{ leader: 0, quorum: [0, 1] }],
  [
    { leader: 1, quorum: [1, 2] },
    { leader: 2, quorum: [0, 2] },
  ],
]

interface RecoverWorld {
  readonly paxos: PaxosWorld
  /** The monitor whose pings are evaluated, as it was when it had all replies. */
  readonly confirmed?: MonitorState
  readonly claimed: number
  readonly recovered?: readonly number[]
}

type Move = readonly [{ readonly action: string }, RecoverWorld]

const BASE: MonitorState = {
  ...monitorOf('a', 0, firstStore(NAMES), { startedMs: BEGAN_MS }),
  monConnections: new Map(NAMES.map((_, rank) => [rank, { ...monPeer(rank), resets: 0 }])),
}

const confirmPing = (world: RecoverWorld, rank: number): readonly Move[] => {
  const { mon, exposed } = world.paxos
  const { mode, term } = expectDefined(mon[rank], 'a monitor')
  if (mode === 'electing') return []
  const others = term.quorum.filter((other) => other !== rank)
  const member = { ...BASE, rank, quorum: { ...BASE.quorum, ranks: term.quorum, epoch: term.epoch } }
  const { state } = runHandler(member, (turn) => {
    for (const other of others) {
      const tracker = trackerBytes({ ...BASE.tracker, epoch: mon[other]?.term.epoch ?? 0 })
      const stamp = utimeOfMs(BEGAN_MS + exposed)
      recordPingReply(turn, other, { _tag: 'MMonPing', op: MON_PING_OP.PING_REPLY, stamp, tracker })
    }
  })
  const times = [...state.backup.repliedMs.values()]
  return times.length < others.length
    ? []
    : [[{ action: 'ConfirmPing' }, { ...world, confirmed: state, claimed: Math.min(...times) - BEGAN_MS }]]
}

/** The monitor loses its quorum and is stopped. Its peers are not running. */
const recover = (world: RecoverWorld, confirmed: MonitorState): readonly Move[] => {
  const { rank } = confirmed
  const paxos = expectDefined(world.paxos.mon[rank], 'a monitor')
  const view = expectDefined(world.paxos.view[rank], 'a store')
  const disk = runHandler({ ...confirmed, paxos, store: view }, recordQuorumLoss).state.store
  const store = disk.apply(transactionOf(acceptedOps(disk)))
  const left = readQuorumLoss(disk)
  const others = ['x', 'y'].map((name): PeerStatus => ({ name, is: 'not running' }))
  const version = store.u64(PAXOS_PREFIX, 'last_committed')
  const facts = { name: 'z', version, osdmapEpoch: 1, osdsEpoch: 1, left, others }
  if (recoveryRefusal(facts, { lost: ['x', 'y'], acceptLoss: false }) !== undefined) return []
  const claimed = (left?.confirmedMs ?? 0) - BEGAN_MS
  return [
    [{ action: 'Recover' }, { ...world, claimed, recovered: logOf(loadPaxos(store).stored, store).values }],
  ]
}

export const recoverCode = ({ maxCrashes }: RecoverModel): Code<RecoverWorld> => {
  const bounds = paxosModel('one', NAMES.length, { elections: ELECTIONS, maxCrashes })
  return {
    initial: { paxos: initialPaxosWorld(NAMES.length), claimed: 0 },
    textOf: ({ paxos, confirmed, claimed, recovered }) => {
      const rank = confirmed?.rank ?? NONE
      const own = { confirmed: rank, claimed, survivor: recovered ? rank : NONE, recovered: recovered ?? [] }
      return `${paxosWorldText(paxos)}\n${variablesText(own)}`
    },
    successors: (world) => {
      const { confirmed, recovered } = world
      if (recovered !== undefined) return []
      return [
        ...paxosSuccessors(world.paxos, bounds, stepPaxos).map(([, paxos]): Move => [
          { action: 'OldCluster' },
          { ...world, paxos },
        ]),
        ...(confirmed ? recover(world, confirmed) : NAMES.flatMap((_, rank) => confirmPing(world, rank))),
      ]
    },
  }
}
