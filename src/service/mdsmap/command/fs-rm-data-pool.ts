/** `fs rm_data_pool NAME POOL`. Source: ceph src/mon/FSCommands.cc RemoveDataPoolHandler. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { resolveDataPool } from '../data-pool-arg.ts'
import { filesystemCommand, withMdsFields } from '../fs-command.ts'
import { propose, refuse, noChange } from '../outcome.ts'

export const fsRmDataPool = filesystemCommand({
  signature: 'fs rm_data_pool name=fs_name,type=CephString name=pool,type=CephString',
  help: 'remove data pool <pool>',
  module: 'mds',
  perms: 'rw',
  change: ({ context, pendings }, fs, { pool }) => {
    const found = resolveDataPool(context, pool)
    if (E.isLeft(found)) return found.left
    const id = found.right
    const { dataPools } = fs.mdsMap
    if (id < 0n) return refuse(ERRNO.EINVAL, `invalid pool id '${id}'`)
    if (dataPools[0] === id) return refuse(ERRNO.EINVAL, 'cannot remove default data pool')
    return dataPools.includes(id)
      ? propose(
          withMdsFields(pendings, fs, { dataPools: dataPools.filter((other) => other !== id) }),
          `removed data pool ${id} from fsmap`,
        )
      : noChange()
  },
})
