/** The keys that a monitor writes together with each osdmap. When osdmaps of OSDs are added to an older store, these keys must follow. */
import * as E from 'fp-ts/lib/Either.js'
import { textOf } from '#base/text.ts'
import { Options } from '#ceph/config/options.ts'
import { incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import { osdIds, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { releaseOfCluster } from '#ceph/map/release.ts'
import { erase, type Op, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { CONFIG_PREFIX } from '#service/config/load.ts'
import { keysFrom } from '#service/kv/keys.ts'
import { checkOsdMapHealth } from '#service/osdmap/health.ts'
import { checkReleaseHealth } from '#service/osdmap/health-release.ts'
import { METADATA_PREFIX } from '#service/osdmap/osd/metadata.ts'
import { purgedSnapOps } from '#service/osdmap/pool/snap-key.ts'
import { putHealth } from '#service/proposal/encode.ts'
import type { StoreContents } from './contents.ts'
import type { History } from './history.ts'

/** Records the snapshots that were purged after `epoch`. An OSD that was down asks for them, to remove the clones that it still has. */
const laterPurgeOps = (
  store: StoreView,
  epoch: number,
  { sources, first, newest }: History,
): readonly Op[] => {
  const epochs: (readonly Op[])[] = []
  let view = store
  for (let next = Math.max(first, epoch + 1); next <= newest.epoch; next++) {
    const bytes = sources.reduce<Buffer | undefined>(
      (found, source) => found ?? source.incremental(next),
      undefined,
    )
    const inc = bytes && incrementalOf(bytes)
    if (inc === undefined || E.isLeft(inc) || inc.right.newPurgedSnaps.size === 0) continue
    const ops = purgedSnapOps({ store: view }, inc.right, new Map())
    view = view.apply(transactionOf(ops))
    epochs.push(ops)
  }
  return epochs.flat()
}

/** Erases the metadata of each OSD that has been removed or replaced. */
const formerOsdOps = (stored: OsdMap, newest: OsdMap): readonly Op[] =>
  osdIds(stored)
    .filter((osd) => newest.osds[osd]?.uuid !== osdOf(stored, osd).uuid)
    .map((osd) => erase(METADATA_PREFIX, String(osd)))

interface Request {
  readonly history: History
  readonly names: readonly string[]
  readonly options?: Options
}

/** Adds the monitor's values in the configuration database to its options. Values for a location are left out. */
const optionsOf = (store: StoreView, { names: [id = ''], options }: Request): Options => {
  const values = ['global', 'mon', `mon.${id}`].flatMap((section) => {
    const prefix = `${CONFIG_PREFIX}${section}/`
    return [...keysFrom(store, prefix)].map(
      ([key, value]) => [key.slice(prefix.length), textOf(value)] as const,
    )
  })
  const base = options ?? Options.of({ cluster: 'ceph', type: 'mon', id, host: '', pid: 0, home: '' })
  return base.withMonValues(new Map(values)).options
}

/** `osdmap` and `monmap` are those of `store`. */
export const derivedKeyOps = (
  store: StoreView,
  { osdmap, monmap }: Pick<StoreContents, 'osdmap' | 'monmap'>,
  request: Request,
): readonly Op[] => {
  const { newest } = request.history
  if (newest.epoch === osdmap.epoch) return []
  const options = optionsOf(store, request)
  const context = { options, release: releaseOfCluster(monmap, options) }
  return [
    ...laterPurgeOps(store, osdmap.epoch, request.history),
    ...formerOsdOps(osdmap, newest),
    putHealth(
      'osdmap',
      new Map([...checkOsdMapHealth(options, newest), ...checkReleaseHealth(context, newest)]),
    ),
  ]
}
