/** The state graphs of spec/MonSync.tla that are compared with the code, and their projection on the modes of the statecharts. */
import type * as E from 'fp-ts/lib/Either.js'
import type { TextGraph } from '../graph.ts'
import { specStateText, tlaConstants } from '../plain.ts'
import { specGraph } from '../spec-graph.ts'

const FAULTS = ['Offer', 'DropProviders', 'OmitValue', 'Timeout', 'Crash']

/** One chunk has room for the whole store. */
const WHOLE = 20

const BASE = {
  KeyCount: 1,
  MaxVersion: 3,
  Erases: false,
  ChunkSize: 2,
  InSteps: true,
  Faults: FAULTS,
  MaxFaults: 1,
}

/** The constants of the specification. */
export type SyncModel = typeof BASE

export const SYNC_MODELS = {
  /** Keys that change while they are copied. */
  keys: { ...BASE, KeyCount: 2, Erases: true, InSteps: false, MaxFaults: 0 },
  faults: BASE,
  /** Enough versions to apply them in three writes, or in two with a fault. */
  steps: { ...BASE, MaxVersion: 5, ChunkSize: WHOLE, MaxFaults: 0 },
  faultySteps: { ...BASE, MaxVersion: 4, ChunkSize: WHOLE, Faults: ['OmitValue', 'Timeout', 'Crash'] },
  smallChunks: { ...BASE, ChunkSize: 1, MaxFaults: 0 },
} satisfies Record<string, SyncModel>

/** Errors: a message when the model checker cannot be run or finds an error. */
export const syncGraph = (model: SyncModel): Promise<E.Either<string, TextGraph>> =>
  specGraph({
    module: 'MCMonSync',
    constants: tlaConstants(model),
    textOf: specStateText,
    textFiles: ['plain.ts'],
    isSmall: true,
    invariant: 'Safety',
  })

const modeOf = (record = ''): string => /mode=(\w+)/.exec(record)?.[1] ?? ''

/** The actions that are shown even if they leave the mode as it is. */
const REPEATED_ACTIONS: ReadonlySet<string> = new Set(['HandleChunk', 'ApplyValues'])

const rolesOf = (text: string) => {
  const variable = (name: string): string | undefined => new RegExp(`^${name}: (.*)$`, 'm').exec(text)?.[1]
  return {
    requester: modeOf(variable('requester')),
    providers: variable('providers')?.match(/\[.*?\]/g) ?? [],
    replyCount: variable('replies')?.match(/op=/g)?.length ?? 0,
  }
}

/** The transitions `role.from -event-> role.to`. A restart is a new process, which begins in the initial modes. */
export const syncModeTransitions = (graph: TextGraph): ReadonlySet<string> => {
  const roles = new Map([...graph.keys()].map((text) => [text, rolesOf(text)]))
  const transitions = new Set<string>()
  for (const [text, edges] of graph)
    for (const edge of edges) {
      const [action = '', target = ''] = edge.split('\t')
      const [before, after] = [roles.get(text), roles.get(target)]
      if (before === undefined || after === undefined || action === 'Crash') continue
      // A reply that is ignored leads to no request.
      const isRepeated =
        REPEATED_ACTIONS.has(action) && (action !== 'HandleChunk' || after.replyCount === before.replyCount)
      if (before.requester !== after.requester || (isRepeated && before.requester !== 'idle'))
        transitions.add(`requester.${before.requester} -${action}-> requester.${after.requester}`)
      // The provider's handlers are part of the action that sends the request.
      for (const [at, provider] of before.providers.entries()) {
        const [from, to] = [modeOf(provider), modeOf(after.providers[at])]
        const handler = from === 'closed' ? 'HandleGetCookie' : 'HandleGetChunk'
        if (provider !== after.providers[at])
          transitions.add(
            `provider.${from} -${action === 'DropProviders' ? action : handler}-> provider.${to}`,
          )
      }
    }
  return transitions
}
