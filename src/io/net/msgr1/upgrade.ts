/**
 * How a monitor reaches a peer that has only a v1 address: it requests an upgrade to msgr v2 on that port.
 *
 * Grammar: the server side sends its msgr v1 banner, as to every peer, and the client side skips it;
 *          the client side sends UPGRADE, and then waits;
 *          the server side sends its msgr v2 banner, and the client side replies with its own.
 *
 * Differs (refuses): Monitors always talk to each other over msgr v2, even on a v1 port. So a monitor that has only a v1 address forms a
 *          quorum with Monclave's monitors, but not with Ceph's.
 */
import {
  type EntityAddr,
  type EntityAddrvec,
  LEGACY_ADDR_BYTES,
  legacyAddr,
  msgr2Addr,
} from '#ceph/codec/type/entity-addr.ts'

export const UPGRADE = Buffer.from('monclave\n', 'latin1')

/** The size of `serverBanner`. */
export const SERVER_BANNER_BYTES = 'ceph v027'.length + 2 * LEGACY_ADDR_BYTES

/** The address at which other monitors connect. */
export const peerMonitorAddr = (addrs: EntityAddrvec): EntityAddr | undefined =>
  msgr2Addr(addrs) ?? legacyAddr(addrs)
