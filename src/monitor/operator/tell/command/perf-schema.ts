/** `perf schema`: descriptions of the counters. */
import type { Json } from '#base/json.ts'
import { COUNTER_KIND, COUNTER_UNIT } from '#ceph/codec/type/perf-counter-type.ts'
import { prettyOutput } from '#service/command/reply.ts'
import type { PerfCounter } from '../perf-counter.ts'
import { perfGroups } from '../perf-group.ts'
import { tellCommand } from '../tell-command.ts'

const valueType = (kind: number): string => {
  const type = (kind & COUNTER_KIND.time) === 0 ? 'integer' : 'real'
  return (kind & COUNTER_KIND.average) === 0 ? type : `${type}-integer-pair`
}

export const counterSchemaJson = ({ kind, description, nick, priority, unit }: PerfCounter): Json => ({
  type: kind,
  metric_type: (kind & COUNTER_KIND.counter) === 0 ? 'gauge' : 'counter',
  value_type: valueType(kind),
  description,
  nick,
  priority,
  units: unit === COUNTER_UNIT.bytes ? 'bytes' : 'none',
})

export const perfSchema = tellCommand({
  signature: 'perf schema',
  help: 'dump perfcounters schema',
  run: ({ state }, command) => prettyOutput(command, perfGroups(state, counterSchemaJson)),
})

export const perfSchemaNumber = { ...perfSchema, signature: '2', help: '' }
export const perfcountersSchema = { ...perfSchema, signature: 'perfcounters_schema', help: '' }
