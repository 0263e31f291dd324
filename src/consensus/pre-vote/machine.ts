/**
 * The statechart of the pre-vote. In `open` no plan is settled, and elections follow Ceph's rules. In `admitted` this monitor votes
 * only with the members of the settled plan. In `withdrawn` it takes part in no election, and serves no clients.
 *
 * Source: `Verdict` in spec/MonPreVote.tla.
 */
import { and, not, or, setup } from 'xstate'
import { expectDefined } from '#base/assert.ts'
import { drive, machineTypes } from '#base/drive.ts'
import { excludes, type Plan, type Report, type Reports } from './plan.ts'
import { PREVOTE_TRANSITIONS, type PreVoteAction } from './transitions.ts'

type Generated = typeof PREVOTE_TRANSITIONS
export type PreVoteMode = keyof Generated

/** What a monitor knows when it reviews its mode. While the pre-vote is off, it has no reports. */
interface PreVoteView {
  readonly rank: number
  readonly reports: Reports<Pick<Report, 'plan'>>
  readonly isInQuorum: boolean
}

/** A chart with exactly the generated transitions. */
type AsSpecified = {
  readonly [Mode in PreVoteMode]: {
    readonly on: {
      readonly [Event in keyof Generated[Mode]]: Generated[Mode][Event] extends readonly [infer To]
        ? {
            readonly target: To
            readonly guard: 'isInSettledPlan' | 'mustWithdraw' | 'hasNoVerdict' | 'mayReturn'
          }
        : never
    }
  }
}

const leavesOut = (plan: Plan | null | undefined, rank: number): boolean =>
  plan?.members.includes(rank) === false

const preVoteMachine = setup({
  types: machineTypes<{ events: { readonly type: PreVoteAction } & PreVoteView; context: object }>(),
  guards: {
    isInSettledPlan: ({ event: { reports, rank } }) =>
      reports[rank]?.plan?.isSettled === true && !leavesOut(reports[rank].plan, rank),
    isInQuorum: ({ event }) => event.isInQuorum,
    hearsSettledPlanWithoutIt: ({ event: { reports, rank } }) =>
      reports.some((report) => excludes(report?.plan, rank)),
    isLeftOutOfBestOffer: ({ event: { reports, rank } }) => leavesOut(reports[rank]?.plan, rank),

    mustWithdraw: and([not('isInSettledPlan'), not('isInQuorum'), 'hearsSettledPlanWithoutIt']),
    hasNoVerdict: not(or(['isInSettledPlan', 'mustWithdraw'])),
    mayReturn: and(['hasNoVerdict', or(['isInQuorum', not('isLeftOutOfBestOffer')])]),
  },
}).createMachine({
  id: 'preVote',
  context: {},
  initial: 'open',
  states: {
    open: {
      on: {
        Admit: { guard: 'isInSettledPlan', target: 'admitted' },
        Withdraw: { guard: 'mustWithdraw', target: 'withdrawn' },
      },
    },
    admitted: {
      on: {
        Reopen: { guard: 'hasNoVerdict', target: 'open' },
        Withdraw: { guard: 'mustWithdraw', target: 'withdrawn' },
      },
    },
    withdrawn: {
      on: {
        Admit: { guard: 'isInSettledPlan', target: 'admitted' },
        Reopen: { guard: 'mayReturn', target: 'open' },
      },
    },
  } satisfies AsSpecified,
})

const driver = drive(preVoteMachine)
const snapshotByMode = new Map(
  Object.keys(PREVOTE_TRANSITIONS).map((mode) => [
    mode,
    preVoteMachine.resolveState({ value: mode, context: {} }),
  ]),
)
const ACTIONS: readonly PreVoteAction[] = ['Admit', 'Reopen', 'Withdraw']

/** The action whose guard holds, and the mode after it; undefined if the mode stays. */
export const reviewMode = (
  mode: PreVoteMode,
  view: PreVoteView,
): readonly [PreVoteAction, PreVoteMode] | undefined => {
  const snapshot = expectDefined(snapshotByMode.get(mode), `the mode ${mode}`)
  const type = ACTIONS.find((action) => snapshot.can({ type: action, ...view }))
  return type === undefined ? undefined : [type, driver.next(snapshot, { type, ...view })[0].value]
}
