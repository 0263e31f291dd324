/** `mgr metadata [who]`. Source: ceph src/mon/MgrMonitor.cc preprocess_command. */
import type { Json } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, prettyOutput } from '#service/command/reply.ts'
import { daemonMetadata } from '../summary.ts'

export const mgrMetadata = serviceCommand({
  service: 'mgr',
  signature: 'mgr metadata name=who,type=CephString,req=false',
  help: 'dump metadata for all daemons or a specific daemon',
  module: 'mgr',
  perms: 'r',
  query: (context, _request, command) => {
    const { who = '' } = command.args
    const all = daemonMetadata(context)
    if (who === '')
      return prettyOutput(
        command,
        [...all].map(([name, fields]) => daemonJson(name, fields)),
      )
    const fields = all.get(who)
    return fields === undefined
      ? failed(ERRNO.ENOENT, `mgr.${who} does not exist`)
      : prettyOutput(command, daemonJson(who, fields))
  },
})

const daemonJson = (name: string, fields: StringMap): Json =>
  new Map([['name', name], ...sortedEntries(fields, byBytes)])
