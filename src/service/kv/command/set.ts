/**
 * `config-key set <key> [value]`, with the value from the command's input when it is not given.
 * Source: ceph src/mon/KVMonitor.cc KVMonitor::prepare_command.
 */
import { wireBytes } from '#base/text.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { refuseStoreKey } from '#service/config/login-option.ts'
import { MISSING_KEY_ERROR } from '../keys.ts'
import { withChanges } from '../state.ts'

export const configKeySet = serviceCommand({
  service: 'kv',
  signature: 'config-key set name=key,type=CephString name=val,type=CephString,req=false',
  help: 'set <key> to value <val>',
  module: 'config-key',
  perms: 'rw',
  update: (context, pendings, request, { args: { key, val }, fields, input }) => {
    if (!fields.has('key')) return replied(request, MISSING_KEY_ERROR)
    const refusal = refuseStoreKey(request.session, key)
    if (refusal !== undefined) return replied(request, refusal)
    const value = val === undefined ? input : wireBytes(val)
    const bytesMax = context.options.int('mon_config_key_max_entry_size')
    if (value.length > bytesMax)
      return replied(
        request,
        failed(
          ERRNO.EFBIG,
          `error: entry size limited to ${bytesMax} bytes. ` +
            "Use 'mon config key max entry size' to manually adjust",
        ),
      )
    return prepared(request, { kv: withChanges(pendings.kv, [[key, value]]) }, done(`set ${key}`))
  },
})

export const configKeyPut = {
  ...configKeySet,
  signature: 'config-key put name=key,type=CephString name=val,type=CephString,req=false',
  help: 'put <key>, value <val>',
  flags: COMMAND_FLAG.deprecated,
}
