/** The operations of a large cluster that cost a monitor most. Each runs once in a new process, as a rare command does. */
import type { Client, CommandArguments } from '#toolkit/library/client.ts'
import { hostOf } from '#toolkit/simulation/osd/osd-boot.ts'
import { osdUuid } from '#tools/light/light-cluster.ts'
import { DOWN_OSDS } from './store.ts'

interface Operation {
  readonly title: string
  readonly run: (client: Client, osds: number) => Promise<unknown>
}

const command = (title: string, prefix: string, args: CommandArguments): Operation => ({
  title,
  run: (client) => client.commandBytes(prefix, args),
})

const read = (prefix: string): Operation => command(`${prefix}, as JSON`, prefix, { format: 'json' })

const tenAtOnce = (prefix: string, argsOf: (i: number, osds: number) => CommandArguments): Operation => ({
  title: `ten of ${prefix} at once`,
  run: (client, osds) =>
    Promise.all(Array.from({ length: DOWN_OSDS }, (_, i) => client.commandBytes(prefix, argsOf(i, osds)))),
})

export const OPERATIONS: readonly Operation[] = [
  command('osd dump', 'osd dump', { format: 'plain' }),
  ...['osd dump', 'report', 'osd metadata', 'osd info', 'osd blocklist ls', 'auth ls', 'config-key dump'].map(
    read,
  ),
  command('osd blocklist add', 'osd blocklist', { blocklistop: 'add', addr: '127.8.0.1:0/1' }),
  command('osd pool mksnap', 'osd pool mksnap', { pool: 'volumes', snap: 'daily' }),
  command('osd out', 'osd out', { ids: ['50'] }),
  command('osd reweight', 'osd reweight', { id: 30, weight: 0.9 }),
  { title: 'osd new', run: (client, osds) => client.commandBytes('osd new', { uuid: osdUuid(osds) }) },
  command('osd crush reweight', 'osd crush reweight', { name: 'osd.0', weight: 1.1 }),
  command('osd crush move', 'osd crush move', { name: hostOf(0), args: ['root=default', 'rack=other'] }),
  {
    title: 'osd getcrushmap and setcrushmap',
    run: async (client) =>
      client.commandBytes('osd setcrushmap', {}, await client.commandBytes('osd getcrushmap')),
  },
  tenAtOnce('osd crush reweight', (i) => ({ name: `osd.${80 + i}`, weight: 1.2 })),
  tenAtOnce('osd set-group', (i) => ({ flags: 'noout', who: [`osd.${i}`] })),
  tenAtOnce('osd purge-actual', (i, osds) => ({ id: osds - 1 - i, yes_i_really_mean_it: true })),
]
