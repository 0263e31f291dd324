/** `mon dump [<epoch>]`. Source: ceph src/mon/MonmapMonitor.cc preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import type { JsonRecord } from '#base/json.ts'
import { monMapJson, printMonMap } from '#ceph/map/mon-map/print.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatted, streamed } from '#service/command/reply.ts'
import { monmapOfEpoch } from '../stored-map.ts'

export const monDump = serviceCommand({
  service: 'monmap',
  signature: 'mon dump name=epoch,type=CephInt,range=0,req=false',
  help: 'dump formatted monmap (optionally from epoch)',
  module: 'mon',
  perms: 'r',
  query: (context, _request, command) => {
    const found = monmapOfEpoch(context, command.args.epoch)
    if (E.isLeft(found)) return found.left
    const map = found.right
    const json = (): JsonRecord => ({ ...monMapJson(map), quorum: context.quorum.ranks })
    return {
      ...streamed(formatted(command, json, () => printMonMap(map))),
      text: `dumped monmap epoch ${map.epoch}`,
    }
  },
})
