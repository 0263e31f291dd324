/**
 * Gives the restored monitor its place in the backup's monmap. The monitor may be newer than the backup: Rook replaces a failed monitor by
 * one with another name and address.
 */
import * as E from 'fp-ts/lib/Either.js'
import {
  type EntityAddrvec,
  isBlankIp,
  parseAddrvec,
  printAddrvec,
  sameAddr,
} from '#ceph/codec/type/entity-addr.ts'
import { addMon, monInfo, removeMon, replaceMon } from '#ceph/map/mon-map/edit.ts'
import type { MonInfo, MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { monAddrs } from '#daemon/conf/initial-monmap.ts'
import type { Row } from '../text.ts'

export const parsePublicAddr = (text: string): E.Either<string, EntityAddrvec> => {
  const addrs = parseAddrvec(text, 'any') ?? []
  return addrs.length === 0 || addrs.some(isBlankIp)
    ? E.left(`--public-addr ${text} is not an address: write IP, IP:PORT or [v2:IP:PORT,v1:IP:PORT]`)
    : E.right(addrs.flatMap(monAddrs))
}

/** Adds or replaces `mon`, and removes the monitors whose addresses it has taken over. */
const withMon = (map: MonMap, mon: MonInfo): MonMap => {
  const rest = [...map.mons.values()]
    .filter(({ name }) => name !== mon.name)
    .filter(({ publicAddrs }) =>
      publicAddrs.some((addr) => mon.publicAddrs.some((own) => sameAddr(addr, own))),
    )
    .reduce((current, { name }) => removeMon(current, name), map)
  return rest.mons.has(mon.name) ? replaceMon(rest, mon) : addMon(rest, mon)
}

/**
 * Returns the backup's monmap with this monitor in it, and the plan's rows about any change. The address is `publicAddr`, else the one in
 * the backup, else the one in `existing`, the monmap of the data directory. Errors: a message for the user.
 */
export const placeMonitor = (
  {
    name: source,
    contents: { monmap },
  }: { readonly name: string; readonly contents: { readonly monmap: MonMap } },
  { id, publicAddr }: { readonly id: string; readonly publicAddr?: string },
  existing: MonMap | undefined,
): E.Either<string, { readonly monmap: MonMap; readonly rows: readonly Row[] }> => {
  const member = monmap.mons.get(id)
  if (member !== undefined && publicAddr === undefined) return E.right({ monmap, rows: [] })
  const known = member ?? (existing?.fsid === monmap.fsid ? existing.mons.get(id) : undefined)
  const addrs = publicAddr === undefined ? E.right(known?.publicAddrs ?? []) : parsePublicAddr(publicAddr)
  if (E.isLeft(addrs)) return addrs
  if (addrs.right.length === 0 || addrs.right.some(isBlankIp))
    return E.left(
      `the cluster of ${source} has no mon.${id}; its monitors are ${monmap.ranks.join(', ')}. If mon.${id} is newer, add --public-addr with its address`,
    )
  const origin = publicAddr === undefined ? 'its data directory' : '--public-addr'
  const text =
    member === undefined
      ? `mon.${id} is newer than the backup, and gets its address from ${origin}`
      : `mon.${id} was at ${printAddrvec(member.publicAddrs)}: put its new address into mon_host`
  return E.right({
    monmap: withMon(monmap, { ...(known ?? monInfo(id, [])), publicAddrs: addrs.right }),
    rows: [['address', text]],
  })
}
