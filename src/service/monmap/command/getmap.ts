/** `mon getmap [<epoch>]`: returns the encoded monmap. Source: ceph src/mon/MonmapMonitor.cc preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { output } from '#service/command/reply.ts'
import { monmapOfEpoch } from '../stored-map.ts'

export const monGetmap = serviceCommand({
  service: 'monmap',
  signature: 'mon getmap name=epoch,type=CephInt,range=0,req=false',
  help: 'get monmap',
  module: 'mon',
  perms: 'r',
  query: (context, _request, { args: { epoch } }) => {
    const map = monmapOfEpoch(context, epoch)
    return E.isLeft(map) ? map.left : output(monMapBytes(map.right), `got monmap epoch ${map.right.epoch}`)
  },
})
