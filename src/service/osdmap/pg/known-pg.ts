/** PG ids in command arguments. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { parsePgKey, type PgKey, pgOfKey, printPgKey } from '#ceph/codec/type/pg-key.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'

/** A PG of the map. */
export interface KnownPg {
  readonly key: PgKey
  readonly pool: Pool
  readonly name: string
}

/**
 * Parses a PG id, or returns an error reply if the map has no such PG. Before release 18 each command had its own
 * message for a missing PG, which `missingPgText` builds.
 */
export const readPg = (
  { services, release }: Pick<Context, 'services' | 'release'>,
  text: string,
  missingPgText: (name: string) => string = (name) => `pg ${name} does not exist`,
): E.Either<CommandReply, KnownPg> => {
  const key = parsePgKey(text)
  if (key === undefined) return E.left(failed(ERRNO.EINVAL, `invalid pgid '${text}'`))
  const { pool: id, seed } = pgOfKey(key)
  const pool = services.osdmap.map.pools.get(id)
  const name = printPgKey(key)
  return pool === undefined || seed >= pool.pgNum
    ? E.left(
        failed(
          ERRNO.ENOENT,
          release < SINCE.uniformPgErrors ? missingPgText(name) : `pgid '${name}' does not exist`,
        ),
      )
    : E.right({ key, pool, name })
}

/** Why a PG of the pool cannot have `count` OSDs; undefined when it can. */
export const osdCountError = (count: number, pool: Pool): string | undefined =>
  count < pool.minSize
    ? `num of osds (${count}) < pool min size (${pool.minSize})`
    : count > pool.size
      ? `num of osds (${count}) > pool size (${pool.size})`
      : undefined
