/**
 * `add_bootstrap_peer_hint IP[:PORT]`; without a port, both of Ceph's default ports are tried. Source: ceph src/mon/Monitor.cc
 * Monitor::_add_bootstrap_peer_hint.
 */
import {
  ADDR_TYPE,
  type EntityAddr,
  type EntityAddrvec,
  parseAddr,
  portOf,
  withPort,
  withType,
} from '#ceph/codec/type/entity-addr.ts'
import { MON_PORT } from '#ceph/map/mon-map/mon-map.ts'
import { output } from '#service/command/reply.ts'
import { addPeerHint, ignoredHintReply } from '../peer-hint.ts'
import { tellCommand } from '../tell-command.ts'

export const addBootstrapPeerHint = tellCommand({
  signature: 'add_bootstrap_peer_hint name=addr,type=CephIPAddr',
  help: 'add peer address as potential bootstrap peer for cluster bringup',
  audit: 'info',
  run: (turn, { args: { addr: text } }) => {
    const addr = parseAddr(text, 'any')
    return (
      ignoredHintReply(turn) ??
      (addr === undefined
        ? output(`failed to parse addrs '${text}'; syntax is 'add_bootstrap_peer_hint ip[:port]'\n`)
        : addPeerHint(turn, toProbeAddrs(addr)))
    )
  },
})

const toProbeAddrs = (addr: EntityAddr): EntityAddrvec => {
  const port = portOf(addr)
  if (port === 0)
    return [
      withPort(withType(addr, 'msgr2'), MON_PORT.msgr2),
      withPort(withType(addr, 'legacy'), MON_PORT.legacy),
    ]
  return [addr.type === ADDR_TYPE.any ? withType(addr, port === MON_PORT.legacy ? 'legacy' : 'msgr2') : addr]
}
