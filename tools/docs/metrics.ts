/** Generates the table of metrics for docs/reference/metrics.md, from the definitions that the monitor uses. */
import { RECORDED_METRICS } from '#daemon/watch/metrics.ts'
import { READINGS } from '#daemon/watch/readings.ts'
import { code, table } from './markdown.ts'

export const metricsTable = (): string => {
  const metrics = [
    ...READINGS.map(({ name, kind, labels = [], help }) => ({
      name: `monclave_${name}`,
      kind,
      labelNames: labels,
      help,
    })),
    ...Object.values(RECORDED_METRICS),
  ].sort((a, b) => (a.name < b.name ? -1 : 1))
  return table(
    ['metric', 'type', 'labels', 'meaning'],
    metrics.map(({ name, kind, labelNames, help }) => [
      code(name),
      kind,
      labelNames.map(code).join(', '),
      help,
    ]),
  )
}
