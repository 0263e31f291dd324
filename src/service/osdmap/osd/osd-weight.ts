/** Validates OSD weights and primary affinities in 16.16 fixed point: 1.0 is OSD_WEIGHT_IN, or PRIMARY_AFFINITY_DEFAULT. */
import { ERRNO } from '#ceph/errno.ts'
import { osdExists } from '#ceph/map/osd-map/osd-map.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'

// Whether a weight is non-negative and fits a C int. In Ceph, a larger weight becomes negative.
export const isStorableWeight = (fixedPointWeight: number): boolean =>
  fixedPointWeight >= 0 && fixedPointWeight <= 0x7fff_ffff

export const missingOsdReply = (id: number): CommandReply => failed(ERRNO.ENOENT, `osd.${id} does not exist`)

/** The error reply if the weight is invalid or the OSD does not exist; otherwise undefined. */
export const checkOsdWeight = (
  { services }: Context,
  id: number,
  fixedPointWeight: number,
): CommandReply | undefined => {
  if (!isStorableWeight(fixedPointWeight)) return failed(ERRNO.EINVAL, 'weight must be >= 0')
  return osdExists(services.osdmap.map, id) ? undefined : missingOsdReply(id)
}
