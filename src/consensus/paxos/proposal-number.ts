import { proposalNumber, RANK_MAX, type ProposalNumber, type Rank } from '#base/brand.ts'

const NUMBERS_PER_ROUND = BigInt(RANK_MAX) + 1n

/**
 * Returns the next proposal number owned by `rank`, greater than `last`.
 *
 * Result: result % 100 = rank; result > last; the rounds of all monitors advance together.
 * Units:  u64, round × 100 + rank.
 * Source: ceph src/mon/Paxos.cc Paxos::get_new_proposal_number; `NewProposalNumber` in spec/MonPaxos.tla.
 */
export const newProposalNumber = (last: ProposalNumber, rank: Rank): ProposalNumber =>
  proposalNumber((last / NUMBERS_PER_ROUND + 1n) * NUMBERS_PER_ROUND + BigInt(rank))

export const highestPn = (...pns: readonly [ProposalNumber, ...ProposalNumber[]]): ProposalNumber =>
  pns.reduce((a, b) => (a > b ? a : b))
