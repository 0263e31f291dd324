import assert from 'node:assert/strict'
import { nextPhase, type PhaseEvent } from '#monitor/quorum/phase.ts'
import type { Phase } from '#monitor/quorum/state.ts'

const EVENTS = ['Bootstrap', 'SyncStart', 'JoinElection', 'WinElection', 'LoseElection', 'Shutdown'] as const

// The phase after each event, in the order of EVENTS; '' where the event is not allowed.
const CHART: Readonly<Record<Phase, readonly (Phase | '')[]>> = {
  probing: ['probing', 'synchronizing', 'electing', '', '', 'shutdown'],
  synchronizing: ['probing', '', '', '', '', 'shutdown'],
  electing: ['probing', '', 'electing', 'leader', 'peon', 'shutdown'],
  leader: ['probing', '', 'electing', '', '', 'shutdown'],
  peon: ['probing', '', 'electing', '', '', 'shutdown'],
  shutdown: ['', '', '', '', '', 'shutdown'],
}

describe('the phase of a monitor', () => {
  for (const [phase, next] of Object.entries(CHART) as [Phase, readonly (Phase | '')[]][])
    it(`changes from ${phase} only to ${next.filter((after) => after !== '').join(', ') || 'nothing else'}`, () => {
      const found = EVENTS.map((event: PhaseEvent) => nextPhase(phase, event) ?? '')
      assert.deepEqual(found, next)
    })
})
