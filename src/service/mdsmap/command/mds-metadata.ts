/**
 * `mds metadata [who]`: prints the metadata that daemons reported. A starting manager waits for this command's reply.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::dump_metadata.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Json } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { allDaemons } from '#ceph/map/fs-map/fs-map-query.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, prettyOutput, streamed } from '#service/command/reply.ts'
import { daemonOfArg } from '../daemon-arg.ts'
import { visibleFsMap } from '../fs-access.ts'

export const mdsMetadata = serviceCommand({
  service: 'mdsmap',
  signature: 'mds metadata name=who,type=CephString,req=false',
  help: 'fetch metadata for mds <role>',
  module: 'mds',
  perms: 'r',
  query: ({ services }, { session }, command) => {
    const { who } = command.args
    const { metadata } = services.mdsmap
    const map = visibleFsMap(services.mdsmap.map, session)
    const fieldsOf = (gid: bigint): readonly (readonly [string, Json])[] =>
      sortedEntries(metadata.get(gid) ?? new Map<string, string>(), byBytes)
    if (who === undefined) {
      const all = allDaemons(map).map(
        ({ gid, name }) => new Map<string, Json>([['name', name], ...fieldsOf(gid)]),
      )
      return streamed(prettyOutput(command, all))
    }
    const found = daemonOfArg(map, who)
    const fields = E.isRight(found) ? fieldsOf(found.right.gid) : []
    const reply = streamed(prettyOutput(command, new Map(fields)))
    if (E.isLeft(found)) return failed(ERRNO.EINVAL, found.left, reply.data)
    return metadata.has(found.right.gid) ? reply : failed(ERRNO.ENOENT, '', reply.data)
  },
})
