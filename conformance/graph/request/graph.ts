/** The state graphs of spec/MonRequest.tla that are compared with the code. */
import type * as E from 'fp-ts/lib/Either.js'
import type { TextGraph } from '../graph.ts'
import { specStateText, tlaConstants } from '../plain.ts'
import { specGraph } from '../spec-graph.ts'

export interface RequestModel {
  readonly monitors: readonly string[]
  readonly requests: readonly string[]
  /** Each request has its own process, with the same name, nonce and tid. Only the global ids differ. */
  readonly sender: 'client' | 'daemon'
  readonly bounds: {
    /** 1, or at least MaxVersion. */
    readonly KeptReplies: number
    readonly Conflicting: boolean
    readonly MaxSends: number
    readonly MaxVersion: number
    readonly MaxEpoch: number
    readonly MaxRestarts: number
  }
}

const BOUNDS = { KeptReplies: 2, Conflicting: false, MaxSends: 1, MaxVersion: 2, MaxEpoch: 2, MaxRestarts: 0 }

export const REQUEST_MODELS = {
  /** A daemon sends its request to a second monitor, and a monitor restarts. */
  repeated: {
    monitors: ['a', 'b'],
    requests: ['r'],
    sender: 'daemon',
    bounds: { ...BOUNDS, MaxSends: 2, MaxRestarts: 1 },
  },
  /** A monitor may miss a quorum. */
  three: { monitors: ['a', 'b', 'c'], requests: ['r'], sender: 'client', bounds: BOUNDS },
  batched: {
    monitors: ['a', 'b'],
    requests: ['r', 's'],
    sender: 'daemon',
    bounds: { ...BOUNDS, MaxEpoch: 1 },
  },
  conflicting: {
    monitors: ['a', 'b'],
    requests: ['r', 's'],
    sender: 'client',
    bounds: { ...BOUNDS, Conflicting: true },
  },
  /** The second value evicts the reply of the first. */
  evicted: {
    monitors: ['a', 'b'],
    requests: ['r', 's'],
    sender: 'client',
    bounds: { ...BOUNDS, KeptReplies: 1, MaxEpoch: 1, MaxRestarts: 1 },
  },
} satisfies Record<string, RequestModel>

/** Errors: a message when the model checker cannot be run or finds an error. */
export const requestGraph = ({
  monitors,
  requests,
  bounds,
}: RequestModel): Promise<E.Either<string, TextGraph>> =>
  specGraph({
    module: 'MCMonRequest',
    constants: {
      Monitors: `{${monitors.join()}}`,
      Requests: `{${requests.join()}}`,
      // The store keeps the replies of 1,000 versions.
      ...tlaConstants({ ...bounds, Kept: bounds.MaxVersion }),
    },
    textOf: specStateText,
    textFiles: ['plain.ts'],
    isSmall: true,
    invariant: 'EffectOnce',
  })
