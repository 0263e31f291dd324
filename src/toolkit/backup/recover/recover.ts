/**
 * Lets a stopped monitor continue without the lost majority. The store is copied first, and then the change takes effect in one
 * transaction. Other surviving monitors stay in the monmap, and sync their stores from this monitor.
 */
import * as E from 'fp-ts/lib/Either.js'
import { dirname, join } from 'node:path'
import { monKeyOf } from '#ceph/auth/key-server.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { MonInfo, MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { type MMonProbe, PROBE_OP } from '#ceph/message/mon-probe.ts'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { type Op, putU64, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { loadPaxos, PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { acceptedTransaction } from '#consensus/paxos/value.ts'
import { preservedPath, fsyncPath, syncTree } from '#daemon/backup/files.ts'
import { readMonKeyring } from '#daemon/conf/mon-keyring.ts'
import { STORE } from '#daemon/store/new-store.ts'
import { openCheckedKv } from '#daemon/store/open-checked-kv.ts'
import { keepingOwner } from '#daemon/store/owner.ts'
import { now } from '#io/os/clock.ts'
import type { Kv } from '#io/rocksdb/kv.ts'
import { compareHistories, readHistory } from '#monitor/quorum/admission/history.ts'
import { readAbstention } from '#monitor/quorum/admission/marker.ts'
import { readQuorumLoss } from '#monitor/quorum/lost-majority.ts'
import { newProbe } from '#monitor/quorum/probe/probe.ts'
import { authOptions } from '#service/auth/auth-options.ts'
import { monitorCaller, type Caller, PeerLink } from '#toolkit/client/peer-link.ts'
import { isListening } from '../alive.ts'
import { readVerifiedContents } from '../contents.ts'
import { adviceFor } from '../deployment.ts'
import { getOrThrow, type PrintLine } from '../errors.ts'
import {
  checkCluster,
  examineCluster,
  type CommonOptions,
  type CommandContext,
  createCommandContext,
} from '../preflight.ts'
import { renewStore } from '../renew.ts'
import { inScope } from '../scope.ts'
import { refuseStretchForCephMon, stretchRows } from '../stretch.ts'
import { DRY_RUN_TEXT, printRows } from '../text.ts'
import { type Consent, factRows, type PeerStatus, recoveryRefusal, survivorsOf } from './verdict.ts'

const REPLY_MS_MAX = 5000

export type RecoverOptions = CommonOptions & Consent

/** Runs `monclave recover`, and returns the final message for the user. */
export const recover = (request: RecoverOptions, say: PrintLine): Promise<string> =>
  inScope(async (scope) => {
    const context = createCommandContext(request, scope, say)
    const directory = context.options.string('mon_data')
    return keepingOwner(directory, say, async () => {
      const kv = getOrThrow(await openCheckedKv(join(directory, STORE), say)(), (error) =>
        error._tag === 'StoreLocked'
          ? `mon.${request.id} runs: stop it first${adviceFor(request.id).howToStop}`
          : describeStoreError(error),
      )
      try {
        return await recoverStore(kv, context, request)
      } finally {
        await kv.close()
      }
    })
  })

/**
 * Returns the operations that commit the monitor's accepted but uncommitted Paxos value, if any. The leader may already have acknowledged
 * that value to a client. Source: `Recover` in spec/MonRecover.tla.
 */
export const acceptedOps = (store: StoreView): readonly Op[] => {
  const { accepted, lastCommitted } = loadPaxos(store).stored
  return accepted === undefined
    ? []
    : [...acceptedTransaction(accepted.value).ops, putU64(PAXOS_PREFIX, 'last_committed', lastCommitted + 1n)]
}

const recoverStore = async (kv: Kv, context: CommandContext, request: RecoverOptions): Promise<string> => {
  const { options, say } = context
  const { id: name } = request
  const diskStore = StoreView.over(kv.disk)
  const uncommittedOps = acceptedOps(diskStore)
  const store = diskStore.apply(transactionOf(uncommittedOps))
  const origin = { name: `mon.${name}`, store, contents: readVerifiedContents(store, `mon.${name}`) }
  const { monmap, keys, osdmap } = origin.contents
  const keyring = getOrThrow(readMonKeyring(options))
  const thisMon = monmap.mons.get(name)
  if (thisMon === undefined)
    throw new Error(`mon.${name} was removed from the cluster, which has ${monmap.ranks.join(', ')}`)
  const unknownMonitors = await checkCluster(context, origin)
  const auth = authOptions(options, monmap.ciphers)
  const caller = monitorCaller(
    keyring.size === 0 ? undefined : monKeyOf({ data: keys, keyring }, auth),
    thisMon.publicAddrs,
    auth.monClusterModes,
  )
  const [findings, ...others] = await Promise.all([
    examineCluster(context, origin),
    ...[...monmap.mons.values()]
      .filter((mon) => mon !== thisMon)
      .map((mon) => probePeer(mon, caller, name, monmap, store)),
  ])
  const version = store.u64(PAXOS_PREFIX, 'last_committed')
  const facts = {
    name,
    version,
    abstention: readAbstention(store)?.reason,
    osdmapEpoch: osdmap.epoch,
    left: readQuorumLoss(diskStore),
    others,
    osdsEpoch: findings.osdsEpoch,
  }
  say(printRows([...factRows(facts), ...findings.rows]))
  const refusal = recoveryRefusal(facts, request)
  if (refusal !== undefined) throw new Error(refusal)
  const survivorNames = survivorsOf(facts)
  if (findings.isForCephMon) refuseStretchForCephMon(monmap, survivorNames)
  const stretch = stretchRows(monmap, findings.history.newest, survivorNames)
  if (stretch.length > 0) say(printRows(stretch))
  const checkpointPath = preservedPath(join(options.string('mon_data'), STORE))
  say(
    `The monmap will have only mon.${survivorNames.join(', mon.')}. Never start the removed monitors again with their old data directories.\nThe current store is kept as ${checkpointPath}.`,
  )
  if (!request.yes) return DRY_RUN_TEXT
  getOrThrow(await kv.checkpoint(checkpointPath)(), describeStoreError)
  await syncTree(checkpointPath)
  await fsyncPath(dirname(checkpointPath))
  // If the OSDs' history replaces the store's osdmaps, the osdmap in the accepted value must not overwrite an epoch of that history.
  const leadingOps = uncommittedOps.filter(
    ({ prefix }) => prefix !== 'osdmap' || findings.history.lastKeptEpoch !== undefined,
  )
  await renewStore(
    kv,
    store,
    {
      ...findings,
      names: survivorNames,
      lostOutsideMonmap: unknownMonitors,
      otherStores: [],
      isOfVault: false,
      nowMs: now(),
      options,
    },
    leadingOps,
    say,
  )
  return `mon.${name} is recovered: start it, then add monitors with empty directories, as described in ${adviceFor(name).page}`
}

const statusOfReply = (
  name: string,
  { quorum, storeInfo, paxosLastVersion }: MMonProbe,
  store: StoreView,
): PeerStatus => {
  if (quorum.size > 0) return { name, is: 'in a quorum' }
  const own = { version: store.u64(PAXOS_PREFIX, 'last_committed'), history: readHistory(store) }
  if (storeInfo !== undefined && compareHistories(own, storeInfo) === 'different')
    return { name, is: 'of another history' }
  const abstention = storeInfo?.abstention === '' ? undefined : storeInfo?.abstention
  return { name, is: 'alive', version: paxosLastVersion, abstention }
}

const probePeer = async (
  { name, publicAddrs: addrs }: MonInfo,
  caller: Caller,
  ownName: string,
  monmap: MonMap,
  store: StoreView,
): Promise<PeerStatus> => {
  const link = new PeerLink(caller, { type: ENTITY_TYPE.mon, addrs })
  const probe = encodeMessage(newProbe(monmap.fsid, ownName, monmap.minMonRelease), { tid: 0n })
  const reply = await link.ask(probe, REPLY_MS_MAX, (m) =>
    m._tag === 'MMonProbe' && m.op === PROBE_OP.REPLY ? m : undefined,
  )
  await link.close()
  if (E.isRight(reply)) return statusOfReply(name, reply.right, store)
  return {
    name,
    is: (await isListening(addrs)) ? 'listening' : reply.left === 'refused' ? 'not running' : 'silent',
  }
}
