/** `auth export [<entity>]`: prints committed keys as a keyring, excluding the keys of the monitor's own keyring. */
import { mapWorkResult, mapItems } from '#base/work.ts'
import { NO_KEY, printCryptoKey } from '#ceph/auth/crypto-key.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { entriesInOrder } from '#ceph/auth/key-server-data.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longFormatted } from '#service/command/long-reply.ts'
import { failed } from '#service/command/reply.ts'
import { queryEntity } from '../entity-args.ts'
import { entityJson, keyringText, legacyStatusText } from '../keys.ts'

export const authExport = serviceCommand({
  service: 'auth',
  signature: 'auth export name=entity,type=CephString,req=false',
  help: 'write keyring for requested entity, or master keyring if none given',
  module: 'auth',
  perms: 'rx',
  query: (context, _request, command) =>
    queryEntity(command.args.entity ?? '', (name) => {
      const { secrets } = context.services.auth.keys
      const auth = name === undefined ? undefined : entryOf(secrets, name)
      if (name !== undefined && auth === undefined)
        return failed(ERRNO.ENOENT, `no key for auth(key=${printCryptoKey(NO_KEY)})`)
      const entries = name === undefined || auth === undefined ? entriesInOrder(secrets) : [{ name, auth }]
      return longFormatted(
        command,
        mapItems(entries, entityJson),
        mapWorkResult(
          mapItems(entries, (entry) => keyringText([entry])),
          (all) => all.join(''),
        ),
        legacyStatusText(
          context,
          auth === undefined ? 'exported master keyring' : `export auth(key=${printCryptoKey(auth.key)})`,
        ),
      )
    }),
})
