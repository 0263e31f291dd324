/**
 * The trash for pools (monclave_pool_trash). OSDs delete a pool's data as soon as the pool is missing from their map, so a pool in the
 * trash stays in the map under another name, and `osd pool rename` restores it. Everything needed to restore it is stored in the pool's
 * application `trash`, which Ceph's monitors preserve like any other application.
 */
import { withEntry } from '../../../base/ordered.ts'
import type { StringMap } from '../../../codec/type/string-map.ts'
import { AUTOSCALE_MODES, POOL_FLAG } from '../../../map/osd-map/constant.ts'
import type { Pool } from '../../../map/osd-map/pool.ts'
import { SINCE } from '../../../map/release-rule.ts'
import type { Context } from '../../contract.ts'
import { nextPool, withInc, withPool } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { latestNow } from '../../time.ts'

const TRASH_APPLICATION = 'trash'
/** Prefixed to the names of the pool's own applications, so that the managers of those applications ignore the pool. */
const HIDDEN_PREFIX = 'trash.'

export const trashName = (id: bigint, name: string): string => `.trash.${id}.${name}`

/** The time at which a pool in the trash expires, in ms since 1970; undefined for other pools. */
export const trashUntilMs = (id: bigint, name: string, pool: Pool): number | undefined => {
  const untilMs = Date.parse(pool.applicationMetadata.get(TRASH_APPLICATION)?.get('until') ?? '')
  return name.startsWith(trashName(id, '')) && !Number.isNaN(untilMs) ? untilMs : undefined
}

export const moveToTrash = (
  context: Context,
  pending: OsdmapPending,
  id: bigint,
  name: string,
): OsdmapPending => {
  const pool = nextPool(context, pending, id)
  // Clients that have the pool open refer to it by id, so renaming does not stop them. The EIO flag makes their requests fail.
  const eioFlag = context.release >= SINCE.poolEioFlag ? POOL_FLAG.EIO & ~pool.flags : 0n
  const trashKeys: StringMap = new Map([
    ['until', new Date(latestNow(context) + context.options.ms('monclave_pool_trash')).toISOString()],
    ['pg_autoscale_mode', String(pool.pgAutoscaleMode)],
    ['eio', eioFlag === 0n ? 'unchanged' : 'set'],
  ])
  const hiddenApplications = [...pool.applicationMetadata].map(
    ([application, keys]) => [HIDDEN_PREFIX + application, keys] as const,
  )
  const trashedPool = {
    ...pool,
    flags: pool.flags | eioFlag,
    pgAutoscaleMode: AUTOSCALE_MODES.indexOf('off'),
    applicationMetadata: new Map([[TRASH_APPLICATION, trashKeys], ...hiddenApplications]),
  }
  return withInc(withPool(pending, id, trashedPool), {
    newPoolNames: withEntry(pending.inc.newPoolNames, id, trashName(id, name)),
  })
}

/** If the pool is in the trash, restores its previous settings; otherwise returns `pending` unchanged. */
export const restoreFromTrash = (
  context: Context,
  pending: OsdmapPending,
  id: bigint,
  name: string,
): OsdmapPending => {
  const pool = nextPool(context, pending, id)
  const trashKeys = pool.applicationMetadata.get(TRASH_APPLICATION)
  if (trashKeys === undefined || trashUntilMs(id, name, pool) === undefined) return pending
  const poolApplications = [...pool.applicationMetadata].filter(
    ([application]) => application !== TRASH_APPLICATION,
  )
  return withPool(pending, id, {
    ...pool,
    flags: trashKeys.get('eio') === 'set' ? pool.flags & ~POOL_FLAG.EIO : pool.flags,
    pgAutoscaleMode: Number(trashKeys.get('pg_autoscale_mode')) & 0xff,
    applicationMetadata: new Map(
      poolApplications.map(([application, keys]) => [
        application.startsWith(HIDDEN_PREFIX) ? application.slice(HIDDEN_PREFIX.length) : application,
        keys,
      ]),
    ),
  })
}
