/** `mgr dump [epoch]`. Source: ceph src/mon/MgrMonitor.cc preprocess_command, src/mon/MgrMap.h dump. */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { ERRNO } from '#ceph/errno.ts'
import { decodeMgrMap, type MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, prettyOutput } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { mgrMapJson } from '../mgr-map-json.ts'

export const mgrDump = serviceCommand({
  service: 'mgr',
  signature: 'mgr dump name=epoch,type=CephInt,range=0,req=false',
  help: 'dump the latest MgrMap',
  module: 'mgr',
  perms: 'r',
  query: (context, _request, command) => {
    const { epoch = 0 } = command.args
    const map = readMapAt(context, epoch)
    return map === undefined
      ? failed(ERRNO.ENOENT, `there is no map for epoch ${epoch}`)
      : prettyOutput(command, mgrMapJson(map, context.release))
  },
})

// Reads the mgrmap of `epoch`; 0 means the newest map.
const readMapAt = ({ services, store }: Context, epoch: number): MgrMap | undefined => {
  const { map } = services.mgr
  if (epoch === 0 || epoch === map.epoch) return map
  const bytes = epoch > map.epoch ? undefined : store.get('mgr', String(epoch))
  const older = bytes === undefined ? undefined : decodeFrom(decodeMgrMap, bytes)
  return older !== undefined && E.isRight(older) ? older.right : undefined
}
