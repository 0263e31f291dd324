/** `fs add_data_pool NAME POOL`. Source: ceph src/mon/FSCommands.cc AddDataPoolHandler. */
import * as E from 'fp-ts/lib/Either.js'
import { resolveDataPool } from '../data-pool-arg.ts'
import { filesystemCommand, withMdsFields } from '../fs-command.ts'
import { propose, noChange } from '../outcome.ts'
import { checkPool, withPoolTagged } from '../pool-use.ts'

export const fsAddDataPool = filesystemCommand({
  signature: 'fs add_data_pool name=fs_name,type=CephString name=pool,type=CephString',
  help: 'add data pool <pool>',
  module: 'mds',
  perms: 'rw',
  change: ({ context, pendings }, fs, { pool }) => {
    const poolId = resolveDataPool(context, pool)
    if (E.isLeft(poolId)) return poolId.left
    const id = poolId.right
    const check = checkPool(context, id, 'more data')
    if ('refusal' in check) return check.refusal
    const { fsName, dataPools } = fs.mdsMap
    if (dataPools.includes(id)) return noChange(`${check.advice}data pool ${id} is already on fs ${fsName}`)
    const tagged = withPoolTagged(context, pendings, id, 'data', fsName)
    return propose(
      withMdsFields(tagged, fs, { dataPools: [...dataPools, id] }),
      `${check.advice}added data pool ${id} to fsmap`,
    )
  },
})
