/**
 * Counters as the admin socket shows them: by group, then by name. Source: ceph src/common/perf_counters.cc
 * PerfCountersCollectionImpl::dump_formatted_generic.
 */
import type { Json } from '#base/json.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { counterValueJson } from './counter-type.ts'
import { countersOf, splitPath, type PerfCounter } from './perf-counter.ts'

interface Selection {
  /** The group to show; all groups if absent. */
  readonly logger?: string | undefined
  readonly counter?: string | undefined
}

type CounterRenderer = (counter: PerfCounter) => Json | undefined

/** Returns a renderer that outputs each counter's value. */
export const valueRenderer =
  (state: MonitorState) =>
  ({ kind, value }: PerfCounter): Json =>
    counterValueJson(kind, value(state))

const groupCounters = (
  counters: readonly PerfCounter[],
  render: CounterRenderer,
  { logger, counter }: Selection = {},
): ReadonlyMap<string, ReadonlyMap<string, Json>> => {
  const groups = new Map<string, Map<string, Json>>()
  for (const perfCounter of counters) {
    const [group, name] = splitPath(perfCounter)
    if ((logger ?? group) !== group) continue
    const fields = groups.get(group) ?? new Map<string, Json>()
    groups.set(group, fields)
    const value = (counter ?? name) === name ? render(perfCounter) : undefined
    if (value !== undefined) fields.set(name, value)
  }
  return groups
}

/**
 * Renders the groups without labels. A group is included even if none of its counters is selected; a counter is omitted if `render` returns
 * undefined.
 */
export const perfGroups = (
  state: MonitorState,
  render: CounterRenderer,
  selection?: Selection,
): ReadonlyMap<string, Json> =>
  groupCounters(
    countersOf(state).filter(({ labels }) => labels === undefined),
    render,
    selection,
  )

/** All groups as `counter dump` shows them. No two groups have the same name and different labels. */
export const labelledGroups = (state: MonitorState, render: CounterRenderer): Json => {
  const counters = countersOf(state)
  const labels = new Map(counters.map((perfCounter) => [splitPath(perfCounter)[0], perfCounter.labels ?? {}]))
  return new Map(
    [...groupCounters(counters, render)].map(([group, fields]) => [
      group,
      [{ labels: labels.get(group) ?? {}, counters: fields }],
    ]),
  )
}
