/** `add_bootstrap_peer_hintv ADDRS`. Source: ceph src/mon/Monitor.cc Monitor::_add_bootstrap_peer_hint. */
import { parseAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { output } from '#service/command/reply.ts'
import { addPeerHint, ignoredHintReply } from '../peer-hint.ts'
import { tellCommand } from '../tell-command.ts'

export const addBootstrapPeerHintv = tellCommand({
  signature: 'add_bootstrap_peer_hintv name=addrv,type=CephString',
  help: 'add peer address vector as potential bootstrap peer for cluster bringup',
  audit: 'info',
  run: (turn, { args: { addrv: text } }) => {
    const addrs = parseAddrvec(text)
    return (
      ignoredHintReply(turn) ??
      (addrs === undefined
        ? output(
            `failed to parse addrs '${text}'; syntax is 'add_bootstrap_peer_hintv v2:ip:port[,v1:ip:port]'\n`,
          )
        : addPeerHint(turn, addrs))
    )
  },
})
