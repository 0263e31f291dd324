/**
 * Finds whom a new cipher policy would lock out. Running daemons keep their sessions, so a lock-out shows only at their next start.
 *
 * Differs (refuses): `mon set auth_allowed_ciphers` is refused if it excludes the key of a daemon, of `mon.` or of its sender, unless
 * mon_auth_emergency_allowed_ciphers is set; it names the other clients that it excludes. `mon set auth_service_cipher aes256k` is refused
 * while an OSD is older than release 19.
 */
import { abbreviated } from '#base/abbreviated.ts'
import type { Work } from '#base/work.ts'
import { entryOf, type KeyEntry } from '#ceph/auth/entity-auth.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { ENTITY_TYPE, type EntityName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { CipherPolicy } from '#ceph/map/mon-map/cipher-policy.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { done, failed } from '../command/reply.ts'
import type { CommandReply, Context, Session } from '../contract.ts'
import { printSender } from '../message/sender.ts'
import { osdReleases, printOsdReleases } from '../osdmap/osd/release.ts'

function* allKeys({ services, monKeyring }: Context): Generator<KeyEntry> {
  const { secrets } = services.auth.keys
  const auth = entryOf(monKeyring, MON_ENTITY)
  if (auth !== undefined && entryOf(secrets, MON_ENTITY) === undefined) yield { name: MON_ENTITY, auth }
  yield* secrets.values()
}

const checkServiceCipher = ({ services }: Context): CommandReply => {
  const tooOld = osdReleases(services.osdmap.map).filter(({ release }) => release < SINCE.cipherPolicy)
  return tooOld.length === 0
    ? done()
    : failed(
        ERRNO.EPERM,
        `too old for tickets of type aes256k: ${printOsdReleases(tooOld)}; upgrade all daemons first`,
      )
}

/** The reply to a change of the policy from `before` to `after`. */
export function* checkCipherChange(
  context: Context,
  session: Session,
  before: CipherPolicy,
  after: CipherPolicy,
): Work<CommandReply> {
  if (before.service === CRYPTO_TYPE.aes && after.service !== CRYPTO_TYPE.aes)
    return checkServiceCipher(context)
  const removed = [...before.allowed].filter((type) => !after.allowed.has(type))
  if (removed.length === 0) return done()
  const excluded: EntityName[] = []
  for (const { name, auth } of allKeys(context)) {
    if (removed.includes(auth.key.type)) excluded.push(name)
    yield 1
  }
  const essential = excluded.filter(
    (name) => name.type !== ENTITY_TYPE.client || printEntityName(name) === printSender(session),
  )
  const remedy = "with 'ceph auth rotate ENTITY --key-type TYPE'"
  if (essential.length > 0 && context.options.string('mon_auth_emergency_allowed_ciphers') === '')
    return failed(
      ERRNO.EPERM,
      `this would lock out ${abbreviated(essential, printEntityName)}; first replace their keys ${remedy}`,
    )
  return excluded.length === 0
    ? done()
    : done(`the policy now excludes ${abbreviated(excluded, printEntityName)}; replace their keys ${remedy}`)
}
