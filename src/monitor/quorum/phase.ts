/**
 * The phases of a monitor, as a statechart. The election and Paxos have their own charts; this chart decides which requests a
 * monitor can serve.
 *
 *   probing ⇄ electing ⇄ leader or peon;  probing → synchronizing;  from every phase back to probing, or to shutdown
 *
 * Source: ceph src/mon/Monitor.h STATE_*.
 */
import { setup } from 'xstate'
import { invariant, expectDefined } from '../../base/assert.ts'
import { drive, machineTypes } from '../../base/drive.ts'
import type { Turn } from '../turn.ts'

/** The phases have the names of Ceph's monitor states, as `mon_status` shows them. */
export type Phase = 'probing' | 'synchronizing' | 'electing' | 'leader' | 'peon' | 'shutdown'

/** The names of events and effects that bring a monitor into another phase. */
export type PhaseEvent =
  'Bootstrap' | 'SyncStart' | 'JoinElection' | 'WinElection' | 'LoseElection' | 'Shutdown'

/** The statechart of the phases. */
const phaseMachine = setup({
  types: machineTypes<{ events: { readonly type: PhaseEvent }; context: object }>(),
}).createMachine({
  id: 'phase',
  context: {},
  initial: 'probing',
  on: { Bootstrap: '.probing', Shutdown: '.shutdown' },
  states: {
    probing: { on: { SyncStart: 'synchronizing', JoinElection: 'electing' } },
    synchronizing: {},
    electing: { on: { JoinElection: 'electing', WinElection: 'leader', LoseElection: 'peon' } },
    leader: { on: { JoinElection: 'electing' } },
    peon: { on: { JoinElection: 'electing' } },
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
