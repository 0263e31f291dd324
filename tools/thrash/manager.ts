/** Fails the managers over, with a module that records how many of its keys it finds when it starts, as cephadm reads its hosts. */
import { cpSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runProgram } from '../harness/real/ceph-release.ts'
import { addDaemon, type Cluster } from './cluster.ts'
import { INITIAL_PGS, MANAGERS, SCALED_POOL } from './layout.ts'
import { waitForManagers } from './observe.ts'
import { waitFor } from './wait.ts'

const MODULE = 'witness'
const KEYS = 300
const VALUE = 'x'.repeat(4000)
const SHIPPED_MODULES = '/usr/share/ceph/mgr'

export const MANAGER_SETTINGS = [`mgr initial modules = ${MODULE}`, 'mgr module path = $run_dir/modules']

/** Installs the module beside Ceph's own, stores its keys, and starts a second manager. */
export const prepareManagers = async (cluster: Cluster): Promise<void> => {
  const { quorum, release, client } = cluster
  const modules = join(quorum.directory, 'modules')
  mkdirSync(modules)
  runProgram(release.programs, 'sh', ['-c', `ln -s ${SHIPPED_MODULES}/* "$0"`, modules])
  cpSync(join(import.meta.dirname, MODULE), join(modules, MODULE), { recursive: true })
  await Promise.all(
    Array.from({ length: KEYS }, (_, n) =>
      client.command('config-key set', { key: `mgr/${MODULE}/host${n}`, val: VALUE }),
    ),
  )
  addDaemon(cluster, 'mgr', MANAGERS[1])
}

/** Lets the balancer and the autoscaler act within seconds, and gives the latter a pool. */
export const startBalancerAndAutoscaler = async ({ layout, client }: Cluster): Promise<void> => {
  await client.command('osd set-require-min-compat-client', { version: 'luminous' })
  const rule = layout.sites.length > 0 ? { rule: 'sites' } : {}
  const limits = { pg_num_min: 1, pg_num_max: INITIAL_PGS, autoscale_mode: 'on' }
  await client.command('osd pool create', { pool: SCALED_POOL, pg_num: 1, ...limits, ...rule })
  const options = {
    'balancer/sleep_interval': '10',
    'balancer/upmap_max_deviation': '1',
    'pg_autoscaler/sleep_interval': '5',
  }
  for (const [name, value] of Object.entries(options))
    await client.command('config set', { who: 'mgr', name: `mgr/${name}`, value, force: true })
}

const countsPath = ({ quorum }: Cluster): string => join(quorum.directory, 'modules', MODULE, 'counts')

/** For each start of the module, the number of keys that it has found. */
const counts = (cluster: Cluster): readonly number[] =>
  existsSync(countsPath(cluster))
    ? readFileSync(countsPath(cluster), 'utf8').split('\n').slice(0, -1).map(Number)
    : []

/** Fails if the module has ever started without all of its keys. */
export const failManager = async (cluster: Cluster): Promise<void> => {
  await waitForManagers(cluster)
  const { length } = counts(cluster)
  await cluster.client.command('mgr fail')
  await waitFor("the start of the next manager's module", () =>
    Promise.resolve(counts(cluster).length > length),
  )
  const wrong = counts(cluster).find((count) => count !== KEYS)
  if (wrong !== undefined) throw new Error(`a manager's module has started with ${wrong} of its ${KEYS} keys`)
}
