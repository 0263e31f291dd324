/** `auth get <entity>`: prints an entity as a keyring. The monitor's own keyring is searched too. */
import { authOf } from '#ceph/auth/key-server.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { queryEntity } from '../entity-args.ts'
import { keysOf, printEntityWithCaps, legacyStatusText } from '../keys.ts'

export const authGet = serviceCommand({
  service: 'auth',
  signature: 'auth get name=entity,type=CephString',
  help: 'write keyring file with requested key',
  module: 'auth',
  perms: 'rx',
  query: (context, _request, command) =>
    queryEntity(command.args.entity, (name) => {
      if (name === undefined) return failed(ERRNO.EINVAL, 'invalid command')
      const auth = authOf(keysOf(context), name)
      if (auth === undefined)
        return failed(ERRNO.ENOENT, `failed to find ${printEntityName(name)} in keyring`)
      return {
        ...printEntityWithCaps(command, { name, auth }),
        text: legacyStatusText(context, `exported keyring for ${printEntityName(name)}`),
      }
    }),
})
