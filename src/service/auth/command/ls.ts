/** `auth ls`, `auth list`: all committed entities. Source: ceph src/auth/cephx/CephxKeyServer.cc encode_secrets. */
import type { Json } from '#base/json.ts'
import { mapWorkResult, mapItems } from '#base/work.ts'
import { printCryptoKey } from '#ceph/auth/crypto-key.ts'
import type { KeyEntry } from '#ceph/auth/entity-auth.ts'
import { entriesInOrder } from '#ceph/auth/key-server-data.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longReply, longStructured } from '#service/command/long-reply.ts'
import { output, wantsJson } from '#service/command/reply.ts'
import { capsTexts, entityJson, legacyStatusText } from '../keys.ts'

const entryText = ({ name, auth }: KeyEntry): string =>
  [
    printEntityName(name),
    `\tkey: ${printCryptoKey(auth.key)}`,
    ...capsTexts(auth.caps).map(([service, text]) => `\tcaps: [${service}] ${text}`),
  ]
    .map((line) => `${line}\n`)
    .join('')

const jsonWithoutPendingKey = ({ name, auth: { key, caps } }: KeyEntry): Json =>
  entityJson({ name, auth: { key, caps } })

export const authLs = serviceCommand({
  service: 'auth',
  signature: 'auth ls',
  help: 'list authentication state',
  module: 'auth',
  perms: 'rx',
  query: (context, _request, command) => {
    const entries = entriesInOrder(context.services.auth.keys.secrets)
    if (wantsJson(command)) {
      const json = mapWorkResult(mapItems(entries, jsonWithoutPendingKey), (all) =>
        all.length === 0 ? {} : { auth_dump: all },
      )
      return longReply(longStructured(command, json))
    }
    const text = entries.length === 0 ? 'no installed auth entries!\n' : 'installed auth entries:\n'
    return longReply(
      mapWorkResult(mapItems(entries, entryText), (all) =>
        output(all.join(''), legacyStatusText(context, text)),
      ),
    )
  },
})

export const authList = {
  ...authLs,
  signature: 'auth list',
  help: 'list authentication state',
  flags: COMMAND_FLAG.deprecated,
}
