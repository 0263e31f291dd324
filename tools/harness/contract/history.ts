/**
 * Checks whether a history is linearizable: a search for an order of its commands that respects real time, and in which one monitor that
 * runs them one by one gives the same replies. It is the search of Wing and Gong, with Lowe's cache of states that have failed.
 *
 * Source: spec/MonContract.tla.
 */
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { execute, type SingleMonitor, singleMonitor } from './single-monitor.ts'
import { drawViolation, printViolation, type Operation, type Violation } from './violation.ts'
import { isRead, readsOf, type Topic } from './workload.ts'

/** Executions without coming further, after which the history has failed as undecided. */
const TRIES_MAX = 20_000

/** Those that no other one precedes, by the time of their replies. */
const candidatesOf = (left: readonly Operation[]): readonly Operation[] =>
  left.filter(({ fromMs }) => fromMs <= (left[0]?.toMs ?? 0))

export const violationIn = (
  history: readonly Operation[],
  topics: readonly Topic[],
): Violation | undefined => {
  const reads = readsOf(topics)
  const failed = new Map<string, Set<string>>()
  const order: Operation[] = []
  let furthest: Violation | undefined
  let tries = 0
  const search = (monitor: SingleMonitor, left: readonly Operation[]): boolean => {
    if (left.length === 0) return true
    const candidates = candidatesOf(left)
    const position = candidates.map((one) => history.indexOf(one)).join()
    const contents = (): string => execute(monitor, reads)[1].join()
    if (failed.get(position)?.has(contents()) === true) return false
    for (const operation of candidates) {
      if (++tries > TRIES_MAX) return false
      const [next, [expected = '']] = execute(monitor, [operation.fields])
      if (expected === operation.outcome || operation.isEvicted === true) {
        order.push(operation)
        if (
          search(
            next,
            left.filter((other) => other !== operation),
          )
        )
          return true
        order.pop()
        // A read that fits changes nothing, so it could not fit better later.
        if (isRead(operation.fields)) break
      } else if (order.length > (furthest?.order.length ?? -1)) {
        furthest = { order: [...order], open: candidates, operation, expected, isProved: true }
        tries = 0
      }
    }
    failed.set(position, (failed.get(position) ?? new Set<string>()).add(contents()))
    return false
  }
  if (
    search(
      singleMonitor(),
      history.toSorted((a, b) => a.toMs - b.toMs),
    )
  )
    return undefined
  assert.ok(furthest)
  return { ...furthest, isProved: tries <= TRIES_MAX }
}

/** A history that fails is drawn as `.cache/history/NAME.svg`. */
export const assertLinearizable = (
  history: readonly Operation[],
  topics: readonly Topic[],
  name: string,
): void => {
  const violation = violationIn(history, topics)
  if (violation === undefined) return
  mkdirSync('.cache/history', { recursive: true })
  const path = resolve('.cache/history', `${name}.svg`)
  writeFileSync(path, drawViolation(violation))
  assert.fail(`${printViolation(violation)}\ndrawn in ${path}`)
}
