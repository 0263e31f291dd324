/**
 * `mon set-addrs`: sets the addresses on which a monitor listens; the monitor then restarts itself.
 *
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command.
 */
import { parseAddrvec, portOf, printAddr, withNonce } from '#ceph/codec/type/entity-addr.ts'
import { ERRNO } from '#ceph/errno.ts'
import { replaceMon } from '#ceph/map/mon-map/edit.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { changeMonmap } from '../change.ts'

export const monSetAddrs = serviceCommand({
  service: 'monmap',
  signature: 'mon set-addrs name=name,type=CephString name=addrs,type=CephString',
  help: 'set the addrs (IPs and ports) a specific monitor binds to',
  module: 'mon',
  perms: 'rw',
  absent: '',
  update: ({ monmap }, pendings, request, { args: { name, addrs: text } }) => {
    const mon = monmap.mons.get(name)
    if (mon === undefined) return replied(request, failed(ERRNO.ENOENT, `mon.${name} does not exist`))
    const publicAddrs = parseAddrvec(text)?.map((addr) => withNonce(addr, 0))
    if (publicAddrs === undefined)
      return replied(request, failed(ERRNO.EINVAL, `failed to parse addrs '${text}'`))
    const portless = publicAddrs.find((addr) => portOf(addr) === 0)
    if (portless !== undefined)
      return replied(
        request,
        failed(ERRNO.EINVAL, `monitor must bind to a non-zero port, not ${printAddr(portless)}`),
      )
    return changeMonmap(pendings, request, done(), (map) => replaceMon(map, { ...mon, publicAddrs }))
  },
})
