/** The commands that put a simulated cluster into stretch mode. */
import type { MonitorState } from '#monitor/core/state.ts'
import type { Fields } from '../harness/contract/workload.ts'

/** The site of osd.0, and that of osd.1. */
export const DATA_SITES: readonly string[] = ['s0', 's1']

/** Two sites, and the last monitor as their tiebreaker. */
export const stretchSetup = (size: number): readonly Fields[] => {
  const names = ['a', 'b', 'c', 'd', 'e'].slice(0, size)
  return [
    ...DATA_SITES.flatMap((site, id) => [
      { prefix: 'osd create' },
      { prefix: 'osd crush add', id, weight: 1, args: ['root=default', `datacenter=${site}`, `host=h${id}`] },
    ]),
    { prefix: 'mon set election_strategy', strategy: 'connectivity' },
    ...names.map((name, i) => ({
      prefix: 'mon set_location',
      name,
      args: [`datacenter=s${i === size - 1 ? 2 : i % 2}`],
    })),
    {
      prefix: 'mon enable_stretch_mode',
      tiebreaker_mon: names.at(-1),
      new_crush_rule: 'replicated_rule',
      dividing_bucket: 'datacenter',
    },
  ]
}

/** The site of a monitor; undefined for the tiebreaker, and without stretch mode. */
export const siteOf = ({ monmap, config: { name } }: MonitorState): string | undefined =>
  monmap.stretchModeEnabled && name !== monmap.tiebreakerMon
    ? monmap.mons.get(name)?.crushLoc.get('datacenter')
    : undefined
