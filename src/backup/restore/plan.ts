/** What `monclave restore` says before it does anything. */
import { entityNameKey, ENTITY_TYPE } from '../../codec/type/entity-name.ts'
import { osdExists, type OsdMap } from '../../map/osd-map/osd-map.ts'
import { printAddrvec } from '../../codec/type/entity-addr.ts'
import type { Contents } from './backup.ts'
import type { FullOsdmap } from '../renew.ts'
import { printSurvey, type Survey } from '../running-osds.ts'

export interface Plan {
  readonly monitor: string
  readonly backup: string
  readonly madeMs: number
  readonly contents: Contents
  /** The newest of the OSDs, and its name or folder. */
  readonly newest: (FullOsdmap & { readonly from: string }) | undefined
  readonly running: Survey
  readonly target: string
  /** Where the former data folder will be; undefined when there is none. */
  readonly aside: string | undefined
}

const MINUTE_MS = 60_000
const LISTED_MAX = 20

export const printPlan = (plan: Plan, now: number): string =>
  printRows([
    ['backup', backupText(plan, now)],
    ['contents', contentsText(plan.contents)],
    ['OSDs', printSurvey(plan.running)],
    ['osdmap', osdmapText(plan)],
    ['lost', `changes to keys, settings and file systems since ${timeOf(plan.madeMs)}`],
    ...keysText(plan).map((text) => ['', text]),
    ['monitors', monitorsText(plan)],
    ['folder', folderText(plan)],
  ])

export const printRows = (rows: readonly (readonly string[])[]): string =>
  rows.map(([what = '', text = '']) => `${what.padEnd(9)} ${text}`).join('\n')

export const timeOf = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, '')

const backupText = ({ backup, madeMs }: Plan, now: number): string =>
  `${backup}, made ${timeOf(madeMs)}, ${Math.round((now - madeMs) / MINUTE_MS)} minutes ago`

export const contentsText = ({ monmap, osdmap, fsMap, keys }: Contents): string =>
  `cluster ${monmap.fsid}: ${keys.secrets.size} keys, ${osdmap.pools.size} pools, ${fsMap?.filesystems.size ?? 0} file systems`

const osdmapText = ({ contents: { osdmap }, newest, running }: Plan): string => {
  const own = `epoch ${osdmap.epoch} of the backup`
  if (newest === undefined && running.epoch === osdmap.epoch) return `${own}, which is that of the OSDs too`
  if (newest === undefined)
    return (
      `${own}. If an OSD has a newer one, the monitor will make no new one, to keep what is newer. ` +
      'Better stop an OSD that was up until the end, and name its folder: --osd /var/lib/ceph/osd/ceph-0'
    )
  const { map, from } = newest
  if (map.epoch <= osdmap.epoch) return `${own}; that in ${from} is not newer`
  const added = [...map.pools.keys()].filter((pool) => !osdmap.pools.has(pool))
  const names = added.map((pool) => map.poolNames.get(pool) ?? String(pool))
  return `epoch ${map.epoch} of ${from} instead of ${own}${names.length === 0 ? '' : `, and so these newer pools: ${listed(names)}`}`
}

/** OSDs that cannot log in, because they were made after the backup. */
const keysText = ({ contents: { keys, osdmap }, newest }: Plan): readonly string[] => {
  const map: OsdMap = newest !== undefined && newest.map.epoch > osdmap.epoch ? newest.map : osdmap
  const unknown = [...map.osds.keys()].filter(
    (osd) =>
      osdExists(map, osd) && !keys.secrets.has(entityNameKey({ type: ENTITY_TYPE.osd, id: String(osd) })),
  )
  if (unknown.length === 0) return []
  const names = listed(unknown.map((osd) => `osd.${osd}`))
  return [
    `the keys of ${names}: add them from the OSDs' folders, ` +
      "with ceph auth add osd.ID mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *' -i FOLDER/keyring",
  ]
}

const monitorsText = ({ monitor, contents: { monmap } }: Plan): string => {
  const others = monmap.ranks.filter((name) => name !== monitor)
  const own = `mon.${monitor} at ${printAddrvec(monmap.mons.get(monitor)?.publicAddrs ?? [])}`
  return others.length === 0
    ? own
    : `only ${own}. ${others.map((name) => `mon.${name}`).join(', ')} must never run again with the old folders: ` +
        'make them anew, as docs/operating.md says'
}

const folderText = ({ target, aside }: Plan): string =>
  aside === undefined ? `${target} is made` : `${target} is replaced, and kept as ${aside}`

const listed = (names: readonly string[]): string =>
  names.length <= LISTED_MAX
    ? names.join(', ')
    : `${names.slice(0, LISTED_MAX).join(', ')} and ${names.length - LISTED_MAX} more`
