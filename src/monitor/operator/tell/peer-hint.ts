/**
 * Addresses at which this monitor looks for peers, in addition to the monmap, until it is in a quorum.
 *
 * Limits: EXTRA_PROBE_PEERS_MAX peers.
 * Source: ceph src/mon/Monitor.cc Monitor::_add_bootstrap_peer_hint.
 */
import { withEntry } from '#base/ordered.ts'
import { compareAddr, type EntityAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { EXTRA_PROBE_PEERS_MAX } from '#monitor/quorum/probe/probe-message.ts'
import { failed, output } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'

/** Returns the reply for a hint that is ignored because this monitor is in a quorum; otherwise undefined. */
export const ignoredHintReply = ({ state }: Turn): CommandReply | undefined =>
  state.phase === 'leader' || state.phase === 'peon'
    ? output('mon already active; ignoring bootstrap hint\n')
    : undefined

export const addPeerHint = (turn: Turn<'quorum'>, addrs: EntityAddrvec): CommandReply => {
  const name = printAddrvec(addrs)
  const { extraProbePeers: currentPeers } = turn.state
  if (currentPeers.size >= EXTRA_PROBE_PEERS_MAX && !currentPeers.has(name))
    return failed(ERRNO.EINVAL, `the limit of ${EXTRA_PROBE_PEERS_MAX} extra probe peers has been reached`)
  const peers = withEntry(currentPeers, name, addrs)
  turn.update({ extraProbePeers: peers })
  return output(
    `adding peer ${name} to list: ${[...peers.values()].sort(byAddrs).map(printAddrvec).join(',')}\n`,
  )
}

const byAddrs = (a: EntityAddrvec, b: EntityAddrvec): number => {
  const firstDifference = a.findIndex((addr, i) => b[i] === undefined || compareAddr(addr, b[i]) !== 0)
  const [addrA, addrB] = [a[firstDifference], b[firstDifference]]
  return addrA === undefined ? a.length - b.length : addrB === undefined ? 1 : compareAddr(addrA, addrB)
}
