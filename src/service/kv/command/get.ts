/** `config-key get <key>`. Source: ceph src/mon/KVMonitor.cc KVMonitor::preprocess_command. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, output } from '#service/command/reply.ts'
import { KV_PREFIX } from '../state.ts'

export const configKeyGet = serviceCommand({
  service: 'kv',
  signature: 'config-key get name=key,type=CephString',
  help: 'get <key>',
  module: 'config-key',
  perms: 'r',
  query: ({ store }, _request, { args: { key } }) => {
    const value = store.get(KV_PREFIX, key)
    return value === undefined ? failed(ERRNO.ENOENT, '') : output(value)
  },
})
