/** The addresses at which peers are reached: those of the monmap, unless a monitor has moved (quorum/monmap/move.ts). */
import { type EntityAddrvec, sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { moveMons } from '#ceph/map/mon-map/edit.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { MonitorState } from './state.ts'

const NO_MOVES: ReadonlyMap<string, EntityAddrvec> = new Map()

/** Name → new addresses, of the moves that are not disputed and not yet committed. */
export const acceptedMoves = ({ addrChanges, monmap }: MonitorState): ReadonlyMap<string, EntityAddrvec> =>
  addrChanges.size === 0
    ? NO_MOVES
    : new Map(
        [...addrChanges]
          .filter(([name, move]) => move.disputedMs === undefined && isUncommitted(monmap, name, move))
          .map(([name, { to }]) => [name, to]),
      )

export const isUncommitted = (
  monmap: MonMap,
  name: string,
  { from }: { readonly from: EntityAddrvec },
): boolean => sameAddrvec(monmap.mons.get(name)?.publicAddrs ?? [], from)

/** The monmap with the actual addresses of moved monitors. This map is never stored or sent. */
export const effectiveMonmap = (state: MonitorState): MonMap => moveMons(state.monmap, acceptedMoves(state))
