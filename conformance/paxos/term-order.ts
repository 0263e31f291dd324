/**
 * Orders a trace for spec/MonPaxos.tla, in which all members begin a term at once; a real monitor begins when it learns the result of
 * the election. So a monitor's lines are held back until the other members have reached the same term. This is valid because no
 * monitor's old term depends on a message of a new one.
 */
import { invariant } from '../../src/base/assert.ts'
import type { TraceLine } from '../../src/trace/line.ts'
import { isTermStart, termOf } from '../membership/rules.ts'

/** One line, or the lines with which the members begin one term. */
export type Step = readonly [TraceLine, ...TraceLine[]]

/** Pre: in `lines`, every message is received after it was sent. */
export const inTermOrder = (lines: readonly TraceLine[]): readonly Step[] => {
  const termStarts = lines.filter(isTermStart)
  const steps: Step[] = []
  let held: TraceLine[] = []
  let lastCommitted = 0
  const lastOf = ({ after }: TraceLine): number => Number(after['lastCommitted'] ?? 0)
  // A monitor that is alone may begin a term again, if a crash has lost its epoch.
  const stepOf = (line: TraceLine): Step =>
    isTermStart(line)
      ? [line, ...termStarts.filter((other) => other.node !== line.node && termOf(other) === termOf(line))]
      : [line]
  const takeReady = (awaitsProviders: boolean): void => {
    for (;;) {
      const nodes = new Set<string>()
      const heads = held.filter(({ node }) => !nodes.has(node) && nodes.add(node))
      const isReady = (line: TraceLine): boolean =>
        heads.includes(line) &&
        !(awaitsProviders && line.action === 'StoreReplaced' && lastOf(line) > lastCommitted)
      const step = heads.map(stepOf).find((members) => members.every(isReady))
      if (step === undefined) return
      steps.push(step)
      lastCommitted = Math.max(lastCommitted, lastOf(step[0]))
      held = held.filter((line) => !step.includes(line))
    }
  }
  for (const line of lines) {
    held.push(line)
    takeReady(true)
  }
  takeReady(false)
  invariant(held.length === 0, 'two monitors begin the same terms in different orders')
  return steps
}
