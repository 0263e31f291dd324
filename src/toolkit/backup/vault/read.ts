/** Builds a store in memory from a timeline of a vault. */
import * as E from 'fp-ts/lib/Either.js'
import { fileText } from '#base/text.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { put, putU64, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { identityOps } from '#daemon/store/new-store.ts'
import { readLimited } from '#io/os/read-file.ts'
import { loadMonmap } from '#monitor/start.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { rethrowWithPrefix, messageOf, getOrThrow, type PrintLine } from '../errors.ts'
import { epochRangeOps, buildOsdmapHistory, type OsdmapSource, osdmapSourceOf } from '../history.ts'
import { printTime } from '../text.ts'
import { FORK_KEY } from '../timeline.ts'
import { type Chain, chainsOf } from './catalog.ts'
import { ChainReader } from './chain.ts'
import type { ObjectMetadata } from './object.ts'
import { Replica } from './replica.ts'
import { openStorage } from './storage.ts'

export interface ReadVaultOptions {
  readonly where: string
  /** The file with the private keys. */
  readonly key: string
  /** The cluster's fsid; UUID_ZERO if the configuration does not specify one. */
  readonly fsid: string
  /** The number of the timeline to read; by default the newest. */
  readonly timeline?: string | undefined
}

interface ChainState {
  /** Contains only the newest osdmap; the history is in `osdmaps`. */
  readonly store: StoreView
  readonly osdmaps: OsdmapSource
  readonly mark: ObjectMetadata
}

interface VaultContents extends ChainState {
  /** The store of the newest timeline, if an older timeline was chosen. */
  readonly later: readonly StoreView[]
  /** Why the operator has to choose a timeline. */
  readonly timelineAmbiguity: string | undefined
}

const OBJECTS_PER_PROGRESS_LINE = 500

export const readVault = async (readOptions: ReadVaultOptions, say: PrintLine): Promise<VaultContents> => {
  const key = E.mapLeft((why: string) => `${readOptions.key}: ${why}`)(
    readLimited(readOptions.key, 'configuration'),
  )
  const identities = fileText(getOrThrow(key)).match(/AGE-SECRET-KEY-[\w-]+/g)
  if (identities === null)
    throw new Error(`${readOptions.key} has no private key: a line that begins with AGE-SECRET-KEY-`)
  const storage = await openStorage(readOptions.where, process.env)
  return storage
    .list('')
    .then((names) =>
      readChosenTimeline(
        new ChainReader(storage, identities),
        newestChainsOf(names, readOptions.fsid),
        readOptions,
        say,
      ),
    )
    .catch(rethrowWithPrefix(readOptions.where))
}

/** Returns the newest chain of each timeline, newest first. */
const newestChainsOf = (names: readonly string[], fsid: string): readonly Chain[] => {
  const chains = chainsOf(names).filter((chain) => fsid === UUID_ZERO || chain.fsid === fsid)
  const clusters = [...new Set(chains.map((chain) => chain.fsid))]
  if (clusters.length > 1)
    throw new Error(
      `the vault contains several clusters (${clusters.join(', ')}): set fsid in ceph.conf to choose one`,
    )
  if (chains.length === 0)
    throw new Error(`no vault found${fsid === UUID_ZERO ? '' : ` for cluster ${fsid}`}`)
  return chains.filter(({ timeline }, i) => timeline !== chains[i - 1]?.timeline)
}

const readChosenTimeline = async (
  reader: ChainReader,
  heads: readonly Chain[],
  { timeline }: ReadVaultOptions,
  say: PrintLine,
): Promise<VaultContents> => {
  const [newest, previous] = heads
  const chosen = timeline === undefined ? newest : heads.find((head) => String(head.timeline) === timeline)
  if (chosen === undefined || newest === undefined)
    throw new Error(
      `there is no timeline ${timeline ?? ''}; the timelines are ${heads.map((head) => head.timeline).join(', ')}`,
    )
  const state = await readChainState(reader, chosen, say)
  if (previous === undefined) return { ...state, later: [], timelineAmbiguity: undefined }
  // Damage to one timeline must not prevent another from being restored.
  const reportUnreadable =
    (head: Chain) =>
    (error: unknown): undefined => {
      say(`timeline ${head.timeline} cannot be read: ${messageOf(error)}`)
      return undefined
    }
  const ends: (ObjectMetadata | undefined)[] = []
  for (const head of heads) {
    const end = await reader.readLastMetadata(head).catch(reportUnreadable(head))
    ends.push(end)
    if (end !== undefined)
      say(`timeline ${head.timeline} ends at ${printTime(end.atMs)}, with commit ${end.version}`)
  }
  const newestState =
    chosen === newest ? undefined : await readChainState(reader, newest, say).catch(reportUnreadable(newest))
  const forkVersion = Math.min(
    Number(state.store.get(KV_PREFIX, FORK_KEY)?.toString() ?? Infinity),
    Number(newest.version),
  )
  const timelineAmbiguity =
    timeline === undefined && forkVersion < (ends[1]?.version ?? 0n)
      ? `the cluster was rolled back: timeline ${newest.timeline} lacks the last changes of timeline ${previous.timeline}. Choose one with --timeline NUMBER`
      : undefined
  return { ...state, later: newestState === undefined ? [] : [newestState.store], timelineAmbiguity }
}

const readChainState = async (reader: ChainReader, chain: Chain, say: PrintLine): Promise<ChainState> => {
  const replica = new Replica()
  const mark = await reader.read(chain, (ops, count) => {
    replica.applyOps(ops)
    if (count % OBJECTS_PER_PROGRESS_LINE === 0) say(`${count} of ${chain.objects.length} objects read`)
  })
  const osdmaps = osdmapSourceOf(replica.store, 'the vault')
  const history = buildOsdmapHistory([osdmaps], undefined, say)
  const { epoch } = history.newest
  if (epoch < osdmaps.last)
    say(`the osdmaps after ${epoch} cannot be rebuilt from the journal; the OSDs have these osdmaps`)
  if (!history.isWhole)
    say(`the vault lacks the osdmaps before ${history.first}; the OSDs have these osdmaps`)
  const ops = [
    ...epochRangeOps(replica.store, { ...history, first: epoch }),
    put('osdmap', `full_${epoch}`, osdmaps.full(epoch) ?? osdMapBytes(history.newest)),
    ...identityOps(getOrThrow(loadMonmap(replica.store)).fsid),
    putU64('monitor', 'joined', 1n),
    putU64(PAXOS_PREFIX, 'last_committed', mark.version),
  ]
  return { store: replica.store.apply(transactionOf(ops)), osdmaps: { ...osdmaps, checked: history }, mark }
}
