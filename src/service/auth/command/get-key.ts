/** `auth get-key`, `print-key`, `print_key`: prints only the key of an entity. */
import { printCryptoKey } from '#ceph/auth/crypto-key.ts'
import { authOf } from '#ceph/auth/key-server.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted } from '#service/command/reply.ts'
import { queryEntity } from '../entity-args.ts'
import { keyJson, keysOf } from '../keys.ts'

export const authGetKey = serviceCommand({
  service: 'auth',
  signature: 'auth get-key name=entity,type=CephString',
  help: 'display requested key',
  module: 'auth',
  perms: 'rx',
  query: (context, _request, command) =>
    queryEntity(command.args.entity, (name) => {
      const auth = name === undefined ? undefined : authOf(keysOf(context), name)
      if (auth === undefined)
        return failed(ERRNO.ENOENT, `don't have ${name === undefined ? '' : printEntityName(name)}`)
      return formatted(
        command,
        () => keyJson(auth),
        () => printCryptoKey(auth.key),
      )
    }),
})

export const authPrintKey = {
  ...authGetKey,
  signature: 'auth print-key name=entity,type=CephString',
}

export const authPrintKeyUnderscored = {
  ...authGetKey,
  signature: 'auth print_key name=entity,type=CephString',
}
