/**
 * Creates a monitor's data directory from a backup, when no monitor of the cluster is left. First everything is read and the plan is
 * printed; only then, and only if the user has agreed, is anything changed. The former data directory is kept.
 */
import * as E from 'fp-ts/lib/Either.js'
import { chownSync, existsSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { StoreView } from '#ceph/store/view.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { syncTree } from '#daemon/backup/files.ts'
import { STORE } from '#daemon/store/new-store.ts'
import { isRoot, type Owner, restoreOwner } from '#daemon/store/owner.ts'
import { now } from '#io/os/clock.ts'
import { makeDirectoryPrivate } from '#io/os/private-directory.ts'
import { loadMonmap } from '#monitor/start.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { UNCONFIRMED_KEY } from '#service/osdmap/restored.ts'
import { reachableMonitors } from '../alive.ts'
import { readStoreContents, contentsText } from '../contents.ts'
import { adviceFor } from '../deployment.ts'
import { rethrowWithPrefix, messageOf, getOrThrow, type PrintLine } from '../errors.ts'
import {
  checkCluster,
  examineCluster,
  type CommonOptions,
  type OriginStore,
  type CommandContext,
  createCommandContext,
} from '../preflight.ts'
import { renewStore, type RenewalOptions } from '../renew.ts'
import { inScope } from '../scope.ts'
import { refuseStretchForCephMon, stretchRows } from '../stretch.ts'
import { DRY_RUN_TEXT, printRows, printTime } from '../text.ts'
import { lineageOf } from '../timeline.ts'
import { extractBackup, isEngineBackup } from './engine-backup.ts'
import { placeMonitor } from './place.ts'
import { defaultLocation, openDirectorySource, findBackup, type Source, openVaultSource } from './source.ts'
import { makeWorkspace, planReplacement, resolveLinks } from './target.ts'

export interface RestoreOptions extends CommonOptions {
  /** The file with the private key of a vault. */
  readonly key?: string
  readonly timeline?: string
  /** The address of the restored monitor, if it is not the one in the backup. */
  readonly publicAddr?: string
}

const MINUTE_MS = 60_000

/** Runs `monclave restore`, and returns the final message for the user. `location` is a backup, a directory of backups, or a vault. */
export const restore = (
  location: string | undefined,
  request: RestoreOptions,
  say: PrintLine,
): Promise<string> =>
  inScope(async (scope) => {
    const context = createCommandContext(request, scope, say)
    const target = resolveLinks(context.options.string('mon_data'))
    let workspacePromise: Promise<string> | undefined
    const workspace = (): Promise<string> => (workspacePromise ??= makeWorkspace(scope, target))
    const source = await openSource(context, request, location ?? (await defaultLocation(context)), workspace)
    const { existingStore, existingMonmap } = await readExistingStore(context, target)
    const placed = getOrThrow(placeMonitor(source, request, existingMonmap))
    const { monmap } = placed
    const placedSource = { ...source, contents: { ...source.contents, monmap } }
    const otherMonmaps = [
      source.contents.monmap,
      ...(existingMonmap?.fsid === monmap.fsid ? [existingMonmap] : []),
    ]
    const unknownMonitors = await checkCluster(context, placedSource, otherMonmaps)
    await checkTarget(context, target, monmap, existingStore)
    const otherStores = [...source.later, ...(existingStore === undefined ? [] : [existingStore.store])]
    const findings = await examineCluster(context, source, otherStores)
    if (findings.isForCephMon) refuseStretchForCephMon(monmap, [request.id])
    const newerStoreWarning = existingStore && describeNewerStore(existingStore, source)
    const replacement = planReplacement(target)
    const owner = guessOwner(target, source.owner)
    const age = `${printTime(source.madeMs)}, ${Math.round((now() - source.madeMs) / MINUTE_MS)} minutes ago`
    say(
      printRows([
        ['backup', `${source.name}, created ${age}`],
        ['contents', contentsText(source.contents)],
        ...findings.rows,
        ['lost', `changes to keys, settings and file systems since ${printTime(source.madeMs)}`],
        ...(newerStoreWarning === undefined ? [] : [['WARNING', newerStoreWarning] as const]),
        ['monitors', monitorsText(request.id, monmap)],
        ...placed.rows,
        ...stretchRows(monmap, findings.history.newest, [request.id]),
        ['directory', replacement.text],
        ['owner', `uid ${owner.uid}, gid ${owner.gid}`],
      ]),
    )
    if (!request.yes) return DRY_RUN_TEXT
    if (newerStoreWarning !== undefined && !request.acceptLoss && !isUnconfirmed(existingStore))
      throw new Error(
        `${target} has a newer store, and nothing has been changed. To replace that store, add --accept-loss`,
      )
    const renewal = {
      ...findings,
      names: [request.id],
      monmap,
      lostOutsideMonmap: unknownMonitors,
      otherStores,
      isOfVault: request.key !== undefined,
      nowMs: now(),
      options: context.options,
    }
    const newDirectory = join(await workspace(), 'data')
    await prepareDataDirectory(source, renewal, newDirectory, owner, say).catch(rethrowWithPrefix(target))
    await replacement.apply(newDirectory)
    return `mon.${request.id} is restored: start it, then any OSDs that were stopped`
  })

const openSource = async (
  context: CommandContext,
  { key, timeline }: RestoreOptions,
  location: string,
  workspace: () => Promise<string>,
): Promise<Source> => {
  if (key !== undefined)
    return openVaultSource(context, { where: location, key, timeline, fsid: context.options.string('fsid') })
  if (timeline !== undefined)
    throw new Error('--timeline is for a vault, with --key: choose a backup by its directory')
  if (!isEngineBackup(location)) return openDirectorySource(context, await findBackup(context, location))
  const extracted = getOrThrow(await extractBackup(location, join(await workspace(), 'extracted'))())
  return { ...(await openDirectorySource(context, extracted)), name: location, owner: statSync(location) }
}

/**
 * Opens the existing store in the target directory. A part of the result is missing if it cannot be read; a store that `--mkfs` has just
 * created has only a monmap.
 */
const readExistingStore = async (
  { scope, say }: CommandContext,
  target: string,
): Promise<{ readonly existingStore?: OriginStore; readonly existingMonmap?: MonMap | undefined }> => {
  if (!existsSync(join(target, STORE))) return {}
  let existingMonmap: MonMap | undefined
  try {
    const store = StoreView.over((await scope.open(join(target, STORE))).disk)
    existingMonmap = E.getOrElseW(() => undefined)(loadMonmap(store))
    return { existingStore: { name: target, store, contents: readStoreContents(store) }, existingMonmap }
  } catch (error) {
    say(`the existing store cannot be read: ${messageOf(error)}`)
    return { existingMonmap }
  }
}

/**
 * Refuses to replace the store of another cluster, or to restore while a monitor runs. The store's lock stays held, so that the monitor
 * cannot start meanwhile.
 */
const checkTarget = async (
  { scope }: CommandContext,
  target: string,
  monmap: MonMap,
  existingStore: OriginStore | undefined,
): Promise<void> => {
  const fsid = existingStore?.contents.monmap.fsid ?? monmap.fsid
  if (fsid !== monmap.fsid)
    throw new Error(
      `${target} belongs to cluster ${fsid}, but the backup to ${monmap.fsid}: move the directory away if it is not needed`,
    )
  const reachable = await reachableMonitors(monmap)
  if (reachable.length > 0)
    throw new Error(
      `mon.${reachable.join(', mon.')} can be reached: a backup is only for the loss of all monitors. ` +
        'Recreated monitors sync from the surviving monitors; without a majority, use `monclave recover`.',
    )
  const lock = join(target, STORE, 'LOCK')
  if (existsSync(lock) && !scope.lock(lock)) throw new Error(`a monitor runs in ${target}: stop it first`)
}

/** Whether the existing store comes from a restore that still waits for OSDs. The operator may repeat such a restore with --osd. */
const isUnconfirmed = (existingStore: OriginStore | undefined): boolean =>
  existingStore?.store.has(KV_PREFIX, UNCONFIRMED_KEY) === true

const describeNewerStore = (existingStore: OriginStore, { store }: Source): string | undefined => {
  const commitsAhead =
    existingStore.store.u64(PAXOS_PREFIX, 'last_committed') - store.u64(PAXOS_PREFIX, 'last_committed')
  if (commitsAhead <= 0n) return undefined
  const how =
    lineageOf(existingStore.store).join() === lineageOf(store).join()
      ? `${commitsAhead} commits newer than the backup`
      : 'of a newer timeline than the backup'
  return `the store in ${existingStore.name} is ${how}. To keep its changes, start the monitor with that store, or use \`monclave recover\``
}

const monitorsText = (monitor: string, monmap: MonMap): string => {
  const others = monmap.ranks.filter((name) => name !== monitor)
  const thisMonText = `mon.${monitor} at ${printAddrvec(monmap.mons.get(monitor)?.publicAddrs ?? [])}`
  return others.length === 0
    ? thisMonText
    : `only ${thisMonText}. Never start mon.${others.join(', mon.')} again with the old data directories: recreate these monitors as described in ${adviceFor(monitor).page}`
}

/** Guesses which user runs the monitor. Prefers any user to root, who may own a directory merely by having created or downloaded it. */
export const guessOwner = (target: string, sourceOwner: Owner | undefined): Owner => {
  const processOwner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 }
  let parent = dirname(target)
  while (!existsSync(parent)) parent = dirname(parent)
  const owners = [processOwner, statSync(target, { throwIfNoEntry: false }), statSync(parent), sourceOwner]
  return owners.find((owner) => owner !== undefined && owner.uid !== 0) ?? processOwner
}

export const prepareDataDirectory = async (
  source: Pick<Source, 'store' | 'copyTo'>,
  renewal: RenewalOptions,
  newDirectory: string,
  owner: Owner,
  say: PrintLine,
): Promise<void> => {
  await source.copyTo(newDirectory)
  await inScope(async ({ open }) => {
    const kv = await open(join(newDirectory, STORE), { readOnly: false, report: say })
    await renewStore(kv, source.store, renewal, [], say)
  })
  makeDirectoryPrivate(newDirectory)
  if (isRoot()) chownSync(newDirectory, owner.uid, owner.gid)
  getOrThrow(restoreOwner(newDirectory))
  await syncTree(newDirectory)
}
