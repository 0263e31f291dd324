/** Commands that are drawn from the monitor's table: any that reads, and those that change only keys, rules and pools without data. */
import { commandsOf, commandStep, diceOf } from '../differential/generate.ts'
import type { Model } from '../differential/step.ts'
import { NEW_POOLS } from '../differential/values.ts'
import type { Aim, Command, CommandKind } from './commands.ts'
import type { OsdDump } from './observe.ts'

/** They change only what their arguments name. A temporary primary outside the acting set makes an OSD abort under any monitor. */
const WRITES =
  /^(auth (?!import)|config-key |pg repeer|osd (pool|erasure-code-profile|crush rule|(rm-)?pg-upmap(-items|-primary)?$))/
const WRITE_CHANCE = 0.8

/** A cluster that has only these pools, so that other arguments name nothing that the clients use. */
const modelOf = (pools: OsdDump['pools']): Model => ({
  osdmap: {
    ...{ epoch: 0, flags: '', crush_node_flags: {}, device_class_flags: {}, erasure_code_profiles: {} },
    ...{ pools, osds: [] },
  },
  crush: { devices: [], buckets: [], rules: [] },
  fsmap: { standbys: [], filesystems: [] },
})

const draw = ({ random, release, dump }: Aim): Command => {
  const table = commandsOf(Number.parseInt(release.version, 10))
  const isWrite = random.chance(WRITE_CHANCE)
  const pools = dump.pools.filter(({ pool_name }) => !isWrite || NEW_POOLS.includes(pool_name))
  const allowed = table.filter(({ prefix, ...entry }) => {
    if (entry.isWrite !== isWrite) return false
    return pools.length === 0 ? prefix === 'osd pool create' : !isWrite || WRITES.test(prefix)
  })
  const { prefix, ...args } = commandStep(random.pick(allowed), diceOf(random), modelOf(pools))
  // The cast is safe: no argument is undefined, and the client checks each against the command's signature.
  return [prefix, args as Command[1]]
}

export const TABLE_KIND: CommandKind = {
  name: 'table',
  draw,
  undo: () =>
    NEW_POOLS.flatMap((pool) => [
      ['osd pool set', { pool, var: 'nodelete', val: 'false' }],
      ['osd pool rm', { pool, pool2: pool, yes_i_really_really_mean_it_not_faking: true }],
    ]),
  mayBeInvalid: true,
}
