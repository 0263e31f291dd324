/** A monitor's services on a copy of a cluster's maps. It has no quorum and no disk: a proposal is committed at once. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { BLANK_ADDR } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { Options } from '#ceph/config/options.ts'
import { optionsOfRelease } from '#ceph/config/release-defaults.ts'
import { ERRNO } from '#ceph/errno.ts'
import { type FsMap, INITIAL_FS_MAP } from '#ceph/map/fs-map/fs-map.ts'
import { EMPTY_MDS_MAP } from '#ceph/map/fs-map/mds-map.ts'
import { NO_MIRROR } from '#ceph/map/fs-map/mirror-info.ts'
import { EMPTY_MON_MAP } from '#ceph/map/mon-map/mon-map.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { NO_OBJECTS } from '#ceph/map/pg-map-digest/object-stat-sum.ts'
import { EMPTY_PG_MAP_DIGEST, type PgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { NO_POOL_STAT } from '#ceph/map/pg-map-digest/pool-stat.ts'
import { releaseInfoOf } from '#ceph/map/release.ts'
import { finishWorkOn } from '#ceph/store/long-range.ts'
import { erase, put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { findKnownCommand, type KnownCommand, withArguments } from '#monitor/client/command/registry.ts'
import { loneContext } from '#monitor/lone-context.ts'
import type { ServiceCommand } from '#service/command/command.ts'
import { parseCommand } from '#service/command/command-parse.ts'
import { completeReply } from '#service/command/long-reply.ts'
import { failed, replied } from '#service/command/reply.ts'
import type {
  Command,
  CommandReply,
  Context,
  Request,
  ServiceEffect,
  ServicePendings,
} from '#service/contract.ts'
import { SERVICE_ORDER } from '#service/contract.ts'
import { senderFieldsOf, MON_IDENTITY, type Session } from '#service/message/sender.ts'
import { encodePending } from '#service/osdmap/encode.ts'
import { createPending, withInc } from '#service/osdmap/pending.ts'
import { type CreatingPgs, NO_CREATING_PGS } from '#service/osdmap/pg/creating-pgs/creating-pgs.ts'
import { updatePoolQuotas } from '#service/osdmap/pool/pool-quota.ts'
import { updateFromPaxos } from '#service/osdmap/refresh.ts'
import type { OsdmapPending } from '#service/osdmap/state.ts'
import { advanceStretchState } from '#service/osdmap/stretch/advance-state.ts'
import { enterHealthyMode, enterRecoveryMode } from '#service/osdmap/stretch/transition.ts'
import { tick } from '#service/osdmap/tick.ts'
import { NOTHING_PREPARED, type OpenProposal, runStep } from '#service/proposal/working.ts'
import { INITIAL_SERVICES, SERVICES } from '#service/registry.ts'
import type { Setting, Snapshot } from './dumps.ts'

/** A command as clients send it: its prefix and its arguments. */
export type CommandJson = Readonly<Record<string, unknown>>

export const mapOf = (copy: Context): OsdMap => copy.services.osdmap.map

/** The Ceph release whose behaviour the copy follows: `min_mon_release`, or `require_osd_release` without a monmap; at least Pacific. */
const releaseOfSnapshot = ({ map, monmap }: Snapshot): number =>
  releaseInfoOf(Math.max(monmap?.minMonRelease ?? map.requireOsdRelease, RELEASE.pacific)).release

const allPoolsCreated = ({ epoch, pools }: OsdMap): CreatingPgs => ({
  ...NO_CREATING_PGS,
  lastScanEpoch: epoch,
  createdPools: new Set(pools.keys()),
})

// Builds a minimal fsmap: commands on the osdmap only check which pools a file system uses.
const buildFsMap = ({ fileSystems = [] }: Snapshot): FsMap => ({
  ...INITIAL_FS_MAP,
  filesystems: new Map(
    fileSystems.map(({ metadata_pool_id: metadata, data_pool_ids: data }, fscid) => {
      const mdsMap = { ...EMPTY_MDS_MAP, metadataPool: BigInt(metadata), dataPools: data.map(BigInt) }
      return [fscid, { fscid, mdsMap, mirrorInfo: NO_MIRROR }]
    }),
  ),
})

const buildDigest = ({ statistics }: Snapshot): PgMapDigest => ({
  ...EMPTY_PG_MAP_DIGEST,
  poolSums: new Map(
    [...(statistics?.pgs ?? [])].map(([pool, pgs]) => {
      let [objects, bytes] = [0, 0]
      for (const size of pgs.values()) {
        objects += size.objects
        bytes += size.bytes
      }
      const stats = {
        ...NO_OBJECTS,
        numObjects: BigInt(Math.round(objects)),
        numBytes: BigInt(Math.round(bytes)),
      }
      return [Number(pool), { ...NO_POOL_STAT, stats }]
    }),
  ),
})

const IDENTITY = { cluster: 'ceph', type: 'mon', id: 'whatif', host: '', pid: 0, home: '' } as const

export const optionsOfCopy = (settings: readonly Setting[], release: number): Context['options'] =>
  optionsOfRelease(Options.of(IDENTITY).withAll('override', settings).options, release)

/** Builds the service context of a single monitor that is leader and has committed `snapshot`. `settings` override its options. */
export const createClusterCopy = (snapshot: Snapshot, settings: readonly Setting[], now: number): Context => {
  const { map, monmap = EMPTY_MON_MAP } = snapshot
  const release = releaseOfSnapshot(snapshot)
  const { connectionFeatures: conFeatures, monFeatures } = releaseInfoOf(release)
  const versions = { firstCommitted: BigInt(map.epoch), lastCommitted: BigInt(map.epoch) }
  const { osdmap, mdsmap, mgrstat } = INITIAL_SERVICES
  const ranks = [...monmap.ranks.keys()]
  const options = optionsOfCopy([...(snapshot.settings ?? []), ...settings], release)
  return {
    ...loneContext(IDENTITY.id, Options.of(IDENTITY), now),
    options,
    store: StoreView.empty.apply(transactionOf([put('osdmap', `full_${map.epoch}`, osdMapBytes(map))])),
    fsid: map.fsid,
    quorum: {
      ranks,
      epoch: 0,
      leader: 0,
      sinceMs: 0,
      metadata: new Map(),
      conFeatures,
      monFeatures,
      minRelease: release,
    },
    services: {
      ...INITIAL_SERVICES,
      osdmap: { ...osdmap, ...versions, map, creatingPgs: allPoolsCreated(map) },
      monmap: { ...INITIAL_SERVICES.monmap, map: monmap },
      mdsmap: { ...mdsmap, map: buildFsMap(snapshot) },
      mgrstat: { ...mgrstat, digest: buildDigest(snapshot) },
    },
    monmap: { ...monmap, minMonRelease: release },
    release,
  }
}

/** Besides the first, only this many full maps are kept: those of a long runbook would fill the memory. */
const FULL_MAPS_MAX = 64

/** Commits `pending` as the next epoch. New PGs count as created at once. */
const commitEpoch = (copy: Context, pending: OsdmapPending): Context => {
  const ops = finishWorkOn(copy.store, encodePending(copy, pending))
  const { firstCommitted } = copy.services.osdmap
  const expired = pending.inc.epoch - FULL_MAPS_MAX
  const store = copy.store.apply(
    transactionOf(expired > firstCommitted ? [...ops, erase('osdmap', `full_${expired}`)] : ops),
  )
  const state = updateFromPaxos({ store }, copy.services.osdmap)
  const osdmap = { ...state, firstCommitted, creatingPgs: allPoolsCreated(state.map) }
  return { ...copy, store, services: { ...copy.services, osdmap } }
}

/** Commits `change` as a new osdmap epoch, without a command. For changes that OSDs or the manager would request in a real cluster. */
export const commitIncremental = (copy: Context, change: Partial<Incremental>): Context =>
  commitEpoch(copy, withInc(createPending(copy), change))

const createPendings = (copy: Context): ServicePendings => ({
  mdsmap: SERVICES.mdsmap.createPending(copy),
  monmap: SERVICES.monmap.createPending(copy),
  osdmap: SERVICES.osdmap.createPending(copy),
  logm: SERVICES.logm.createPending(copy),
  auth: SERVICES.auth.createPending(copy),
  mgr: SERVICES.mgr.createPending(copy),
  mgrstat: SERVICES.mgrstat.createPending(copy),
  health: SERVICES.health.createPending(copy),
  config: SERVICES.config.createPending(copy),
  kv: SERVICES.kv.createPending(copy),
  nvmeofgw: SERVICES.nvmeofgw.createPending(copy),
})

const withQuorum = (copy: Context, running: readonly string[]): Context => ({
  ...copy,
  quorum: { ...copy.quorum, ranks: running.map((name) => copy.monmap.ranks.indexOf(name)) },
})

/** The copy after a lost site has returned, and all PGs have recovered: they need both sites again. */
export const withSitesRestored = (copy: Context, running: readonly string[]): Context =>
  [enterRecoveryMode, enterHealthyMode].reduce((next, enter) => {
    const pending = enter(withQuorum(next, running), createPendings(next))?.osdmap
    return pending === undefined ? next : commitEpoch(next, pending)
  }, copy)

/** The copy after the leader's immediate reactions: it enforces quotas, and gives up a lost site. `running` names the monitors in quorum. */
export const withTick = (copy: Context, running: readonly string[]): Context => {
  const { pools, stretchMode } = mapOf(copy)
  let next = copy
  if (
    [...pools.values()].some(
      (pool) => pool.quotaMaxBytes + pool.quotaMaxObjects > 0n || (pool.flags & POOL_FLAG.FULL_QUOTA) !== 0n,
    )
  ) {
    const { pending, texts } = updatePoolQuotas(copy, createPending(copy))
    if (texts.length > 0) next = commitEpoch(copy, pending)
  }
  if (!stretchMode.enabled || stretchMode.degraded !== 0) return next
  const leader = withQuorum(next, running)
  const pending = advanceStretchState(leader, createPendings(leader))?.pendings?.osdmap
  return pending === undefined ? next : commitEpoch(next, pending)
}

const YEAR_MS = 365 * 86_400_000

/** The copy after the leader has marked out the OSDs that stay down, as far as its flags and options allow. */
export const withDownOsdsOut = (copy: Context): Context => {
  const pending = tick({ ...copy, steadyMs: copy.steadyMs + YEAR_MS }, createPendings(copy)).pendings?.osdmap
  return pending === undefined || pending.inc.newWeight.size === 0 ? copy : commitEpoch(copy, pending)
}

const SESSION: Session = {
  id: 0,
  ...senderFieldsOf(
    { type: ENTITY_TYPE.client, num: 0n },
    { ...MON_IDENTITY, entityName: { type: ENTITY_TYPE.client, id: 'admin' } },
  ),
  addrs: [BLANK_ADDR],
  socketAddr: BLANK_ADDR,
  features: releaseInfoOf(RELEASE.tentacle).connectionFeatures,
  isRouted: false,
}

interface ResolvedCommand {
  readonly definition: ServiceCommand
  readonly command: Command
  readonly request: Request
}

/** The commands on the osdmap, and the one command on the monmap that changes all pools. */
export const isRehearsable = ({ service, signature }: Pick<KnownCommand, 'service' | 'signature'>): boolean =>
  service === 'osdmap' || signature.startsWith('mon disable_stretch_mode ')

const resolveCommand = (
  copy: Context,
  json: CommandJson,
  data: Buffer,
): E.Either<CommandReply, ResolvedCommand> => {
  const cmd = [JSON.stringify(json)]
  return E.flatMap(parseCommand(cmd, data), (parsed) => {
    const definition = findKnownCommand(parsed, copy.release)
    if (definition?.service === undefined || !isRehearsable(definition))
      return E.left(failed(ERRNO.EINVAL, 'command not known'))
    return E.map((command: Command): ResolvedCommand => {
      const message = { _tag: 'MMonCommand', version: 0n, fsid: copy.fsid, cmd, data } as const
      return { definition, command, request: { session: SESSION, message, tid: 0n, command } }
    })(withArguments(definition, parsed))
  })
}

/** The copy of the cluster, and its uncommitted changes. */
interface CopyWithPendings {
  readonly copy: Context
  readonly open: OpenProposal | undefined
}

// Commits the pending osdmap. Changes to other services, such as the removal of cephx keys by `osd purge`, are dropped.
const commitPendings = ({ copy, open }: CopyWithPendings): CopyWithPendings => ({
  copy: open === undefined ? copy : commitEpoch(copy, open.pendings.osdmap),
  open: undefined,
})

const findCommandReply = (effects: readonly ServiceEffect[]): CommandReply =>
  expectDefined(
    effects.flatMap((effect) => (effect._tag === 'CommandReply' ? [effect.reply] : []))[0],
    'the reply to a command',
  )

/**
 * The limit on retries after a commit. `osd pool create` may first commit an erasure code profile and a CRUSH rule. A command that needs
 * more retries than this is waiting for a daemon.
 */
const RETRIES_MAX = 8

const dispatch = (
  leader: CopyWithPendings,
  resolved: ResolvedCommand,
  retries = 0,
): readonly [CopyWithPendings, CommandReply] => {
  const { copy } = leader
  const { definition, request, command } = resolved
  const before = leader.open ?? {
    pendings: createPendings(copy),
    dirty: new Set(),
    working: NOTHING_PREPARED,
  }
  const step = runStep(copy, before, { service: 'osdmap', author: 'client' }, (context, pendings) => {
    const output = definition.query?.(context, request, command)
    if (output !== undefined) return replied(request, finishWorkOn(context.store, completeReply(output)))
    return expectDefined(definition.update, `an update of ${command.prefix}`)(
      context,
      pendings,
      request,
      command,
    )
  })
  if (typeof step !== 'object') return dispatch(commitPendings(leader), resolved, retries)
  const { result, working } = step
  const dirty = new Set([
    ...before.dirty,
    ...SERVICE_ORDER.filter((name) => result.pendings?.[name] !== undefined),
  ])
  const next = { copy, open: { pendings: { ...before.pendings, ...result.pendings }, dirty, working } }
  switch (result._tag) {
    case 'Replied':
      return [leader, findCommandReply(result.effects)]
    case 'Prepared':
      return [next, findCommandReply([...result.effects, ...result.afterCommit])]
    case 'NeedsJob': {
      const loaded = { value: finishWorkOn(copy.store, result.work) }
      return dispatch(leader, { ...resolved, request: { ...request, loaded } }, retries)
    }
    case 'RetryAfterCommit':
      return retries < RETRIES_MAX
        ? dispatch(commitPendings(next), resolved, retries + 1)
        : [leader, failed(ERRNO.EAGAIN, `${command.prefix} still waits after ${RETRIES_MAX} epochs`)]
  }
}

export interface StepResult {
  readonly copy: Context
  readonly reply: CommandReply
}

/** Runs `commands` up to the first that is refused, and returns their replies. They share an epoch where the services allow it. */
export const withCommands = (
  copy: Context,
  commands: readonly CommandJson[],
  input: Buffer = Buffer.alloc(0),
): StepResult & { readonly replies: readonly CommandReply[] } => {
  const replies: CommandReply[] = []
  let leader: CopyWithPendings = { copy, open: undefined }
  let reply: CommandReply = { code: 0, text: '', data: Buffer.alloc(0) }
  for (const json of commands) {
    const resolved = resolveCommand(leader.copy, json, input)
    ;[leader, reply] = E.isLeft(resolved) ? [leader, resolved.left] : dispatch(leader, resolved.right)
    replies.push(reply)
    if (reply.code < 0) break
  }
  return { copy: commitPendings(leader).copy, reply, replies }
}
