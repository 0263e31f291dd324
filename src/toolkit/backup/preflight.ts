/** The checks and queries that both `restore` and `recover` run before they change anything. */
import * as E from 'fp-ts/lib/Either.js'
import type { KeyMap } from '#ceph/auth/entity-auth.ts'
import { type EntityAddr, ipOf, portOf } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE, entityNameKey } from '#ceph/codec/type/entity-name.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import type { ConfFile } from '#ceph/config/conf-file.ts'
import type { Options } from '#ceph/config/options.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import type { MonInfo, MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { osdIsIn, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { buildMonMap } from '#daemon/conf/initial-monmap.ts'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { ABSENT_OSD_PREFIX, UNCONFIRMED_KEY } from '#service/osdmap/restored.ts'
import { isListening } from './alive.ts'
import { checkRewritable, type StoreContents, readStoreContents } from './contents.ts'
import { daemonClient } from './daemon-link.ts'
import { getOrThrow, messageOf, type PrintLine } from './errors.ts'
import { queryMdsDaemons, reconcileFsMap } from './file-systems.ts'
import {
  conflictingEpoch,
  type History,
  buildOsdmapHistory,
  type OsdmapSource,
  osdmapSourceOf,
} from './history.ts'
import { readStoppedOsds } from './osd/read.ts'
import { heldBackOsds, lostOsdsOf, osdsWithData, presentOsds, verifyOsds } from './osd/verified.ts'
import { queryOsds, listeningOsds, printOsdQueryResult, type OsdQueryResult } from './running-osds.ts'
import type { Scope } from './scope.ts'
import { osdRowOf, shortList, type Row } from './text.ts'
import { hasMonclaveLed } from './timeline.ts'

/** The flags that `restore` and `recover` share. */
export interface CommonOptions {
  readonly id: string
  readonly conf?: string
  readonly cluster?: string
  /** Data directories of stopped OSDs, or files with their exports. */
  readonly osd?: readonly string[]
  readonly lostOsd?: readonly string[]
  /** The program that will run on the store. */
  readonly for?: 'ceph-mon' | 'monclave'
  readonly ranks?: readonly string[]
  readonly acceptLoss: boolean
  readonly yes: boolean
}

export interface CommandContext {
  readonly request: CommonOptions
  readonly options: Options
  readonly conf: ConfFile
  readonly scope: Scope
  readonly say: PrintLine
}

export const createCommandContext = (
  request: CommonOptions,
  scope: Scope,
  say: PrintLine,
): CommandContext => ({
  ...getOrThrow(loadOptions({ ...request, settings: [], problems: [] }, process.env)),
  request,
  scope,
  say,
})

/** The store from which the monitor will continue. */
export interface OriginStore {
  readonly name: string
  readonly store: StoreView
  readonly contents: StoreContents
  /** The osdmap history. Set only for a vault, whose `store` contains only the newest osdmap. */
  readonly osdmaps?: OsdmapSource
}

const endpointOf = (addr: EntityAddr): string => `${ipOf(addr)} port ${portOf(addr)}`

/**
 * Throws if the store belongs to another cluster, or if its monmap lacks this monitor. Returns the monitors that are missing from that
 * monmap, but appear in the configuration or in the monmaps `others`. Such monitors were added later, so this function also throws if any
 * of them is running.
 */
export const checkCluster = async (
  { request, options, conf, say }: CommandContext,
  { name, contents: { monmap } }: OriginStore,
  others: readonly MonMap[] = [],
): Promise<readonly MonInfo[]> => {
  const fsid = options.string('fsid')
  if (fsid !== UUID_ZERO && fsid !== monmap.fsid)
    throw new Error(`${name} belongs to cluster ${monmap.fsid}, but the configuration has fsid ${fsid}`)
  if (!monmap.mons.has(request.id))
    throw new Error(
      `the cluster of ${name} has no mon.${request.id}; its monitors are ${monmap.ranks.join(', ')}`,
    )
  const configuredMonmap = await buildMonMap(options, conf, UTIME_ZERO)()
  if (E.isLeft(configuredMonmap)) {
    const why = `the monitors of mon_host cannot be probed: ${configuredMonmap.left}`
    if (!request.acceptLoss)
      throw new Error(
        `${why}. Correct mon_host, or make sure that no monitor is running and add --accept-loss`,
      )
    say(why)
  }
  const knownEndpoints = new Set(
    [...monmap.mons.values()].flatMap(({ publicAddrs }) => publicAddrs.map(endpointOf)),
  )
  const unknownMonitors = [...others, E.isRight(configuredMonmap) ? configuredMonmap.right : undefined]
    .flatMap((map) => [...(map?.mons.values() ?? [])])
    .filter(({ publicAddrs }) => !publicAddrs.some((addr) => knownEndpoints.has(endpointOf(addr))))
  for (const { publicAddrs } of unknownMonitors)
    if (await isListening(publicAddrs))
      throw new Error(
        `a monitor that ${name} does not know can be reached at ${publicAddrs.map(endpointOf).join(', ')}. ` +
          'That monitor may have newer data: let the other monitors sync from it or, without a majority, use `monclave recover` on its machine.',
      )
  return unknownMonitors
}

export interface Findings {
  readonly history: History
  /** OSDs that must report their epoch before the monitor commits a new osdmap. */
  readonly awaited: readonly number[]
  /** OSDs that must report their epoch before they receive an osdmap: OSD id → the highest epoch that the OSD is allowed to have. */
  readonly absent: ReadonlyMap<number, number>
  /** OSDs that are held back (not allowed to boot), because they need osdmaps from before the start of the history. */
  readonly held: readonly number[]
  readonly fsMap: FsMap | undefined
}

export const NO_MARKERS: Pick<Findings, 'awaited' | 'absent' | 'held'> = {
  awaited: [],
  absent: new Map(),
  held: [],
}

/** Queries the OSDs and MDSs for changes that are newer than `origin`. `rows` describe the findings to the operator. */
export const examineCluster = async (
  { request, options, say }: CommandContext,
  origin: OriginStore,
  laterStores: readonly StoreView[] = [],
): Promise<
  Findings & { readonly osdsEpoch: number; readonly isForCephMon: boolean; readonly rows: readonly Row[] }
> => {
  checkRewritable(origin.store, origin.contents)
  const { osdmap, monmap, fsMap } = origin.contents
  const ask = daemonClient(origin.contents, options)
  const isForCephMon = request.for === undefined ? !hasMonclaveLed(origin.store) : request.for === 'ceph-mon'
  if (!isForCephMon && request.lostOsd !== undefined)
    throw new Error(
      `--lost-osd is for ceph-mon. Monclave's monitor waits for OSDs until you run ceph config-key rm ${UNCONFIRMED_KEY}`,
    )
  const [survey, mdss] = await Promise.all([
    queryOsds(osdmap, ask, isForCephMon),
    fsMap === undefined ? [] : queryMdsDaemons(fsMap, monmap.fsid, ask),
  ])
  const stopped = await readStoppedOsds(request.osd ?? [], say)
  const foreign = stopped.find(({ fsid }) => fsid !== monmap.fsid)
  if (foreign !== undefined)
    throw new Error(
      `the OSD in ${foreign.name} belongs to cluster ${foreign.fsid}, but the monitor to ${monmap.fsid}`,
    )
  const osds = [...survey.replies, ...stopped]
  const history = joinHistories(origin, osds, request.acceptLoss, say)
  const present = presentOsds(history.newest, osds)
  const osdWithNewerMap = osds.find(({ last }) => last > history.newest.epoch)
  if (osdWithNewerMap !== undefined && isForCephMon)
    throw new Error(
      `${osdWithNewerMap.name} has osdmap ${osdWithNewerMap.last}, but does not send the osdmaps after ${history.newest.epoch}. Stop it, and add --osd with its data directory`,
    )
  if (osdWithNewerMap !== undefined && !request.acceptLoss)
    throw new Error(
      `${osdWithNewerMap.name} has osdmap ${osdWithNewerMap.last}, but does not send the osdmaps after ${history.newest.epoch}. ${STOPPED_OSD_HINT}. To continue without these osdmaps, add --accept-loss`,
    )
  const fsMaps = laterStores.flatMap((store) => readStoreContents(store).fsMap ?? [])
  const repaired = fsMap && reconcileFsMap(fsMap, history.newest, mdss, request.ranks ?? [], fsMaps)
  const listening = !isForCephMon && haveHalfReplied(survey) ? await listeningOsds(history.newest) : undefined
  const markers = isForCephMon ? NO_MARKERS : classifyOsds(origin.store, history, present, listening)
  const findings = { history, ...markers, fsMap: repaired?.map }
  const rows: readonly Row[] = [
    ['OSDs', printOsdQueryResult(survey)],
    ['osdmap', osdmapText(osdmap, history)],
    ...(isForCephMon ? rowsForCephMon(history, present, request.lostOsd ?? []) : markerRows(findings)),
    ...keylessOsdRows(origin.contents.keys.secrets, history.newest),
    ...(repaired?.notes ?? []).map((note): Row => ['CephFS', note]),
  ]
  return { ...findings, osdsEpoch: Math.max(0, ...osds.map(({ last }) => last)), isForCephMon, rows }
}

export const joinHistories = (
  { name, store, osdmaps }: Omit<OriginStore, 'contents'>,
  osds: readonly OsdmapSource[],
  acceptLoss: boolean,
  say?: PrintLine,
): History => {
  const conflictWith = (a: OsdmapSource): string | undefined =>
    osds.flatMap((b) => {
      const epoch = conflictingEpoch(a, b)
      return epoch === undefined ? [] : [`${a.name} and ${b.name} have different osdmaps of epoch ${epoch}`]
    })[0]
  const osdConflict = osds.map(conflictWith).find((text) => text !== undefined)
  if (osdConflict !== undefined)
    throw new Error(
      `${osdConflict}: stop the OSDs of the timeline that you abandon, and leave these OSDs out of --osd`,
    )
  const originMaps = osdmaps ?? osdmapSourceOf(store, name)
  const conflict = conflictWith(originMaps)
  if (conflict !== undefined && acceptLoss) return buildOsdmapHistory(osds, undefined, say)
  if (conflict !== undefined)
    throw new Error(
      `${conflict}, so they belong to different timelines. To use only the maps of the OSDs, add --accept-loss`,
    )
  const storedRange = {
    first: Number(store.u64('osdmap', 'first_committed')),
    last: Number(store.u64('osdmap', 'last_committed')),
  }
  return buildOsdmapHistory([originMaps, ...osds], osdmaps === undefined ? storedRange : undefined, say)
}

const haveHalfReplied = ({ asked, replies }: OsdQueryResult): boolean =>
  replies.length > 0 && 2 * replies.length >= asked

/**
 * Decides which OSDs are awaited, absent or held back. Reading one OSD's osdmaps proves nothing about other OSDs. `listening` is
 * given if at least half of the queried OSDs have replied: the cluster is then in service, and does not wait for OSDs that are not running.
 * Source: `Restore` in spec/MonRestore.tla.
 */
export const classifyOsds = (
  store: StoreView,
  history: History,
  osdSources: OsdQueryResult['replies'],
  listening: ReadonlySet<number> | undefined,
): Pick<Findings, 'awaited' | 'absent' | 'held'> => {
  const map = history.newest
  const held = heldBackOsds(history)
  // An OSD that is held back cannot report its epoch, so the monitor must not wait for it.
  const exemptOsds = new Set([
    ...held,
    ...osdSources.filter(({ last }) => last <= map.epoch).map(({ osd }) => osd),
  ])
  const awaited: number[] = []
  const absent = new Map<number, number>()
  for (const osd of osdsWithData(map).filter((one) => !exemptOsds.has(one))) {
    const absentMarker = store.get(KV_PREFIX, `${ABSENT_OSD_PREFIX}${osd}`)
    const isExpected = listening?.has(osd) ?? (osdIsUp(map, osd) || osdIsIn(map, osd))
    if (absentMarker !== undefined) absent.set(osd, Number(absentMarker.toString()))
    else if (isExpected || osdSources.some((one) => one.osd === osd)) awaited.push(osd)
    else if (osdOf(map, osd).info.upFrom > 0) absent.set(osd, map.epoch)
  }
  return { awaited, absent, held }
}

const osdmapText = (storedMap: OsdMap, { newest, first, sources }: History): string => {
  const historyText = `with the history since epoch ${first}`
  if (newest.epoch === storedMap.epoch) return `epoch ${storedMap.epoch}, ${historyText}`
  const sourceName = sources.find(({ last }) => last >= newest.epoch)?.name ?? ''
  const addedPools = [...newest.poolNames]
    .filter(([pool]) => !storedMap.pools.has(pool))
    .map(([, name]) => name)
  return `epoch ${newest.epoch} of ${sourceName} instead of epoch ${storedMap.epoch}, ${historyText}${addedPools.length === 0 ? '' : `; pools that this adds: ${shortList(addedPools)}`}`
}

const STOPPED_OSD_HINT =
  'Preferably, stop an OSD that was up until the monitors were lost, and add --osd with its data directory'

export const keylessOsdRows = (keys: KeyMap, osdmap: OsdMap): readonly Row[] =>
  osdRowOf(
    'no key',
    osdsWithData(osdmap).filter(
      (osd) => !keys.has(entityNameKey({ type: ENTITY_TYPE.osd, id: String(osd) })),
    ),
    "add the key of each OSD with ceph auth add osd.ID mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *' -i DIRECTORY/keyring",
  )

const markerRows = ({ history, awaited, absent, held }: Findings): readonly Row[] => {
  const awaitedText = `no osdmap is committed until these OSDs have reported that they have no newer osdmap, or until you run ceph config-key rm ${UNCONFIRMED_KEY}`
  return [
    ...osdRowOf(
      'awaited',
      awaited,
      history.sources.length > 1 ? awaitedText : `${awaitedText}. ${STOPPED_OSD_HINT}`,
    ),
    ...osdRowOf(
      'absent',
      [...absent.keys()],
      'not waited for. An OSD that returns with a newer osdmap stays down, and data that exists only on that OSD is lost to the cluster',
    ),
    ...osdRowOf(
      'held back',
      held,
      `these OSDs need osdmaps before ${history.first}, and would serve old data. ${STOPPED_OSD_HINT}`,
    ),
  ]
}

const rowsForCephMon = (
  history: History,
  osds: OsdQueryResult['replies'],
  lost: readonly string[],
): readonly Row[] => {
  const rows = E.tryCatch(() => verifyOsds(history, osds, lostOsdsOf(lost, history.newest)), messageOf)
  return [
    [
      'for',
      "ceph-mon, which protects no OSD that has a newer osdmap. If Monclave's monitor will run, add --for monclave",
    ],
    ...getOrThrow(
      rows,
      (why) => `${why}. Only Monclave's monitor could wait for OSDs: if it will run, add --for monclave`,
    ),
  ]
}
