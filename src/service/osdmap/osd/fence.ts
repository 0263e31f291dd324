/**
 * Blocklists a failed daemon: from the next epoch on, OSDs reject requests from its addresses, so its successor can start
 * safely. That epoch is `pending.inc.epoch`.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::blocklist.
 */
import { addrKey } from '#ceph/codec/type/addr-key.ts'
import { type EntityAddrvec, withType } from '#ceph/codec/type/entity-addr.ts'
import type { Utime } from '#ceph/codec/type/utime.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'

export const withAddrsBlocklisted = (
  pending: OsdmapPending,
  addrs: EntityAddrvec,
  until: Utime,
): OsdmapPending => {
  const { newBlocklist } = pending.inc
  const keys = addrs.map((addr) => addrKey(withType(addr, 'any')))
  return withInc(pending, {
    newBlocklist: new Map([...newBlocklist, ...keys.map((key) => [key, until] as const)]),
  })
}
