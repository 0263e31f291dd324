/**
 * Finds neighbours: monitors of the same cluster whose data directories are next to this monitor's, as in /var/lib/ceph/mon. Their monmaps
 * show which addresses of this host are theirs, even while they are stopped.
 *
 * Limits: at most NEIGHBOURS_MAX directories are read.
 */
import * as E from 'fp-ts/lib/Either.js'
import type * as T from 'fp-ts/lib/Task.js'
import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { Options } from '#ceph/config/options.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { UNNAMED_PREFIX } from '#ceph/map/mon-map/seed.ts'
import { StoreView } from '#ceph/store/view.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { loadMonmap } from '#monitor/start.ts'
import { openKv } from '../store/open-kv.ts'

const NEIGHBOURS_MAX = 32
const STORE = 'store.db'

interface Neighbour {
  readonly directory: string
  readonly monmap: MonMap
}

/** Finds the neighbours that belong to cluster `fsid`. Unreadable directories are skipped. */
export const findNeighbours =
  (options: Options, fsid: string): T.Task<readonly Neighbour[]> =>
  async () => {
    const neighbours: Neighbour[] = []
    for (const directory of directoriesBeside(options.string('mon_data')).slice(0, NEIGHBOURS_MAX)) {
      const monmap = await readMonmapFromStore(join(directory, STORE))
      if (monmap?.fsid === fsid) neighbours.push({ directory, monmap })
    }
    return neighbours
  }

/** The addresses that the neighbours' monmaps assign to monitors other than `name`. */
export const addrsTaken = (neighbours: readonly Neighbour[], name: string): EntityAddrvec =>
  neighbours.flatMap(({ monmap }) =>
    [...monmap.mons.values()]
      .filter((mon) => mon.name !== name && !mon.name.startsWith(UNNAMED_PREFIX))
      .flatMap(({ publicAddrs }) => publicAddrs),
  )

const directoriesBeside = (ownDirectory: string): readonly string[] => {
  const parent = dirname(ownDirectory)
  const names = E.getOrElse((): string[] => [])(trySystemCall(() => readdirSync(parent)))
  const self = E.getOrElse(() => ownDirectory)(trySystemCall(() => realpathSync(ownDirectory)))
  return names
    .map((name) => join(parent, name))
    .filter((directory) => existsSync(join(directory, STORE, 'CURRENT')) && realpathSync(directory) !== self)
}

const readMonmapFromStore = async (path: string): Promise<MonMap | undefined> => {
  const kv = await openKv(path, { create: false, readOnly: true })()
  if (E.isLeft(kv)) return undefined
  const monmap = loadMonmap(StoreView.over(kv.right.disk))
  await kv.right.close()
  return E.isRight(monmap) ? monmap.right : undefined
}
