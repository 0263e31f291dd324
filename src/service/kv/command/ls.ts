/** `config-key ls`, `config-key list`. Source: ceph src/mon/KVMonitor.cc KVMonitor::preprocess_command. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longReply } from '#service/command/long-reply.ts'
import { listOutput } from '../keys.ts'
import { KV_PREFIX } from '../state.ts'

export const configKeyLs = serviceCommand({
  service: 'kv',
  signature: 'config-key ls ',
  help: 'list keys',
  module: 'config-key',
  perms: 'r',
  query: ({ store }, _request, command) => longReply(listOutput(command, [...store.keys(KV_PREFIX)])),
})

export const configKeyList = {
  ...configKeyLs,
  signature: 'config-key list ',
  help: 'list keys',
  flags: COMMAND_FLAG.deprecated,
}
