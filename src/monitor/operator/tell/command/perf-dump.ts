/** `perf dump [group [counter]]`: the values of the monitor's counters. */
import { prettyOutput } from '#service/command/reply.ts'
import { perfGroups, valueRenderer } from '../perf-group.ts'
import { tellCommand } from '../tell-command.ts'

export const perfDump = tellCommand({
  signature: 'perf dump name=logger,type=CephString,req=false name=counter,type=CephString,req=false',
  help: 'dump perfcounters value',
  run: ({ state }, command) => prettyOutput(command, perfGroups(state, valueRenderer(state), command.args)),
})

const perfDumpAlias = (signature: string) =>
  tellCommand({
    signature,
    help: '',
    run: ({ state }, command) => prettyOutput(command, perfGroups(state, valueRenderer(state))),
  })

export const perfDumpNumber = perfDumpAlias('1')
export const perfcountersDump = perfDumpAlias('perfcounters_dump')
