/** Operator commands that affect a whole large cluster: the last rows of `make bench ARGS="--rows steps"`. */
import { expectDefined } from '#base/assert.ts'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { OSD_WEIGHT_IN } from '#ceph/map/osd-map/constant.ts'
import { OSDS_PER_HOST, RACK_OSDS } from '../harness/simulated/large-cluster.ts'
import { CLIENTS, type Cluster, FIRST_CLIENT, keyOf, OSDS, PGS } from './step-cluster.ts'
import { beacon, carryOut, command, type Fields, subscribe } from './step-messages.ts'

const POOLS = 1000
const ALL_OSDS = Array.from({ length: OSDS }, (_, osd) => osd)

export const OPERATIONS: Readonly<Record<string, (cluster: Cluster) => void>> = {
  'large inputs': (cluster) => {
    carryOut(cluster, { prefix: 'osd setcrushmap' }, crushMapBytes(cluster.map.crush))
    const weights = JSON.stringify(Object.fromEntries(ALL_OSDS.map((osd) => [osd, `${OSD_WEIGHT_IN - osd}`])))
    carryOut(cluster, { prefix: 'osd reweightn', weights })
    const keys = ALL_OSDS.map((i) => keyOf(`client.n${i}`, 'profile rbd', `profile rbd pool=p${i}`))
    carryOut(cluster, { prefix: 'auth import' }, keys.join(''))
    const sections = ALL_OSDS.map((osd) => `[osd.${osd}]\nosd_memory_target = 4G\n`)
    carryOut(cluster, { prefix: 'config assimilate-conf' }, sections.join(''))
  },
  // As cephadm sets it. Source: ceph src/pybind/mgr/cephadm/serve.py _autotune_host_memory.
  'an option for each host': (cluster) => {
    const set = (host: number, value: string): Fields => ({
      prefix: 'config set',
      who: `osd/host:host${host}`,
      name: 'osd_memory_target',
      value,
    })
    for (let host = 0; host < OSDS / OSDS_PER_HOST; host++)
      cluster.send(FIRST_CLIENT, 0, command(set(host, '3G')))
    cluster.quorum.wait(5000)
    carryOut(cluster, set(0, '5G'))
  },
  'a thousand pools': (cluster) => {
    const { size } = cluster.map.pools
    for (let i = 0; i < POOLS; i++)
      cluster.send(
        FIRST_CLIENT,
        i % CLIENTS,
        command({ prefix: 'osd pool create', pool: `small${i}`, pg_num: 8 }),
      )
    cluster.quorum.until(() => cluster.map.pools.size === size + POOLS, 300_000, 'all pools exist')
    cluster.osds(beacon(cluster))
    for (const prefix of ['status', 'df', 'health', 'osd dump']) carryOut(cluster, { prefix })
    carryOut(cluster, { prefix: 'config set', who: 'mon', name: 'mon_allow_pool_delete', value: 'true' })
    for (let i = 0; i < POOLS; i++)
      cluster.send(
        FIRST_CLIENT,
        i % CLIENTS,
        command({
          prefix: 'osd pool rm',
          pool: `small${i}`,
          pool2: `small${i}`,
          yes_i_really_really_mean_it: true,
        }),
      )
    cluster.quorum.until(() => cluster.map.pools.size === size, 300_000, 'all pools are removed')
  },
  'a hundred of each change': (cluster) => {
    const all = { flags: 'noout', who: ['all'] }
    const kinds: readonly ((i: number) => Fields)[] = [
      (i) => ({ prefix: i % 2 === 0 ? 'osd set-group' : 'osd unset-group', ...all }),
      (i) => ({ prefix: i % 2 === 0 ? 'osd set-group' : 'osd unset-group', ...all, who: [`rack${i >> 2}`] }),
      (i) => ({ prefix: i % 2 === 0 ? 'osd out' : 'osd in', ids: ['all'] }),
      (i) => ({ prefix: 'osd reweight', id: i, weight: 0.9 }),
      (i) => ({ prefix: 'osd primary-affinity', id: i, weight: 0.5 }),
      (i) => ({ prefix: 'osd pool set', pool: 'pool2', var: 'size', val: `${2 + (i % 2)}` }),
      (i) => ({ prefix: 'osd pool set', pool: 'pool2', var: 'pg_num', val: `${PGS / 4 - (i % 2)}` }),
      (i) => ({ prefix: 'pg repeer', pgid: `1.${i.toString(16)}` }),
      (i) => ({ prefix: 'osd force-create-pg', pgid: `1.${i.toString(16)}`, yes_i_really_mean_it: true }),
      () => ({ prefix: 'osd set-require-min-compat-client', version: 'luminous' }),
      () => ({ prefix: 'osd blocklist clear' }),
      () => ({ prefix: 'health mute', code: 'OSD_DOWN', sticky: true }),
      (i) => ({ prefix: 'auth caps', entity: `client.n${i}`, caps: ['mon', 'allow r'] }),
      (i) => ({ prefix: 'auth rm', entity: `client.n${i}` }),
    ]
    for (const fieldsOf of kinds) {
      // Its commit makes them wait, so that all are due at once.
      cluster.send(
        FIRST_CLIENT,
        0,
        command({ prefix: 'config-key set', key: 'k', val: `${cluster.quorum.now}` }),
      )
      for (let i = 0; i < 100; i++) cluster.send(FIRST_CLIENT, 0, command(fieldsOf(i)))
      cluster.quorum.wait(5000)
    }
    carryOut(cluster, { prefix: 'osd in', ids: ['all'] })
  },
  'a pool changes': (cluster) => {
    const pool = 'pool2'
    const { pgNum } = expectDefined(cluster.map.pools.get(2n), 'a second pool: raise --pools')
    for (const [name, val] of Object.entries({
      pgp_num_actual: pgNum / 2,
      pg_num_actual: pgNum - 1,
      min_size: 1,
    }))
      carryOut(cluster, {
        prefix: 'osd pool set',
        pool,
        var: name,
        val: `${val}`,
        yes_i_really_mean_it: true,
      })
    for (let i = 0; i < 100; i++)
      cluster.send(FIRST_CLIENT, i % CLIENTS, command({ prefix: 'osd pool mksnap', pool, snap: `s${i}` }))
    cluster.quorum.wait(5000)
  },
  'a file system': (cluster) => {
    carryOut(cluster, { prefix: 'fs new', fs_name: 'a', metadata: 'pool3', data: 'pool4', force: true })
    cluster.clients(() => subscribe('mdsmap', 0n))
    carryOut(cluster, { prefix: 'fs set', fs_name: 'a', var: 'max_mds', val: '2' })
    cluster.clients((i) =>
      command({ prefix: 'fs authorize', filesystem: 'a', entity: `client.f${i}`, caps: [`/${i}`, 'rw'] }),
    )
    cluster.quorum.wait(10_000)
    cluster.closeClients()
  },
  'the blocklist ends': (cluster) => {
    const block = (blocklistop: string, third: number, expire: number): void => {
      cluster.clients((i) =>
        command({
          prefix: 'osd blocklist',
          blocklistop,
          addr: `10.${third}.${i >> 8}.${i & 255}:0/1`,
          expire,
        }),
      )
      cluster.quorum.wait(5000)
    }
    block('add', 7, 30)
    block('add', 8, 3600)
    block('rm', 8, 0)
    const { size } = cluster.map.blocklist
    cluster.quorum.until(() => cluster.map.blocklist.size <= size - CLIENTS, 120_000, 'entries expire')
    carryOut(cluster, { prefix: 'osd blocklist clear' })
  },
  'a monitor alone': (cluster) => {
    const { quorum } = cluster
    quorum.partition(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    cluster.clients(() => command({ prefix: 'status' }))
    quorum.wait(60_000)
    quorum.heal()
    cluster.settle()
  },
  'a site fails': (cluster) => {
    const { quorum } = cluster
    const sites = ['east', 'west', 'third']
    for (const name of sites.slice(0, 2))
      carryOut(cluster, { prefix: 'osd crush add-bucket', name, type: 'datacenter', args: ['root=default'] })
    for (let i = 0; i < OSDS / RACK_OSDS; i++)
      cluster.send(
        FIRST_CLIENT,
        0,
        command({ prefix: 'osd crush move', name: `rack${i}`, args: [`datacenter=${sites[i % 2] ?? ''}`] }),
      )
    quorum.wait(10_000)
    // Stretch mode needs sites of equal weight, so the racks after the last complete pair get none.
    for (let i = 2 * Math.floor(OSDS / RACK_OSDS / 2); i < OSDS / RACK_OSDS; i++)
      carryOut(cluster, { prefix: 'osd crush reweight-subtree', name: `rack${i}`, weight: 0 })
    const changes: readonly Fields[] = [
      { prefix: 'mon set election_strategy', strategy: 'connectivity' },
      ...sites.map((site, i) => ({
        prefix: 'mon set_location',
        name: quorum.mon(i).name,
        args: [`datacenter=${site}`],
      })),
      { prefix: 'osd pool set', pool: 'pool1', var: 'size', val: '3' },
      { prefix: 'osd pool set', pool: 'pool2', var: 'min_size', val: '2' },
      {
        prefix: 'mon enable_stretch_mode',
        tiebreaker_mon: 'c',
        new_crush_rule: 'replicated_rule',
        dividing_bucket: 'datacenter',
      },
    ]
    for (const fields of changes) {
      carryOut(cluster, fields)
      cluster.settle()
    }
    cluster.connectAll()
    quorum.crash(1)
    quorum.until(() => quorum.isQuorum(0, 2))
    const ids = ALL_OSDS.filter((osd) => Math.floor(osd / RACK_OSDS) % 2 === 1).map(String)
    carryOut(cluster, { prefix: 'osd down', ids })
    quorum.until(() => cluster.map.stretchMode.degraded > 0, 120_000, 'one site continues alone')
  },
}
