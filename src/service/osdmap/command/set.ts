/** `osd set <flag>`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { FEATURE } from '#ceph/codec/type/feature.ts'
import { ERRNO } from '#ceph/errno.ts'
import { OSDMAP_FLAG } from '#ceph/map/osd-map/constant.ts'
import { countUpOsds } from '#ceph/map/osd-map/osd-map.ts'
import { upOsdFeatures } from '#ceph/map/osd-map/up-features.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import type { Context, Request, ServicePendings, UpdateResult } from '#service/contract.ts'
import { changeFlag, flagOfName } from '../flag.ts'

export const osdSet = serviceCommand({
  service: 'osdmap',
  signature:
    'osd set name=key,type=CephChoices,strings=full|pause|noup|nodown|noout|noin|nobackfill|norebalance|norecover|noscrub|nodeep-scrub|notieragent|nosnaptrim|pglog_hardlimit|noautoscale@17 name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'set <key>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { key, yes_i_really_mean_it: isConfirmed = false } }) => {
    if (key === 'pglog_hardlimit') return setHardlimit(context, pendings, request, isConfirmed)
    const flag = flagOfName(key, context)
    return flag === undefined
      ? replied(request, failed(ERRNO.EINVAL, `unrecognized flag '${key}'`))
      : changeFlag(context, pendings, request, flag, true)
  },
})

const setHardlimit = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  isConfirmed: boolean,
): UpdateResult => {
  const { map } = context.services.osdmap
  if (countUpOsds(map) === 0 && !isConfirmed)
    return replied(
      request,
      failed(
        ERRNO.EPERM,
        'Not advisable to continue since no OSDs are up. Pass --yes-i-really-mean-it if you really wish to continue.',
      ),
    )
  const requiredFeature = FEATURE.OSD_PGLOG_HARDLIMIT
  return isConfirmed || (upOsdFeatures(map) & requiredFeature) === requiredFeature
    ? changeFlag(context, pendings, request, OSDMAP_FLAG.PGLOG_HARDLIMIT, true)
    : replied(request, failed(ERRNO.EPERM, 'not all up OSDs have OSD_PGLOG_HARDLIMIT feature'))
}
