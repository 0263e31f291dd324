/**
 * The statecharts of a store sync's requester and of its provider. They consist of the transitions in TLC's state graphs.
 * As in Paxos, a handler chooses the next mode, and the chart checks that choice.
 *
 * Source: spec/MonSync.tla.
 */
import { setup } from 'xstate'
import { invariant } from '#base/assert.ts'
import { drive, machineTypes } from '#base/drive.ts'
import { memoizeByValue } from '#base/memo.ts'
import { SYNC_TRANSITIONS, type SyncAction } from './transitions.ts'

type Role = 'requester' | 'provider'
type ModeWithin<Name, R extends Role> = Name extends `${R}.${infer Mode}` ? Mode : never
type ModeOf<R extends Role> = ModeWithin<keyof typeof SYNC_TRANSITIONS, R>

const TRANSITIONS: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = SYNC_TRANSITIONS

const modeIn = (name: string): string => name.slice(name.indexOf('.') + 1)

const regionOf = (role: Role, initial: string) => ({
  initial,
  states: Object.fromEntries(
    Object.entries(TRANSITIONS)
      .filter(([name]) => name.startsWith(`${role}.`))
      .map(([name, events]) => {
        const on = Object.entries(events).map(([event, targets]) => {
          const choices = targets.map((to) => ({
            target: modeIn(to),
            guard: { type: 'isChosen', params: to } as const,
          }))
          return [event, choices] as const
        })
        return [modeIn(name), { on: Object.fromEntries(on) }] as const
      }),
  ),
})

const INITIAL = { requester: 'idle', provider: 'closed' } as const

const syncMachine = setup({
  types: machineTypes<{ events: { readonly type: SyncAction; readonly to: string }; context: object }>(),
  guards: { isChosen: ({ event }, to: string) => event.to === to },
}).createMachine({
  id: 'sync',
  context: {},
  type: 'parallel',
  states: {
    requester: regionOf('requester', INITIAL.requester),
    provider: regionOf('provider', INITIAL.provider),
  },
})

const driver = drive(syncMachine)

/** Whether the chart has the transition "role from action to". It is memoized, because each chunk takes one. */
const hasTransition = memoizeByValue((transition: string): boolean => {
  const [role = '', from = '', action, to = ''] = transition.split(' ')
  const before = syncMachine.resolveState({ value: { ...INITIAL, [role]: from }, context: {} })
  // `checkTransition` has put a SyncAction there.
  const event = { type: action as SyncAction, to: `${role}.${to}` }
  return before.can(event) && driver.next(before, event)[0].matches({ [role]: to })
})

/** Errors: asserts that the role's chart leads from the mode `from` to the mode `to` on `action`. */
export const checkTransition = <R extends Role>(
  role: R,
  from: ModeOf<R>,
  action: SyncAction,
  to: ModeOf<R>,
): void =>
  invariant(
    hasTransition([role, from, action, to].join(' ')),
    `spec/MonSync.tla has no transition ${role}: ${from} -${action}-> ${to}`,
  )
