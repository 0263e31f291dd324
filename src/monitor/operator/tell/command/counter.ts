/**
 * `counter dump` and `counter schema`, which ceph-exporter reads: all counters by group, each group with its labels.
 *
 * Source: ceph src/common/perf_counters.cc PerfCountersCollectionImpl::dump_formatted_generic of release 18.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { labelledGroups, valueRenderer } from '../perf-group.ts'
import { tellCommand } from '../tell-command.ts'
import { counterSchemaJson } from './perf-schema.ts'

export const counterDump = tellCommand({
  signature: 'counter dump',
  help: 'dump all labeled and non-labeled counters and their values',
  since: RELEASE.reef,
  run: ({ state }, command) => prettyOutput(command, labelledGroups(state, valueRenderer(state))),
})

export const counterSchema = tellCommand({
  signature: 'counter schema',
  help: 'dump all labeled and non-labeled counters schemas',
  since: RELEASE.reef,
  run: ({ state }, command) => prettyOutput(command, labelledGroups(state, counterSchemaJson)),
})
