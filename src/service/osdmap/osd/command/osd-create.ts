/**
 * `osd create [<uuid>] [<id>]`, the old form of `osd new`. Without a uuid every call creates another OSD, and the id
 * is ignored.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_osd_create.
 */
import * as E from 'fp-ts/lib/Either.js'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { isUuid, UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdIsDestroyed } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed, prepared } from '#service/command/reply.ts'
import type { UpdateResult } from '#service/contract.ts'
import { checkNewOsd, createdOsdReply, freeOsdId, withNewOsd } from '../new-osd.ts'

export const osdCreate = serviceCommand({
  service: 'osdmap',
  signature: 'osd create name=uuid,type=CephUUID,req=false name=id,type=CephOsdName,req=false',
  help: 'create new osd (with optional UUID and ID)',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, command) => {
    const { map } = context.services.osdmap
    const { uuid: text, id: requestedId } = command.args
    const refuse = (text: string): UpdateResult => replied(request, failed(ERRNO.EINVAL, text))
    if (requestedId !== undefined && requestedId < 0) return refuse(`invalid osd id value '${requestedId}'`)
    if (text !== undefined && !isUuid(text)) return refuse(`invalid uuid value '${text}'`)
    const uuid = text === UUID_ZERO ? undefined : text?.toLowerCase()
    const id = uuid === undefined ? undefined : requestedId
    if (id !== undefined && osdIsDestroyed(map, id))
      return refuse('ceph osd create has been deprecated. Please use ceph osd new instead.')
    const existing = uuid === undefined ? E.right(undefined) : checkNewOsd(context, uuid, id, false)
    if (E.isLeft(existing)) return existing
    if (existing.right !== undefined) return replied(request, createdOsdReply(command, existing.right))
    const osd = id ?? freeOsdId(map)
    return prepared(
      request,
      { osdmap: withNewOsd(context, pendings, osd, uuid) },
      createdOsdReply(command, osd),
    )
  },
})
