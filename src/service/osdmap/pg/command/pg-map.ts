/** `pg map <pgid>`: prints a PG's up and acting sets. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { parsePgKey, pgKey, pgOfKey, printPgKey } from '#ceph/codec/type/pg-key.ts'
import { ERRNO } from '#ceph/errno.ts'
import { placementOf, stableMod } from '#ceph/map/osd-map/placement.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { linesOrJson } from '#service/osdmap/output.ts'

export const pgMap = serviceCommand({
  service: 'osdmap',
  signature: 'pg map name=pgid,type=CephPgid',
  help: 'show mapping of pg to osds',
  module: 'pg',
  perms: 'r',
  query: ({ services, release }, _request, command) => {
    const { map } = services.osdmap
    const { pgid: text } = command.args
    const rawPg = parsePgKey(text)
    if (rawPg === undefined) return failed(ERRNO.EINVAL, `invalid pgid '${text}'`)
    const { pool: id, seed } = pgOfKey(rawPg)
    const pool = map.pools.get(id)
    const hasUniformErrors = release >= SINCE.uniformPgErrors
    if (pool === undefined || (hasUniformErrors && seed >= pool.pgNum))
      return failed(ERRNO.ENOENT, `${hasUniformErrors ? 'pgid' : 'pg'} '${text}' does not exist`)
    const key = pgKey({ pool: id, seed: stableMod(seed, pool.pgNum) })
    const pg = printPgKey(key)
    const { up, acting } = placementOf(map, key)
    return linesOrJson(
      command,
      () => ({ epoch: map.epoch, raw_pgid: text, pgid: pg, up, acting }),
      () => `osdmap e${map.epoch} pg ${text} (${pg}) -> up [${up.join(',')}] acting [${acting.join(',')}]`,
    )
  },
})
