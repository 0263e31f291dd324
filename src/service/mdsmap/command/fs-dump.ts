/**
 * `fs dump [epoch]`.
 *
 * Differs (output): `fs dump EPOCH` hides the file systems that the client's capabilities do not allow it to see, in older epochs
 * as well as in the current one.
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::preprocess_command; src/mds/FSMap.cc dump, print.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted, streamed } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { visibleFsMap } from '../fs-access.ts'
import { fsMapJson, printFsMap } from '../fs-map-text.ts'
import { readFsMap } from '../read-fs-map.ts'

export const fsDump = serviceCommand({
  service: 'mdsmap',
  signature: 'fs dump name=epoch,type=CephInt,req=false,range=0',
  help: 'dump all CephFS status, optionally from epoch',
  module: 'mds',
  perms: 'r',
  query: (context, { session }, command) => {
    const found = readMapAt(context, command.args.epoch ?? 0)
    if (found === undefined) return failed(ERRNO.ENOENT, '')
    const map = visibleFsMap(found, session)
    const reply = formatted(
      command,
      () => fsMapJson(map, context.release),
      () => printFsMap(map, context.release),
    )
    return { ...streamed(reply), text: `dumped fsmap epoch ${map.epoch}` }
  },
})

// Reads the FSMap of `epoch`; 0 means the newest map.
const readMapAt = ({ services, store }: Context, epoch: number): FsMap | undefined => {
  if (epoch === 0) return services.mdsmap.map
  const bytes = store.get('mdsmap', String(epoch))
  const map = bytes === undefined ? undefined : readFsMap(bytes)
  return map !== undefined && E.isRight(map) ? map.right : undefined
}
