/**
 * Checks a real Paxos trace with TLC: does some behaviour of spec/MonPaxos.tla match its lines?
 */
import * as E from 'fp-ts/lib/Either.js'
import type { TraceLine } from '../../src/trace/line.ts'
import { runTraceSpec, type TlcTraceResult } from '../trace/tlc.ts'
import { paxosLines, VALUES_MAX } from './lines.ts'

/** Returns the constants, with bounds that are too large to restrict a trace. */
const constantsOf = (size: number): string => `
  Size = ${size}
  MaxProposals = ${VALUES_MAX}
  MaxCrashes = ${VALUES_MAX}
  MaxLosses = 0
  MaxRenewals = ${VALUES_MAX}
  Trims = FALSE
  Timeouts = FALSE
  Expiry = FALSE
  KeepLate = FALSE
  LeasesOutlast = TRUE
  MutantId = "none"
  Elections <- RealElections
  NewProposalNumber <- RankedNumber`

/**
 * Runs TLC on the lines that the trace checker has accepted, in that order.
 *
 * Errors: a message when the model checker cannot be run, reports an error, or has nothing to check.
 */
export const checkTraceWithTlc = (
  acceptedLines: readonly TraceLine[],
  rankOf: ReadonlyMap<string, number>,
): Promise<E.Either<string, TlcTraceResult>> => {
  if (!acceptedLines.some(({ machine }) => machine === 'paxos'))
    return Promise.resolve(E.left('the trace has no Paxos events'))
  const { lines, elections, beyond } = paxosLines(acceptedLines, rankOf)
  return runTraceSpec({
    modules: ['TraceMonPaxos', 'MCMonPaxos', 'MonPaxos', 'MonMembership'],
    constants: constantsOf(rankOf.size),
    definitions: [`RealElections == <<${elections.map((election) => `{${election}}`).join(', ')}>>`],
    lines,
    beyond,
  })
}
