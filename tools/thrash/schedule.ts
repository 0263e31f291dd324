/** Draws the rounds from a seed. What one round does changes no other, so each can be run again alone. */
import type { Random } from '../harness/random.ts'
import { COMMAND_KINDS, type CommandKind } from './commands.ts'
import { DAEMON_FAULTS, type DaemonFault, SITE_FAULT } from './daemon-faults.ts'
import type { Layout } from './layout.ts'
import { MONITOR_FAULTS, type MonitorFault } from './monitor-faults.ts'

export interface Round {
  readonly number: number
  readonly monitorFault: MonitorFault
  readonly daemonFault: DaemonFault
  readonly commands: readonly CommandKind[]
  /** For the victims, the commands and the delays. */
  readonly seed: number
}

/** A burst has only some kinds of commands, because a later change of a PG would hide what an earlier one has broken. */
const KINDS_PER_BURST = [2, 3, 5, 8]

export const titleOf = ({ monitorFault, daemonFault, commands }: Round): string =>
  `${monitorFault.name} and ${daemonFault.name}, with ${commands.map(({ name }) => name).join(' ')}`

/** The items that `only` names; all of them if it names none. */
const selected = <F extends { readonly name: string }>(
  items: readonly F[],
  only: readonly string[],
): readonly F[] => {
  const named = items.filter(({ name }) => only.includes(name))
  return named.length > 0 ? named : items
}

/** Each fault occurs once before any is repeated, so that a short run has many kinds. */
const shuffledForever = function* <F>(faults: readonly F[], random: Random): Generator<F, never> {
  for (;;) yield* random.shuffled(faults)
}

export const schedule = function* (
  layout: Layout,
  random: Random,
  only: readonly string[],
): Generator<Round, never> {
  const draw = <F extends { readonly name: string }>(faults: readonly F[]) =>
    shuffledForever(selected(faults, only), random)
  const daemonFaults = draw(DAEMON_FAULTS.filter(({ appliesTo }) => appliesTo?.(layout) ?? true))
  const monitorFaults = draw(MONITOR_FAULTS)
  const faultsBesideLostSite = draw(MONITOR_FAULTS.filter(({ suitsLostSite }) => suitsLostSite === true))
  for (let number = 1; ; number++) {
    const daemonFault = daemonFaults.next().value
    const monitorFault = (daemonFault === SITE_FAULT ? faultsBesideLostSite : monitorFaults).next().value
    const allowed = COMMAND_KINDS.filter(({ name }) => daemonFault.excludes?.includes(name) !== true)
    const commands = random.shuffled(selected(allowed, only)).slice(0, random.pick(KINDS_PER_BURST))
    yield { number, monitorFault, daemonFault, commands, seed: random.below(2 ** 32) }
  }
}
