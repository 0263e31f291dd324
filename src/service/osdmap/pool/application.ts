/**
 * Changes to the application metadata of a pool.
 *
 * Limits: APPLICATIONS_MAX applications per pool, KEYS_MAX keys per application, TEXT_LENGTH_MAX characters per name, key or value.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::_command_pool_application.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { CommandUpdate } from '#service/command/command.ts'
import { done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply, Context, Request, ServicePendings } from '#service/contract.ts'
import { withPool } from '../pending.ts'
import { lookUpPool } from './pool-name.ts'

export const APPLICATIONS_MAX = 4
export const KEYS_MAX = 64
export const TEXT_LENGTH_MAX = 128

/** Right: the new metadata and the reply's text. Left: an immediate reply, which is an error, or success if there is nothing to change. */
type ApplicationChange = E.Either<
  CommandReply,
  { readonly apps: Pool['applicationMetadata']; readonly text: string }
>

export const refuseApplication = (
  errno: (typeof ERRNO)[keyof typeof ERRNO],
  text: string,
): ApplicationChange => E.left(failed(errno, text))

/** Applies `change` to the pending pool. `change` is first tried on the committed pool, to detect errors and no-ops. */
export const changeApplications = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  poolName: string,
  change: (pool: Pool) => ApplicationChange,
): CommandUpdate => {
  const namedPool = lookUpPool(context.services.osdmap.map, poolName)
  if (E.isLeft(namedPool)) return namedPool
  const { id, pool } = namedPool.right
  const next = change(pool)
  if (E.isLeft(next)) return next
  const osdmap = withPool(pendings.osdmap, id, {
    ...pool,
    applicationMetadata: next.right.apps,
    lastChange: pendings.osdmap.inc.epoch,
  })
  return prepared(request, { osdmap }, done(next.right.text))
}

export const notEnabledText = (app: string, poolName: string): string =>
  `application '${app}' is not enabled on pool '${poolName}'`
