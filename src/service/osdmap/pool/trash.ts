/**
 * The trash for pools (monclave_pool_trash). OSDs delete a pool's data as soon as the pool is missing from their map, so a pool in the
 * trash stays in the map under another name, and `osd pool rename` restores it. Everything needed to restore it is stored in the pool's
 * application `trash`, which Ceph's monitors preserve like any other application.
 */
import { withEntry } from '#base/ordered.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { AUTOSCALE_MODES, POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Context } from '#service/contract.ts'
import { latestNow } from '#service/proposal/time.ts'
import { nextCrush, nextPool, withInc, withPool } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'

const TRASH_APPLICATION = 'trash'
/** Prefixed to the names of the pool's own applications, so that the managers of those applications ignore the pool. */
const HIDDEN_PREFIX = 'trash.'

export const trashName = (id: bigint, name: string): string => `.trash.${id}.${name}`

/** The time at which a pool in the trash expires, in ms since 1970; undefined for other pools. */
export const trashUntilMs = (id: bigint, name: string, pool: Pool): number | undefined => {
  const untilMs = Date.parse(pool.applicationMetadata.get(TRASH_APPLICATION)?.get('until') ?? '')
  return name.startsWith(trashName(id, '')) && !Number.isNaN(untilMs) ? untilMs : undefined
}

export const isInTrash = (map: OsdMap, id: bigint): boolean => {
  const pool = map.pools.get(id)
  return pool !== undefined && trashUntilMs(id, map.poolNames.get(id) ?? '', pool) !== undefined
}

/** What to append to a refusal that the pools `ids` cause; empty unless all of them are in the trash. */
export const trashNote = (map: OsdMap, ids: readonly bigint[]): string =>
  ids.length > 0 && ids.every((id) => isInTrash(map, id))
    ? `; the cause is in the trash: ${ids.map((id) => `'${map.poolNames.get(id) ?? ''}'`).join(', ')}; removing such a pool again deletes it at once`
    : ''

export const poolsWithRule = ({ pools }: OsdMap, rule: number): readonly bigint[] =>
  [...pools].flatMap(([id, pool]) => (pool.crushRule === rule ? [id] : []))

/** Whether Ceph removes the pool's CRUSH rule with the pool, if no other pool uses it. */
export const ownsRule = (release: number, { type }: Pool): boolean =>
  release >= SINCE.ruleRemovedWithPool && type === POOL_TYPE.erasure

const TRASH_PREFIX = /^\.trash\.\d+\./

/** Renames a CRUSH rule, unless its new name is taken. */
const withRuleRenamed = (
  map: OsdMap,
  pending: OsdmapPending,
  ruleset: number,
  rename: (name: string) => string,
): OsdmapPending => {
  const crush = nextCrush(map, pending)
  const rule = crush.rules.findIndex((candidate) => candidate?.ruleset === ruleset)
  const oldName = crush.ruleNames.get(rule)
  if (oldName === undefined || [...crush.ruleNames.values()].includes(rename(oldName))) return pending
  return { ...pending, crush: { ...crush, ruleNames: withEntry(crush.ruleNames, rule, rename(oldName)) } }
}

/**
 * Frees the name of the rule that would have been removed with pool `id`, if only pools in the trash still use it. A new erasure-coded pool
 * takes an existing rule of its name, whatever its profile says.
 */
export const withRuleInTrash = (context: Context, pending: OsdmapPending, id: bigint): OsdmapPending => {
  const { map } = context.services.osdmap
  const pool = nextPool(context, pending, id)
  const isUsed = [...new Map([...map.pools, ...pending.inc.newPools])].some(
    ([other, { crushRule }]) =>
      other !== id &&
      crushRule === pool.crushRule &&
      !pending.inc.oldPools.has(other) &&
      !isInTrash(map, other),
  )
  return isUsed || !ownsRule(context.release, pool)
    ? pending
    : withRuleRenamed(map, pending, pool.crushRule, (name) =>
        TRASH_PREFIX.test(name) ? name : trashName(id, name),
      )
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
  return withInc(withRuleInTrash(context, withPool(pending, id, trashedPool), id), {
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
  const { map } = context.services.osdmap
  const withRule = withRuleRenamed(map, pending, pool.crushRule, (rule) => rule.replace(TRASH_PREFIX, ''))
  return withPool(withRule, id, {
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
