/** `osd pool application get`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import type { Json } from '#base/json.ts'
import { byBigint, byBytes, sortedEntries } from '#base/ordered.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, output } from '#service/command/reply.ts'
import { alwaysJson } from '#service/osdmap/output.ts'
import { lookUpPool } from '../pool-name.ts'

export const poolApplicationGet = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool application get name=pool,type=CephPoolname,req=fasle name=app,type=CephString,req=false name=key,type=CephString,req=false',
  help: 'get value of key <key> of application <app> on pool <poolname>',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { pool: name = '', app = '', key = '' } = command.args
    const { map } = services.osdmap
    if (name === '') return alwaysJson(command, poolsJson(map))
    const namedPool = lookUpPool(map, name)
    if (E.isLeft(namedPool)) return namedPool.left
    const { pool } = namedPool.right
    if (app === '') return alwaysJson(command, applicationsJson(pool))
    const keys = pool.applicationMetadata.get(app)
    if (keys === undefined) return failed(ERRNO.ENOENT, `pool '${name}' has no application '${app}'`)
    if (key === '') return alwaysJson(command, keysJson(keys))
    const value = keys.get(key)
    return value === undefined
      ? failed(ERRNO.ENOENT, `application '${app}' on pool '${name}' does not have key '${key}'`)
      : output(`${value}\n`)
  },
})

const poolsJson = ({ pools, poolNames }: OsdMap): Json =>
  new Map(
    sortedEntries(pools, byBigint).map(([id, pool]) => [
      poolNames.get(id) ?? '<unknown>',
      applicationsJson(pool),
    ]),
  )

const applicationsJson = ({ applicationMetadata }: Pool): Json =>
  new Map(sortedEntries(applicationMetadata, byBytes).map(([app, keys]) => [app, keysJson(keys)]))

const keysJson = (keys: StringMap): Json => new Map(sortedEntries(keys, byBytes))
