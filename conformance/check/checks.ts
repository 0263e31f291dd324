/** The list of checks that `make check` runs, and their order. */
import type { Check } from './contract.ts'
import { CHART_CHECK, GRAPH_CHECKS } from './graphs.ts'
import { MODEL_CHECKS } from './models.ts'
import { SIMULATOR_CHECK, SWEEP_CHECK } from './simulator.ts'
import { TRACE_CHECKS } from './trace.ts'

/** All checks, in the order of the result table. */
export const CHECKS: readonly Check[] = [
  ...MODEL_CHECKS,
  ...GRAPH_CHECKS,
  CHART_CHECK,
  ...TRACE_CHECKS,
  SIMULATOR_CHECK,
  SWEEP_CHECK,
]

export const selectChecks = (only: string): readonly Check[] =>
  CHECKS.filter(({ name }) => name.startsWith(only))

/**
 * Groups checks into jobs, in starting order. One process runs the checks of a job in sequence. The longest jobs come first, so
 * that all processes finish at about the same time, and so that the statechart check finds TLC's graphs in the cache.
 */
export const jobsOf = (checks: readonly Check[]): readonly (readonly Check[])[] =>
  [
    TRACE_CHECKS,
    ...[SIMULATOR_CHECK, SWEEP_CHECK, ...GRAPH_CHECKS, ...MODEL_CHECKS, CHART_CHECK].map((check) => [check]),
  ]
    .map((job) => job.filter((check) => checks.includes(check)))
    .filter((job) => job.length > 0)
