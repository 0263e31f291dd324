/**
 * Makes the compiler compare the statechart with the generated transitions. A compile error lists each difference as `mode -event-> mode`.
 */
import type { ELECTION_TRANSITIONS, ElectionAction } from './transitions.ts'

type Generated = typeof ELECTION_TRANSITIONS

/** Transitions that the models do not show. */
type Unmodelled =
  // These transitions change none of a monitor's variables in the specification.
  | { [Mode in keyof Generated]: `${Mode} -EpochPersisted-> ${Mode}` }[Exclude<keyof Generated, 'down'>]
  | 'probing -Bootstrap-> probing'
  // These transitions need two leaders in one epoch, or a ceph-mon, which votes in epoch 1 without having stored it.
  | `${'candidate' | 'deferring' | 'leader' | 'peon'} -ReceiveVictory-> candidate`
  | 'candidate -ReceiveVictory-> peon'

type Targets<From, Transition> = Transition extends readonly (infer Item)[]
  ? Targets<From, Item>
  : Transition extends string
    ? Transition
    : Transition extends { readonly target: infer To }
      ? To
      : From

type TransitionNames<Table> = {
  [From in keyof Table & string]: {
    [Tag in keyof Table[From] & string]: `${From} -${Tag}-> ${Targets<From, Table[From][Tag]> & string}`
  }[keyof Table[From] & string]
}[keyof Table & string]

type Chart = Readonly<Record<keyof Generated, { readonly on: object }>>
type Implemented<States extends Chart> = TransitionNames<{ [Mode in keyof Generated]: States[Mode]['on'] }>
type TagOf<Arrow> = Arrow extends `${string} -${infer Tag}-> ${string}` ? Tag : never

/** Requires a property for each difference from the specification, so `States` satisfies this type only if there is no difference. */
export type AsSpecified<States extends Chart> = Chart &
  Record<
    | `no handler for ${Exclude<TransitionNames<Generated>, Implemented<States>> | Exclude<ElectionAction, TagOf<Implemented<States>>>}`
    | `not in the specification: ${Exclude<Implemented<States>, TransitionNames<Generated> | Unmodelled>}`,
    never
  >
