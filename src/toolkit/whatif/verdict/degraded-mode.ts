/**
 * Where Ceph's monitor loses PGs in degraded stretch mode that the copy, which runs Monclave's services, keeps active. The inputs do not
 * show which of the two would lead.
 */
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { isShadowItem } from '#ceph/map/crush/location.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { isStretchPool } from '#ceph/map/osd-map/pool.ts'
import { doubt, type Finding } from './finding.ts'

export const degradedModeFindings = (before: OsdMap, after: OsdMap): readonly Finding[] => {
  if (after.stretchMode.degraded === 0) return []
  return [...after.pools].flatMap(([id, pool]) => {
    if (!isStretchPool(pool)) return []
    const name = after.poolNames.get(id) ?? ''
    if (!before.pools.has(id))
      return doubt(
        `Ceph's monitor halves the size of the new pool ${name}, which then becomes inactive when the lost site is back`,
        `run \`ceph osd pool set ${name} size ${pool.size}\` afterwards, unless all monitors are Monclave's`,
        'pool of one site',
      )
    const member = pool.peeringCrushMandatoryMember
    return before.stretchMode.degraded === 0 &&
      (member === CRUSH_ITEM_NONE || isShadowItem(after.crush, member))
      ? doubt(
          `under Ceph's monitor, the pool ${name} is inactive while a site is lost: its CRUSH rule names a device class, or lacks the other site`,
          "use a rule that takes both sites without a class, unless all monitors are Monclave's",
          'rule without the surviving site',
        )
      : []
  })
}
