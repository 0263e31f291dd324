/**
 * `osd new <uuid> [<id>]`: creates an OSD with the secrets from `-i FILE`. If `id` is a destroyed OSD, the new OSD replaces it.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_osd_new.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import { isUuid } from '#ceph/codec/type/uuid.ts'
import { ERRNO } from '#ceph/errno.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdExists, osdIsDestroyed, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand, type CommandUpdate } from '#service/command/command.ts'
import { replied, failed, prepared } from '#service/command/reply.ts'
import type { Command, Context, Request, ServicePendings, UpdateResult } from '#service/contract.ts'
import { withInc } from '#service/osdmap/pending.ts'
import type { OsdmapPending } from '#service/osdmap/state.ts'
import { checkNewOsd, createdOsdReply, freeOsdId, withNewOsd } from '../new-osd.ts'
import { type OsdParams, readOsdParams } from '../osd-params.ts'
import { addOsdSecrets, parseOsdSecrets } from '../osd-secret.ts'

export const osdNew = serviceCommand({
  service: 'osdmap',
  signature: 'osd new name=uuid,type=CephUUID,req=true name=id,type=CephOsdName,req=false',
  help: 'Create a new OSD. If supplied, the `id` to be replaced needs to exist and have been previously destroyed. Reads secrets from JSON file via `-i <file>` (see man page).',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, command) => {
    const { uuid, id } = command.args
    const params = readOsdParams(command.input)
    if (E.isLeft(params)) return params
    const refuse = (text: string): UpdateResult => replied(request, failed(ERRNO.EINVAL, text))
    if (uuid === '') return refuse("requires the OSD's UUID to be specified.")
    if (!isUuid(uuid)) return refuse(`invalid UUID value '${uuid}'.`)
    if (id !== undefined && id < 0) return refuse('invalid OSD id; must be greater or equal than zero.')
    return createOsd(
      { context, pendings, request, command, uuid: uuid.toLowerCase(), params: params.right },
      id,
    )
  },
})

interface NewOsdRequest {
  readonly context: Context
  readonly pendings: ServicePendings
  readonly request: Request
  readonly command: Command
  readonly uuid: string
  readonly params: OsdParams
}

const createOsd = (newOsd: NewOsdRequest, requestedId: number | undefined): CommandUpdate => {
  const { context, pendings, request, command, uuid, params } = newOsd
  const { map } = context.services.osdmap
  const isReplacement = requestedId !== undefined && osdIsDestroyed(map, requestedId)
  const existing = checkNewOsd(context, uuid, requestedId, isReplacement)
  if (E.isLeft(existing)) return existing
  if (
    existing.right === undefined &&
    requestedId !== undefined &&
    osdExists(map, requestedId) &&
    !isReplacement
  )
    return replied(request, failed(ERRNO.EINVAL, `OSD ${requestedId} has not yet been destroyed`))
  const id = existing.right ?? requestedId ?? freeOsdId(map)
  const secrets = parseOsdSecrets(params)
  if (E.isLeft(secrets)) return secrets
  const keys =
    secrets.right === undefined
      ? E.right(undefined)
      : addOsdSecrets(context, pendings, id, uuid, secrets.right)
  if (E.isLeft(keys)) return keys
  if (existing.right !== undefined)
    return keys.right?.isNew === true
      ? replied(request, failed(ERRNO.EEXIST, `osd.${id} exists but secrets do not match`))
      : replied(request, createdOsdReply(command, id))
  const osdmap = isReplacement
    ? withReplacement(context, pendings.osdmap, id, uuid)
    : withNewOsd(context, pendings, id, uuid, params['crush_device_class'])
  return prepared(request, { osdmap, ...keys.right?.pendings }, createdOsdReply(command, id))
}

const withReplacement = (
  context: Context,
  pending: OsdmapPending,
  id: number,
  uuid: string,
): OsdmapPending => {
  const { state } = osdOf(context.services.osdmap.map, id)
  const flips =
    OSD_STATE.DESTROYED |
    ((state & OSD_STATE.NEW) === 0 ? OSD_STATE.NEW : 0) |
    ((state & OSD_STATE.UP) === 0 ? 0 : OSD_STATE.UP)
  const { newState, newUuid } = pending.inc
  return withInc(pending, {
    newState: withEntry(newState, id, flips),
    newUuid: withEntry(newUuid, id, uuid),
  })
}
