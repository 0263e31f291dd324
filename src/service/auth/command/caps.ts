/** `auth caps <entity> <service> <caps>…`: replaces all capabilities of an entity. */
import * as E from 'fp-ts/lib/Either.js'
import { authOf } from '#ceph/auth/key-server.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { validateCaps, parseEntityChange } from '../entity-args.ts'
import { keysOf, printEntityWithCaps } from '../keys.ts'
import { withEntity } from '../state.ts'

export const authCaps = serviceCommand({
  service: 'auth',
  signature: 'auth caps name=entity,type=CephString name=caps,type=CephString,n=N',
  help: 'update caps for <name> from caps specified in the command',
  module: 'auth',
  perms: 'rwx',
  update: (context, { auth: pending }, request, command) => {
    const change = parseEntityChange(command.args)
    if (E.isLeft(change)) return change
    const { entity: name, capsPairs } = change.right
    const existing = authOf(keysOf(context), name)
    if (existing === undefined)
      return replied(request, failed(ERRNO.ENOENT, `couldn't find entry ${printEntityName(name)}`))
    const caps = validateCaps(context, capsPairs)
    if (E.isLeft(caps)) return caps
    const entry = { name, auth: { ...existing, caps: caps.right } }
    const entityOutput = context.release >= SINCE.printedCaps ? printEntityWithCaps(command, entry) : done()
    const reply = { ...entityOutput, text: `updated caps for ${printEntityName(name)}` }
    return prepared(request, { auth: withEntity(pending, entry) }, reply)
  },
})
