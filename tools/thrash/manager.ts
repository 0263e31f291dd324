/** Fails the managers over, with a module that records how many of its keys it finds when it starts, as cephadm reads its hosts. */
import { cpSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as t from 'io-ts'
import { runProgram } from '../harness/real/ceph-release.ts'
import { Daemons } from '../harness/real/daemons.ts'
import type { Cluster } from './cluster.ts'
import { decode } from './observe.ts'
import { waitFor } from './wait.ts'

const MODULE = 'witness'
const KEYS = 300
const VALUE = 'x'.repeat(4000)
const SHIPPED_MODULES = '/usr/share/ceph/mgr'

export const MANAGER_SETTINGS = [`mgr initial modules = ${MODULE}`, 'mgr module path = $run_dir/modules']

const MgrStat = t.type({ available: t.boolean, num_standby: t.number })

/** Installs the module beside Ceph's own, stores its keys, and starts a second manager. */
export const prepareManagers = async ({ quorum, release, client, processes }: Cluster): Promise<void> => {
  const modules = join(quorum.directory, 'modules')
  mkdirSync(modules)
  runProgram(release.programs, 'sh', ['-c', `ln -s ${SHIPPED_MODULES}/* "$0"`, modules])
  cpSync(join(import.meta.dirname, MODULE), join(modules, MODULE), { recursive: true })
  await Promise.all(
    Array.from({ length: KEYS }, (_, n) =>
      client.command('config-key set', { key: `mgr/${MODULE}/host${n}`, val: VALUE }),
    ),
  )
  const daemons = new Daemons(quorum, () => release.programs)
  daemons.make('mgr', 'y')
  processes.start('mgr.y', daemons.command('mgr', 'y'))
}

const countsPath = ({ quorum }: Cluster): string => join(quorum.directory, 'modules', MODULE, 'counts')

/** For each start of the module, the number of keys that it has found. */
const counts = (cluster: Cluster): readonly number[] =>
  existsSync(countsPath(cluster))
    ? readFileSync(countsPath(cluster), 'utf8').split('\n').slice(0, -1).map(Number)
    : []

/** Fails if the module has ever started without all of its keys. */
export const failManager = async (cluster: Cluster): Promise<void> => {
  const { client } = cluster
  await waitFor('an active and a standby manager', async () => {
    const bytes = await client.commandBytes('mgr stat', { format: 'json' })
    const { available, num_standby } = decode(MgrStat, JSON.parse(bytes.toString()))
    return available && num_standby > 0
  })
  const { length } = counts(cluster)
  await client.command('mgr fail')
  await waitFor("the start of the next manager's module", () =>
    Promise.resolve(counts(cluster).length > length),
  )
  const wrong = counts(cluster).find((count) => count !== KEYS)
  if (wrong !== undefined) throw new Error(`a manager's module has started with ${wrong} of its ${KEYS} keys`)
}
