/** The list of checks that `make check` runs, and their order. */
import type { Check } from './contract.ts'
import { CHART_CHECK, GRAPH_CHECKS } from './graphs.ts'
import { MODEL_CHECKS } from './models.ts'
import { TRACE_CHECKS } from './trace.ts'
import { PROMISE_CHECKS, SIMULATION_CHECK, UNIT_CHECKS } from './unit-tests.ts'

/** `make ci` runs the same tests in other steps. */
const HAS_TESTS = process.env['CHECK_TESTS'] !== 'no'
const TEST_CHECKS = HAS_TESTS ? [SIMULATION_CHECK, ...UNIT_CHECKS, ...PROMISE_CHECKS] : []
const COMPARISONS = GRAPH_CHECKS.filter(({ isAlsoTest }) => HAS_TESTS || isAlsoTest !== true)

/** All checks, in the order of the result table. */
export const CHECKS: readonly Check[] = [
  ...MODEL_CHECKS,
  ...COMPARISONS,
  CHART_CHECK,
  ...TRACE_CHECKS,
  ...TEST_CHECKS,
]

/**
 * The checks, grouped into jobs, in starting order. One process runs the checks of a job in sequence. The longest jobs come first, so
 * that all processes finish at about the same time, and so that the statechart check finds TLC's graphs in the cache.
 */
export const JOBS: readonly (readonly Check[])[] = [
  TRACE_CHECKS,
  ...[...TEST_CHECKS, ...COMPARISONS, ...MODEL_CHECKS, CHART_CHECK].map((check) => [check]),
]
