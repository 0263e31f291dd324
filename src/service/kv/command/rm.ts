/** `config-key rm <key>`, `config-key del <key>`. Source: ceph src/mon/KVMonitor.cc KVMonitor::prepare_command. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import { refuseStoreKey } from '#service/config/login-option.ts'
import { MISSING_KEY_ERROR } from '../keys.ts'
import { withChanges } from '../state.ts'

export const configKeyRm = serviceCommand({
  service: 'kv',
  signature: 'config-key rm name=key,type=CephString',
  help: 'rm <key>',
  module: 'config-key',
  perms: 'rw',
  update: (_context, pendings, request, { args: { key }, fields }) => {
    if (!fields.has('key')) return replied(request, MISSING_KEY_ERROR)
    const refusal = refuseStoreKey(request.session, key)
    if (refusal !== undefined) return replied(request, refusal)
    return prepared(request, { kv: withChanges(pendings.kv, [[key, undefined]]) }, done('key deleted'))
  },
})

export const configKeyDel = {
  ...configKeyRm,
  signature: 'config-key del name=key,type=CephString',
  help: 'delete <key>',
  flags: COMMAND_FLAG.deprecated,
}
