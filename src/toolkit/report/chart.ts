/** Lists the transitions of a statechart as `mode -event-> mode`, from the machine's definition. */
import type { AnyStateMachine } from 'xstate'

type StateNode = AnyStateMachine['root']

const leavesOf = (node: StateNode): readonly StateNode[] => {
  const children = Object.values(node.states)
  return children.length === 0 ? [node] : children.flatMap(leavesOf)
}

const nameOf = ({ path }: StateNode): string => path.join('.')

/** The leaf state that a machine reaches when it enters `node`. */
const initialLeafOf = (node: StateNode): StateNode => {
  const [first] = node.initial.target
  return Object.keys(node.states).length === 0 || first === undefined ? node : initialLeafOf(first)
}

/** A transition between two modes (leaf states). */
interface Transition {
  readonly from: string
  readonly event: string
  readonly to: string
  /** Whether the transition has actions. */
  readonly hasActions: boolean
}

/**
 * Every transition of a machine between its leaf states; an inner state's transitions for an event override those of an
 * outer state.
 */
const transitionsOf = (machine: AnyStateMachine): readonly Transition[] =>
  leavesOf(machine.root).flatMap((leaf) => {
    const from = nameOf(leaf)
    const handled = new Set<string>()
    const found: Transition[] = []
    for (let node: StateNode | undefined = leaf; node !== undefined; node = node.parent) {
      const newTransitions = [...node.transitions].filter(([event]) => !handled.has(event))
      for (const [event, transitions] of newTransitions) {
        handled.add(event)
        for (const { target, actions } of transitions) {
          const next = target?.[0]
          found.push({
            from,
            event,
            to: next === undefined ? from : nameOf(initialLeafOf(next)),
            hasActions: actions.length > 0,
          })
        }
      }
    }
    return found
  })

const transitionText = ({ from, event, to }: Transition): string => `${from} -${event}-> ${to}`

/**
 * Returns the transitions of the election's statechart that are visible in the specification.
 *
 * Ignored messages, completions of store writes, and new ranks while probing are left out: they do not change the specification's
 * state of a monitor.
 */
export const electionTransitions = (machine: AnyStateMachine): ReadonlySet<string> =>
  new Set(
    transitionsOf(machine)
      .filter(({ hasActions, event }) => hasActions && event !== 'EpochPersisted')
      .filter(({ from, event }) => from !== 'probing' || event !== 'Bootstrap')
      .map(transitionText),
  )

/** Returns the transitions of the Paxos statechart, except those to and from `shutdown`, a state that the specification does not have. */
export const paxosTransitions = (machine: AnyStateMachine): ReadonlySet<string> =>
  new Set(
    transitionsOf(machine)
      .filter(({ from, to }) => from !== 'shutdown' && to !== 'shutdown')
      .map(transitionText),
  )
