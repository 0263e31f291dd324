/** Random commands of an operator. They use few names, so that they often concern what an earlier message was about. */
import type { CommandJson } from '../command-of.ts'
import { GROUP } from '../gateways.ts'
import type { RandomCluster } from './cluster.ts'

const SURE = { yes_i_really_mean_it: true }

/** Each entry returns commands that are run in order. They may be refused. */
export const COMMANDS: readonly ((cluster: RandomCluster) => readonly CommandJson[])[] = [
  ({ random }) => [{ prefix: 'auth get-or-create-pending', entity: random.pick(['client.a', 'client.b']) }],
  ({ random }) => {
    const entity = random.pick(['client.a', 'client.b'])
    return [
      { prefix: random.pick(['auth clear-pending', 'auth commit-pending', 'auth rm']), entity },
      { prefix: 'auth get-or-create', entity, caps: ['mon', 'allow r'] },
      { prefix: 'auth get-or-create-pending', entity },
    ]
  },
  (cluster) => [
    { prefix: `osd ${cluster.random.pick(['down', 'out', 'in'])}`, ids: [cluster.process('osd').id] },
  ],
  (cluster) => {
    const { id } = cluster.restart('osd')
    return [
      { prefix: 'osd down', ids: [id] },
      { prefix: 'osd purge-actual', id: Number(id), ...SURE },
      ...cluster.newOsdCommands(Number(id)),
    ]
  },
  ({ random }) => [
    {
      prefix: random.pick(['osd set', 'osd unset', 'osd unset']),
      key: random.pick(['noup', 'nodown', 'noout']),
    },
  ],
  ({ random }) => [{ prefix: 'osd pool create', pool: random.pick(['q', 'r']), pg_num: 2 }],
  ({ random }) => {
    const pool = random.pick(['q', 'r'])
    return [{ prefix: 'osd pool rm', pool, pool2: pool, yes_i_really_really_mean_it: true }]
  },
  ({ random, state }) => {
    const pgNum = state.map.pools.get(1n)?.pgNum ?? 1
    const val = String(pgNum > 1 && random.chance(0.7) ? pgNum - 1 : pgNum + 1)
    return ['pg_num', 'pgp_num_actual', 'pg_num_actual'].map((name) => ({
      prefix: 'osd pool set',
      pool: GROUP.pool,
      var: name,
      val,
    }))
  },
  ({ random }) => [
    { prefix: 'osd blocklist', blocklistop: random.pick(['add', 'rm']), addr: '192.0.2.9:0/1' },
  ],
  (cluster) => [{ prefix: 'mds fail', role_or_gid: cluster.restart('mds').id, ...SURE }],
  ({ random }) => [
    { prefix: 'mds repaired', role: `f:${random.below(2)}` },
    { prefix: 'fs set', fs_name: 'f', var: 'max_mds', val: random.pick(['1', '2']), ...SURE },
  ],
  (cluster) => [{ prefix: 'mgr fail', who: cluster.restart('mgr').id }],
  ({ random }) => [
    {
      prefix: random.pick(['nvme-gw create', 'nvme-gw create', 'nvme-gw delete']),
      id: `gw${1 + random.below(2)}`,
      ...GROUP,
    },
  ],
  () => [{ prefix: 'mon rm', name: 'b' }],
  (cluster) => [
    { prefix: 'config-key set', key: 'k', val: `${cluster.nextNumber()}` },
    { prefix: 'config set', who: 'osd', name: 'osd_max_backfills', value: `${cluster.nextNumber()}` },
  ],
]
