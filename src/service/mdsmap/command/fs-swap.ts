/**
 * `fs swap`: swaps the names of two file systems, and optionally their ids, so that clients of each switch to the other.
 *
 * Source: ceph src/mon/FSCommands.cc SwapFilesystemHandler.
 * Differs (refuses): for `fs swap`, a file system with only a standby-replay daemon is not offline. Ceph swaps it, and leaves that
 * daemon's role with the old id.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { withFilesystem } from '#ceph/map/fs-map/fs-map-change.ts'
import { findFilesystemByName } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDSMAP_FLAG } from '#ceph/map/fs-map/mds-map.ts'
import { hasFlag } from '#ceph/map/fs-map/mds-map-query.ts'
import { serviceCommand } from '#service/command/command.ts'
import type { ArgsOf } from '#service/command/command-args.ts'
import { mayChangeFilesystem, visibleFsMap } from '../fs-access.ts'
import { type FsCommandInput, withFsMap } from '../fs-command.ts'
import { propose, toUpdateResult, type Outcome, refuse, noChange } from '../outcome.ts'
import { withFsRenamed } from '../rename.ts'

const SIGNATURE =
  'fs swap name=fs1_name,type=CephString name=fs1_id,type=CephInt,range=0 name=fs2_name,type=CephString name=fs2_id,type=CephInt,range=0 name=swap_fscids,type=CephChoices,strings=yes|no,req=true name=yes_i_really_mean_it,type=CephBool,req=false'

type Args = ArgsOf<typeof SIGNATURE>
type Pair = readonly [Filesystem, Filesystem]

export const fsSwap = serviceCommand({
  service: 'mdsmap',
  since: RELEASE.reef,
  signature: SIGNATURE,
  help: 'swap ceph file system names',
  module: 'mds',
  perms: 'rw',
  update: (context, pendings, request, { args }) =>
    toUpdateResult(pendings, request, swapFilesystems({ context, pendings, session: request.session }, args)),
})

const swapFilesystems = (change: FsCommandInput, args: Args): Outcome => {
  const { context, pendings, session } = change
  // A capability that is limited to specific file systems is not enough.
  if (!mayChangeFilesystem(session, '')) return refuse(ERRNO.EPERM, "Permission denied: ''")
  if (args.yes_i_really_mean_it !== true)
    return refuse(
      ERRNO.EPERM,
      "This is a potentially disruptive operation, client's cephx credentials may need to be reauthorized to access" +
        ' the file systems and its pools. Add --yes-i-really-mean-it if you are sure you wish to continue.',
    )
  const { fs1_name: name1, fs2_name: name2 } = args
  const map = visibleFsMap(pendings.mdsmap.map, session)
  const [one, other] = [findFilesystemByName(map, name1), findFilesystemByName(map, name2)]
  if (one === undefined || other === undefined) return notFoundRefusal(name1, name2, one, other)

  const refusal = idRefusal([one, other], args) ?? stateRefusal([one, other])
  if (refusal !== undefined) return refusal
  const renamed = withFsRenamed(context, withFsRenamed(context, pendings, one, name2), other, name1)
  const swapsIds = args.swap_fscids === 'yes'
  const next = swapsIds
    ? withFsMap(renamed, withSwappedIds(renamed.mdsmap.map, one.fscid, other.fscid))
    : renamed
  return propose(
    next,
    `File system names ${swapsIds ? 'and FSCIDs ' : ''} have been swapped; cephx credentials may need an upgrade.`,
  )
}

const notFoundRefusal = (
  name1: string,
  name2: string,
  one: Filesystem | undefined,
  other: Filesystem | undefined,
): Outcome =>
  refuse(
    ERRNO.ENOENT,
    one === undefined && other === undefined
      ? `Neither file system '${name1}' nor file system '${name2}' exists on this Ceph cluster.`
      : `File system '${one === undefined ? name1 : name2}' doesn't exist on this Ceph cluster.`,
  )

const idRefusal = ([one, other]: Pair, { fs1_id: id1, fs2_id: id2 }: Args): Outcome | undefined => {
  const mismatches = [...(id1 === one.fscid ? [] : [one]), ...(id2 === other.fscid ? [] : [other])]
  const [first] = mismatches
  if (first === undefined) return undefined
  if (mismatches.length === 1)
    return refuse(ERRNO.EINVAL, `FSCID provided for '${first.mdsMap.fsName}' is incorrect.`)
  return id1 === other.fscid && id2 === one.fscid
    ? noChange(
        'FSCIDs provided in command arguments are swapped; perhaps `ceph fs swap` has been run before.',
      )
    : refuse(ERRNO.EINVAL, 'FSCIDs provided for both the CephFSs is incorrect.')
}

/** Returns a refusal if the state of either file system prevents the swap; its text lists the offending file systems. */
const stateRefusal = (pair: Pair): Outcome | undefined => {
  const names = (matches: (fs: Filesystem) => boolean): readonly string[] =>
    pair.filter(matches).map(({ mdsMap }) => `'${mdsMap.fsName}'`)
  const mirrored = names(({ mirrorInfo }) => mirrorInfo.mirrored)
  if (mirrored.length > 0)
    return refuse(
      ERRNO.EPERM,
      mirrored.length === 1
        ? `Mirroring is enabled on file system ${mirrored.join()}. Disable mirroring on the file system after` +
            " ensuring it's OK to do so, and then re-try swapping."
        : `Mirroring is enabled on file systems ${mirrored.join(' and ')}. Disable mirroring on both the file systems` +
            " after ensuring it's OK to do so, and then re-try swapping.",
    )
  const online = names(({ mdsMap }) => mdsMap.mdsInfo.size > 0)
  if (online.length > 0)
    return refuse(
      ERRNO.EPERM,
      `${online.length === 1 ? `CephFS ${online.join()} is` : `CephFSs ${online.join(' and ')} are`} not offline.` +
        ' Before swapping CephFS names, both CephFSs should be marked as failed. See `ceph fs fail`.',
    )
  const acceptingClients = names(({ mdsMap }) => !hasFlag(mdsMap, MDSMAP_FLAG.REFUSE_CLIENT_SESSION))
  return acceptingClients.length === 0
    ? undefined
    : refuse(
        ERRNO.EPERM,
        `${acceptingClients.length === 1 ? `CephFS ${acceptingClients.join()} doesn't` : `CephFSs ${acceptingClients.join(' and ')} do not`} refuse` +
          " clients. Before swapping CephFS names, flag 'refuse_client_session' must be set. See `ceph fs set`.",
      )
}

const withSwappedIds = (map: FsMap, id1: number, id2: number): FsMap => {
  const [one, other] = [map.filesystems.get(id1), map.filesystems.get(id2)]
  return one === undefined || other === undefined
    ? map
    : withFilesystem(withFilesystem(map, { ...one, fscid: id2 }), { ...other, fscid: id1 })
}
