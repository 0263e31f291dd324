/**
 * The statechart of the pre-vote. In `open` no plan is settled, and elections follow Ceph's rules. In `admitted` this monitor votes
 * only with the members of the settled plan. In `withdrawn` it takes part in no election, and serves no clients.
 *
 * Source: `Verdict` in spec/MonPreVote.tla.
 */
import { setup } from 'xstate'
import { expectDefined } from '../base/assert.ts'
import { drive, machineTypes } from '../base/drive.ts'
import type { Plan, Report, Reports } from './plan.ts'
import { PREVOTE_TRANSITIONS, type PreVoteAction } from './transitions.ts'

type Generated = typeof PREVOTE_TRANSITIONS
export type PreVoteMode = keyof Generated

/** A chart with exactly the generated transitions. */
type AsSpecified = {
  readonly [Mode in PreVoteMode]: {
    readonly on: {
      readonly [Event in keyof Generated[Mode]]: Generated[Mode][Event] extends readonly [infer To]
        ? To
        : never
    }
  }
}

const preVoteMachine = setup({
  types: machineTypes<{ events: { readonly type: PreVoteAction }; context: object }>(),
}).createMachine({
  id: 'preVote',
  context: {},
  initial: 'open',
  states: {
    open: { on: { Admit: 'admitted', Withdraw: 'withdrawn' } },
    admitted: { on: { Reopen: 'open', Withdraw: 'withdrawn' } },
    withdrawn: { on: { Admit: 'admitted', Reopen: 'open' } },
  } satisfies AsSpecified,
})

const driver = drive(preVoteMachine)
const snapshotByMode = new Map(
  Object.keys(PREVOTE_TRANSITIONS).map((mode) => [
    mode,
    preVoteMachine.resolveState({ value: mode, context: {} }),
  ]),
)

/** The event that follows from the reports; none while a withdrawn monitor's best offer still leaves it out. */
export const verdictOf = (
  mode: PreVoteMode,
  rank: number,
  reports: Reports<Pick<Report, 'plan'>>,
  isInQuorum: boolean,
): PreVoteAction | undefined => {
  const plan = reports[rank]?.plan ?? null
  const leavesOut = (other: Plan | null | undefined): boolean => other?.members.includes(rank) === false
  if (plan?.isSettled === true && !leavesOut(plan)) return 'Admit'
  if (isInQuorum) return 'Reopen'
  if (reports.some((report) => report?.plan?.isSettled === true && leavesOut(report.plan))) return 'Withdraw'
  return mode === 'withdrawn' && leavesOut(plan) ? undefined : 'Reopen'
}

export const nextMode = (mode: PreVoteMode, type: PreVoteAction | undefined): PreVoteMode =>
  type === undefined || !(type in PREVOTE_TRANSITIONS[mode])
    ? mode
    : driver.next(expectDefined(snapshotByMode.get(mode), `the mode ${mode}`), { type })[0].value
