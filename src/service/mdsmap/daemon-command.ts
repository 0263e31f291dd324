/** Defines commands that change a daemon or its rank. The session's capabilities must allow changes to the daemon's file system. */
import { ERRNO } from '#ceph/errno.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { filesystemOfDaemon } from '#ceph/map/fs-map/fs-map-query.ts'
import type { MdsInfo } from '#ceph/map/fs-map/mds-info.ts'
import { type CommandSource, serviceCommand, type ServiceCommand } from '../command/command.ts'
import type { ArgsOf } from '../command/command-args.ts'
import { mayChangeFilesystem, visibleFsMap } from './fs-access.ts'
import type { FsCommandInput } from './fs-command.ts'
import { toUpdateResult, type Outcome, refuse } from './outcome.ts'

/** The input of a daemon command; `map` contains only what the session's capabilities allow it to see. */
export interface DaemonChange extends FsCommandInput {
  readonly map: FsMap
}

interface Source<S extends string> extends Omit<CommandSource<S>, 'service' | 'query' | 'update'> {
  readonly change: (change: DaemonChange, args: ArgsOf<S>) => Outcome
}

export const daemonCommand = <const S extends string>({ change, ...source }: Source<S>): ServiceCommand =>
  serviceCommand<S>({
    ...source,
    service: 'mdsmap',
    update: (context, pendings, request, { args }) => {
      const { session } = request
      const map = visibleFsMap(pendings.mdsmap.map, session)
      return toUpdateResult(pendings, request, change({ context, pendings, session, map }, args))
    },
  })

export const PERMISSION_DENIED = refuse(ERRNO.EPERM, 'Permission denied.')

export const mayChangeDaemon = ({ session, map }: DaemonChange, { gid }: MdsInfo): boolean =>
  mayChangeFilesystem(session, filesystemOfDaemon(map, gid)?.mdsMap.fsName ?? '')
