/** `mon add <name> <addr> [<location>…]`. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import {
  type EntityAddr,
  type EntityAddrvec,
  parseAddr,
  portOf,
  printAddr,
  printAddrvec,
  sameAddrvec,
  withPort,
  withType,
} from '#ceph/codec/type/entity-addr.ts'
import { printUtimeColon, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { addMon, monInfo } from '#ceph/map/mon-map/edit.ts'
import { type MonMap, MON_PORT } from '#ceph/map/mon-map/mon-map.ts'
import { printLocation } from '#ceph/map/mon-map/print.ts'
import { monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'
import { changeMonmap } from '../change.ts'
import { notALocationText, parseLocation } from '../location.ts'
import { memberProblem } from '../stretch.ts'

export const monAdd = serviceCommand({
  service: 'monmap',
  signature:
    'mon add name=name,type=CephString name=addr,type=CephIPAddr name=location,type=CephString,n=N,goodchars=[A-Za-z0-9-_.=],req=false',
  help: 'add new monitor named <name> at <addr>, possibly with CRUSH location <location>',
  module: 'mon',
  perms: 'rw',
  update: (context, pendings, request, { args: { name, addr: text, location } }) => {
    const addr = parseAddr(text)
    if (addr === undefined) return replied(request, failed(ERRNO.EINVAL, `addr ${text}does not parse`))
    const crushLoc = parseLocation(location)
    if (location.length > 0 && crushLoc.size === 0)
      return replied(request, failed(ERRNO.EINVAL, notALocationText(location)))
    if (context.monmap.stretchModeEnabled && crushLoc.size === 0)
      return replied(
        request,
        failed(
          ERRNO.EINVAL,
          'We are in stretch mode and new monitors must have a location, but ' +
            notALocationText(location).replace('We c', 'c'),
        ),
      )
    const addrs = expandMonAddr(addr)
    const existingReply = replyIfExists(context.monmap, name, addrs)
    if (existingReply !== undefined) return replied(request, existingReply)
    const newMon = { ...monInfo(name, addrs), crushLoc }
    const problem = memberProblem(context, addMon(context.monmap, newMon), name)
    if (problem !== undefined) return replied(request, failed(ERRNO.EINVAL, problem))
    const reply = done(
      context.release < SINCE.detailedMonAdd
        ? `adding mon.${name} at ${printAddrvec(addrs)}`
        : `adding mon.${name}(addrs ${printAddrvec(addrs)} priority 0 weight 0 crush_location ` +
            `${printLocation(crushLoc)} added ${printUtimeColon(utimeOfMs(context.now))})`,
    )
    return changeMonmap(pendings, request, reply, (map) => addMon(map, newMon, utimeOfMs(context.now)))
  },
})

/** Expands `addr` to a monitor's addresses. An address without a port, or with the legacy port, gets both the msgr2 and the legacy port. */
const expandMonAddr = (addr: EntityAddr): EntityAddrvec => {
  const port = portOf(addr) === MON_PORT.legacy ? 0 : portOf(addr)
  if (port !== 0) return [port === MON_PORT.msgr2 ? withType(addr, 'msgr2') : addr]
  return [
    withPort(withType(addr, 'msgr2'), MON_PORT.msgr2),
    withPort(withType(addr, 'legacy'), MON_PORT.legacy),
  ]
}

const replyIfExists = (map: MonMap, name: string, addrs: EntityAddrvec): CommandReply | undefined => {
  const existing = map.mons.get(name)
  if (existing !== undefined)
    return sameAddrvec(existing.publicAddrs, addrs)
      ? done(`mon.${name} at ${printAddrvec(addrs)} already exists`)
      : failed(ERRNO.EEXIST, `mon.${name} already exists at address ${printAddrvec(existing.publicAddrs)}`)
  const other = monOfAddrs(map, addrs)
  return other === undefined
    ? undefined
    : failed(
        ERRNO.EEXIST,
        `mon.${other.name} already exists at address ${addrs.slice(-1).map(printAddr).join('')}`,
      )
}
