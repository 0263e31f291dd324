/**
 * Sets the osdmap's full, backfillfull and nearfull ratios.
 *
 * Differs (timing): a full ratio that was set to 0 is reset with the next osdmap epoch. Ceph may reset it earlier, in an epoch without
 * other changes.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import { printGeneral } from '#base/json.ts'
import { done, prepared } from '../command/reply.ts'
import type { Request, ServicePendings, UpdateResult } from '../contract.ts'
import { withInc } from './pending.ts'

/** Sets the incremental's `field` to `ratio`. The command's `prefix` is only echoed in the reply. */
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
