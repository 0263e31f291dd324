/**
 * Makes a monitor's data folder from a backup, when no monitor of the cluster is left. First everything is read and the plan is
 * printed; only then, and only if the user has agreed, is anything changed. The former data folder is kept.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { chownSync, cpSync, existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Options } from '../../config/options.ts'
import { now } from '../../node/os/clock.ts'
import { MANIFEST } from '../make/back-up.ts'
import { openKv } from '../../node/open-kv.ts'
import { closeFolder } from '../../node/os/private-folder.ts'
import { systemError } from '../../node/os/system-error.ts'
import { describeStoreError } from '../../store/kv.ts'
import { transactionOf } from '../../store/transaction.ts'
import { StoreView } from '../../store/view.ts'
import { loadOptions } from '../../client/load-options.ts'
import { STORE } from '../../cli/mkfs.ts'
import { extractVault } from '../vault/vault.ts'
import { livingOf } from '../alive.ts'
import { findBackup, madeMsOf, readBackup, type Contents } from './backup.ts'
import { extractBackup, isOfEngine } from './engine-backup.ts'
import { osdmapIn } from '../osd-folder.ts'
import { type Plan, printPlan } from './plan.ts'
import { renewal } from '../renew.ts'
import { askOsds, type Survey } from '../running-osds.ts'

export interface RestoreOrder {
  /** A backup, or a folder with backups; by default the one in the monitor's configuration. */
  readonly from: string | undefined
  readonly monitor: string
  /** The file with the private key, if `from` is a vault. */
  readonly key?: string
  readonly conf?: string
  readonly cluster?: string
  /** Data folders of stopped OSDs. */
  readonly osds: readonly string[]
  /** Do it, instead of only saying what would be done. */
  readonly isAgreed: boolean
}

/** Gives the text for the user. Errors: why nothing was changed. */
export const restore =
  (order: RestoreOrder, say: (text: string) => void): TE.TaskEither<string, string> =>
  async () => {
    const loaded = loadOptions({ ...order, id: order.monitor, settings: [], problems: [] }, process.env)
    if (E.isLeft(loaded)) return loaded
    const { options } = loaded.right
    const target = options.string('mon_data')
    const from = order.from ?? options.string('mon_backup_path')
    const extracted = `${target}.extracted`
    const done = await pipe(
      order.key !== undefined
        ? fromVault({ where: from, keyFile: order.key, fsid: options.string('fsid') }, extracted, say)
        : isOfEngine(from)
          ? extractBackup(from, extracted)
          : TE.fromEither(findBackup(from, order.monitor)),
      TE.flatMap((backup) => planOf(order, backup, options)),
      TE.tapIO(
        (plan) => () => say(printPlan(plan.backup === extracted ? { ...plan, backup: from } : plan, now())),
      ),
      TE.flatMap((plan) => (order.isAgreed ? carryOut(plan) : TE.right(NOT_AGREED))),
    )()
    const removed = systemError(() => rmSync(extracted, { recursive: true, force: true }))
    return E.isLeft(removed) ? E.left(`${extracted} cannot be removed: ${removed.left}`) : done
  }

const fromVault = (...[opening, path, say]: Parameters<typeof extractVault>): TE.TaskEither<string, string> =>
  TE.tryCatch(
    async () => {
      await extractVault(opening, path, say)
      // A vault has no owner that the data folder could get.
      if (process.getuid?.() === 0) giveTo(statSync(dirname(path)), path)
      return path
    },
    (error) => E.toError(error).message,
  )

/** Where the former contents of `path` are kept. */
export const asideName = (path: string): string =>
  `${path}.before-${new Date(now()).toISOString().replaceAll(':', '-')}`

export const NOT_AGREED = 'Nothing has been changed. To do this, run the same command with --yes.'

const planOf =
  ({ monitor, osds }: RestoreOrder, backup: string, options: Options): TE.TaskEither<string, Plan> =>
  async () => {
    const contents = await readBackup(backup)
    if (E.isLeft(contents)) return contents
    const { monmap } = contents.right
    if (!monmap.mons.has(monitor))
      return E.left(`the cluster of this backup has no mon.${monitor}, but ${monmap.ranks.join(', ')}`)
    const living = await livingOf(monmap)
    if (living.length > 0)
      return E.left(
        `mon.${living.join(', mon.')} can be reached: a backup is only for the loss of all monitors. ` +
          'Lost ones copy everything from those that are left; without a majority, use `monclave recover`.',
      )
    const target = options.string('mon_data')
    const running = await askOsds(contents.right, options)
    return E.map((newest: Plan['newest']): Plan => ({
      monitor,
      backup,
      madeMs: madeMsOf(backup),
      contents: contents.right,
      newest,
      running,
      target,
      aside: existsSync(target) ? asideName(target) : undefined,
    }))(newestOf(osds, contents.right, running))
  }

const newestOf = (
  folders: readonly string[],
  { monmap }: Contents,
  running: Survey,
): E.Either<string, Plan['newest']> => {
  let { newest } = running
  for (const from of folders) {
    const found = osdmapIn(from)
    if (E.isLeft(found)) return found
    const { fsid, epoch } = found.right.map
    if (fsid !== monmap.fsid)
      return E.left(`the OSD in ${from} is of cluster ${fsid}, and the backup of ${monmap.fsid}`)
    if (newest === undefined || epoch > newest.map.epoch) newest = { ...found.right, from }
  }
  return E.right(newest)
}

/** EBUSY, as systemError prints it. */
const IN_USE = '(16)'
const MOUNT_POINT =
  '. A mount point cannot be replaced: if this is a container, run the command outside of it.'

/** The new folder is made beside the old one, and takes its place when it is complete. */
const carryOut = (plan: Plan): TE.TaskEither<string, string> => {
  const { backup, target, aside } = plan
  const fresh = `${target}.restoring`
  return pipe(
    TE.fromEither(
      systemError(() => {
        rmSync(fresh, { recursive: true, force: true })
        cpSync(backup, fresh, { recursive: true })
        rmSync(join(fresh, MANIFEST), { force: true })
      }),
    ),
    TE.flatMap(() => renew(plan, join(fresh, STORE))),
    TE.flatMapEither(() =>
      systemError(() => {
        closeFolder(fresh)
        giveTo(ownerOf(plan), fresh)
        if (aside !== undefined) renameSync(target, aside)
        renameSync(fresh, target)
      }),
    ),
    TE.bimap(
      (why) => `${target}: ${why}${why.startsWith(IN_USE) ? MOUNT_POINT : ''}`,
      () => `mon.${plan.monitor} is restored: start it, then any OSDs that were stopped`,
    ),
  )
}

const renew = ({ monitor, contents, newest }: Plan, path: string): TE.TaskEither<string, void> =>
  pipe(
    openKv(path, { create: false }),
    TE.flatMap((kv) => {
      const { monmap, maxGlobalId, osdmap } = contents
      const isNewer = newest !== undefined && newest.map.epoch > osdmap.epoch
      const ops = renewal(StoreView.over(kv.disk), {
        names: [monitor],
        monmap,
        osdmap: isNewer ? newest : undefined,
        maxGlobalId,
        nowMs: now(),
      })
      return pipe(
        kv.commit(transactionOf(ops), { sync: true }),
        TE.flatMap(() => kv.close),
      )
    }),
    TE.mapLeft(describeStoreError),
  )

interface Owner {
  readonly uid: number
  readonly gid: number
}

/** The user who runs the monitor: the owner of the former data folder, else of the backup. */
const ownerOf = ({ aside, target, backup }: Plan): Owner => statSync(aside === undefined ? backup : target)

export const giveTo = (owner: Owner, folder: string): void => {
  for (const name of ['', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })])
    chownSync(join(folder, name), owner.uid, owner.gid)
}
