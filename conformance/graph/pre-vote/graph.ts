/** The state graphs of spec/MonPreVote.tla that are compared with the code. */
import type * as E from 'fp-ts/lib/Either.js'
import type { Code } from '../first-difference.ts'
import type { TextGraph } from '../graph.ts'
import { specGraph } from '../spec-graph.ts'
import { type PreVoteBounds, preVoteSpecText, preVoteText, type PreVoteWorld } from './state.ts'
import { initialPreVoteWorld, preVoteSuccessors } from './world.ts'

const BROKEN: PreVoteBounds = {
  size: 3,
  disallowed: [],
  sites: [],
  faults: ['link'],
  maxChanges: 1,
  overlap: false,
}
const CHANGING: PreVoteBounds = { ...BROKEN, disallowed: [2], maxChanges: 2 }
const HUNG: PreVoteBounds = { ...BROKEN, faults: ['disk'] }

/** The models from which the statechart is generated. */
export const PRE_VOTE_MODELS = { BROKEN, CHANGING, HUNG }

/** Errors: a message when the model checker cannot be run or finds an error. */
export const preVoteGraph = (bounds: PreVoteBounds): Promise<E.Either<string, TextGraph>> =>
  specGraph({
    module: 'MCMonPreVote',
    constants: {
      Size: String(bounds.size),
      Disallowed: `{${bounds.disallowed.join()}}`,
      Sites: `{${bounds.sites.map((site) => `{${site.join()}}`).join()}}`,
      Faults: `{${bounds.faults.map((fault) => `"${fault}"`).join()}}`,
      MaxChanges: String(bounds.maxChanges),
      Overlap: bounds.overlap ? 'TRUE' : 'FALSE',
    },
    textOf: preVoteSpecText,
    textFiles: ['pre-vote/state.ts'],
    isSmall: true,
  })

export const preVoteCode = (bounds: PreVoteBounds): Code<PreVoteWorld> => ({
  initial: initialPreVoteWorld(bounds),
  textOf: preVoteText,
  successors: preVoteSuccessors,
})
