/** What the `nvme-gw` commands have in common. Source: ceph src/mon/NVMeofGwMon.cc preprocess_command, prepare_command. */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { GroupName } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { failed, replyEffect } from '../command/reply.ts'
import type { Command, CommandReply, Context, Request, ServicePendings, UpdateResult } from '../contract.ts'
import { GroupDraft, resultOf } from './draft.ts'
import { UNREADABLE } from './support.ts'

export const GROUP = 'name=pool,type=CephString name=group,type=CephString'
export const GATEWAY = `name=id,type=CephString ${GROUP}`

export const checkReadable = ({ services }: Context): CommandReply | undefined =>
  services.nvmeofgw.isUnreadable && failed(ERRNO.EOPNOTSUPP, UNREADABLE)

export const READ = { service: 'nvmeofgw', since: RELEASE.tentacle, module: 'mon', perms: 'r' } as const
export const WRITE = { ...READ, module: 'mgr', perms: 'rw', query: checkReadable } as const

export const INVALID = failed(ERRNO.EINVAL, '(22) Invalid argument')
export const UNSUPPORTED = failed(ERRNO.EOPNOTSUPP, 'command not supported')

/** The update handler of a command that changes one group. */
export const changeGroup =
  <Args extends GroupName>(change: (draft: GroupDraft, args: Args) => CommandReply) =>
  (context: Context, pendings: ServicePendings, request: Request, { args }: Command<Args>): UpdateResult => {
    const draft = new GroupDraft(context, pendings, args)
    const reply = change(draft, args)
    return resultOf(pendings, draft.finish(), [], [replyEffect(request, reply)])
  }
