/** Draws the faults of each round from a seed. */
import type { Random } from '../harness/random.ts'
import { DAEMON_FAULTS, type DaemonFault, MONITOR_FAULTS, type MonitorFault, SITE_FAULT } from './faults.ts'
import type { Layout } from './layout.ts'

/** The faults that `only` names; all of them if it names none. */
const selected = <F extends { readonly name: string }>(
  faults: readonly F[],
  only: readonly string[],
): readonly F[] => {
  const named = faults.filter(({ name }) => only.includes(name))
  return named.length > 0 ? named : faults
}

/** Each fault occurs once before any is repeated, so that a short run has many kinds. */
const shuffledForever = function* <F>(faults: readonly F[], random: Random): Generator<F, never> {
  for (;;) yield* random.shuffled(faults)
}

export const schedule = function* (
  layout: Layout,
  random: Random,
  only: readonly string[],
): Generator<readonly [MonitorFault, DaemonFault], never> {
  const draw = <F extends { readonly name: string }>(faults: readonly F[]) =>
    shuffledForever(selected(faults, only), random)
  const daemonFaults = draw(DAEMON_FAULTS.filter(({ appliesTo }) => appliesTo?.(layout) ?? true))
  const monitorFaults = draw(MONITOR_FAULTS)
  const faultsBesideLostSite = draw(MONITOR_FAULTS.filter(({ losesVote }) => !losesVote))
  for (;;) {
    const daemonFault = daemonFaults.next().value
    yield [(daemonFault === SITE_FAULT ? faultsBesideLostSite : monitorFaults).next().value, daemonFault]
  }
}
