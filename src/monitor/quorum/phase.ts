/**
 * The phases of a monitor, as a statechart. The election and Paxos have their own charts; this chart decides which requests a
 * monitor can serve.
 *
 *   probing ⇄ electing ⇄ leader or peon;  probing → synchronizing;  from every phase back to probing, or to shutdown
 *
 * The transitions are generated from the specification. To the election, a monitor that syncs its store is probing, so only the
 * transitions of `synchronizing` and the repetition of a bootstrap are added here.
 *
 * Source: ceph src/mon/Monitor.h STATE_*.
 */
import { setup } from 'xstate'
import { invariant, expectDefined } from '#base/assert.ts'
import { drive, machineTypes } from '#base/drive.ts'
import type { Turn } from '../core/turn.ts'
import type { Phase } from './state.ts'
import { PHASE_TRANSITIONS, type PhaseAction } from './transitions.ts'

/** The names of events and effects that bring a monitor into another phase. */
export type PhaseEvent = PhaseAction | 'SyncStart'

/** The statechart of the phases. */
const phaseMachine = setup({
  types: machineTypes<{ events: { readonly type: PhaseEvent }; context: object }>(),
}).createMachine({
  id: 'phase',
  context: {},
  initial: 'probing',
  states: {
    probing: { on: { ...PHASE_TRANSITIONS.probing, Bootstrap: 'probing', SyncStart: 'synchronizing' } },
    synchronizing: { on: { Bootstrap: 'probing', Shutdown: 'shutdown' } },
    electing: { on: PHASE_TRANSITIONS.electing },
    leader: { on: PHASE_TRANSITIONS.leader },
    peon: { on: PHASE_TRANSITIONS.peon },
    shutdown: { type: 'final' },
  },
})

const PHASES = ['probing', 'synchronizing', 'electing', 'leader', 'peon', 'shutdown'] as const
const snapshotOf = new Map(
  PHASES.map((phase) => [phase, phaseMachine.resolveState({ value: phase, context: {} })]),
)
const phaseDriver = drive(phaseMachine)

/** The phase after `type`; undefined when `phase` does not expect that event. */
export const nextPhase = (phase: Phase, type: PhaseEvent): Phase | undefined => {
  // An exit may be requested twice in one step.
  if (phase === 'shutdown') return type === 'Shutdown' ? phase : undefined
  const before = expectDefined(snapshotOf.get(phase), `the phase ${phase}`)
  if (!before.can({ type })) return undefined
  const [after] = phaseDriver.next(before, { type })
  return after.value
}

export const enterPhase = (turn: Turn<'quorum'>, event: PhaseEvent): void => {
  const { phase } = turn.state
  const next = nextPhase(phase, event)
  invariant(next !== undefined, `${event} while ${phase}`)
  turn.update({ phase: next })
}
