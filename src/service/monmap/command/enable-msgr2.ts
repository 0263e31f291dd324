/**
 * `mon enable-msgr2`: monitors that listen only on the legacy port get the msgr2 port too.
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command.
 */
import { ADDR_TYPE, type EntityAddrvec, portOf, withPort, withType } from '#ceph/codec/type/entity-addr.ts'
import { ERRNO } from '#ceph/errno.ts'
import { replaceMon, requiredMonFeatures } from '#ceph/map/mon-map/edit.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import { type MonInfo, MON_PORT } from '#ceph/map/mon-map/mon-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'

export const monEnableMsgr2 = serviceCommand({
  service: 'monmap',
  signature: 'mon enable-msgr2',
  help: 'enable the msgr2 protocol on port 3300',
  module: 'mon',
  perms: 'rw',
  update: ({ monmap, release }, pendings, request) => {
    if ((requiredMonFeatures(monmap) & MON_FEATURE.nautilus) === 0n)
      return replied(request, failed(ERRNO.EACCES, 'all monitors must be running nautilus to enable v2'))
    const updatedMons = [...monmap.mons.values()].flatMap(withMsgr2)
    return updatedMons.length === 0
      ? replied(
          request,
          // The misspelling in this message matches Ceph.
          done(release >= SINCE.repeatedMsgr2Text ? 'all monitors have already enabled msrg2' : ''),
        )
      : changeMonmap(pendings, request, done(), (map) => updatedMons.reduce(replaceMon, map))
  },
})

const withMsgr2 = (mon: MonInfo): readonly MonInfo[] => {
  const [addr, ...more] = mon.publicAddrs
  if (addr?.type !== ADDR_TYPE.legacy || more.length > 0 || portOf(addr) !== MON_PORT.legacy) return []
  const publicAddrs: EntityAddrvec = [withPort(withType(addr, 'msgr2'), MON_PORT.msgr2), addr]
  return [{ ...mon, publicAddrs }]
}
