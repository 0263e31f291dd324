/** Describes the states on which some patterns of intended.ts depend. */
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import type { CrushDump, FsDump, Model, Step } from './step.ts'

const isInverted = ({ buckets }: CrushDump): boolean =>
  buckets.some(({ items, type_id: type }) =>
    buckets.some((child) => child.type_id >= type && items.some(({ id }) => id === child.id)),
  )

const hasLinkedOsd = ({ buckets }: CrushDump): boolean => {
  const items = buckets.flatMap((bucket) => (bucket.name.includes('~') ? [] : bucket.items))
  const osds = items.map(({ id }) => id).filter((id) => id >= 0)
  return new Set(osds).size < osds.length
}

export const isUnlinked = ({ buckets }: CrushDump, osd: unknown): boolean =>
  typeof osd === 'number' && !buckets.some(({ items }) => items.some(({ id }) => id === osd))

const hasRankTooMany = ({ mdsmap }: FsDump['filesystems'][number]): boolean =>
  mdsmap.in.length > Math.max(1, mdsmap.max_mds)

/** Whether a daemon is creating or starting a rank in a file system that has another daemon. */
const hasJoiningRank = ({ filesystems }: FsDump): boolean =>
  filesystems.some(
    ({ mdsmap: { info } }) =>
      Object.keys(info).length > 1 && /up:(creating|starting)/.test(JSON.stringify(info)),
  )

/** Whether a standby has a format that a file system without daemons lacks. */
const hasNewerStandby = ({ filesystems, standbys }: FsDump): boolean =>
  filesystems.some(
    ({ mdsmap }) =>
      Object.keys(mdsmap.info).length === 0 &&
      standbys.some(({ compat }) =>
        Object.keys(compat.incompat).some((name) => !(name in mdsmap.compat.incompat)),
      ),
  )

/** No dump shows this: decoding adds the format again. Source: ceph src/mds/MDSMap.cc MDSMap::decode. */
const hasRemovedInline = (writes: readonly Step[]): boolean => {
  const last = writes.findLast(({ prefix }) => prefix === 'fs compat')
  return last?.['subop'] === 'rm_incompat' && last['feature'] === 7
}

/** Names the PGs that have had a pg_temp, a primary_temp or an upmap. */
export const remappings = (writes: readonly Step[]): string => {
  const pgs = writes.flatMap(({ prefix, what, pgid, pool, seed }) => {
    if (what === 'pg-temp') return `${String(pool)}.${String(seed)}`
    return /^(pg repeer|osd (pg|primary)-)/.test(prefix) ? String(pgid) : []
  })
  return pgs.length === 0 ? '' : `, after remapping ${[...new Set(pgs)].join(' ')}`
}

/** `before`: the maps before the step. */
export const circumstances = (
  { crush, osdmap, fsmap }: Model,
  before: Model,
  writes: readonly Step[],
): string =>
  (/rotate|commit-pending/.test(
    writes.findLast(({ prefix }) => /^auth (rotate|commit-pending|import|caps)/.test(prefix))?.prefix ?? '',
  )
    ? ', after a key was replaced'
    : '') +
  (/^(true|1|yes)$/.test(String(writes.findLast(({ prefix }) => prefix === 'mgr set')?.['val']))
    ? ', with managers down'
    : '') +
  (writes.some(
    (step) => step.prefix === 'mds rm' || (step['state'] === MDS_STATE.DAMAGED && 'metric' in step),
  )
    ? ', after an MDS was removed'
    : '') +
  (writes.some(
    ({ prefix }, at) => prefix.startsWith('mon ') && writes.slice(0, at).some((step) => 'metric' in step),
  )
    ? ', with an election since an MDS warning'
    : '') +
  (writes.some(
    (step) => step['entity'] === writes.at(-1)?.['entity'] && JSON.stringify(step).includes('root_squash'),
  )
    ? ', with root_squash'
    : '') +
  (writes.some(({ prefix }) => prefix === 'mon restart') ? ', after a restart' : '') +
  (writes.some(({ prefix }) => /crush (rename|swap)-bucket/.test(prefix)) ? ', with a renamed bucket' : '') +
  (osdmap.pools.some((pool) =>
    crush.rules.some(({ rule_id: id, min_size: min = 0 }) => id === pool.crush_rule && pool.size < min),
  )
    ? ", with a pool below its rule's size"
    : '') +
  (crush.devices[0]?.class === undefined ? '' : ', with a class for osd.0') +
  ([before.fsmap, fsmap].some(hasNewerStandby) || hasRemovedInline(writes) ? ', with a newer standby' : '') +
  (osdmap.pools.some((pool) => pool.tier_of >= 0) ? ', with a tier' : '') +
  (osdmap.pools.some((pool) => pool.tier_of >= 0 && pool.pool_name === writes.at(-1)?.['pool'])
    ? ', on a tier'
    : '') +
  (osdmap.pools.some(
    ({ pool, flags_names: flags }) => pool === writes.at(-1)?.['pool'] && flags.includes('pool_snaps'),
  )
    ? ', in a pool with pool snapshots'
    : '') +
  (isUnlinked(before.crush, writes.at(-1)?.['id']) ? ', of an unlinked OSD' : '') +
  (JSON.stringify(before.fsmap).includes('up:starting') ? ', with a starting rank' : '') +
  (hasJoiningRank(before.fsmap) && /"(failed|damaged)":\[\d|up:replay/.test(JSON.stringify(fsmap))
    ? ', after a failure beside a new rank'
    : '') +
  (fsmap.filesystems.some(hasRankTooMany) ? ', with a rank too many' : '') +
  (writes.some(({ prefix }) => /^(osd pool (rm|delete)|pool-op)$/.test(prefix))
    ? ', after a pool may have been deleted'
    : '') +
  (hasLinkedOsd(crush) ? ', with an OSD in several buckets' : '') +
  (crush.buckets.some(({ alg }) => alg !== 'straw2') ? ', with a straw bucket' : '') +
  (isInverted(crush) ? ', in an inverted hierarchy' : '') +
  (osdmap.osds.some(({ state }) => state.includes('new')) ? ', with a new OSD' : '') +
  (/"feature_2[01]":"[ab]"/.test(JSON.stringify(fsmap)) ? ', with unknown formats' : '')
