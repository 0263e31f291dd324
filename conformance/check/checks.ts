/** The list of checks that `make check` runs, and their order. */
import type { Check } from './contract.ts'
import { CHART_CHECK, GRAPH_CHECKS } from './graphs.ts'
import { MODEL_CHECKS } from './models.ts'
import { TRACE_CHECKS } from './trace.ts'
import { PROMISE_CHECKS, SIMULATION_CHECK, UNIT_CHECKS } from './unit-tests.ts'

/** `make ci` runs the same test files in other steps. */
const TEST_CHECKS =
  process.env['CHECK_TESTS'] === 'no' ? [] : [SIMULATION_CHECK, ...UNIT_CHECKS, ...PROMISE_CHECKS]

/** All checks, in the order of the result table. */
export const CHECKS: readonly Check[] = [
  ...MODEL_CHECKS,
  ...GRAPH_CHECKS,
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
  ...[...TEST_CHECKS, ...GRAPH_CHECKS, ...MODEL_CHECKS, CHART_CHECK].map((check) => [check]),
]
