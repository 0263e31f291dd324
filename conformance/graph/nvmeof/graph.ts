/** The state graphs of spec/MonNvmeof.tla that are compared with the code, and their projection on the mode of one role. */
import type * as E from 'fp-ts/lib/Either.js'
import type { Code } from '../first-difference.ts'
import type { TextGraph } from '../graph.ts'
import { specGraph } from '../spec-graph.ts'
import { nvmeofSpecText } from './text.ts'
import {
  initialNvmeofWorld,
  type NvmeofBounds,
  nvmeofSuccessors,
  nvmeofText,
  type NvmeofWorld,
} from './world.ts'

const PAIR: NvmeofBounds = {
  size: 2,
  faults: ['Silence', 'StaleBeacon', 'OutOfOrder', 'BlocklistTimeout', 'Delete', 'NewLeader'],
  maxFaults: 2,
}

/** The models from which the statechart is generated. */
export const NVMEOF_MODELS = { PAIR }

/** Errors: a message when the model checker cannot be run or finds an error. */
export const nvmeofGraph = ({
  size,
  faults,
  maxFaults,
}: NvmeofBounds): Promise<E.Either<string, TextGraph>> =>
  specGraph({
    module: 'MCMonNvmeof',
    constants: {
      Size: String(size),
      Faults: `{${faults.map((name) => `"${name}"`).join()}}`,
      MaxFaults: String(maxFaults),
    },
    textOf: nvmeofSpecText,
    textFiles: ['nvmeof/text.ts'],
    isSmall: true,
    invariant: 'OneWriter',
  })

/** One action may change several roles in different ways, so an event is named after the mode to which it leads. */
const EVENT_TO: Readonly<Record<string, string>> = {
  standby: 'Revoke',
  active: 'Activate',
  waitBlocklist: 'TakeOver',
  waitFailback: 'Yield',
  ownerWaitFailback: 'Reclaim',
}

/** The transitions `from -event-> to` that any role takes. */
export const roleTransitions = (graph: TextGraph, size: number): ReadonlySet<string> => {
  const modesOf = (text: string): readonly string[] =>
    text.split('\n', size).flatMap((line) => line.replace(/^\w+\t| .*/g, '').split(','))
  const transitions = new Set<string>()
  for (const [text, edges] of graph) {
    const before = modesOf(text)
    for (const [at, to] of [...edges].flatMap((edge) => [...modesOf(edge).entries()]))
      if (before[at] !== to) transitions.add(`${before[at] ?? ''} -${EVENT_TO[to] ?? ''}-> ${to}`)
  }
  return transitions
}

export const nvmeofCode = (bounds: NvmeofBounds): Code<NvmeofWorld> => ({
  initial: initialNvmeofWorld(bounds),
  textOf: nvmeofText,
  successors: nvmeofSuccessors,
})
