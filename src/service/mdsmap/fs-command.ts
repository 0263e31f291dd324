/**
 * Defines commands that change one file system. The session's capabilities must allow it to see and to change that file system.
 *
 * Differs (output): `fs` and `mds` commands treat a file system that the client's capabilities hide as nonexistent. Ceph replies with
 * EPERM, EINVAL or another message, shows the file system in `mds stat` and `mds last-seen`, and can abort when the client specifies an
 * MDS. When such a client specifies a standby daemon, this monitor replies with EPERM, and Ceph treats the daemon as nonexistent.
 * Source: ceph src/mon/FSCommands.cc FileSystemCommandHandler::is_op_allowed.
 */
import { ERRNO } from '#ceph/errno.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { withMdsMap } from '#ceph/map/fs-map/fs-map-change.ts'
import { findFilesystemByName } from '#ceph/map/fs-map/fs-map-query.ts'
import type { MdsMap } from '#ceph/map/fs-map/mds-map.ts'
import type { CommandSource, ServiceCommand } from '../command/command.ts'
import type { ArgsOf } from '../command/command-args.ts'
import type { Command, ServicePendings, Session, Context } from '../contract.ts'
import { mayChangeFilesystem, visibleFsMap } from './fs-access.ts'
import { toUpdateResult, type Outcome, refuse } from './outcome.ts'

export interface FsCommandInput {
  readonly context: Context
  readonly pendings: ServicePendings
  readonly session: Session
}

type SignatureWithFsName = `${string} name=fs_name,type=CephString${string}`

interface Source<S extends string> extends Omit<CommandSource<S>, 'service' | 'query' | 'update'> {
  readonly change: (change: FsCommandInput, fs: Filesystem, args: ArgsOf<S>) => Outcome
  /** The outcome when the file system does not exist; a file system that is hidden from the client always gives ENOENT. */
  readonly missing?: (name: string) => Outcome
}

export const filesystemCommand = <const S extends SignatureWithFsName>({
  change,
  missing = notFoundError,
  ...source
}: Source<S>): ServiceCommand => ({
  flags: 0n,
  ...source,
  service: 'mdsmap',
  update: (
    context,
    pendings,
    request,
    { args }: Command<ArgsOf<S> & ArgsOf<'name=fs_name,type=CephString'>>,
  ) => {
    const { fs_name: name } = args
    const { map } = pendings.mdsmap
    const { session } = request
    const fs = findFilesystemByName(visibleFsMap(map, session), name)
    const outcome =
      fs === undefined
        ? (findFilesystemByName(map, name) === undefined ? missing : notFoundError)(name)
        : mayChangeFilesystem(session, name)
          ? change({ context, pendings, session }, fs, args)
          : refuse(ERRNO.EPERM, `Permission denied: '${name}'`)
    return toUpdateResult(pendings, request, outcome)
  },
})

const notFoundError = (name: string): Outcome => refuse(ERRNO.ENOENT, `Filesystem not found: '${name}'`)

export const withFsMap = (pendings: ServicePendings, map: FsMap): ServicePendings => ({
  ...pendings,
  mdsmap: { ...pendings.mdsmap, map },
})

/** Returns `pendings` with fields of one file system's MDSMap replaced. */
export const withMdsFields = (
  pendings: ServicePendings,
  { fscid }: Filesystem,
  fields: Partial<MdsMap>,
): ServicePendings => withFsMap(pendings, withMdsMap(pendings.mdsmap.map, fscid, fields))
