/** Requests that get their reply when a value is committed. */
import { fifoItems } from '#base/fifo.ts'
import type { CommitState } from '#monitor/commit/state.ts'
import type { Request, ServiceEffect } from '#service/contract.ts'
import type { RequestState } from './state.ts'

/** Returns the requests that `effects` refer to, each once, in order. */
export const extractRequests = (effects: readonly ServiceEffect[]): readonly Request[] => [
  ...new Set(effects.flatMap((effect) => ('request' in effect ? [effect.request] : []))),
]

/** Returns the requests that are committed but not yet replied to, that are in the current proposal, or that are in the next proposal. */
export const requestsInProgress = ({
  repliesDue,
  proposal,
  afterCommit,
}: Pick<CommitState, 'proposal' | 'afterCommit'> & Pick<RequestState, 'repliesDue'>): readonly Request[] =>
  extractRequests([...fifoItems(repliesDue), ...(proposal?.afterCommit ?? []), ...fifoItems(afterCommit)])
