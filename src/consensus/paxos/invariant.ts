/**
 * Invariants of one monitor's state. The spec and the simulator check the properties that involve several monitors (one
 * value per version, no stale read).
 */
import { invariant } from '#base/assert.ts'
import type { PaxosState } from './state.ts'

const PROPOSING_MODES: ReadonlySet<string> = new Set([
  'leader.updating',
  'leader.updating-previous',
  'leader.writing',
  'leader.writing-previous',
])

/** Throws when `state` is inconsistent; called at the end of every step. Source: `TypeOK` and S7 in spec/properties.md. */
export const checkPaxosState = (state: PaxosState): void => {
  const { mode, stored, term, collecting, proposing, leaseAckedBy } = state
  const isLeader = mode.startsWith('leader.')
  invariant(stored.firstCommitted <= stored.lastCommitted, 'first committed version is above the last')
  invariant(
    stored.accepted === undefined || stored.accepted.pn <= stored.acceptedPn,
    'the number of the accepted value is above the promised one',
  )
  invariant(
    (mode === 'leader.recovering') === (collecting !== undefined),
    `the field collecting does not fit mode ${mode}`,
  )
  invariant(
    PROPOSING_MODES.has(mode) === (proposing !== undefined),
    `the field proposing does not fit mode ${mode}`,
  )
  invariant(
    !isLeader || term.rank === term.leader,
    `mon.${term.rank} leads, but the leader is ${term.leader}`,
  )
  invariant(
    !isLeader || term.quorum.length === 1 || stored.lastPn === stored.acceptedPn,
    'a leader uses a proposal number that it did not create',
  )
  for (const ranks of [leaseAckedBy, proposing?.acceptedBy ?? [], collecting?.lasts ?? []]) {
    if (ranks.every((rank, i) => rank > (ranks[i - 1] ?? -1) && term.quorum.includes(rank))) continue
    invariant(false, `ranks ${ranks.join()} are not a sorted set within the quorum ${term.quorum.join()}`)
  }
  invariant(leaseAckedBy.length === 0 || mode === 'leader.active', `${mode} waits for lease acknowledgements`)
}
