/** The state graphs of spec/MonFollow.tla that are compared with the code. */
import type * as E from 'fp-ts/lib/Either.js'
import type { TextGraph } from '../graph.ts'
import { specStateText, tlaConstants } from '../plain.ts'
import { specGraph } from '../spec-graph.ts'

const BASE = { PeerCount: 2, MaxVersion: 3, HeldMax: 2, Trims: false, Claims: true }

/** The constants of the specification. */
export type FollowModel = typeof BASE

export const FOLLOW_MODELS = {
  three: BASE,
  /** A majority needs two echoes. */
  four: { ...BASE, PeerCount: 3, MaxVersion: 2 },
  trims: { ...BASE, MaxVersion: 6, Trims: true, Claims: false },
} satisfies Record<string, FollowModel>

/** Errors: a message when the model checker cannot be run or finds an error. */
export const followGraph = (model: FollowModel): Promise<E.Either<string, TextGraph>> =>
  specGraph({
    module: 'MCMonFollow',
    constants: tlaConstants(model),
    textOf: specStateText,
    textFiles: ['plain.ts'],
    isSmall: true,
    invariant: 'ClaimIsTrue',
  })
