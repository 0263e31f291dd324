/** `config-key exists <key>`. Source: ceph src/mon/KVMonitor.cc KVMonitor::preprocess_command. */
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { done, failed } from '#service/command/reply.ts'
import { KV_PREFIX } from '../state.ts'

export const configKeyExists = serviceCommand({
  service: 'kv',
  signature: 'config-key exists name=key,type=CephString',
  help: "check for <key>'s existence",
  module: 'config-key',
  perms: 'r',
  query: ({ store }, _request, { args: { key } }) =>
    store.has(KV_PREFIX, key)
      ? done(`key '${key}' exists`)
      : failed(ERRNO.ENOENT, `key '${key}' doesn't exist`),
})
