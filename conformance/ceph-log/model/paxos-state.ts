/**
 * Reconstructs the Paxos state of a Ceph monitor from its log. A part of the state that is still unknown is filled in from the first
 * step that shows it.
 */
import { epoch, proposalNumber, rank, version, type Version } from '#base/brand.ts'
import { StoreView } from '#ceph/store/view.ts'
import { loadPaxos, type PaxosState, type PersistentState } from '#consensus/paxos/state.ts'
import type { LoggedStep } from '../step.ts'

/** The parts of a state that may be unknown. */
export type UnknownParts = ReadonlySet<'firstCommitted' | 'lastPn' | 'acceptedPn' | 'accepted'>

/** A placeholder for the election epoch in which the logs begin. Paxos messages are logged without an epoch; real epochs are higher. */
export const FIRST_EPOCH = 1

const INITIAL_STATE = loadPaxos(StoreView.empty)
/** Ceph raises a monitor's proposal number in multiples of this value. */
const PROPOSAL_NUMBER_STEP = 100n

export const parseBigintOrZero = (field: unknown): bigint => (typeof field === 'string' ? BigInt(field) : 0n)

const parsePersistentState = (fields: LoggedStep['after']): PersistentState => ({
  firstCommitted: version(parseBigintOrZero(fields['firstCommitted'])),
  lastCommitted: version(parseBigintOrZero(fields['lastCommitted'])),
  lastPn: proposalNumber(parseBigintOrZero(fields['lastPn'])),
  acceptedPn: proposalNumber(parseBigintOrZero(fields['acceptedPn'])),
  accepted: undefined,
})

/** Returns the state of a monitor that has just loaded its store in this step. */
export const stateAfterLoad = ({ after }: LoggedStep): PaxosState => ({
  ...INITIAL_STATE,
  stored: parsePersistentState(after),
})

/** Infers the state before the first step, for a log that begins while the process is running: at a lease or in an election. */
export const inferInitialState = (
  step: LoggedStep,
  node: number,
  size: number,
  termEpoch: number,
): PaxosState => {
  const electing = { ...INITIAL_STATE, stored: parsePersistentState(step.before) }
  if (step.args['leaseEnd'] === undefined) return electing
  const leads = step.action !== 'HandleLease'
  // A peon's handlers do not read the quorum, so all ranks are assumed.
  const members = leads
    ? [node, ...step.out.map(({ to }) => Number(to))]
    : Array.from({ length: size }).keys()
  const quorum = [...members].sort((a, b) => a - b).map(rank)
  const leader = rank(leads ? node : Number(step.args['from']))
  const term = { epoch: epoch(termEpoch), rank: rank(node), leader, quorum, monCount: size }
  return { ...electing, mode: leads ? 'leader.active' : 'peon.active', term }
}

const loggedPromisedPn = ({ action, args, before, out }: LoggedStep): bigint | undefined => {
  if (action === 'Propose') return parseBigintOrZero(out[0]?.['pn'])
  if (action === 'HandleBegin') return parseBigintOrZero(args['pn'])
  return action === 'HandleCollect' || action === 'LeaderInit'
    ? parseBigintOrZero(before['acceptedPn'])
    : undefined
}

/** The proposal number of the uncommitted value that the step reports, 0 for none; undefined when the step would not report it. */
const loggedUncommittedPn = ({ action, args, after, out }: LoggedStep, last: Version): bigint | undefined => {
  if (action === 'LeaderInit') return parseBigintOrZero(after['valuePn'])
  return action === 'HandleCollect' && parseBigintOrZero(args['lastCommitted']) <= last
    ? parseBigintOrZero(out[0]?.['uncommittedPn'])
    : undefined
}

/** Fills in the unknown parts of the state that the step shows. Returns the new state and the parts that are still unknown. */
export const withLoggedParts = (
  state: PaxosState,
  unknown: UnknownParts,
  step: LoggedStep,
  createForeignValue: () => Buffer,
): readonly [PaxosState, UnknownParts] => {
  if (unknown.size === 0) return [state, unknown]
  const stillUnknown = new Set(unknown)
  let { stored } = state
  const first = step.before['firstCommitted']
  if (first !== undefined && stillUnknown.delete('firstCommitted'))
    stored = { ...stored, firstCommitted: version(parseBigintOrZero(first)) }
  const promise = loggedPromisedPn(step)
  if (promise !== undefined && stillUnknown.delete('acceptedPn'))
    stored = { ...stored, acceptedPn: proposalNumber(promise) }
  if (step.action === 'Propose' && stillUnknown.delete('lastPn'))
    stored = { ...stored, lastPn: stored.acceptedPn }
  const createdPn = parseBigintOrZero(step.after['lastPn'])
  if (createdPn >= PROPOSAL_NUMBER_STEP && stillUnknown.delete('lastPn'))
    stored = { ...stored, lastPn: proposalNumber(createdPn - PROPOSAL_NUMBER_STEP) }
  const pn = loggedUncommittedPn(step, stored.lastCommitted)
  // Keep a known accepted value even if the step reports none, so that the conformance check detects its loss.
  if (pn !== undefined && stillUnknown.delete('accepted') && pn !== 0n && pn !== stored.accepted?.pn)
    stored = { ...stored, accepted: { pn: proposalNumber(pn), value: createForeignValue() } }
  return [{ ...state, stored }, stillUnknown]
}

/** Converts a state to the field names of conformance/ceph-log/paxos-line.ts. */
export const loggedFieldsOf = (state: PaxosState): Readonly<Record<string, unknown>> => {
  const { mode, stored, term, collecting } = state
  return {
    state: mode.split('.')[1] ?? 'recovering',
    firstCommitted: stored.firstCommitted.toString(),
    lastCommitted: stored.lastCommitted.toString(),
    next: (stored.lastCommitted + 1n).toString(),
    lastPn: stored.lastPn.toString(),
    acceptedPn: stored.acceptedPn.toString(),
    valuePn: stored.accepted?.pn.toString(),
    answered: collecting === undefined ? term.quorum.length : collecting.lasts.length + 1,
    acceptedBy: state.proposing?.acceptedBy,
    unacknowledged: term.quorum.length - state.leaseAckedBy.length,
    isWriting: mode.startsWith('leader.writing'),
    mayRead: state.leaseExpireMs > 0 || term.quorum.length === 1,
  }
}
