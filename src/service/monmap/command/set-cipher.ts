/**
 * `mon set auth_service_cipher|auth_allowed_ciphers|auth_preferred_cipher <value>`: sets the cephx cipher policy.
 *
 * Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command (20).
 */
import { parseCryptoTypes } from '#ceph/codec/type/crypto-type.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { type CipherPolicy, UPGRADED_CIPHERS } from '#ceph/map/mon-map/cipher-policy.ts'
import { serviceCommand } from '#service/command/command.ts'
import { updateAfterLoading } from '#service/command/long-input.ts'
import { replied, failed, done } from '#service/command/reply.ts'
import type { ParsedCommand } from '#service/contract.ts'
import { changeMonmap } from '../change.ts'
import { checkCipherChange } from '../cipher-lock-out.ts'
import { ciphersOf, NO_CIPHERS } from '../ciphers.ts'

/** Returns the policy fields that change when `name` is set to `value`; undefined if the value is invalid for that setting. */
const toPolicyChange = (name: string, value: string): Partial<CipherPolicy> | undefined => {
  const parsed = parseCryptoTypes(value)
  const types = parsed.flatMap((type) => type ?? [])
  if (types.length < parsed.length) return undefined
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

/** Whether the command only sets a value that an upgraded cluster starts with. */
export const repeatsFirstPolicy = ({ prefix, fields }: ParsedCommand): boolean => {
  const [name, value] = [fields.get('name'), fields.get('value')]
  if (prefix !== 'mon set' || typeof name !== 'string' || typeof value !== 'string') return false
  const change = toPolicyChange(name, value)
  return change !== undefined && isSamePolicy({ ...UPGRADED_CIPHERS, ...change }, UPGRADED_CIPHERS)
}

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
    const change = toPolicyChange(args.name, args.value)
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
