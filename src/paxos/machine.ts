/**
 * The modes of Paxos as a statechart. It decides which events a mode expects and which mode follows. The handlers compute
 * everything that is counted, stored or sent, and pass their result to the chart as an outcome.
 *
 * The event names are the actions of spec/MonPaxos.tla. The states and transitions are exactly the projection of the
 * spec's state graph on one monitor's mode; a test compares them in both directions.
 */
import { setup } from 'xstate'
import { drive, machineTypes } from '../base/drive.ts'
import { invariant } from '../base/assert.ts'
import type { PaxosEventTag } from './event.ts'
import type { PaxosMode } from './state.ts'

/** The result of a handler, where the next mode depends on it. */
type Outcome =
  /** LeaderInit: a quorum of one, and nothing to recover. */
  | 'alone'
  /** HandleLast: every peon answered, and an earlier quorum may have committed a value. LeaderInit: the same, alone. */
  | 'uncommitted'
  /** HandleLast: every peon answered and there is no such value. HandleAccept, BeginWritten: the whole quorum accepted. */
  | 'everyone'
  /** HandleBegin: the value was accepted. HandleLease: the lease is for the version that this peon has. */
  | 'accepted'
  /** None of these: the next mode depends on the event alone. */
  | 'unchanged'

interface ModeEvent {
  readonly type: PaxosEventTag
  readonly outcome: Outcome
}

const byOutcome =
  (outcome: Outcome) =>
  ({ event }: { readonly event: ModeEvent }): boolean =>
    event.outcome === outcome

export const paxosMachine = setup({
  types: machineTypes<{ events: ModeEvent; context: object }>(),
  guards: {
    alone: byOutcome('alone'),
    uncommitted: byOutcome('uncommitted'),
    everyone: byOutcome('everyone'),
    accepted: byOutcome('accepted'),
  },
}).createMachine({
  id: 'paxos',
  context: {},
  initial: 'electing',
  on: { Restart: '.electing', Shutdown: '.shutdown' },
  states: {
    electing: {
      on: {
        LeaderInit: [
          { guard: 'alone', target: 'leader.active' },
          { guard: 'uncommitted', target: 'leader.updating-previous' },
          { target: 'leader' },
        ],
        PeonInit: 'peon',
      },
    },
    leader: {
      initial: 'recovering',
      states: {
        recovering: {
          on: {
            HandleLast: [
              { guard: 'uncommitted', target: 'updating-previous' },
              { guard: 'everyone', target: 'refresh' },
              { target: 'recovering' },
            ],
            CollectTimeout: 'recovering',
          },
        },
        active: {
          on: {
            Propose: 'updating',
            HandleLeaseAck: 'active',
            LeaseRenewTimeout: 'active',
            LeaseAckTimeout: 'active',
          },
        },
        updating: {
          on: {
            BeginWritten: [{ guard: 'everyone', target: 'writing' }, { target: 'updating' }],
            HandleAccept: [{ guard: 'everyone', target: 'writing' }, { target: 'updating' }],
            AcceptTimeout: 'updating',
          },
        },
        'updating-previous': {
          on: {
            BeginWritten: [
              { guard: 'everyone', target: 'writing-previous' },
              { target: 'updating-previous' },
            ],
            HandleAccept: [
              { guard: 'everyone', target: 'writing-previous' },
              { target: 'updating-previous' },
            ],
            AcceptTimeout: 'updating-previous',
          },
        },
        writing: { on: { CommitWritten: 'refresh' } },
        'writing-previous': { on: { CommitWritten: 'refresh' } },
        refresh: { on: { RefreshDone: 'active' } },
      },
    },
    peon: {
      initial: 'recovering',
      states: {
        recovering: {
          on: {
            HandleCollect: 'recovering',
            HandleCommit: 'recovering',
            HandleBegin: [{ guard: 'accepted', target: 'updating' }, { target: 'recovering' }],
            HandleLease: [{ guard: 'accepted', target: 'active' }, { target: 'recovering' }],
            LeaseTimeout: 'recovering',
          },
        },
        active: {
          on: {
            HandleBegin: [{ guard: 'accepted', target: 'updating' }, { target: 'active' }],
            HandleLease: 'active',
            LeaseTimeout: 'active',
          },
        },
        updating: {
          on: {
            HandleBegin: 'updating',
            HandleCommit: 'updating',
            HandleLease: [{ guard: 'accepted', target: 'active' }, { target: 'updating' }],
            LeaseTimeout: 'updating',
          },
        },
      },
    },
    // The last mode: these override the root's transitions.
    shutdown: { on: { Restart: {}, Shutdown: {} } },
  },
})

const driven = drive(paxosMachine)

// xstate's value of a mode: { leader: 'active' } for 'leader.active'.
const valueOf = (mode: PaxosMode): string | Record<string, string> => {
  const [role, inner] = mode.split('.')
  return role === undefined || inner === undefined ? mode : { [role]: inner }
}

const modeOf = (value: unknown): string =>
  typeof value === 'object' && value !== null
    ? Object.entries(value)
        .map(([role, inner]) => `${role}.${String(inner)}`)
        .join()
    : String(value)

/** All modes; a record, so that the compiler reports a missing one. */
const PAXOS_MODES: Readonly<Record<PaxosMode, true>> = {
  electing: true,
  'leader.recovering': true,
  'leader.active': true,
  'leader.updating': true,
  'leader.updating-previous': true,
  'leader.writing': true,
  'leader.writing-previous': true,
  'leader.refresh': true,
  'peon.recovering': true,
  'peon.active': true,
  'peon.updating': true,
  shutdown: true,
}

const isPaxosMode = (text: string): text is PaxosMode => text in PAXOS_MODES

// A snapshot of this machine holds only the mode, so all monitors share one snapshot per mode.
const snapshots = new Map(
  Object.keys(PAXOS_MODES)
    .filter(isPaxosMode)
    .map((mode) => [mode, paxosMachine.resolveState({ value: valueOf(mode), context: {} })]),
)

const transition = (mode: PaxosMode, tag: PaxosEventTag, outcome: Outcome): PaxosMode | undefined => {
  const snapshot = snapshots.get(mode)
  if (snapshot?.can({ type: tag, outcome }) !== true) return undefined
  const next = modeOf(driven.next(snapshot, { type: tag, outcome })[0].value)
  invariant(isPaxosMode(next), `paxos mode ${next} is unknown`)
  return next
}

// A cache of transitions, which depend only on the key: every Paxos message looks up two.
const table: Partial<Record<PaxosMode, Partial<Record<PaxosEventTag, Map<Outcome, PaxosMode | undefined>>>>> =
  {}

const lookUp = (mode: PaxosMode, tag: PaxosEventTag, outcome: Outcome): PaxosMode | undefined => {
  const known = ((table[mode] ??= {})[tag] ??= new Map<Outcome, PaxosMode | undefined>())
  if (!known.has(outcome)) known.set(outcome, transition(mode, tag, outcome))
  return known.get(outcome)
}

/** Whether `mode` has a transition for `tag`; events without one are late or strays. */
export const expects = (mode: PaxosMode, tag: PaxosEventTag): boolean =>
  lookUp(mode, tag, 'unchanged') !== undefined

/** The mode after event `tag`, given its handler's outcome. Errors: asserts when `mode` does not expect `tag`. */
export const nextMode = (mode: PaxosMode, tag: PaxosEventTag, outcome: Outcome = 'unchanged'): PaxosMode => {
  const next = lookUp(mode, tag, outcome)
  invariant(next !== undefined, `paxos mode ${mode} does not expect ${tag}`)
  return next
}
