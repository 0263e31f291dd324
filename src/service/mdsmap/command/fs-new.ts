/**
 * `fs new NAME METADATA DATA`: creates a file system on two pools, and assigns its ranks to standby daemons if there are any.
 *
 * Limits: FILESYSTEMS_MAX file systems.
 * Differs (refuses): `fs new` refuses to create more than 256 file systems, and an `--fscid` outside the range 1 to 2^30.
 * Source: ceph src/mon/FSCommands.cc FsNewHandler; src/mds/FSMap.cc FSMap::create_filesystem.
 * Differs (safe): `fs new … set` accepts every variable of `fs set`. For allow_standby_replay, balance_automate and
 * refuse_standby_for_another_fs, Ceph 20.2.4 looks up the file system before it exists, which throws an exception in its monitor.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { byNumber, sortedEntries } from '#base/ordered.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { assignRank, withFilesystem } from '#ceph/map/fs-map/fs-map-change.ts'
import { findFilesystemByName, replacementFor } from '#ceph/map/fs-map/fs-map-query.ts'
import { EMPTY_MDS_MAP, MDSMAP_FLAG } from '#ceph/map/fs-map/mds-map.ts'
import { NO_MIRROR } from '#ceph/map/fs-map/mirror-info.ts'
import { poolIdOfName } from '#ceph/map/osd-map/osd-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import type { ArgsOf } from '#service/command/command-args.ts'
import type { ServicePendings, Context } from '#service/contract.ts'
import { type FsCommandInput, withFsMap } from '../fs-command.ts'
import { fsNameRefusal } from '../fs-name.ts'
import { setVariable } from '../fs-variable.ts'
import { propose, toUpdateResult, type Outcome, refuse, noChange } from '../outcome.ts'
import { checkPool, withMetadataOptions, withPoolTagged } from '../pool-use.ts'

export const FILESYSTEMS_MAX = 256

const SIGNATURE =
  'fs new name=fs_name,type=CephString,goodchars=[A-Za-z0-9-_.] name=metadata,type=CephString name=data,type=CephString name=force,type=CephBool,req=false name=allow_dangerous_metadata_overlay,type=CephBool,req=false name=fscid,type=CephInt,range=0,req=false name=recover,type=CephBool,req=false name=yes_i_really_really_mean_it,type=CephBool,req=false,since=20 name=set,type=CephString,n=N,req=false,since=20'
type Args = ArgsOf<typeof SIGNATURE>

interface NewFilesystem {
  readonly name: string
  readonly metadata: bigint
  readonly data: bigint
  /** The requested id, used when a file system is recreated. */
  readonly fscid: number | undefined
  readonly recover: boolean
}

export const fsNew = serviceCommand({
  service: 'mdsmap',
  signature: SIGNATURE,
  help: 'make new filesystem using named pools <metadata> and <data>',
  module: 'fs',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const pools = resolvePools(context, args)
    if (E.isLeft(pools)) return toUpdateResult(pendings, request, pools.left)
    const { fs_name: name, fscid, recover = false } = args
    const requested: NewFilesystem = { name, ...pools.right, fscid, recover }
    const refusal = refusalOf(context, pendings.mdsmap.map, args, requested) ?? pairsProblem(args.set)
    if (refusal !== undefined) return toUpdateResult(pendings, request, refusal)
    const change = { context, pendings, session: request.session }
    const created = createFilesystem(context, pendings, requested, args)
    const outcome = withVariables(change, created, args)
    return toUpdateResult(pendings, request, recover ? outcome : withRanksAssigned(outcome, name))
  },
})

const resolvePools = (
  context: Context,
  { metadata: metadataName, data: dataName }: Args,
): E.Either<Outcome, { readonly metadata: bigint; readonly data: bigint }> => {
  const { map } = context.services.osdmap
  const metadata = poolIdOfName(map, metadataName)
  if (metadata === undefined) return E.left(refuse(ERRNO.ENOENT, `pool '${metadataName}' does not exist`))
  const data = poolIdOfName(map, dataName)
  if (data === undefined) return E.left(refuse(ERRNO.ENOENT, `pool '${dataName}' does not exist`))
  if (data !== 0n) return E.right({ metadata, data })
  const text =
    `pool '${dataName}' has id 0, which CephFS does not allow.` +
    ' Use another pool or recreate it to get a non-zero pool id.'
  return E.left(refuse(ERRNO.EINVAL, text))
}

// Validates the request; returns an outcome if no file system is to be created. Repeating an identical `fs new` is not an error.
const refusalOf = (
  context: Context,
  map: FsMap,
  args: Args,
  requested: NewFilesystem,
): Outcome | undefined => {
  const { name, metadata, data } = requested
  const { force = false } = args
  const badName = fsNameRefusal(name)
  if (badName !== undefined) return badName
  const existing = findFilesystemByName(map, name)
  if (existing !== undefined)
    return existing.mdsMap.dataPools[0] === data && existing.mdsMap.metadataPool === metadata
      ? noChange(`filesystem '${name}' already exists`)
      : refuse(ERRNO.EINVAL, `filesystem already exists with name '${name}'`)
  const objectCount = context.services.mgrstat.digest.poolSums.get(Number(metadata))?.stats.numObjects ?? 0n
  if (!force && objectCount > 0n)
    return refuse(
      ERRNO.EINVAL,
      `pool '${args.metadata}' already contains some objects. Use an empty pool instead.`,
    )
  return (
    countRefusal(map) ?? overlayRefusal(context, map, args, requested) ?? idRefusal(map, requested, force)
  )
}

/** Checks the trailing arguments of `fs new`, which are `set` and variable-value pairs: `set max_mds 2`. */
const pairsProblem = (setArgs: readonly string[]): Outcome | undefined => {
  if (setArgs.length === 0) return undefined
  if (setArgs[0] !== 'set') return refuse(ERRNO.EINVAL, 'invalid command')
  return setArgs.length % 2 === 0 || setArgs.length < 2
    ? refuse(ERRNO.EINVAL, `incomplete list of key-val pairs provided ${setArgs.length - 1}`)
    : undefined
}

/** Applies the `set` arguments to the new file system, each as `fs set` would. */
const withVariables = (change: FsCommandInput, created: Outcome, args: Args): Outcome => {
  const { fs_name: fsName, set: setArgs, yes_i_really_really_mean_it: isSure = false } = args
  let result = created
  for (let at = 1; at < setArgs.length && result.pendings !== undefined; at += 2) {
    const [name = '', value = ''] = setArgs.slice(at, at + 2)
    const { pendings, reply, log = [] } = result
    const fs = findFilesystemByName(pendings.mdsmap.map, fsName)
    if (fs === undefined) return result
    const next = setVariable({ ...change, pendings, fs, name, value, isSure, isConfirmed: true })
    if (next.reply.code < 0) return next
    result = propose(next.pendings ?? pendings, `${reply.text}; ${next.reply.text}`, log)
  }
  return result
}

const countRefusal = ({ filesystems, enableMultiple }: FsMap): Outcome | undefined => {
  if (filesystems.size > 0 && !enableMultiple)
    return refuse(
      ERRNO.EINVAL,
      'Creation of multiple filesystems is disabled.  To enable this experimental feature,' +
        " use 'ceph fs flag set enable_multiple true'",
    )
  return filesystems.size >= FILESYSTEMS_MAX
    ? refuse(ERRNO.EINVAL, `a cluster has at most ${FILESYSTEMS_MAX} file systems; remove one first`)
    : undefined
}

const overlayRefusal = (
  { release }: Context,
  { filesystems }: FsMap,
  { allow_dangerous_metadata_overlay: isAllowed = false }: Args,
  { name, metadata, data }: NewFilesystem,
): Outcome | undefined =>
  !isAllowed &&
  [...filesystems.values()].some(
    ({ mdsMap }) => mdsMap.dataPools.includes(data) || mdsMap.metadataPool === metadata,
  )
    ? refuse(
        release < SINCE.exclusiveFsPools ? ERRNO.EEXIST : ERRNO.EINVAL,
        `Filesystem '${name}' is already using one of the specified RADOS pools.` +
          ' This should ONLY be done in emergencies and after careful reading of the documentation.' +
          ' Pass --allow-dangerous-metadata-overlay to permit this.',
      )
    : undefined

export const FSCID_MAX = 2 ** 30

const idRefusal = ({ filesystems }: FsMap, { fscid }: NewFilesystem, force: boolean): Outcome | undefined => {
  if (fscid === undefined) return undefined
  if (!force) return refuse(ERRNO.EINVAL, 'Pass --force to create a file system with a specific ID')
  if (fscid < 1 || fscid > FSCID_MAX)
    return refuse(ERRNO.EINVAL, `file system ID ${fscid} is not between 1 and ${FSCID_MAX}`)
  return filesystems.has(fscid)
    ? refuse(ERRNO.EINVAL, `filesystem already exists with id '${fscid}'`)
    : undefined
}

const createFilesystem = (
  context: Context,
  pendings: ServicePendings,
  requested: NewFilesystem,
  { force, allow_dangerous_metadata_overlay: overlay }: Args,
): Outcome => {
  const { name, metadata, data } = requested
  const permission = { force: force === true, overlay: overlay === true }
  const dataCheck = checkPool(context, data, 'default data', permission)
  if ('refusal' in dataCheck) return dataCheck.refusal
  const metadataCheck = checkPool(context, metadata, 'metadata', permission)
  const { advice } = dataCheck
  if ('refusal' in metadataCheck) {
    const { reply } = metadataCheck.refusal
    return { reply: { ...reply, text: advice + reply.text } }
  }
  const tagged = withPoolTagged(
    context,
    withPoolTagged(context, pendings, data, 'data', name),
    metadata,
    'metadata',
    name,
  )
  const created = withNewFilesystem(context, pendings.mdsmap.map, requested)
  const text = `${advice}new fs with metadata pool ${metadata} and data pool ${data}`
  return propose(withFsMap(withMetadataOptions(context, tagged, metadata), created), text)
}

const withRanksAssigned = (outcome: Outcome, name: string, rank = 0): Outcome => {
  const { pendings, reply, log = [] } = outcome
  if (pendings === undefined) return outcome
  const { map } = pendings.mdsmap
  const fs = expectDefined(findFilesystemByName(map, name), 'the new file system')
  const standby = rank < fs.mdsMap.maxMds ? replacementFor(map, fs, rank) : undefined
  if (standby === undefined) return outcome
  const line = `daemon mds.${standby.name} assigned to filesystem ${name} as rank ${rank}`
  const next = withFsMap(pendings, assignRank(map, standby.gid, fs.fscid, rank))
  return withRanksAssigned(propose(next, reply.text, [...log, line]), name, rank + 1)
}

export const withNewFilesystem = (
  { now }: Pick<Context, 'now'>,
  map: FsMap,
  { name, metadata, data, fscid = Number(map.nextFilesystemId), recover }: NewFilesystem,
): FsMap => {
  const fs: Filesystem = {
    fscid,
    mdsMap: {
      ...EMPTY_MDS_MAP,
      enabled: true,
      fsName: name,
      dataPools: [data],
      metadataPool: metadata,
      created: utimeOfMs(now),
      modified: utimeOfMs(now),
      compat: map.defaultCompat,
      // With `--recover`, rank 0 exists already and is marked failed until the file system is made joinable.
      ...(recover
        ? { in: new Set([0]), failed: new Set([0]), flags: EMPTY_MDS_MAP.flags | MDSMAP_FLAG.NOT_JOINABLE }
        : {}),
    },
    mirrorInfo: NO_MIRROR,
  }
  return {
    ...map,
    filesystems: new Map(sortedEntries(withFilesystem(map, fs).filesystems, byNumber)),
    nextFilesystemId: BigInt(Math.max(fscid, Number(map.nextFilesystemId)) + 1),
    // The first file system is the default for clients that do not specify one.
    legacyClientFscid: map.filesystems.size === 0 ? fscid : map.legacyClientFscid,
  }
}
