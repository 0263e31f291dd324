/**
 * `mon set auth_service_cipher|auth_allowed_ciphers|auth_preferred_cipher <value>`: sets the cephx cipher policy.
 *
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command (20).
 */
import { parseCryptoTypes } from '../../../codec/type/crypto-type.ts'
import { RELEASE } from '../../../codec/type/release.ts'
import type { CipherPolicy } from '../../../map/mon-map/cipher-policy.ts'
import { serviceCommand } from '../../command.ts'
import { ERRNO, printErrno } from '../../errno.ts'
import { updateAfterLoading } from '../../long-input.ts'
import { replied, failed, done } from '../../reply.ts'
import { changeMonmap } from '../change.ts'
import { checkCipherChange } from '../cipher-lock-out.ts'
import { ciphersOf, NO_CIPHERS } from '../ciphers.ts'

/** Returns the policy fields that change when `name` is set to `types`; undefined if the value is invalid for that setting. */
const toPolicyChange = (name: string, types: readonly number[]): Partial<CipherPolicy> | undefined => {
  if (name === 'auth_allowed_ciphers') return { allowed: new Set(types) }
  const [type, ...more] = types
  if (type === undefined || more.length > 0) return undefined
  if (name === 'auth_service_cipher') return { service: type }
  return name === 'auth_preferred_cipher' ? { preferred: type } : undefined
}

const isSamePolicy = (a: CipherPolicy, b: CipherPolicy): boolean =>
  a.service === b.service &&
  a.preferred === b.preferred &&
  a.allowed.size === b.allowed.size &&
  [...a.allowed].every((type) => b.allowed.has(type))

export const monSetCipher = serviceCommand({
  service: 'monmap',
  signature:
    'mon set name=name,type=CephChoices,strings=auth_service_cipher|auth_allowed_ciphers|auth_preferred_cipher name=value,type=CephString',
  help: 'set mon configuration',
  module: 'mon',
  perms: 'rw',
  since: RELEASE.squid,
  update: (context, pendings, request, { args }) => {
    const ciphers = ciphersOf(context)
    if (ciphers === undefined) return replied(request, failed(ERRNO.EOPNOTSUPP, NO_CIPHERS))
    const types = parseCryptoTypes(args.value)
    const validTypes = types.flatMap((type) => type ?? [])
    const change = validTypes.length === types.length ? toPolicyChange(args.name, validTypes) : undefined
    if (change === undefined) return replied(request, failed(ERRNO.EINVAL, printErrno(ERRNO.EINVAL)))
    const changed = { ...ciphers, ...change }
    // Each new monmap causes an election.
    if (isSamePolicy(changed, ciphers)) return replied(request, done('already set'))
    const check = checkCipherChange(context, request.session, ciphers, changed)
    return updateAfterLoading(context, request, check, (reply) =>
      reply.code === 0
        ? changeMonmap(pendings, request, reply, (map) => ({ ...map, ciphers: changed }))
        : replied(request, reply),
    )
  },
})
