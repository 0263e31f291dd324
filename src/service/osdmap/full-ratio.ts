/**
 * The ratios at which OSDs count as full.
 *
 * Differs (timing): a full ratio that was set to 0 is reset with the next osdmap epoch. Ceph may reset it earlier, in an epoch without
 * other changes.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import { printGeneral } from '../../base/json.ts'
import type { Request, ServicePendings, UpdateResult } from '../contract.ts'
import { done, prepared } from '../reply.ts'
import { withInc } from './pending.ts'

/** Sets one ratio for the command `prefix`. */
export const setRatio = (
  pendings: ServicePendings,
  request: Request,
  prefix: string,
  field: 'newFullRatio' | 'newBackfillfullRatio' | 'newNearfullRatio',
  ratio: number,
): UpdateResult => {
  const osdmap = withInc(pendings.osdmap, { [field]: Math.fround(ratio) })
  return prepared(request, { osdmap }, done(`${prefix} ${printGeneral(ratio)}`))
}
