/**
 * Creates a monitor's data directory from stopped OSDs, for Ceph's monitor or ours. First everything is read and the plan is printed; only
 * then, and only if the user has agreed, is the directory written. It appears whole or not at all.
 */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { msOfUtime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { monInfo } from '#ceph/map/mon-map/edit.ts'
import type { MonInfo } from '#ceph/map/mon-map/mon-map.ts'
import { monOfAddr } from '#ceph/map/mon-map/rank.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { buildMonMap, ownAddrs, withOwnName } from '#daemon/conf/initial-monmap.ts'
import { isKeyringRequired } from '#daemon/conf/mon-keyring.ts'
import { STORE } from '#daemon/store/new-store.ts'
import { now } from '#io/os/clock.ts'
import { localAddresses } from '#io/os/interfaces.ts'
import { isListening } from '../alive.ts'
import { getOrThrow, type PrintLine, rethrowWithPrefix } from '../errors.ts'
import { readStoppedOsds, type StoppedOsd } from '../osd/read.ts'
import { lostOsdsOf, presentOsds, verifyOsds } from '../osd/verified.ts'
import {
  type CommandContext,
  type CommonOptions,
  createCommandContext,
  joinHistories,
  NO_MARKERS,
} from '../preflight.ts'
import { parsePublicAddr } from '../restore/place.ts'
import { guessOwner, prepareDataDirectory } from '../restore/restore.ts'
import { writeDataDirectory } from '../restore/source.ts'
import { makeWorkspace, planReplacement, resolveLinks } from '../restore/target.ts'
import { inScope } from '../scope.ts'
import { DRY_RUN_TEXT, osdNames, printRows, printTime, type Row } from '../text.ts'
import { findCreatingPgs } from './creating-pgs.ts'
import { type FsOptions, rebuildFsMap } from './file-systems.ts'
import { keyRows, mergeKeys, readKeyrings } from './keys.ts'
import { seedMonMap, seedOf } from './seed.ts'

export interface RebuildOptions extends Omit<CommonOptions, 'acceptLoss' | 'for'>, FsOptions {
  readonly osd: readonly string[]
  readonly keyring?: readonly string[]
  readonly publicAddr?: string
}

const refuseStoreIn = (target: string): void => {
  if (existsSync(join(target, STORE)))
    throw new Error(
      `${target} has a store, which a rebuild never replaces. If it is intact, use monclave recover; otherwise move ${join(target, STORE)} away`,
    )
}

/** Finds this monitor's address and the other monitors of the configuration. Throws if any of them answers. */
const findMonitors = async (
  { options, conf, request: { id } }: CommandContext,
  publicAddr: string | undefined,
) => {
  const configured = getOrThrow(
    await buildMonMap(options, conf, UTIME_ZERO)(),
    (why) => `the monitors of mon_host cannot be probed: ${why}. Correct mon_host`,
  )
  const ips = localAddresses().map(({ ip }) => ip)
  const found = withOwnName(configured, options, ips).mons.get(id)?.publicAddrs ?? ownAddrs(options)
  const addrs = getOrThrow(publicAddr === undefined ? E.right(found) : parsePublicAddr(publicAddr))
  if (addrs.length === 0)
    throw new Error(`mon_host has no address of this machine: add --public-addr with that of mon.${id}`)
  const own = new Set(addrs.map((addr) => monOfAddr(configured, addr)))
  const others: readonly MonInfo[] = [...configured.mons.values()].filter((mon) => !own.has(mon))
  const all = [addrs, ...others.map(({ publicAddrs }) => publicAddrs)]
  const answers = await Promise.all(all.map(isListening))
  const running = all.filter((_, index) => answers[index])
  if (running.length > 0)
    throw new Error(
      `a monitor answers at ${running.map(printAddrvec).join(', ')}, and knows more than the OSDs: without a majority, use monclave recover on its machine`,
    )
  return { mon: monInfo(id, addrs), others, isConfigured: !own.has(undefined) }
}

const readOsds = async ({ options, say }: CommandContext, paths: readonly string[]) => {
  const read = await readStoppedOsds(paths, say)
  const history = joinHistories({ name: '', store: StoreView.empty }, read, false, say)
  const osdmap = history.newest
  if (![UUID_ZERO, osdmap.fsid].includes(options.string('fsid')))
    throw new Error(
      `the OSDs belong to cluster ${osdmap.fsid}, but the configuration has fsid ${options.string('fsid')}`,
    )
  return { history, osds: presentOsds(osdmap, read) }
}

const lossRows = (osds: readonly StoppedOsd[]): readonly Row[] => {
  const encrypted = osds.filter(({ isEncrypted }) => isEncrypted).map(({ osd }) => osd)
  return [
    [
      'lost',
      'all settings of ceph config and of file systems; all config keys, with the state of cephadm and of other modules; the map of NVMe-oF gateways; and each key that is not listed below',
    ],
    [
      'lost',
      `the keys of encrypted OSDs${encrypted.length === 0 ? '' : ` (${osdNames(encrypted)})`}: DO NOT close their devices or reboot their hosts before their data is on other OSDs`,
    ],
  ]
}

/** Runs `monclave rebuild`, and returns the final message for the user. */
export const rebuild = (request: RebuildOptions, say: PrintLine): Promise<string> =>
  inScope(async (scope) => {
    const { keyring: keyrings = [], ...common } = request
    const context = createCommandContext({ ...common, acceptLoss: false }, scope, say)
    const { options } = context
    const target = resolveLinks(options.string('mon_data'))
    refuseStoreIn(target)
    const givenKeys = readKeyrings(keyrings)
    const { mon, others, isConfigured } = await findMonitors(context, request.publicAddr)
    const { history, osds } = await readOsds(context, request.osd)
    const osdmap = history.newest
    say(printRows(lossRows(osds)))
    const lost = lostOsdsOf(request.lostOsd ?? [], osdmap)
    const osdRows = verifyOsds(history, osds, lost)
    const keys = mergeKeys(givenKeys, osds)
    const monmap = seedMonMap(osdmap, mon, keys, options, say)
    const [release, nowMs] = [monmap.minMonRelease, now()]
    const { creating, rows: pgRows } = findCreatingPgs(history, osds, lost, { options, release })
    const { map: fsMap, rows: fsRows } = rebuildFsMap(osdmap, osds, request, { release, now: nowMs })
    const replacement = planReplacement(target)
    const owner = guessOwner(
      target,
      request.osd.map((path) => statSync(path)).find((one) => one.isDirectory()),
    )
    say(
      printRows([
        ['cluster', `${osdmap.fsid}, release ${releaseName(release)}, ${osdmap.pools.size} pools`],
        [
          'osdmap',
          `epochs ${history.first} to ${osdmap.epoch}, the last of ${printTime(msOfUtime(osdmap.modified))}`,
        ],
        ['OSDs', `${osdNames([...new Set(osds.map(({ osd }) => osd))].sort((a, b) => a - b))} were read`],
        ...osdRows,
        ...pgRows,
        ...(isKeyringRequired(options) ? keyRows(keys, osdmap, join(target, 'keyring')) : []),
        ...fsRows,
        [
          'monitors',
          `only mon.${mon.name} at ${printAddrvec(mon.publicAddrs)}${isConfigured ? '' : ', which you must add to mon_host'}. Never start the former monitors again with their old data directories`,
        ],
        ['directory', replacement.text],
        ['owner', `uid ${owner.uid}, gid ${owner.gid}`],
      ]),
    )
    if (!request.yes) return DRY_RUN_TEXT
    const { ops, keyring } = seedOf({ monmap, osdmap, fsMap, keys, options, nowMs })
    const store = StoreView.empty.apply(transactionOf(ops))
    const source = { store, copyTo: (directory: string) => writeDataDirectory(directory, store, keyring) }
    const findings = { ...NO_MARKERS, history, fsMap, creating }
    const renewal = {
      ...findings,
      names: [mon.name],
      lostOutsideMonmap: others,
      otherStores: [],
      isOfVault: false,
      nowMs,
      options,
    }
    const newDirectory = join(await makeWorkspace(scope, target), 'data')
    await prepareDataDirectory(source, renewal, newDirectory, owner, say).catch(rethrowWithPrefix(target))
    refuseStoreIn(target)
    await replacement.apply(newDirectory)
    return `mon.${mon.name} is rebuilt: start it, then the OSDs, and restart all other daemons and clients`
  })
