/**
 * The rules of spec/MonMembership.tla that a trace can violate. Who must abstain follows from what has happened to the stores, not from
 * what the monitors report.
 *
 * A quorum is judged by the state of each member when that member begins the term, so the order of the monitors' lines does not matter.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import type { PersistentState } from '#consensus/paxos/state.ts'
import type { TraceLine } from '#consensus/trace/line.ts'

interface Member {
  /** The monitor must abstain while its log is shorter than this. */
  readonly needs: number
  /** Whether another monitor or a client may rely on its store. */
  readonly hasPromised: boolean
  /** The epoch of the newest monmap in its log, at its last vote. */
  readonly storedEpoch: number
  /** The monmap epoch of its process's last term. */
  readonly termEpoch: number
  /** Whether its process reports its store, which those of early releases do not. */
  readonly reportsStore: boolean
}

/** A member of a quorum, when it began the term. */
interface Voter {
  readonly name: string
  readonly abstains: boolean
  readonly hasMonmap: boolean
  readonly monmap: TraceLine['monmap']
}

export interface Membership {
  readonly members: ReadonlyMap<string, Member>
  /** The names by rank, for each committed epoch. */
  readonly monmaps: ReadonlyMap<number, readonly string[]>
  /** The terms that some of their members have not begun, by election epoch, leader and quorum. */
  readonly terms: ReadonlyMap<string, readonly Voter[]>
}

export const NO_MEMBERSHIP: Membership = { members: new Map(), monmaps: new Map(), terms: new Map() }

const NEW_MEMBER: Member = { needs: 0, hasPromised: false, storedEpoch: 0, termEpoch: 0, reportsStore: false }

/** Each of these follows a promise or an accepted value that is on the monitor's disk. */
const PROMISED_ACTIONS: readonly string[] = ['HandleLast', 'HandleBegin', 'HandleLease', 'BeginWritten']

export const isTermStart = ({ action }: TraceLine): boolean =>
  action === 'LeaderInit' || action === 'PeonInit'

const isProcessStart = ({ machine, action }: TraceLine): boolean =>
  machine === 'election' && action === 'Restart'

const sendsVote = ({ out }: TraceLine): boolean =>
  out.some(({ kind }) => kind === 'propose' || kind === 'ack')

/** Whether the monitor votes for itself or for another, in a message that says whether it abstains. */
export const isVote = (line: TraceLine): boolean => line.store !== undefined && sendsVote(line)

/** Whether a line lacks the fields that the rules need, although its process records them. */
export const lacksEvidence = ({ members }: Membership, line: TraceLine): boolean =>
  members.get(line.node)?.reportsStore === true &&
  (sendsVote(line) || isTermStart(line)) &&
  (line.store === undefined || line.monmap === undefined)

export const reportsAbstention = ({ store }: TraceLine): boolean => (store?.abstention ?? '') !== ''

export const startsDamaged = ({ action, store }: TraceLine): boolean =>
  action === 'Restart' && store?.abstention === 'damaged'

export const DAMAGE_NOT_TRACED =
  'its write-ahead log was damaged, and the trace does not show which writes are lost'

/** `JoinAsNew`, as far as a trace shows it: the monitor has synced under a committed monmap that lacks it. */
export const mayJoinAsNew = ({ action, monmap, node }: TraceLine): boolean =>
  action === 'StoreReplaced' && monmap !== undefined && monmap.epoch > 0 && !monmap.ranks.includes(node)

/** Identifies the term that a line begins. Two monitors can win the election of one epoch. */
export const termOf = ({ args, monmap }: TraceLine): string =>
  JSON.stringify([args['epoch'], args['leader'], args['quorum'], monmap?.epoch])

const needsAfter = ({ needs, hasPromised }: Member, line: TraceLine, stored: PersistentState): number => {
  const held = Number(stored.lastCommitted) + (stored.accepted === undefined ? 0 : 1)
  if (line.machine === 'election') {
    if (line.store?.isEmpty === true) return hasPromised ? Infinity : 0
    // A crash may undo the write that has emptied the store.
    return line.action === 'Restart' && needs < Infinity && held > 0 && !reportsAbstention(line) ? 0 : needs
  }
  if (line.action === 'StoreDropped') return needs > 0 ? needs : held
  return mayJoinAsNew(line) || String(line.after['mode']).endsWith('.active') ? 0 : needs
}

/** `OneMonmap`, and the rule of `Propose` that a value adds or removes one monitor. */
const withMonmap = (state: Membership, { monmap }: TraceLine): E.Either<string, Membership> => {
  if (monmap === undefined || monmap.epoch === 0) return E.right(state)
  const { epoch, ranks } = monmap
  const known = state.monmaps.get(epoch)?.join()
  if (known !== undefined)
    return known === ranks.join()
      ? E.right(state)
      : E.left(`monmap ${epoch} was seen with the ranks ${known}, not ${ranks.join()}`)
  for (const neighbour of [epoch - 1, epoch + 1]) {
    const other = state.monmaps.get(neighbour) ?? ranks
    const changed = [...ranks, ...other].filter((name) => ranks.includes(name) !== other.includes(name))
    if (changed.length > 1) return E.left(`the monmaps ${epoch} and ${neighbour} differ in ${changed.join()}`)
  }
  return E.right({ ...state, monmaps: withEntry(state.monmaps, epoch, ranks) })
}

/** The guards of `Elect`. Members that have not begun the term yet are presumed to be intact. */
const withVoter = (state: Membership, line: TraceLine, voter: Voter): E.Either<string, Membership> => {
  const { epoch, leader, quorum, monCount } = line.args
  const size = Array.isArray(quorum) ? quorum.length : 0
  const term = JSON.stringify([epoch, line.monmap?.ranks[Number(leader)] ?? leader, quorum])
  const voters = [...(state.terms.get(term) ?? []), voter]
  const other = voters.find(
    ({ monmap }) => monmap && voter.monmap && JSON.stringify(monmap) !== JSON.stringify(voter.monmap),
  )
  if (other !== undefined) return E.left(`mon.${other.name} has begun this term with another monmap`)
  const abstaining = voters.filter(({ abstains }) => abstains).map(({ name }) => `mon.${name}`)
  if (2 * size <= Number(monCount)) return E.left('the quorum is not a majority of the monmap')
  if (2 * (size - abstaining.length) < Number(monCount))
    return E.left(`the quorum has too few intact members, because ${abstaining.join(' and ')} must abstain`)
  if (voters.length < size) return E.right({ ...state, terms: withEntry(state.terms, term, voters) })
  return abstaining.length > 0 && !voters.some(({ hasMonmap }) => hasMonmap)
    ? E.left(`${abstaining.join(' and ')} must abstain, and no member has the monmap in its log`)
    : E.right({ ...state, terms: withoutEntry(state.terms, term) })
}

/** Applies a line of either machine. `stored` is the store with which its monitor takes the step. Errors: the rule that it violates. */
export const membershipAfter = (
  state: Membership,
  line: TraceLine,
  stored: PersistentState,
): E.Either<string, Membership> => {
  const { node: name, store, monmap, action } = line
  const before = state.members.get(name) ?? NEW_MEMBER
  const isVoting = isVote(line) || (isTermStart(line) && store !== undefined)
  if (isVoting && before.needs > stored.lastCommitted && !reportsAbstention(line))
    return E.left('it has lost writes and must abstain, but votes as an intact monitor')
  const formerEpoch = Math.max(before.termEpoch, before.storedEpoch)
  if (isTermStart(line) && monmap !== undefined && monmap.epoch < formerEpoch)
    return E.left(`its monmap goes back from epoch ${formerEpoch} to ${monmap.epoch}`)
  // A crash may lose the newest monmap.
  const kept = isProcessStart(line) ? { ...NEW_MEMBER, reportsStore: store !== undefined } : before
  const member: Member = {
    needs: needsAfter(before, line, stored),
    hasPromised: before.hasPromised || PROMISED_ACTIONS.includes(action),
    storedEpoch: store?.monmapEpoch ?? kept.storedEpoch,
    termEpoch: isTermStart(line) ? (monmap?.epoch ?? 0) : kept.termEpoch,
    reportsStore: kept.reportsStore,
  }
  const next = withMonmap({ ...state, members: withEntry(state.members, name, member) }, line)
  if (E.isLeft(next) || !isTermStart(line)) return next
  const hasMonmap = member.storedEpoch >= (monmap?.epoch ?? 0)
  return withVoter(next.right, line, { name, abstains: reportsAbstention(line), hasMonmap, monmap })
}
