/**
 * The metrics, as OpenMetrics for clients that accept it, and in Prometheus's older text format for all others. Nearly all
 * are read from the monitor's state on request; only proposal latencies, event loop delay and long steps are recorded as they occur.
 *
 * Names follow https://prometheus.io/docs/practices/naming: seconds and bytes, `_total` for counters.
 */
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { Counter, Gauge, Histogram, Registry, type OpenMetricsContentType } from '@prometheus-io/client'
import type { ReadCounts } from '#io/rocksdb/kv.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { History } from './history.ts'
import type { Document } from './http.ts'
import { LONG_MS, type LongSteps } from './long-steps.ts'
import type { Proposal } from './peer-report.ts'
import { READINGS, type Reading, type ReadingInput } from './readings.ts'
import type { TrafficCounts } from './traffic.ts'
import type { Clocks } from './view.ts'

interface MetricsOptions {
  readonly state: () => MonitorState
  readonly clocks: () => Clocks
  readonly history: History
  readonly traffic: TrafficCounts
  readonly storeReads: ReadCounts
  readonly droppedLines: () => number
  readonly longSteps: LongSteps
}

type Registers = (Registry | Registry<OpenMetricsContentType>)[]

const LATENCY_BUCKETS_SECONDS = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5]
/**
 * How often the event loop's delay is sampled; the interval itself is subtracted from the result. Each sample wakes an idle
 * process.
 */
const LOOP_SAMPLE_INTERVAL_MS = 200
const NS_PER_MS = 1e6

/** The metrics that are recorded as events occur; READINGS has the others. */
export const RECORDED_METRICS = {
  proposal: {
    kind: 'histogram',
    name: 'monclave_proposal_duration_seconds',
    help: 'Duration of proposals by stage: queue (waiting on the leader), disk and peers (in parallel), commit (from BEGIN to commit), apply (until all services have read the value)',
    labelNames: ['stage'],
  },
  loop: {
    kind: 'gauge',
    name: 'monclave_event_loop_delay_seconds',
    help: 'Longest delay of the event loop since the last scrape',
    labelNames: [],
  },
  step: {
    kind: 'gauge',
    name: 'monclave_step_processor_seconds',
    help: `CPU time of the longest step since the last scrape, by event type; steps under ${LONG_MS} ms are left out`,
    labelNames: ['event'],
  },
} as const

export class Metrics {
  // The library renames counters permanently when it prints them as OpenMetrics, so each format has its own metrics.
  private readonly text = new Registry()
  private readonly openMetricsRegistry = new Registry<OpenMetricsContentType>()
  private readonly latencies: readonly Histogram<'stage'>[]
  private readonly loop = monitorEventLoopDelay({ resolution: LOOP_SAMPLE_INTERVAL_MS })

  constructor({ state, clocks, history, traffic, storeReads, droppedLines, longSteps }: MetricsOptions) {
    const readInput = (): ReadingInput => ({
      state: state(),
      clocks: clocks(),
      history,
      traffic: traffic.all(),
      storeReads,
      droppedLines,
    })
    this.openMetricsRegistry.setContentType(Registry.OPENMETRICS_CONTENT_TYPE)
    const formats: readonly Registers[] = [[this.text], [this.openMetricsRegistry]]
    this.latencies = formats.map((registers) => {
      for (const reading of READINGS) register(reading, registers, readInput)
      this.registerLoop(registers)
      registerLongSteps(longSteps, registers)
      return new Histogram({
        ...RECORDED_METRICS.proposal,
        buckets: LATENCY_BUCKETS_SECONDS,
        registers,
      })
    })
    this.loop.enable()
  }

  observe({ queueMs, diskMs, peersMs, commitMs, applyMs }: Proposal): void {
    const stages = { queue: queueMs, disk: diskMs, peers: peersMs, commit: commitMs, apply: applyMs }
    for (const [stage, ms] of Object.entries(stages))
      if (ms !== undefined) for (const latency of this.latencies) latency.observe({ stage }, ms / 1000)
  }

  /** Formats all metrics, as OpenMetrics if the request's Accept header lists that media type. */
  async print(acceptHeader: string): Promise<Document> {
    const registry = acceptHeader.includes('application/openmetrics-text')
      ? this.openMetricsRegistry
      : this.text
    return { type: registry.contentType, text: await registry.metrics() }
  }

  close(): void {
    this.loop.disable()
  }

  private registerLoop(registers: Registers): void {
    const { loop } = this
    new Gauge({
      ...RECORDED_METRICS.loop,
      registers,
      collect() {
        this.set(Math.max(0, loop.max / NS_PER_MS - LOOP_SAMPLE_INTERVAL_MS) / 1000)
        loop.reset()
      },
    })
  }
}

const registerLongSteps = (longSteps: LongSteps, registers: Registers): void => {
  new Gauge({
    ...RECORDED_METRICS.step,
    registers,
    collect() {
      this.reset()
      for (const [event, ms] of longSteps.take()) this.set({ event }, ms / 1000)
    },
  })
}

const register = (
  { name, help, kind, labels = [], read }: Reading,
  registers: Registers,
  readInput: () => ReadingInput,
): void => {
  const options = { name: `monclave_${name}`, help, labelNames: labels, registers }
  if (kind === 'gauge')
    new Gauge({
      ...options,
      collect() {
        this.reset()
        const values = read(readInput())
        for (const [value, labelValues = {}] of values) this.set(labelValues, value)
        // Remove the sample of an unknown value: a gauge without labels would otherwise report 0.
        if (values.length === 0 && labels.length === 0) this.remove()
      },
    })
  else
    new Counter({
      ...options,
      collect() {
        this.reset()
        for (const [value, labelValues = {}] of read(readInput())) this.inc(labelValues, value)
      },
    })
}
