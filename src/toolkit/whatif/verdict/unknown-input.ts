/** The doubts about parts of the input that are missing. Leaving a file out must never turn a doubt or an outage into an all-clear. */
import { OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Snapshot } from '../dumps.ts'
import type { Power } from '../power.ts'
import { doubt, type Finding } from './finding.ts'

const HOLDING_FLAGS =
  OSDMAP_FLAG.NOOUT | OSDMAP_FLAG.NOBACKFILL | OSDMAP_FLAG.NORECOVER | OSDMAP_FLAG.NOREBALANCE

/** Whether OSDs may stop, start, get PGs or become full. Options set the limits and the monitors' reactions for all of that. */
const dependsOnOptions = (before: OsdMap, after: OsdMap): boolean =>
  (['crush', 'osds', 'pgUpmap', 'pgUpmapItems', 'fullRatio', 'backfillfullRatio'] as const).some(
    (field) => before[field] !== after[field],
  ) ||
  (before.flags & ~after.flags & HOLDING_FLAGS) !== 0 ||
  [...after.pools].some(([id, pool]) =>
    (['size', 'crushRule', 'pgNum', 'pgpNum'] as const).some(
      (field) => pool[field] !== before.pools.get(id)?.[field],
    ),
  )

export const unknownOptionFindings = (
  { settings, osdSettings }: Snapshot,
  before: OsdMap,
  after: OsdMap,
): readonly Finding[] =>
  (settings === undefined || osdSettings === undefined) && dependsOnOptions(before, after)
    ? [
        doubt(
          `the options of the ${settings === undefined ? 'monitors' : 'OSDs'} are unknown`,
          'add `ceph config dump -f json` with --from, or pass --default-options',
        ),
      ]
    : []

export const unknownMachineFindings = ({ wasUsed, machines }: Power): readonly Finding[] =>
  wasUsed && !machines.areKnown
    ? [doubt('it is unknown which OSDs share a machine', 'add `ceph osd metadata` with --from')]
    : []
